//! `lab next`: shows the learner's progress, and what to do next.

mod lessons;
mod levels;
mod real_run;
mod step_advice;

pub(crate) use lessons::lessons;
pub(crate) use levels::{Level, after_test, levels, rest_of_finish, what_is_left};
pub(crate) use real_run::RealRun;
pub(crate) use step_advice::{describe_failure, step_of_test};

use crate::learner::guide::Page;
use crate::learner::look::Look;
use crate::learner::position::{Need, Position, failed_test, first_not_done, is_given, need_in};
use crate::learner::progress::{Last, Progress};
use crate::learner::tasks::{Task, crates_with_stale_allow, open};
use crate::report::language::{language_of_user, say};
use crate::report::terminal;
use crate::report::text::{counted, padded, printable, wrapped};
use crate::run::select::parts_of;
use course::{Course, MAKE, Part, root};

const INDENT: &str = "      ";

/// The labels at the start of a paragraph, in English and in Chinese.
const LABELS: [(&str, &str); 12] = [
    ("again", "重跑"),
    ("also", "另外"),
    ("done", "完成"),
    ("edit", "编辑"),
    ("first", "首先"),
    ("next", "接着"),
    ("note", "备注"),
    ("print", "打印"),
    ("read", "阅读"),
    ("run", "运行"),
    ("step", "步骤"),
    ("test", "测试"),
];

pub(crate) fn without_unit_tests() -> String {
    let note = say!(
        "the unit tests do not compile, so they are left out: adapt or delete them",
        "单元测试无法编译，所以没有运行：请修改或删除它们"
    );
    line("note", &note)
}

pub(crate) fn next(course: &Course, position: &Position) -> String {
    let open = open(root());
    overview(course, position, &Progress::kept(), &open, &offers(course, position, &open))
}

/// Returns the warnings, and what a learner may do with a part that passes.
fn offers(course: &Course, position: &Position, open: &[Task]) -> String {
    let workspace = root();
    let mut text = String::new();
    let name = position.part.student_crate();
    let has_passed =
        position.need == Need::Nothing || position.look.as_ref().is_some_and(Look::has_passed);
    if has_passed && crates_with_stale_allow(workspace, open).contains(&name) {
        let what = say!(
            "{name} has no tasks left: delete #![allow(unused, ...)] in its lib.rs",
            "{name} 已经没有任务：请删掉它的 lib.rs 里的 #![allow(unused, ...)]"
        );
        let effect = say!("then lists unused code", "随后列出没有用到的代码");
        let mut clippy = String::from("cargo clippy");
        if course.is_optional_crate(name) {
            clippy += &format!(" -p {name}");
        }
        text += &(paragraph("also", &what) + &ways(&[(&clippy, &effect)]));
    }
    if has_passed {
        text += &lessons(course, position.part);
    }
    if position.need == Need::Nothing {
        text.extend(real_run(course, position.part).map(RealRun::offer));
    }
    text + &crate::learner::grading::all_warnings()
}

/// Returns the command that runs a finished part. At the end of the course, that is the cluster.
pub(crate) fn real_run<'c>(course: &'c Course, part: &'c Part) -> Option<RealRun<'c>> {
    let progress = Progress::kept();
    let open = open(root());
    let is_done = |part| need_in(course, part, &progress, &open) == Need::Nothing;
    let is_all_done = is_done(first_not_done(course, &progress, &open));
    let cluster = RealRun::cluster(course).filter(|_| is_all_done);
    RealRun::of(course, part).or(cluster).filter(|_| is_done(part))
}

/// Ends with the one thing to do next, so the `offers` come before that.
fn overview(
    course: &Course,
    position: &Position,
    progress: &Progress,
    open: &[Task],
    offers: &str,
) -> String {
    if matches!(position.need, Need::Compile(_)) {
        return offers.to_owned() + &advice(position, progress);
    }
    let part = position.part;
    let is_done = |part: &&Part| need_in(course, part, progress, open) == Need::Nothing;
    let done: Vec<&Part> = parts_of(course).filter(is_done).collect();
    let mut text = done_line(&done, progress) + &step_advice::progress(position) + "\n";
    if position.lacks_unit_tests {
        text += &without_unit_tests();
    }
    text += &unfinished_below(course, part, open);
    text += offers;
    if let Some(test) = done.iter().find_map(|part| failed_test(course, part, progress)) {
        text += &failure_advice("also", test, progress);
    } else if let Some((part, run)) =
        done.iter().find_map(|it| Some((it, Look::current_finding(it)?)))
    {
        text += &levels::finding("also", part, &run);
    }
    let has_passed_steps = matches!(position.need, Need::Tests | Need::Finish | Need::Nothing);
    if has_passed_steps && !is_given(part, progress) {
        if position.need != Need::Nothing {
            text += &step_advice::left_over(position);
        }
        let steps = Level::of_steps(part, !position.lacks_unit_tests);
        text += &levels(part, steps, position.look.as_ref(), progress);
    }
    let following = first_not_done(course, progress, open);
    text + &match position.need {
        Need::Nothing if !is_done(&following) => {
            let following = &following.name;
            let what = say!("go on with {following}", "继续做 {following}");
            let effect = say!("shows its first open step", "显示它第一个未完成的步骤");
            paragraph("next", &what) + &ways(&[(&format!("{MAKE} watch"), &effect)])
        }
        _ => advice(position, progress),
    }
}

