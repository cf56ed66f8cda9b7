//! Offers to run a finished part outside the tests.

use super::{paragraph, path_of_page, ways};
use crate::commands::cluster::service_part;
use crate::report::language::say;
use course::{Course, LabKind, MAKE, Part};

/// A command that runs the learner's code with real processes.
#[derive(Clone, Copy)]
pub(crate) struct RealRun<'c> {
    /// The command's target of make.
    pub target: &'static str,
    /// The part whose page has a session with the command.
    part: &'c Part,
}

impl<'c> RealRun<'c> {
    /// Returns the command that runs the crate of this part, if there is one.
    pub(crate) fn of(course: &'c Course, part: &'c Part) -> Option<RealRun<'c>> {
        if LabKind::of(&part.name) == Some(LabKind::Batch) {
            return Some(RealRun { target: "mapreduce", part });
        }
        RealRun::cluster(course).filter(|run| run.part.student_crate() == part.student_crate())
    }

    pub(super) fn cluster(course: &'c Course) -> Option<RealRun<'c>> {
        labos::require_unix("a real cluster").ok()?;
        Some(RealRun { target: "cluster", part: service_part(course)? })
    }

    pub(crate) fn offer(self) -> String {
        let name = self.part.student_crate();
        let what = say!(
            "your {name} also runs outside the tests, in real processes",
            "你的 {name} 也能在测试之外、在真实的进程里运行"
        );
        let command = format!("{MAKE} {}", self.target);
        let starts = say!("starts it", "启动它");
        let session = say!("has a session of five minutes", "有一段五分钟的练习");
        paragraph("run", &what)
            + &ways(&[(&command, &starts), (&path_of_page(self.part), &session)])
    }
}

#[test]
fn mapreduce_and_the_key_value_service_are_offered() {
    let course = Course::load();
    let target = |part| RealRun::of(&course, part).map(|run| run.target);
    let parts = crate::run::select::parts_of(&course);
    let offered: Vec<_> = parts.filter_map(|part| Some((&*part.name, target(part)?))).collect();
    assert_eq!(offered, [("1A", "mapreduce"), ("3A", "cluster"), ("3B", "cluster")]);
}
