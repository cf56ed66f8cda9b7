//! How the report of a `Simulation` names a thread: `test`, `worker #2` or `bank.rs:27 #3`.

use std::fmt;

use super::{Name, ThreadInfo};
use crate::source::{is_absolute, is_in_std, is_users_site};
use crate::wait::Site;

/// The id of a simulated world's first thread, which is called `test`.
const FIRST_ID: u64 = 1;

const MAX_NAME_BYTES: usize = 64;

/// The name and the id of a simulated thread. It points to no memory, so it outlives its process.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct ThreadLabel {
    id: u64,
    /// The start of the name, followed by zeros.
    name: [u8; MAX_NAME_BYTES],
}

impl ThreadLabel {
    pub(crate) fn of(thread: &ThreadInfo) -> ThreadLabel {
        let server = thread.server.as_deref().map_or(["", ""], |server| [server, "/"]);
        let mut name = [0; MAX_NAME_BYTES];
        let mut rest = &mut name[..];
        for part in server.into_iter().chain([thread.name()]) {
            let (filled, free) = rest.split_at_mut(part.len().min(rest.len()));
            filled.copy_from_slice(&part.as_bytes()[..filled.len()]);
            rest = free;
        }
        ThreadLabel { id: thread.id, name }
    }
}

impl fmt::Display for ThreadLabel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(String::from_utf8_lossy(&self.name).trim_end_matches('\0'))?;
        if self.id == FIRST_ID { Ok(()) } else { write!(f, " #{}", self.id) }
    }
}

impl ThreadInfo {
    fn is_of_any_program(&self) -> bool {
        let engine = self.world.as_ref().and_then(|world| world.engine());
        engine.is_some_and(|engine| engine.rules.is_for_any_program())
    }

    /// Whether reports add the id even to a unique name, as a [`ThreadLabel`] does.
    pub(crate) fn always_shows_id(&self) -> bool {
        self.is_of_any_program() && self.id != FIRST_ID
    }

    /// The thread's name in a [`Failure`](crate::world::Failure), which has its server separately.
    pub(crate) fn name_in_failure(&self) -> String {
        let name = self.name();
        if self.always_shows_id() { format!("{name} #{}", self.id) } else { name.into() }
    }

    /// The name of a thread that this one spawns without naming it. A library's line is not a name.
    #[inline]
    pub(super) fn name_of_child(&self, site: Site) -> Name {
        // The files of the workspace have relative paths, and need no look at the disk.
        let may_be_foreign = || is_absolute(site.file()) || is_in_std(site.file());
        if self.is_of_any_program() && may_be_foreign() && !is_users_site(site) {
            return Name::unnamed();
        }
        self.name.of_child(site)
    }
}
