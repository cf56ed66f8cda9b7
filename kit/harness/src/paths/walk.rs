//! Follows the recorded steps backwards, through one piece of work and the threads that fed it.

use super::{Paths, Step};
use crate::panics::{Frame, frames_of_thread};
use trace::paths::{Did, PathStep};

/// The most steps of one thread, and the most threads that hand work over to each other.
const MAX_OWN_STEPS: usize = 16;
const MAX_DEPTH: usize = 3;

/// The most steps of other threads that are named in a gap.
const MAX_IN_GAP: usize = 8;

/// A shorter wait has not made a test give up.
const LONG_WAIT_SECONDS: f64 = 1.0;

/// Returns the path that ends with this step, after the waits in which its threads have stayed
/// until the `end` of the run.
pub(super) fn from(paths: &Paths, last: usize, end: f64) -> Vec<PathStep> {
    let mut steps = Vec::new();
    add_work(paths, last, 1, &mut steps);
    let mut threads = Vec::from_iter(steps.iter().map(|step| step.thread));
    threads.dedup();
    let waits = threads.iter().filter_map(|thread| paths.threads.get(thread)?.wait);
    let waits = waits.map(|wait| &paths.steps[wait]).filter(|it| it.at + LONG_WAIT_SECONDS < end);
    let waits =
        waits.map(|wait| PathStep { did: Did::WaitForever, ..described(wait, &frames(wait)) });
    waits.chain(steps).collect()
}

/// A piece of work stays in one outermost function, and ends before it reaches any line again.
fn add_work(paths: &Paths, last: usize, depth: usize, steps: &mut Vec<PathStep>) {
    let own = std::iter::successors(Some(last), |step| paths.steps[*step].previous);
    let mut stacks: Vec<Vec<String>> = Vec::new();
    let mut root = None;
    for index in own.take(MAX_OWN_STEPS) {
        let step = &paths.steps[index];
        let frames = frames(step);
        let found = described(step, &frames);
        let function = frames.last().map(|outermost| outermost.function.clone());
        let is_same_line = stacks.last() == Some(&found.stack);
        if root.is_some() && function != root || !is_same_line && stacks.contains(&found.stack) {
            break;
        }
        if function.is_some() && !is_same_line {
            root = function;
            stacks.push(found.stack.clone());
            steps.push(PathStep { gap: gap_before(paths, index), ..found });
        }
        if let Some(source) = step.source.filter(|_| depth < MAX_DEPTH) {
            add_work(paths, source, depth + 1, steps);
            // The test's own thread has only received the message.
            if root.is_none() {
                break;
            }
        }
    }
}

/// See [`PathStep::gap`]. A call between the two uses makes them separate pieces of work, and so
/// does a rest between two locks.
fn gap_before(paths: &Paths, index: usize) -> Option<(Vec<String>, Vec<Vec<String>>)> {
    let step = Some(&paths.steps[index]).filter(|it| matches!(it.did, Did::Lock | Did::Send))?;
    let is_alike = |other: &Step| other.did == step.did && other.object == step.object;
    let before =
        |later: &Step| later.previous.filter(|_| !later.follows_rest || step.did == Did::Send);
    let own = std::iter::successors(before(step), |it| before(&paths.steps[*it]));
    let mut own = own.take(MAX_OWN_STEPS).take_while(|it| paths.steps[*it].did != Did::Call);
    let earlier = own.find(|it| is_alike(&paths.steps[*it]))?;
    let stack = |step: &Step| described(step, &frames(step)).stack;
    let others = paths.steps[earlier + 1..index].iter().filter(|other| is_alike(other));
    let others = Vec::from_iter(others.take(MAX_IN_GAP).map(stack));
    (!others.is_empty()).then(|| (stack(&paths.steps[earlier]), others))
}

fn frames(step: &Step) -> Vec<Frame> {
    frames_of_thread(&step.stack.to_string())
}

fn described(step: &Step, frames: &[Frame]) -> PathStep {
    let stack = frames.iter().map(|frame| frame.place.clone()).collect();
    PathStep { thread: step.thread, did: step.did, at: step.at, stack, gap: None }
}
