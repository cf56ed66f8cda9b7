//! Reads the steps in the events of releases up to 2026.3, which have only their text.

use course::StepKind;

/// How the texts of steps begin. The first match counts.
const STEPS: [(&str, StepKind); 20] = [
    ("one leader: ", StepKind::CheckHeld),
    ("all connected servers are in term ", StepKind::CheckHeld),
    ("no leader", StepKind::CheckHeld),
    ("agree on ", StepKind::AwaitAgreement),
    ("agreed on ", StepKind::Agreed),
    ("partition: ", StepKind::Partition),
    ("connect all servers", StepKind::NetworkRestored),
    ("no link is cut any more", StepKind::NetworkRestored),
    ("fix ", StepKind::NetworkRestored),
    ("cut some links in one direction", StepKind::OneWayCuts),
    ("requests pass to ", StepKind::OneWayCuts),
    ("link from ", StepKind::FaultyLinks),
    ("messages to ", StepKind::LateMessages),
    ("votes for ", StepKind::LateMessages),
    ("start ", StepKind::Start),
    ("restart ", StepKind::Start),
    ("crash ", StepKind::Crash),
    ("shut down ", StepKind::Crash),
    ("connect ", StepKind::Connect),
    ("disconnect ", StepKind::Disconnect),
];

pub(crate) fn step_kind(text: &str) -> StepKind {
    if text.contains("Unreliable") {
        return StepKind::Unreliable;
    }
    let known = STEPS.iter().find(|(beginning, _)| text.starts_with(beginning));
    known.map_or(StepKind::Note, |(_, kind)| *kind)
}

/// Returns the server's name in a step such as `disconnect S4`.
pub(crate) fn step_server(text: &str) -> &str {
    text.rsplit(' ').next().unwrap_or(text)
}

#[test]
fn a_step_is_known_by_its_beginning() {
    assert_eq!(step_kind("one leader: S2, in term 1"), StepKind::CheckHeld);
    assert_eq!(step_kind("5 servers are up, Unreliable"), StepKind::Unreliable);
    assert_eq!(step_kind("connect all servers"), StepKind::NetworkRestored);
    assert_eq!(step_kind("connect S1"), StepKind::Connect);
    assert_eq!(step_kind("the others elect a third"), StepKind::Note);
}
