//! The line that explains the keys, below each result.

use super::films;
use crate::learner::solution;
use crate::report::language::say;
use course::{Course, LabKind, MAKE};

/// `hint_level` is the level of the hint on the screen, or 0.
pub(crate) fn explain(course: &Course, part: &str, hint_level: u32, has_failed: bool) -> String {
    let mut keys = match hint_level {
        1 | 2 => say!("h more  ", "h 更多  "),
        _ => say!("h hint  ", "h 提示  "),
    };
    if solution::is_available() {
        keys += &say!("a answer  ", "a 解答  ");
    }
    let picture = match LabKind::of(part) {
        Some(LabKind::Batch) => String::new(),
        _ => say!("p picture  ", "p 图  "),
    };
    if has_failed {
        keys += &say!("l log  {picture}n next  s stress  ", "l 日志  {picture}n 下一个  s 压测  ");
    } else {
        keys += &say!("t test  f finish  {picture}", "t 测试  f 完成  {picture}");
        if !films::of(course, part).is_empty() {
            keys += &say!("v play  ", "v 播放  ");
        }
    }
    keys + &say!("g part  r again  q quit ", "g 换部分  r 重来  q 退出 ")
}

/// Offers the key that runs a finished part with this target of make.
pub(crate) fn offer(target: &str) -> String {
    say!(
        "Press x to leave the watch, and run your code with {MAKE} {target}.\n",
        "按 x 退出 watch，并用 {MAKE} {target} 运行你的代码。\n"
    )
}
