//! Breaks each of the properties that a test of another lab can check for itself.
//!
//! Prints: [StateMachineSafety, OnlyCommands, OnlyCommands, ElectionSafety, MonotonicTerms]

use harness::checks::{AppliedLog, Elections, Property, Redelivery, Sighting, Started, Violation};
use harness::{Complaint, TIME_LIMIT, ThinkTime};

fn main() -> Result<(), Violation> {
    ThinkTime::of(5).pause();
    assert_eq!(TIME_LIMIT, harness::Limits::default().time);
    let violation = Violation::of(Property::AppliedOrder, "a gap").and("twice").at_index(3);
    assert_eq!(violation.what, "a gap; twice");
    assert_eq!(Complaint::from(violation).index, Some(3));

    let (mut started, mut applied) = (Started::new(), AppliedLog::new(3, Redelivery::Refused));
    started.ask(7);
    started.place(0, 1, 1, 7)?;
    started.check_asked(0, 1, &7)?;
    applied.apply(0, 1, 7)?;
    started.check_all_placed(&applied)?;
    applied.apply(0, 2, 8)?;
    assert_eq!((applied.highest(), applied.value(2)), (2, Some(&8)));

    let mut elections = Elections::new(3);
    elections.note(0, 0, Sighting { term: 2, leads: true })?;
    assert_eq!((elections.latest_term(), elections.last(0).leads), (2, true));
    let broken = [
        applied.apply(1, 1, 8),
        started.check_asked(0, 2, &8),
        started.check_all_placed(&applied),
        elections.note_leader(1, 2),
        elections.note(0, 2, Sighting { term: 1, leads: false }),
    ];
    println!("{:?}", broken.map(|result| result.expect_err("a violation").property));
    Ok(())
}
