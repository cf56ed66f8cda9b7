//! Each way in which applied commands can be wrong is reported as a violation of the right
//! property.

use super::Redelivery::{Allowed, Refused};
use super::*;

type Log = Commands<u32>;

/// A log in which S0 has applied 101, 102 and 103, and S1 only 101. Servers were also asked to take
/// 1, 104 and 999.
fn log(redelivery: Redelivery) -> Log {
    let mut log = Commands::new(3, redelivery);
    [1, 101, 102, 103, 104, 999].into_iter().for_each(|value| log.ask(value));
    for (index, value) in (1..).zip([101, 102, 103]) {
        log.apply(0, index, value).unwrap();
    }
    log.apply(1, 1, 101).unwrap();
    log
}

/// The log after a restart of S0, which has applied nothing since.
fn restarted() -> Log {
    let mut log = log(Allowed);
    log.restart(0);
    log
}

const SUSPECT: Suspect = Suspect { server: 1, term: 7, index: 2 };

#[test]
fn counts_are_of_servers_that_have_come_that_far() {
    let mut log = log(Refused);
    assert_eq!([1, 2, 3, 4].map(|index| log.count(index)), [2, 1, 1, 0]);
    assert_eq!(log.highest(), 3);
    assert_eq!([0, 2, 4].map(|index| log.value(index).copied()), [None, Some(102), None]);
    log.ingest(2, &[101, 102]).unwrap();
    assert_eq!(log.reached(2), 2);
    log.apply(2, 3, 103).unwrap();
}

#[test]
fn what_is_sound_is_not_told() {
    assert_eq!(log(Allowed).apply(0, 2, 102), Ok(()), "the plain applier may apply it again");
    assert_eq!(log(Allowed).check_appended(SUSPECT, 8), Ok(()), "the leader was out of date");
    assert_eq!(log(Allowed).check_all_present(0..3), Ok(()));
}

#[test]
fn each_violation_is_told_with_its_property() {
    let gap = "S1 applied index 3 after index 1";
    for (result, rule, text) in [
        (
            log(Allowed).apply(2, 1, 8),
            CauseId::OnlyStartedCommands,
            "S2 applied 8 at index 1, a command that no test started",
        ),
        (
            log(Allowed).apply(1, 2, 999),
            CauseId::StateMachineSafety,
            "S0 applied 102 at index 2, but S1 applied 999 there",
        ),
        (restarted().apply(0, 1, 999), CauseId::StateMachineSafety, "S0 applied 101 at index 1, "),
        (log(Refused).ingest(2, &[101, 999]), CauseId::StateMachineSafety, "S0 applied 102 "),
        (log(Allowed).apply(1, 3, 103), CauseId::AppliedOrder, gap),
        (log(Refused).apply(1, 3, 103), CauseId::AppliedOrder, gap),
        (log(Refused).apply(0, 2, 102), CauseId::AppliedOrder, "S0 applied index 2 after index 3"),
        (log(Allowed).apply(2, 0, 1), CauseId::AppliedOrder, "S2 applied index 0 after index 0"),
        (restarted().apply(0, 4, 104), CauseId::AppliedOrder, "S0 applied index 4 after index 0"),
        (
            log(Refused).ingest(2, &[101, 102, 103, 104]),
            CauseId::SnapshotsIntact,
            "S2 was given a snapshot up to index 4, but no server has applied more than 3",
        ),
        (
            log(Allowed).check_appended(SUSPECT, 7),
            CauseId::NothingVanishes,
            "S1, leader of term 7, put a new command at index 2, ",
        ),
        (
            restarted().check_all_present(0..3),
            CauseId::NothingVanishes,
            "S0 had applied 102 at index 2, ",
        ),
    ] {
        let violation = result.unwrap_err();
        assert!(violation.what.starts_with(text), "{violation}");
        assert_eq!(violation.invariant, rule, "{violation}");
    }
}

/// Checks where these commands were applied. 7 and 8 come from two leaders, and 9 from one that has
/// crashed since.
fn check_placed(applied: &[u32]) -> Result<(), BrokenInvariant> {
    let mut log = Log::new(1, Refused);
    log.place(0, 1, 1, 7).unwrap();
    log.place(0, 2, 1, 7).unwrap(); // A retry.
    log.place(1, 2, 2, 8).unwrap(); // From another leader, overwritten.
    log.may_be_at(3, 2, 9);
    for (index, value) in (1..).zip(applied) {
        log.ask(*value);
        log.apply(0, index, *value).unwrap();
    }
    log.check_all_placed()
}

#[test]
fn a_command_is_applied_where_a_leader_put_it_and_nowhere_else() {
    for applied in [&[7][..], &[7, 7], &[7, 8], &[7, 7, 9]] {
        assert_eq!(check_placed(applied), Ok(()), "{applied:?}");
    }
    check_placed(&[8, 8]).unwrap_err();
    let violation = check_placed(&[7, 8, 7]).unwrap_err();
    assert_eq!(
        violation.what,
        "7 was applied at index 3, but no `start` returned that index for it"
    );
}

#[test]
fn a_leader_that_puts_two_commands_in_one_place_is_told() {
    let mut log = log(Allowed);
    log.place(0, 1, 4, 7).unwrap();
    log.place(1, 1, 5, 8).unwrap();
    let violation = log.place(0, 1, 4, 8).unwrap_err();
    assert_eq!(violation.invariant, CauseId::LeaderAppendOnly);
    assert_eq!(violation.what, "S0, leader of term 4, returned index 1 for two commands: 7 and 8");
}

#[test]
fn a_command_that_a_crashed_server_took_does_not_reserve_its_index() {
    let mut commands = Commands::new(1, Redelivery::Allowed);
    commands.may_be_at(1, 1, 102);
    assert_eq!(commands.place(0, 1, 1, 103), Ok(()));
    assert!(commands.place(0, 1, 1, 104).is_err());
}

#[test]
fn a_no_op_is_named_only_if_no_command_has_the_skipped_index() {
    for first in [1, 2] {
        let mut log = Log::new(1, Allowed);
        log.ask(7);
        (first..=2).for_each(|index| log.place(0, index, 1, 7).unwrap());
        assert_eq!(log.apply(0, 2, 7).unwrap_err().what.contains("no-op"), first == 2);
    }
}
