//! Describes a panic by the student's lines: the line that caused it, and that line's callers.
//! The panic itself may be in std, in a library or in the kit.

use crate::log::{OWN_LOGGER_ADVICE, is_about_own_logger};
use crate::students_code::{students_frame, students_place};
use course::{Cause, CauseKind};
use labrt::frames;
use labrt::source::frames_in_coroutine;
use labrt::world::{Failure, FailureKind};
use std::env;

/// A report shows at most this many of the student's frames.
const MAX_FRAMES: usize = 4;

/// A call in the student's code.
#[derive(Clone)]
pub(crate) struct Frame {
    pub(crate) place: String,
    /// Such as `get`, or `a closure in get`.
    pub(crate) function: String,
    pub(crate) is_closure: bool,
}

/// Returns the failure with the student's line as its place, and the student's frames below its
/// message. They replace the backtrace, unless `RUST_BACKTRACE` is `full`. An endless loop
/// may have been stopped in a helper, so it gets them too. Other failures are returned unchanged.
pub(crate) fn explained(failure: &Failure) -> Failure {
    let mut failure = failure.clone();
    if !matches!(failure.kind, FailureKind::Panic | FailureKind::Stuck) {
        return failure;
    }
    if is_about_own_logger(&failure.message) {
        OWN_LOGGER_ADVICE.clone_into(&mut failure.message);
    }
    let frames = students_frames(failure.backtrace.as_deref().unwrap_or_default());
    let Some(innermost) = frames.first() else { return failure };
    if failure.place.as_deref().and_then(students_place).is_none() {
        failure.place = Some(innermost.place.clone());
    }
    let cause = Cause::of_panic(failure.place.as_deref(), &failure.message);
    if frames.len() > 1 && cause.kind != CauseKind::OpenTask {
        for (number, Frame { place, function, .. }) in frames.iter().take(MAX_FRAMES).enumerate() {
            let word = if number == 0 { "at" } else { "from" };
            failure.message += &format!("\n{word:<4} {place}  {function}");
        }
    }
    failure.backtrace.take_if(|_| env::var_os("RUST_BACKTRACE").is_none_or(|it| it != "full"));
    failure
}

/// The student's frames of one simulated thread, the innermost first.
pub(crate) fn frames_of_thread(backtrace: &str) -> Vec<Frame> {
    students_frames(frames_in_coroutine(backtrace))
}

/// The student's frames, the innermost first. A line appears once, even if a closure and its caller
/// share it.
fn students_frames(backtrace: &str) -> Vec<Frame> {
    let pairs = backtrace.lines().zip(backtrace.lines().skip(1));
    let frames = pairs.filter_map(|(name, at)| Some(frame(students_frame(at)?, name)));
    let mut frames: Vec<_> = frames.collect();
    frames.dedup_by(|outer, inner| outer.place == inner.place);
    frames
}

/// Names a frame's function without its path and its type arguments: `get` for the line
/// `12: raft::Log<T>::get`.
fn frame(place: String, line: &str) -> Frame {
    let frames::Frame { place, function, is_closure } = frames::Frame::new(place, line);
    let function = match (function, is_closure) {
        (Some(name), true) => format!("a closure in {name}"),
        (Some(name), false) => name,
        (None, _) => String::from("a closure"),
    };
    Frame { place, function, is_closure }
}

#[test]
fn only_the_students_frames_remain() {
    let backtrace = "   3: core::option::unwrap_failed
             at /rustc/1f/library/core/src/option.rs:31:9
   4: raft::log::Log::get::{{closure}}
             at raft/src/log.rs:7:3
   5: raft::log::Log::get
             at raft/src/log.rs:7:1
   6: <raft::Raft as core::fmt::Display>::fmt
             at raft/src/lib.rs:88:5
   7: labrpc::dispatch
             at labrpc/src/server.rs:4:5";
    let frames = students_frames(backtrace)
        .into_iter()
        .map(|frame| format!("{} {}", frame.place, frame.function));
    let expected = ["raft/src/log.rs:7 a closure in get", "raft/src/lib.rs:88 fmt"];
    assert_eq!(frames.collect::<Vec<_>>(), expected);
    let function_name = |line| frame(String::new(), line).function;
    assert_eq!(function_name("  9: send<raft::Vote, fn() -> u8>"), "send");
    assert_eq!(function_name("  9: {closure#0}<raft::Vote>"), "a closure");
    assert_eq!(function_name("  9: raft::impl$0::start::closure$0"), "a closure in start");
}
