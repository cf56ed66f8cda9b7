//! Compiles the kit's crates below a part's tests while the learner thinks: first unoptimized, then
//! optimized. It does so once, because each save makes the rest of a build useless. With
//! `OPTIMIZED=0`, it leaves out the optimized build.
//!
//! The optimized build has its own folder, and thus its own lock. So it goes on during a round, and
//! even a crate that takes longer than the time between two saves gets done. On Linux and macOS, it
//! has a low priority.

use crate::cli::requests::WatchSettings;
use crate::report::language::say;
use crate::run::cargo::Cargo;
use crate::run::interrupt::Interrupt;
use crate::run::marks::{
    announce_background_build, is_kit_compiled, mark_as_built, messages_of_background_build,
};
use crate::run::profile::Profile;
use course::{Part, Supervisor, cargo, root};
use labos::files::canonical;
use labos::process::lower_priority;
use std::fs::File;
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::thread::{self, JoinHandle};

/// Each round stops the unoptimized build. After this many stops, the optimized one goes first.
const MOST_STOPS: u32 = 3;

pub(crate) struct BuildAhead {
    /// `None` if other trees may share the target directory. A build would replace their programs.
    target: Option<PathBuf>,
    settings: WatchSettings,
    /// The builds that have ended by themselves, by their packages. One that has failed has
    /// probably compiled the kit, so only the next watch tries it again.
    ended: Vec<(String, Profile)>,
    stops: u32,
    running: Option<Running>,
}

struct Running {
    build: (String, Profile),
    supervisor: Arc<Supervisor>,
    thread: JoinHandle<()>,
}

/// Returns the line that the watch shows during the first optimized build.
pub(crate) fn note() -> String {
    say!(
        "Meanwhile, a faster build of the tests is compiled in the background.\n",
        "与此同时，测试的优化版本正在后台编译。\n"
    )
}

impl BuildAhead {
    pub(crate) fn new(settings: WatchSettings) -> BuildAhead {
        let target = Cargo::new(&Interrupt::default()).target_directory().ok();
        let target = target.filter(|it| canonical(it).is_ok_and(|it| it.starts_with(root())));
        BuildAhead { target, settings, ended: Vec::new(), stops: 0, running: None }
    }

    /// Whether the first optimized build of the part's tests is still ahead, which takes minutes.
    pub(crate) fn has_much_to_do(&self, part: &Part) -> bool {
        self.is_open(&(part.package.clone(), Profile::Optimized))
    }

    fn is_open(&self, build: &(String, Profile)) -> bool {
        let lacks_it = |target: &PathBuf| !is_kit_compiled(&build.0, build.1, target);
        let is_wanted = build.1 != Profile::Optimized || self.settings.optimized != Some(false);
        is_wanted && !self.ended.contains(build) && self.target.as_ref().is_some_and(lacks_it)
    }

    fn next_build(&self, part: &Part) -> Option<(String, Profile)> {
        let mut profiles = [Profile::Unoptimized, Profile::Optimized];
        if self.stops >= MOST_STOPS {
            profiles.reverse();
        }
        let mut builds = profiles.into_iter().map(|profile| (part.package.clone(), profile));
        builds.find(|build| self.is_open(build))
    }

    /// Starts the next build, unless one is running.
    pub(crate) fn go_on(&mut self, part: &Part) {
        if let Some(running) = self.running.take_if(|running| running.thread.is_finished()) {
            self.ended.push(running.build);
        }
        let (None, Some(target), Some(build)) =
            (&self.running, &self.target, self.next_build(part))
        else {
            return;
        };
        let mut command = self.command(part, build.1);
        let profile = build.1;
        let package = part.package.clone();
        let target = target.clone();
        // With its watchdog, the build ends even if the watch is killed.
        let supervisor = Arc::new(Supervisor::with_watchdog());
        let of_thread = Arc::clone(&supervisor);
        let announcement =
            (profile == Profile::Optimized).then(|| announce_background_build(&target));
        if announcement.is_some()
            && let Ok(file) = File::create(messages_of_background_build(&target))
        {
            command.stdout(file);
        }
        let thread = thread::spawn(move || {
            labos::signal::shield_children_from_ctrl_z();
            if of_thread.output(&mut command).ok().flatten().is_some_and(|it| it.status.success()) {
                mark_as_built(&package, profile, &target);
            }
            drop(announcement);
        });
        self.running = Some(Running { build, supervisor, thread });
    }

    fn command(&self, part: &Part, profile: Profile) -> Command {
        let mut command = cargo();
        command.args(["build", "--keep-going", "--package", &part.package]);
        command.args(profile.cargo_options());
        command.args(["--test", &part.binary, "--message-format=json-render-diagnostics"]);
        command.args(self.settings.jobs.map(|jobs| format!("--jobs={jobs}")));
        command.current_dir(root()).stdout(Stdio::null()).stderr(Stdio::null());
        lower_priority(&mut command);
        command
    }

    /// Stops a build that could make the part's tests wait for Cargo's lock. The optimized build of
    /// these tests goes on: if they need it, starting again would only take longer.
    pub(crate) fn make_way_for(&mut self, part: Option<&Part>) {
        let Some(Running { build: (package, profile), .. }) = &self.running else { return };
        if *profile == Profile::Unoptimized {
            self.stops += 1;
            self.stop();
        } else if part.is_none_or(|part| part.package != *package) {
            self.stop();
        }
    }

    /// Cargo keeps the crates that are finished.
    pub(crate) fn stop(&mut self) {
        if let Some(running) = self.running.take_if(|running| !running.thread.is_finished()) {
            running.supervisor.kill();
            let _ = running.thread.join();
        }
    }
}

impl Drop for BuildAhead {
    fn drop(&mut self) {
        self.stop();
    }
}