/// Warns a learner who has skipped a part that this one is built on.
fn unfinished_below(course: &Course, part: &Part, open: &[Task]) -> String {
    let crates = part.student_crates();
    let earlier = parts_of(course).take_while(|earlier| earlier.name != part.name);
    let mut below = earlier.filter(|earlier| crates.contains(&earlier.student_crate()));
    let Some(skipped) = below.find(|earlier| open.iter().any(|task| task.part == earlier.name))
    else {
        return String::new();
    };
    let name = &part.name;
    let skipped = &skipped.name;
    let note = say!(
        "{name} is built on {skipped}, which has open tasks; in the watch, g lists the parts",
        "{name} 建立在 {skipped} 之上，而后者还有未完成的任务；在 watch 里按 g 可以列出各个部分"
    );
    paragraph("note", &note)
}

fn path_of_page(part: &Part) -> String {
    Page::translated(part, language_of_user()).map(|page| page.path).unwrap_or_default()
}

fn done_line(done: &[&Part], progress: &Progress) -> String {
    let mut names = Vec::new();
    for (place, part) in done.iter().enumerate() {
        // The finish of a later part has tested the earlier parts of its crate too.
        let mut later =
            done[place..].iter().filter(|it| it.student_crate() == part.student_crate());
        let is_current = |it: &&Part| progress.finish_of(it).is_some_and(|end| !end.is_old(it));
        let is_old = progress.finish_of(part).is_some() && !later.any(is_current);
        let remark = match is_old {
            true => say!(" (on older code)", "（较早的代码）"),
            false if is_given(part, progress) => say!(" (given)", "（已给出）"),
            false if !progress.tracked.is_done(part) => {
                say!(" (without a finish)", "（还没有 finish）")
            }
            false => String::new(),
        };
        names.push(format!("{}{remark}", part.name));
    }
    if names.is_empty() { String::new() } else { paragraph("done", &names.join(", ")) }
}

/// Says what to do at a position.
pub(crate) fn advice(position: &Position, progress: &Progress) -> String {
    let name = &position.part.name;
    let page = path_of_page(position.part);
    let (what, rest) = match &position.need {
        Need::Step(number) => {
            return step_advice::describe(&position.steps, *number)
                + &position.graded_test().map_or(String::new(), |test| graded(test, progress));
        }
        Need::Fix(test) => {
            return failure_advice("next", test, progress) + &step_of_test(position.part, test);
        }
        Need::Compile(step) => {
            let step = step.map(|number| say!(", step {number}", " 第 {number} 步"));
            let step = step.unwrap_or_default();
            let what = say!(
                "{name}{step}: fix the compiler's errors above",
                "{name}{step}：请修正上面的编译错误"
            );
            (what, String::new())
        }
        Need::Tasks(tasks) => {
            let count = tasks.len();
            let open = counted(count, "open task");
            let what = say!(
                "{name} has {open}, which {page} explains",
                "{name} 有 {count} 个未完成的任务，说明见 {page}"
            );
            (what, step_advice::tasks(tasks))
        }
        Need::Tests => {
            let runs = say!("runs its tests", "运行它的测试");
            let explains = say!("explains the part", "讲解这一部分");
            let ways = ways(&[(&format!("{MAKE} watch"), &runs), (&page, &explains)]);
            (format!("{name}, {}", position.part.title), ways)
        }
        Need::Finish => return levels::after_graded_tests(position.part, position.look.as_ref()),
        Need::Nothing => {
            let stress = course::translated(&format!("{MAKE} stress-2 FOR=1h"));
            let effect = say!("keeps testing your Raft", "继续测试你的 Raft");
            (say!("everything is done", "全部完成了"), ways(&[(&stress, &effect)]))
        }
    };
    paragraph("next", &what) + &rest
}

/// Says how to pass the graded test that a step waits for.
fn graded(test: &str, progress: &Progress) -> String {
    if progress.failure_of(test).is_some() {
        return failure_advice("test", test, progress);
    }
    let what = say!("{test} judges this step, and has not run", "{test} 检验这一步，但还没有运行");
    let effect = say!("runs it, as the watch does", "运行它，watch 也会这样做");
    paragraph("test", &what) + &ways(&[(&format!("{MAKE} test TEST={test} MODE=sim"), &effect)])
}

fn failure_advice(label: &str, test: &str, progress: &Progress) -> String {
    let Some(Last::Failed { what, again, .. }) = progress.of(test) else { return String::new() };
    let what = printable(what);
    let hint = format!("{MAKE} hint TEST={test}");
    let reproduces = say!("reproduces the failure", "重现这次失败");
    let shows = say!("shows what the guide says", "显示指南里的说明");
    paragraph(label, &say!("fix {test} ({what})", "修正 {test}（{what}）"))
        + &ways(&[(again, &reproduces), (&hint, &shows)])
}

/// Wraps a text after its label, which may be empty.
pub(crate) fn paragraph(label: &str, text: &str) -> String {
    wrapped(text, terminal::width().min(100), [&column(label), INDENT]).join("\n") + "\n"
}

/// Like [`paragraph`], for a command or a path that must stay on one line.
pub(crate) fn line(label: &str, text: &str) -> String {
    format!("{}{text}\n", column(label))
}

fn column(label: &str) -> String {
    let chinese = LABELS.iter().find(|row| row.0 == label).map_or(label, |row| row.1);
    padded(language_of_user().choose(label, chinese), INDENT.len())
}

/// Formats commands or pages, and what each is for.
fn ways(ways: &[(&str, &str)]) -> String {
    let width = ways.iter().map(|(way, _)| way.len()).max().unwrap_or(0);
    ways.iter().map(|(way, why)| format!("{INDENT}{way:<width$}  {why}\n")).collect()
}

#[cfg(test)]
mod tests;
