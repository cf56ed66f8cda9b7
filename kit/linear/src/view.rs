//! Returns a history in the format of the viewer: one JSON object with every operation, its place
//! in the longest order found, and the state after it. Only the picture reads it.

use crate::excerpt::tail;
use crate::kv::{self, Action};
use crate::model::Timed;
use crate::partition::{OrderingProblem, Partition};
use crate::report::Unit;
use crate::sole_writers::Decision;
use crate::verdict::{Checked, Verdict};
use crate::versioned;
use serde::Serialize;
use serde_json::Value;
use std::time::Duration;

/// The size limit of the list of operations. A longer list keeps only the operations nearest to the
/// one that cannot be placed, and prefers those on the same key.
const MAX_OPERATIONS_BYTES: usize = 1_400_000;

/// The step limit of the search for a key's order, if the check did not find one.
const ORDER_SEARCH_STEPS: u64 = 200_000;
const ORDER_SEARCH_DEAD_ENDS: usize = 1 << 14;

#[cfg(feature = "files")]
mod files;

#[cfg(feature = "files")]
pub use files::view;
#[cfg(feature = "files")]
pub(crate) use files::view_with;

/// All fields except the operations.
#[derive(Serialize)]
struct ViewHeader {
    raftlab_history: u8,
    verdict: &'static str,
    reason: Option<String>,
    key: Option<String>,
    /// `s`, `line` or `event`.
    unit: &'static str,
    events: Vec<ShownEvent>,
    /// The number of omitted operations, which are the farthest from the failure.
    left_out: usize,
    /// Whether the check decides without looking for an order, so that no operation has a place.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    unordered: bool,
}

#[derive(Serialize)]
struct ShownEvent {
    at: Value,
    says: String,
}

#[derive(Serialize)]
struct ShownOperation {
    client: u64,
    process: String,
    key: Option<String>,
    call: Value,
    #[serde(rename = "return")]
    returned: Option<Value>,
    says: String,
    /// The position, from 0, in the longest order that was found for the key.
    place: Option<usize>,
    /// The value after the operation.
    state: Option<String>,
    /// Marks the first operation without a place, or several in a versioned history.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    stuck: bool,
    #[serde(skip)]
    called: Duration,
}

impl kv::History {
    /// Returns the history in the format of the viewer, given the result of its check.
    pub fn view(&self, checked: &Checked) -> String {
        render_view(key_operations(self, checked), Vec::new(), &[], self.unit, checked)
    }
}

/// Checks a versioned history, and returns it in the format of the viewer. All operations that
/// prove a violation are marked.
///
/// # Panics
/// If an operation returns before it is called.
pub fn versioned_view(history: &[versioned::Operation]) -> String {
    let shown = |operation: &versioned::Operation| {
        let versioned::Operation { client, ref key, call, returned, .. } = *operation;
        let says = versioned::describe_action(operation, 0);
        let timed = Timed { client, call, returned, operation: says };
        shown_operation(Unit::Time, Some(key.clone()), timed, None)
    };
    let mut operations: Vec<ShownOperation> = history.iter().map(shown).collect();
    let violation = versioned::check(history).err();
    let proof = violation.as_ref().map_or(&[][..], |violation| &violation.operations);
    for &index in proof {
        operations[index].stuck = true;
    }
    let moment = proof.last().map(|&index| history[index].call).unwrap_or_default();
    let head = ViewHeader {
        raftlab_history: 1,
        verdict: if violation.is_some() { "illegal" } else { "linearizable" },
        reason: violation.as_ref().map(versioned::Violation::sentence),
        key: violation.map(|violation| violation.key),
        unit: "s",
        events: Vec::new(),
        left_out: 0,
        unordered: true,
    };
    join_view(head, operations, moment)
}

fn render_view(
    mut operations: Vec<ShownOperation>,
    events: Vec<ShownEvent>,
    remarks: &[String],
    unit: Unit,
    checked: &Checked,
) -> String {
    let violation = checked.verdict.violation();
    let reason = violation.map(|violation| {
        operations[violation.stuck].stuck = true;
        let ShownOperation { client, called, .. } = &operations[violation.stuck];
        let at = unit.format_time(called.as_nanos() as u64);
        let reason = violation.reason.replace("\n  but", ", but").replace("\n  ", "; ");
        let sentence = format!("Client {client}, {at}: {reason}");
        [&[sentence][..], remarks].concat().join(". ")
    });
    let moment = violation.map(|violation| operations[violation.stuck].called).unwrap_or_default();
    let head = ViewHeader {
        raftlab_history: 1,
        verdict: match checked.verdict {
            Verdict::Ok => "linearizable",
            Verdict::Illegal(_) => "illegal",
            Verdict::Unknown => "unknown",
        },
        reason,
        key: violation.and_then(|violation| non_empty_key(&violation.key)),
        unit: match unit {
            Unit::Time => "s",
            Unit::Line => "line",
            Unit::Event => "event",
        },
        events,
        left_out: 0,
        unordered: false,
    };
    join_view(head, operations, moment)
}

