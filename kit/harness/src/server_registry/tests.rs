//! Reports from an ended incarnation do not count, and reports from the present one are checked.

use super::*;

type Registry = ServerRegistry<&'static str>;

/// Three servers. S0 and S1 are up.
fn registry() -> Registry {
    let mut registry = ServerRegistry::new(3);
    registry.begin_incarnation(0, "first", 0);
    registry.begin_incarnation(1, "second", 0);
    registry
}

/// Restarts S0, which finds this term on its disk.
fn restart(registry: &mut Registry, term: u64) {
    assert!(registry.end_incarnation(0).is_some());
    registry.begin_incarnation(0, "again", term);
}

/// Asks the server, which answers at once.
fn ask(
    registry: &mut Registry,
    server: usize,
    term: u64,
    leads: bool,
) -> Result<(), BrokenInvariant> {
    let poll = registry.poll(server).unwrap();
    registry.note(&poll, Sighting { term, leads }).unwrap()
}

#[test]
fn only_who_is_up_is_asked() {
    let registry = registry();
    assert_eq!(registry.poll(0).map(|poll| poll.running), Some("first"));
    assert!(registry.poll(2).is_none());
    assert_eq!([0, 1, 2].map(|server| registry.is_up(server)), [true, true, false]);
}

#[test]
fn an_answer_is_checked_and_remembered() {
    let mut registry = registry();
    for leads in [true, true, false, true] {
        assert_eq!(ask(&mut registry, 0, 3, leads), Ok(()));
    }
    let told = [0, 1, 2].map(|server| registry.role_and_term(server));
    assert_eq!(told, ["leads term 3", "in term 0", "down, term 0"]);
    assert_eq!(ask(&mut registry, 0, 9, false), Ok(()));
    assert_eq!(ask(&mut registry, 1, 3, false), Ok(()));
    let violation = ask(&mut registry, 1, 3, true).unwrap_err();
    assert_eq!(violation.invariant, CauseId::ElectionSafety);
    assert_eq!(violation.what, "S0 and S1 both lead term 3");
    assert!(registry.end_incarnation(0).is_some());
    assert_eq!(registry.role_and_term(0), "down, term 9");
}

#[test]
fn an_answer_that_is_noted_late_is_no_step_back() {
    let mut registry = registry();
    let (early, late) = (registry.poll(0).unwrap(), registry.poll(0).unwrap());
    assert_eq!(registry.note(&late, Sighting { term: 4, leads: false }), Some(Ok(())));
    assert_eq!(registry.note(&early, Sighting { term: 3, leads: false }), Some(Ok(())));
    assert_eq!(registry.role_and_term(0), "in term 4");
}

#[test]
fn an_answer_of_an_ended_life_is_not_noted() {
    let mut registry = registry();
    let (poll, seen) = (registry.poll(0).unwrap(), Sighting { term: 7, leads: true });
    assert_eq!(registry.end_incarnation(0), Some("first"));
    assert_eq!(registry.note(&poll, seen), None);
    registry.begin_incarnation(0, "again", 0);
    assert_eq!(registry.note(&poll, seen), None);
    assert_eq!(registry.role_and_term(0), "in term 0");
}

#[test]
fn whoever_told_a_term_has_saved_it() {
    let registry = registry();
    assert_eq!(registry.check_disk(0, 0, 0), Ok(()), "it has told nothing");
    assert_eq!(registry.check_disk(0, 2, 12), Ok(()));
    let violation = registry.check_disk(0, 2, 0).unwrap_err();
    assert_eq!(violation.invariant, CauseId::Persistence);
    assert!(violation.what.contains("S0 had sent term 2 to others"), "{violation}");
}

/// For example, a candidate may crash before it saves its term. It has not sent a request in that
/// term yet.
#[test]
fn only_a_term_that_was_promised_must_survive_a_crash() {
    let mut registry = registry();
    ask(&mut registry, 0, 7, false).unwrap();
    let violation = ask(&mut registry, 0, 6, false).unwrap_err();
    assert_eq!(violation.invariant, CauseId::MonotonicTerms, "it has not crashed");
    restart(&mut registry, 0);
    assert_eq!(ask(&mut registry, 0, 6, false), Ok(()));
    restart(&mut registry, 7);
    let violation = ask(&mut registry, 0, 0, false).unwrap_err();
    assert!(violation.what.contains("S0 was in term 7 and went back to term 0"), "{violation}");
}

#[test]
fn a_term_that_goes_back_names_its_origin() {
    let mut registry = ServerRegistry::new(1);
    registry.begin_incarnation(0, "again", 1);
    let first = registry.poll(0).unwrap();
    let returned = "`Raft::state` returned term 0, right after `Raft::new`";
    let silent = format!("{returned}. No message has shown term 0 since the restart");
    assert_eq!(first.origin_of_term(0, false), silent);
    assert_eq!(first.origin_of_term(0, true), returned);
    registry.note(&first, Sighting { term: 1, leads: false });
    let later = registry.poll(0).unwrap();
    assert_eq!(later.origin_of_term(0, false), "`Raft::state` returned both terms");
}
