//! The frames of the user's code in the text of a backtrace.

use crate::source::{
    Owner, frames_in_coroutine, from_workspace_root, owner_of, place_in_backtrace,
};

/// A call in a backtrace.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Frame {
    /// The source line, as `file:line`.
    pub place: String,
    /// The function without its path and its type arguments. For a closure, this is the function
    /// around it, if the backtrace names that.
    pub function: Option<String>,
    /// Whether the line is in a closure.
    pub is_closure: bool,
}

impl Frame {
    /// Takes the function from a line of a backtrace: `get` from `12: raft::Log<T>::get`.
    #[must_use]
    pub fn new(place: String, line: &str) -> Frame {
        let path = line.split_once(": ").map_or(line, |(_, path)| path).trim();
        let mut depth = 0;
        let is_outside_brackets = |character: &char| {
            depth += i32::from(*character == '<') - i32::from(*character == '>');
            depth == 0 && *character != '>'
        };
        let path: String = path.replace("->", "").chars().filter(is_outside_brackets).collect();
        // Windows writes `closure$0`.
        let is_name = |part: &str| !part.contains(['{', '$']);
        let mut parts = path.rsplit("::").filter(|part| !part.is_empty());
        let function = parts.clone().find(|part| is_name(part)).map(String::from);
        let is_closure = !parts.next().is_some_and(is_name);
        Frame { place, function, is_closure }
    }
}

/// Returns the frames of one thread in the user's code, the innermost first.
#[must_use]
pub fn users_frames(backtrace: &str) -> Vec<Frame> {
    let backtrace = frames_in_coroutine(backtrace);
    let frame = |(name, at)| {
        let (file, line) = place_in_backtrace(at)?.rsplit_once(':')?;
        let file = from_workspace_root(file);
        let is_users = owner_of(&file) == Owner::User;
        is_users.then(|| Frame::new(format!("{}:{line}", file.display()), name))
    };
    backtrace.lines().zip(backtrace.lines().skip(1)).filter_map(frame).collect()
}
