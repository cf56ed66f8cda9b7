//! Returns the view of a history that was read from a file, whatever its service.

use super::{
    OrderPosition, ShownEvent, ShownOperation, key_operations, non_empty_key, order_positions,
    render_view, shown_operation, time_as_json,
};
use crate::format::{AnyHistory, FailedWrite, Recording};
use crate::model::Timed;
use crate::register::{self, INTEGER_SEMANTICS, ValueSemantics};
use crate::verdict::Checked;
use std::time::Duration;

/// Returns a checked history from a file in the format of the viewer.
#[inline]
pub fn view(recording: &Recording, checked: &Checked) -> String {
    view_with(recording, &INTEGER_SEMANTICS, checked)
}

#[inline]
pub(crate) fn view_with(
    recording: &Recording,
    values: &ValueSemantics,
    checked: &Checked,
) -> String {
    let unit = recording.history.unit();
    let operations = match &recording.history {
        AnyHistory::KeyValue(history) => key_operations(history, checked),
        AnyHistory::Register(history) => register_operations(history, values, checked),
    };
    let event = |at: Duration, says: String| ShownEvent { at: time_as_json(unit, at), says };
    let others = recording.events.iter().map(|other| event(other.at, other.says.clone()));
    let failed =
        |failed: &FailedWrite| event(failed.call, format!("recorded as failed: {}", failed.says));
    let events = others.chain(recording.failed.iter().map(failed)).collect();
    let remarks =
        checked.verdict.violation().map(|violation| recording.remarks_with(values, violation));
    render_view(operations, events, &remarks.unwrap_or_default(), unit, checked)
}

#[inline]
fn register_operations(
    history: &register::History,
    values: &ValueSemantics,
    checked: &Checked,
) -> Vec<ShownOperation> {
    let model = history.model(values);
    let places = order_positions(&history.partitions(&model), history.operations.len(), checked);
    let operation =
        |((number, timed), place): ((usize, &Timed<register::Operation>), OrderPosition)| {
            let Timed { client, call, returned, operation } = *timed;
            let says = operation.describe(returned.is_some(), &values.texts);
            let timed = Timed { client, call, returned, operation: says };
            shown_operation(history.unit, non_empty_key(history.key(number)), timed, place)
        };
    history.operations.iter().enumerate().zip(places).map(operation).collect()
}
