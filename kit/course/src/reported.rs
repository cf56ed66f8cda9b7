//! How a test's process reports a run to the process that started it, as JSON.

use crate::{FailedAt, Run, stored};
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

/// The exit code of a test process that cannot write its outcome, which is not the solution's fault
/// (`EX_IOERR` of sysexits.h). Its last output says what it could not write, and why.
pub const CANNOT_WRITE: i32 = 74;

/// Begins the line that explains the exit code [`CANNOT_WRITE`].
pub const CANNOT_WRITE_MARKER: &str = "cannot write ";

/// The exit code of a test process that cannot set its test up, which is not the solution's fault
/// (`EX_OSERR` of sysexits.h). Its last line says why.
pub const CANNOT_SET_UP: i32 = 71;

/// The version of the format. It increases when a field changes its name or its meaning. Files from
/// kit 2026.2 have no version, or version 1.
const VERSION: u64 = 2;

/// A run, with the fields that the runner's results leave out.
#[derive(Serialize, Deserialize)]
struct Reported<R, F> {
    #[serde(default)]
    version: u64,
    #[serde(flatten)]
    run: R,
    report: Option<String>,
    failed_at: Option<F>,
}

pub(crate) fn serialize<S: Serializer>(run: &Run, to: S) -> Result<S::Ok, S::Error> {
    let report = Some(run.report.clone());
    let failed_at = run.failed_at.as_ref();
    Reported { version: VERSION, run, report, failed_at }.serialize(to)
}

pub(crate) fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Run, D::Error> {
    let value = serde_json::Value::deserialize(from)?;
    let version = &value["version"];
    if !version.is_null() && version.as_u64().is_none_or(|version| version > VERSION) {
        return Err(de::Error::custom(format!(
            "the outcome has version {version}, but this kit reads version {VERSION}: use the \
             kit that wrote it"
        )));
    }
    let stored_cause = stored::cause_of_outcome(&value);
    let reported = serde_json::from_value(value).map_err(de::Error::custom)?;
    let Reported::<Run, FailedAt> { run, report, failed_at, .. } = reported;
    let run = Run { cause: run.cause.or(stored_cause), report: report.unwrap_or_default(), ..run };
    let failed_at = failed_at.map(|mut failed_at| {
        failed_at.evidence = failed_at.evidence.or_else(|| stored::evidence(&run));
        stored::with_waiting_threads(failed_at)
    });
    Ok(Run { failed_at, ..run })
}