/// Returns the whole view. `moment` is that of the violation, or zero.
fn join_view(mut head: ViewHeader, operations: Vec<ShownOperation>, moment: Duration) -> String {
    let all = operations.len();
    let lines = operations_near(operations, &head.key, moment);
    head.left_out = all - lines.len();
    let head = to_json(&head);
    let head = head.strip_suffix('}').unwrap_or(&head);
    format!("{head},\"operations\":[\n{}\n]}}\n", lines.join(",\n"))
}

/// Returns the operations as JSON, in the order of their calls. If there are too many, returns the
/// marked ones, and those nearest to this moment on this key.
fn operations_near(
    mut operations: Vec<ShownOperation>,
    key: &Option<String>,
    moment: Duration,
) -> Vec<String> {
    operations.sort_by_key(|operation| {
        let distance = operation.called.abs_diff(moment);
        (operation.key != *key, !operation.stuck, distance, operation.called)
    });
    let mut bytes = 0;
    let mut kept: Vec<(Duration, String)> = operations
        .iter()
        .map(|operation| (operation.called, to_json(operation)))
        .take_while(|(_, line)| {
            bytes += line.len() + 2;
            bytes <= MAX_OPERATIONS_BYTES
        })
        .collect();
    kept.sort_by_key(|(called, _)| *called);
    kept.into_iter().map(|(_, line)| line).collect()
}

fn to_json(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("numbers and texts can be written as JSON")
}

fn time_as_json(unit: Unit, time: Duration) -> Value {
    match unit {
        Unit::Time => time.as_secs_f64().into(),
        Unit::Line | Unit::Event => (time.as_nanos() as u64).into(),
    }
}

fn non_empty_key(key: &str) -> Option<String> {
    (!key.is_empty()).then(|| key.to_owned())
}

fn key_operations(history: &kv::History, checked: &Checked) -> Vec<ShownOperation> {
    let mut places = order_positions(&history.partitions(), history.len(), checked);
    let mut operations = Vec::with_capacity(history.len());
    history.for_each(|operation| {
        let kv::Operation { client, key, action, call, returned } = operation;
        let says = match action {
            Action::Get(_) if returned.is_none() => format!("get {key}"),
            Action::Get(value) => format!("get {key} -> {:?}", tail(value)),
            Action::Put(text) => format!("put {key} {:?}", tail(text)),
            Action::Append(text) => format!("append {key} {:?}", tail(text)),
        };
        let timed = Timed { client, call, returned, operation: says };
        let place = places[operations.len()].take();
        operations.push(shown_operation(history.unit, Some(key.to_owned()), timed, place));
    });
    operations
}

/// An operation's place in the order of its key, and the state after it.
type OrderPosition = Option<(usize, String)>;

fn shown_operation(
    unit: Unit,
    key: Option<String>,
    timed: Timed<String>,
    place: OrderPosition,
) -> ShownOperation {
    let Timed { client, call, returned, operation: says } = timed;
    let (place, state) = place.unzip();
    ShownOperation {
        client,
        process: client.to_string(),
        key,
        call: time_as_json(unit, call),
        returned: returned.map(|returned| time_as_json(unit, returned)),
        says,
        place,
        state,
        stuck: false,
        called: call,
    }
}

fn order_positions<P: Partition>(
    partitions: &[P],
    operations: usize,
    checked: &Checked,
) -> Vec<OrderPosition> {
    let mut places = vec![None; operations];
    let violation = checked.verdict.violation();
    for partition in partitions.iter().filter(|partition| partition.len() > 0) {
        let order = match violation.filter(|violation| violation.key == partition.key()) {
            Some(violation) => {
                let all: Vec<usize> =
                    (0..partition.len()).map(|own| partition.index_in_history(own)).collect();
                let own = |number: &usize| all.partition_point(|other| other < number);
                violation.prefix.iter().map(own).collect()
            }
            None => longest_order(partition),
        };
        let states = partition.describe_states(&order);
        for (place, (operation, state)) in order.into_iter().zip(states).enumerate() {
            places[partition.index_in_history(operation)] = Some((place, state));
        }
    }
    places
}

/// Returns an order of a partition's operations, or of as many as a short search can place.
fn longest_order<P: Partition>(partition: &P) -> Vec<usize> {
    let question = OrderingProblem::for_partition(partition, true);
    if let Some(Decision::Order(order)) = question.decide_without_search() {
        return order.into_iter().map(|operation| operation as usize).collect();
    }
    let mut search = question.search(false);
    search.run(ORDER_SEARCH_STEPS, ORDER_SEARCH_DEAD_ENDS);
    search.longest_order()
}

#[cfg(all(test, feature = "files"))]
mod tests;
