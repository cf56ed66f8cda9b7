//! The rows of a report's table of threads. Threads that differ only in the number that ends their
//! names, and in how long they have waited, share a row.

use course::{CauseId, CauseKind, Run, SortedSet, ThreadRow};
use explain::{Finding, Kind, are_threads_blocked};

/// Shorter names are padded to this width, so that the descriptions line up.
const NAME_WIDTH: usize = 18;

pub const MAY_BE_NORMAL: &str = "these are waiting, which may be normal or the cause:";

/// The lines of one row, which must stay together.
pub type Row = Vec<String>;

/// Returns the rows, the most suspicious first. Idle threads matter only if all threads hang, or if
/// Raft has not applied a committed entry: one of them may have missed a notification. If there are
/// `suspects`, only the threads of these servers matter.
pub fn rows(run: &Run, progress: Option<&Finding>, suspects: &[String]) -> Vec<Row> {
    let Some(failed_at) = &run.failed_at else { return Vec::new() };
    let cause = run.failure_cause();
    if CauseId::from_id(&cause.id).is_some_and(is_wrong_result) {
        return Vec::new();
    }
    let shown = failed_at.waiting.rows.iter().filter(|row| match progress {
        _ if cause.kind == CauseKind::Hang => true,
        _ if are_threads_blocked(&cause) => !row.is_idle_applier,
        Some(progress) => may_hold_up(row, progress),
        None => !row.is_idle_applier,
    });
    // In a service, an open call is normal, or is shown by `open_calls`. One that has a line
    // besides its callers holds a lock.
    let shows_calls = !CauseId::from_id(&cause.id).is_some_and(CauseId::is_of_service);
    let shown = shown.filter(|row| !row.is_call || shows_calls || row.details.len() > 1);
    // A submit must return whatever the other servers do.
    let call = failed_at.waiting.rows.iter().find(|row| row.is_call);
    let stuck = call.filter(|_| cause.is(CauseId::SubmitReturns)).and_then(server_of);
    let may_matter =
        |row: &&ThreadRow| stuck.zip(server_of(row)).is_none_or(|(one, own)| one == own);
    let is_suspect =
        |row: &&ThreadRow| suspects.is_empty() || suspects.iter().any(|it| row.is_of_server(it));
    let shown: Vec<&ThreadRow> = shown.filter(may_matter).filter(is_suspect).collect();
    if shown.is_empty() && (progress.is_some() || !suspects.is_empty()) {
        return Vec::new();
    }
    let rows = shown.chunk_by(|one, next| are_alike(one, next)).map(lines);
    rows.chain(failed_at.waiting.remarks.iter().map(|remark| vec![format!("  {remark}")])).collect()
}

/// Whether a service has given a wrong result, which no waiting thread can explain.
fn is_wrong_result(id: CauseId) -> bool {
    use CauseId::*;
    let waits = [OperationSpeed, LeaderAnswers, EveryCommandApplied, OldShardDeleted];
    id.is_of_service() && !id.is_of_open_call() && !waits.contains(&id)
}

/// Whether these threads may be the reason for a lack of progress. If Raft is slow or repeats
/// itself, its threads are at work, and the moment of the failure says little about them.
fn may_hold_up(row: &ThreadRow, progress: &Finding) -> bool {
    let is_concerned = progress.servers.is_empty()
        || row.is_call
        || progress.servers.iter().any(|server| row.is_of_server(server));
    let is_idle = row.is_idle_applier && !progress.has_work_for_idle_threads();
    progress.kind == Kind::Stuck && is_concerned && !is_idle
}

/// If the test has waited in vain for a call, says where its open calls are, and whether they
/// are all at one line.
pub fn open_calls(run: &Run) -> Option<(String, bool)> {
    CauseId::from_id(&run.failure_cause().id).filter(|id| id.is_of_open_call())?;
    let calls = run.failed_at.as_ref()?.waiting.rows.iter().filter(|row| row.is_call);
    if let [ThreadRow { name, place, details, .. }] = calls.clone().collect::<Vec<_>>()[..] {
        let callers = details.first().map(|callers| format!(", {callers}")).unwrap_or_default();
        return Some((format!("{name} is at {}{callers}", place.as_ref()?), true));
    }
    // Nothing says which of these threads is that of the stuck client.
    let places: SortedSet<&str> = calls.filter_map(|row| row.place.as_deref()).collect();
    let places = Vec::from_iter(places);
    let text = format!("the open calls are at {}", places.join(", "));
    (!places.is_empty()).then_some((text, places.len() == 1))
}

