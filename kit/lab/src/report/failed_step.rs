//! The diagnosis of a failed step test, alone or as a part of the diagnosis of a run.

use super::diagnosis::{Diagnosis, Label, Reason, Section};
use crate::report::language::say;
use crate::report::text::printable_up_to;
use crate::run::unit_tests::{FailedStep, REAL_TIME, StepMessage, Stop, UnitFailure};
use course::{MAKE, edition};

/// Beside the evidence of a run, each sentence of a step test gets at most this many characters.
const MAX_CHARACTERS: usize = 300;

/// Diagnoses a test of a step.
pub(crate) fn diagnose(part: &str, number: usize, failure: &UnitFailure) -> Diagnosis {
    let StepMessage { place, panicked_at, situation, causes, lines, yours, expected, harm } =
        failure.message();
    let claim = failure.claim();
    let mut diagnosis = Diagnosis::new(format!("{}: \"{claim}\"", fails(part, number)));
    for (place, text) in causes {
        diagnosis.quote(&place, Reason::Cause, text);
    }
    for (place, text) in lines {
        diagnosis.quote(&place, Reason::Harm, text);
    }
    if let Some(place) = panicked_at {
        diagnosis.quote(&place, Reason::Harm, say!("it panicked here", "在这里 panic"));
    }
    diagnosis.origin = place;
    let mut situation = situation.into_iter();
    let first = Section::new(situation.next().unwrap_or_default());
    diagnosis.sections.push(first.with_lines(situation));
    let values = [(Label::Yours, yours), (Label::Expected, expected), (Label::Harm, harm)];
    let values = values.into_iter().filter_map(|(label, text)| Some((label, text?)));
    diagnosis.remarks.push(values.collect());
    if !failure.printed.is_empty() {
        let heading = say!("your code printed:", "你的代码打印了：");
        diagnosis.sections.push(Section::new(heading).with_lines(&failure.printed));
    }
    let caution = say!(
        "the cause may be outside this step; change the test only if you have changed the given \
         design",
        "原因也可能在别的步骤里；只有当你改动了给定的设计时，才修改这个测试"
    );
    diagnosis.remark(Label::Note, caution);
    diagnosis.again = Some(command(number, failure));
    diagnosis.next = Some(format!("{MAKE} hint TEST={part} STEP={number}{}", edition().setting()));
    diagnosis
}

/// Adds a step test to the diagnosis of a run. Its message is short and exact, so only an observed
/// cause matters more.
pub(crate) fn add_to(diagnosis: &mut Diagnosis, step: &FailedStep) {
    let FailedStep { part, number, failure, later } = step;
    let StepMessage { situation, yours, expected, .. } = failure.message();
    let failed = fails(part, *number);
    let situation = situation.join(" ");
    let text = say!(
        "{failed} too; the cause may be outside that step. {situation}",
        "另外，{failed}；原因也可能在别的步骤里。{situation}"
    );
    let remarks = [(Label::Step, Some(text)), (Label::Yours, yours), (Label::Expected, expected)];
    let brief = |(label, text): (Label, Option<String>)| {
        Some((label, printable_up_to(&text?, MAX_CHARACTERS).into_owned()))
    };
    let position = if diagnosis.has_cause() { diagnosis.remarks.len() } else { 0 };
    diagnosis.remarks.insert(position, remarks.into_iter().filter_map(brief).collect());
    if let Some(later) = later {
        let failed = fails(&later.part, later.number);
        let claim = later.failure.claim();
        let text = say!("{failed} too: \"{claim}\"", "另外，{failed}：\"{claim}\"");
        diagnosis.remark(Label::Step, text);
    }
}

/// Says why a test of a step has no result.
pub(crate) fn stopped(part: &str, number: usize, failure: &UnitFailure) -> String {
    let seconds = REAL_TIME.as_secs();
    let why = match failure.stop {
        Some(Stop::BusyMachine) => say!(
            "has not ended for minutes, on a busy machine",
            "在繁忙的机器上过了几分钟仍然没有结束"
        ),
        Some(Stop::LongWait) => say!(
            "was stopped after {seconds} s. If that happens again on an idle machine, a thread of \
             yours is probably blocked",
            "在 {seconds} 秒后被停止。如果在空闲的机器上仍然如此，多半是你的某个线程被阻塞了"
        ),
        Some(Stop::Outside) | None => {
            say!(
                "could not be started, or was ended by another program",
                "无法启动，或者被别的程序结束了"
            )
        }
    };
    say!("a unit test of {part}, step {number} {why}", "{part} 第 {number} 步的一个单元测试{why}")
}

fn fails(part: &str, number: usize) -> String {
    say!("a unit test of {part}, step {number} fails", "{part} 第 {number} 步的单元测试失败")
}

/// Returns the command that runs the tests of the step.
pub(crate) fn command(number: usize, failure: &UnitFailure) -> String {
    let step = format!("step_{number}_");
    let name = failure.test.trim_start_matches("steps::");
    let module = name.split(&step).next().unwrap_or_default();
    format!("cargo test -p {} --lib {module}{step}", failure.package)
}
