//! The names of threads.

use std::borrow::Cow;
use std::fmt;
use std::sync::OnceLock;

use crate::wait::Site;

/// A thread's name.
#[derive(Debug, Default)]
pub(crate) struct Name {
    /// The name that was given to this thread, or to its nearest named ancestor.
    pub(crate) root: Cow<'static, str>,
    /// Where the thread was spawned, if it was given no name itself.
    pub(super) spawn_site: Option<Site>,
    /// Was the thread itself given this name?
    pub(super) is_explicit: bool,
    /// Formatted on first use, because most threads end before that.
    text: OnceLock<String>,
}

impl Name {
    pub(crate) fn explicit(name: Cow<'static, str>) -> Name {
        Name { root: name, is_explicit: true, ..Name::default() }
    }

    /// The name of a thread that has no name in the kit or the OS.
    pub(super) fn unnamed() -> Name {
        Name { root: "unnamed".into(), ..Name::default() }
    }

    /// The name of a thread that this one spawns, which is the line that spawns it:
    /// `election.rs:41`.
    pub(super) fn of_child(&self, site: Site) -> Name {
        Name { root: self.root.clone(), spawn_site: Some(site), ..Name::default() }
    }

    pub(super) fn text(&self) -> &str {
        if self.spawn_site.is_none() {
            &self.root
        } else {
            self.text.get_or_init(|| self.to_string())
        }
    }
}

/// Allocates nothing, because a signal handler prints names.
impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Some(site) = self.spawn_site else { return f.write_str(&self.root) };
        let file = site.file().rsplit(['/', '\\']).next().unwrap_or_default();
        write!(f, "{file}:{}", site.line())
    }
}
