//! The list of parts, in which the learner goes to another part, or takes a crate's answers.

use crate::learner::look::Look;
use crate::learner::position::{Need, Position, is_given};
use crate::learner::progress::Progress;
use crate::learner::solution::{self, take_crate};
use crate::learner::tasks::{Task, open};
use crate::report::language::say;
use crate::run::kept_runs;
use crate::run::select::{part_named, parts_of};
use course::{Course, Part, Result, root, student_crates};

/// What the learner has typed below the list.
pub(crate) enum Choice<'c> {
    Part(&'c Part),
    /// The answers of a crate were taken. The text says what has happened.
    Taken(String),
}

/// Returns the list, with the question below it.
pub(crate) fn list(course: &Course, current: &str) -> String {
    let progress = Progress::kept();
    let open = open(root());
    let mut text = String::new();
    let width = parts_of(course).map(|part| part.title.len()).max().unwrap_or(0);
    for part in parts_of(course) {
        let Part { name, title, .. } = part;
        let mark = if name == current { '>' } else { ' ' };
        let mut state = state_of(course, part, &progress, &open);
        if part.on_request {
            state += &say!(" (optional)", "（可选）");
        }
        text += &format!("{mark} {name}  {title:width$}  {:11}  {state}\n", part.student_crate());
    }
    text += &say!(
        "\nType a part and Enter to go there, or only Enter to return.\n",
        "\n输入一个部分并回车就转到那里，只按回车则返回。\n"
    );
    if solution::is_available() {
        text += &say!(
            "To skip a crate, type its name. It gets the answers, and your files are kept.\n",
            "想跳过一个 crate，就输入它的名字。它的代码会换成解答，你的文件会保留。\n"
        );
    }
    text + "> "
}

fn state_of(course: &Course, part: &Part, progress: &Progress, open: &[Task]) -> String {
    let position = Position::stored(course, part, progress, open);
    if let Some(open) = position.steps.current() {
        // Only its tests show whether a step without tasks is done, and they have not run.
        let mut earlier = position.steps.all[..open - 1].iter().map(|step| &step.row);
        let step = earlier.rfind(|row| !row.tasks.is_empty()).map_or(1, |row| row.number + 1);
        let count = position.steps.all.len();
        return say!("step {step} of {count}", "第 {step} 步，共 {count} 步");
    }
    match position.need {
        Need::Nothing if is_given(part, progress) => say!("given", "已给出"),
        Need::Nothing | Need::Finish if Look::current_finding(part).is_some() => {
            say!("the second look found a bug", "复查发现了错误")
        }
        Need::Nothing if progress.is_finished_now(part) => say!("finished", "已完成"),
        Need::Nothing if progress.tracked.is_done(part) => say!("finished earlier", "以前完成过"),
        Need::Fix(_) => say!("a test fails", "有测试失败"),
        Need::Nothing | Need::Finish => match Look::current(part) {
            Some(look) if look.has_passed() => {
                say!("passes, not finished", "已通过，还没有 finish")
            }
            _ => say!("not fully tested", "还没有测试完"),
        },
        Need::Tasks(_) => say!("has open tasks", "有未完成的任务"),
        Need::Compile(_) | Need::Step(_) | Need::Tests => say!("not tested", "还没有测试"),
    }
}

pub(crate) fn choose<'c>(course: &'c Course, word: &str) -> Result<Choice<'c>> {
    if solution::is_available() && student_crates().contains(&word) {
        return take_crate(course, word).map(Choice::Taken);
    }
    Ok(Choice::Part(part_named(course, &word.to_uppercase())?))
}

/// Makes this the part at which all commands resume. Returns false if it is done, because they
/// would then go on to the next one.
pub(crate) fn go_to(course: &Course, part: &Part) -> Result<bool> {
    let position = Position::stored(course, part, &Progress::kept(), &open(root()));
    let is_open = position.need != Need::Nothing;
    Progress::set_part(&kept_runs::folder()?, part, is_open);
    Ok(is_open)
}