/// Returns the server of a row's threads, if they have just one.
fn server_of(row: &ThreadRow) -> Option<&str> {
    Some(row.name.split_once('/')?.0).filter(|servers| !servers.contains(' '))
}

fn are_alike(one: &ThreadRow, next: &ThreadRow) -> bool {
    let is_plain = |row: &ThreadRow| row.family.is_some() && row.details.is_empty();
    is_plain(one) && is_plain(next) && one.family == next.family && one.doing == next.doing
}

fn lines(alike: &[&ThreadRow]) -> Row {
    let ThreadRow { name, family, doing, waited, details, .. } = alike[0];
    if let (Some(family), count @ 2..) = (family, alike.len()) {
        return vec![format!("  {family}* (x{count}) {doing}")];
    }
    let waited = waited.as_ref().map(|time| format!(", for {time}")).unwrap_or_default();
    let mut lines = vec![format!("  {name:<NAME_WIDTH$} {doing}{waited}")];
    lines.extend(details.iter().map(|detail| format!("    {detail}")));
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use course::{Cause, FailedAt, RunVerdict, WaitingThreads};

    fn submitter(number: u32, doing: &str) -> ThreadRow {
        ThreadRow {
            name: format!("S2/submits-{number}"),
            family: Some(String::from("S2/submits-")),
            doing: doing.to_owned(),
            waited: Some(format!("1.{number} s")),
            ..ThreadRow::default()
        }
    }

    fn shown(kind: CauseKind, id: CauseId, threads: &[ThreadRow]) -> Vec<Row> {
        let waiting = WaitingThreads { rows: threads.to_vec(), remarks: Vec::new() };
        rows(
            &Run {
                verdict: RunVerdict::Fail,
                cause: Some(Cause::new(kind, id, "")),
                failed_at: Some(FailedAt { waiting, ..FailedAt::default() }),
                ..Run::default()
            },
            None,
            &[],
        )
    }

    #[test]
    fn numbered_threads_that_do_the_same_share_a_row() {
        let holder = ThreadRow { details: vec!["and holds it".into()], ..submitter(3, "waits") };
        let threads =
            [submitter(1, "waits"), submitter(2, "waits"), holder, submitter(4, "sleeps")];
        let expected = [
            &["  S2/submits-* (x2) waits"][..],
            &["  S2/submits-3       waits, for 1.3 s", "    and holds it"],
            &["  S2/submits-4       sleeps, for 1.4 s"],
        ];
        assert_eq!(shown(CauseKind::Check, CauseId::ClerkAnswered, &threads), expected);
        assert_eq!(shown(CauseKind::Check, CauseId::ReadsLastWrite, &threads).len(), 0);
    }

    #[test]
    fn only_threads_with_work_on_a_stuck_server_are_listed() {
        let finding = |kind, id, server: &str| Finding {
            servers: vec![server.to_owned()],
            ..Finding::new(kind, id, explain::sentence!("verbatim", text = ""))
        };
        let waiting = submitter(1, "waits");
        let idle = ThreadRow { is_idle_applier: true, ..waiting.clone() };
        assert!(may_hold_up(&waiting, &finding(Kind::Stuck, "follower-left-behind", "S2")));
        assert!(!may_hold_up(&waiting, &finding(Kind::Stuck, "follower-left-behind", "S1")));
        assert!(!may_hold_up(&waiting, &finding(Kind::Slow, "slow-progress", "S2")));
        assert!(!may_hold_up(&idle, &finding(Kind::Stuck, "follower-left-behind", "S2")));
        assert!(may_hold_up(&idle, &finding(Kind::Stuck, "entry-not-applied", "S2")));
    }

    #[test]
    fn idle_threads_are_left_out_unless_they_may_be_the_cause() {
        let idle = [ThreadRow { is_idle_applier: true, ..submitter(1, "receives") }];
        assert_eq!(shown(CauseKind::Check, CauseId::ClerkAnswered, &idle).len(), 0);
        assert_eq!(shown(CauseKind::Check, CauseId::NoLeader, &idle).len(), 0);
        assert_eq!(shown(CauseKind::Check, CauseId::NoAgreement, &idle).len(), 0);
        assert_eq!(shown(CauseKind::Hang, CauseId::ClerkAnswered, &idle).len(), 1);
    }
}
