//! Puts a second look into words, which must not read like a verdict.

use super::search::Skipped;
use crate::language::say;
use crate::look::{Look, why_incomplete};
use crate::next::{line, paragraph};
use crate::report::color::Colors;
use crate::report::diagnosis::Diagnosis;
use crate::report::{failed_step, terminal};
use crate::text::{counted, printable, wrapped};
use course::{Course, MAKE, Part, PartKey, edition};

/// Scripts search the output for these words, and a solution's own message may contain them.
const VERDICTS: [&str; 5] = ["FAILED", "FAIL", "PASSED", "PASS", "Passed"];

/// In the watch, the line with the keys follows the advice.
pub fn of(course: &Course, part: &Part, look: &Look, is_in_watch: bool) -> String {
    let diagnosis = match (&look.failed_run, &look.steps.failed) {
        (Some(run), _) => run.diagnosis.clone(),
        (None, Some(step)) => failed_step::diagnose(&step.part, step.number, &step.failure),
        (None, None) => return without_verdicts(without_findings(course, part, look)),
    };
    let name = &part.name;
    let heading = say!(
        "the second look at {name} found a problem; the result above stays",
        "{name} 的复查发现了一个问题；上面的结果不变"
    );
    let heading = wrapped(&heading, terminal::width(), ["advice  ", "        "]).join("\n") + "\n";
    let screen = terminal::screen_of_failure().above(&heading);
    let screen = screen.above(if is_in_watch { "\n" } else { "" });
    let text = Diagnosis { is_warning: true, ..diagnosis }.draw(Colors::for_stdout(), screen);
    without_verdicts(format!("\n{heading}{text}"))
}

pub fn skipped(part: &Part, why: &Skipped) -> String {
    let reason = match why {
        Skipped::Interrupted => say!("you interrupted it", "你中断了它"),
        Skipped::Edited => {
            say!("the code has changed since the tests began", "测试开始之后代码有改动")
        }
        Skipped::OtherTests => say!("another command is running tests", "另一条命令正在运行测试"),
        Skipped::Error(message) => {
            let message = printable(message);
            say!("of an error: {message}", "出现了错误：{message}")
        }
    };
    let name = &part.name;
    let text = say!(
        "skipped the second look at {name}, because {reason}",
        "跳过了 {name} 的复查，因为{reason}"
    );
    without_verdicts(paragraph("note", &text))
}

fn without_findings(course: &Course, part: &Part, look: &Look) -> String {
    if !look.is_complete {
        return paragraph("note", &why_incomplete(part, look));
    }
    let mut scenarios = 0;
    let mut runs_beyond = 0;
    for (test, seeds) in &look.passed {
        let is_hunt = course.test(test).is_some_and(|(part, _)| part.is_hunt());
        *(if is_hunt { &mut scenarios } else { &mut runs_beyond }) += seeds.count() as usize;
    }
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
    paragraph("note", &notes.join(&say!("; ", "；"))) + &stronger.unwrap_or_default()
}

/// Names the parts after one whose look is incomplete.
pub fn skipped_too(parts: &[&str]) -> String {
    let names = parts.join(", ");
    paragraph("note", &say!("skipped the second look at {names}", "跳过了 {names} 的复查"))
}

/// Lists the checks that a complete look has not run.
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
/// of the zoo that the graded tests miss (docs/zoo.md).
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

fn without_verdicts(text: String) -> String {
    VERDICTS.iter().fold(text, |text, word| text.replace(word, &word.to_lowercase()))
}
