//! Puts the result of a second look into words.

use super::search::Shown;
use crate::learner::look::{Doubt, Look, UnclearRun};
use crate::learner::next::{line, paragraph};
use crate::report::color::Colors;
use crate::report::language::say;
use crate::report::text::{counted, printable};
use crate::report::{failed_step, terminal};
use crate::run::unit_tests::FailedStep;
use course::{Course, Error, Exit, MAKE, Part, PartKey, RunVerdict, edition};

/// Returns the diagnosis and the verdict. In the watch, the line with the keys follows them.
pub(crate) fn failed(part: &Part, shown: &Shown, is_in_watch: bool, colors: Colors) -> String {
    let Shown { heading, diagnosis } = shown;
    let word = colors.paint(RunVerdict::Fail, RunVerdict::Fail);
    let name = &part.name;
    let verdict = say!(
        "{word}  the graded tests passed, but the second look at {name} found a bug\n",
        "{word}  计分的测试通过了，但 {name} 的复查发现了错误\n"
    );
    let screen = terminal::screen_of_failure().above(heading).above(&verdict);
    let screen = screen.above(if is_in_watch { "\n" } else { "" });
    format!("\n{heading}{}{verdict}", diagnosis.draw(colors, screen))
}

/// Returns the reason why a look has no result, and the verdict.
pub(crate) fn unfinished(part: &Part, error: &Error, colors: Colors) -> String {
    let word = match error.exit {
        Exit::Interrupted(_) => colors.paint(RunVerdict::Stopped, RunVerdict::Stopped),
        Exit::KitFault => colors.paint(RunVerdict::Kit, RunVerdict::Kit),
        _ => colors.unfinished(),
    };
    let name = &part.name;
    let verdict = say!(
        "{word}  the graded tests passed, but the second look at {name} has no result\n",
        "{word}  计分的测试通过了，但 {name} 的复查没有结果\n"
    );
    format!("\n{}{verdict}", paragraph("note", &printable(&error.message)))
}

pub(crate) fn turned_off() -> String {
    let text = say!(
        "ADVICE=0: only the graded tests have run, without the second look",
        "ADVICE=0：只运行了计分的测试，没有做复查"
    );
    paragraph("note", &text)
}

/// Says what a look without a finding has tried, and which checks had no result.
pub(crate) fn passed(course: &Course, part: &Part, look: &Look) -> String {
    let Look { scenarios, runs_beyond, .. } = *look;
    let steps = look.steps.passed;
    let checks = [
        (steps, counted(steps, "step test"), "个步骤测试"),
        (scenarios, counted(scenarios, "scenario"), "个场景"),
        (runs_beyond, counted(runs_beyond, "run") + " of tests beyond the course", "次课外测试"),
    ];
    let mut tried = Vec::new();
    for (count, english, chinese) in checks.into_iter().filter(|check| check.0 > 0) {
        tried.push(say!("{english}", "{count} {chinese}"));
    }
    let name = &part.name;
    let text = match tried.join(&say!(", ", "，")).as_str() {
        "" => say!("the second look at {name} had no checks to run", "{name} 的复查没有可做的检查"),
        tried => say!(
            "the second look at {name} found no problems ({tried})",
            "{name} 的复查没有发现问题（{tried}）"
        ),
    };
    let mut notes = vec![text];
    notes.extend(omissions(look));
    let stronger = stronger_search(course, part, scenarios).map(|text| line("note", &text));
    let mut text = paragraph("note", &notes.join(&say!("; ", "；")));
    text.extend(look.without_result.iter().map(without_result));
    text.extend(look.steps.failed_strict.iter().map(strict_step));
    text + &stronger.unwrap_or_default()
}

fn without_result(run: &UnclearRun) -> String {
    paragraph("note", &doubt(run)) + &line("", &run.again)
}

pub(crate) fn doubt(UnclearRun { test, why, .. }: &UnclearRun) -> String {
    match why {
        Doubt::NothingMeasured => {
            say!(
                "{test} could measure nothing, so it does not count",
                "{test} 什么也没有测到，所以不算数"
            )
        }
        Doubt::Undecided => {
            say!("a run of {test} had no clear result", "{test} 有一次运行没有明确的结果")
        }
        Doubt::TooSlow => {
            say!("a run of {test} has used up its CPU time", "{test} 有一次运行用完了 CPU 时间")
        }
        Doubt::Chance => say!(
            "{test} is statistical, and failed once, which may be chance",
            "{test} 是统计性的测试，它失败了一次，这可能是偶然"
        ),
        Doubt::LoneServer => say!(
            "a scenario of {test} fails with a single server; only a finish requires that case",
            "{test} 的一个场景在只有一台服务器时失败；只有 finish 要求这种情况"
        ),
    }
}

fn strict_step(FailedStep { part, number, failure, .. }: &FailedStep) -> String {
    let claim = failure.claim();
    let text = say!(
        "{part}, step {number} asks for more than a correct solution must do, and your code does \
         not meet that: \"{claim}\"",
        "{part} 第 {number} 步的要求超出了正确的解答所必须做到的，你的代码没有满足它：\"{claim}\""
    );
    paragraph("note", &text) + &line("", &failed_step::command(*number, failure))
}

/// Lists the checks that a look has not run.
fn omissions(look: &Look) -> Vec<String> {
    let mut notes = Vec::new();
    if look.is_of_reference {
        notes.push(say!(
            "in a clone, its other checks run only on uncommitted edits",
            "在克隆里，其余的检查只针对还没有提交的修改"
        ));
    }
    if look.steps.are_not_built {
        notes.push(say!("the step tests could not be built", "步骤测试无法编译"));
    }
    for (part, number) in &look.steps.skipped {
        notes.push(say!(
            "it skipped {part}, step {number}, which has an open task",
            "它跳过了 {part} 第 {number} 步，因为那里有未完成的任务"
        ));
    }
    notes
}

/// Names the command that finds more, if the look finds little in this part. In 5A, it finds no bug
/// of the zoo that the graded tests miss (docs/measurements.md).
fn stronger_search(course: &Course, part: &Part, scenarios: usize) -> Option<String> {
    let target = match course.hunt(part) {
        Some(_) if scenarios > 0 && part.key != PartKey::MEMBERS => return None,
        Some(hunt) => hunt.name.clone(),
        None => format!("sim-{}", part.name),
    };
    let command = format!("{MAKE} {target}{}", edition().setting());
    Some(say!(
        "the second look misses many bugs in this part; {command} finds more",
        "复查在这一部分会漏掉很多错误，{command} 能找到更多"
    ))
}
