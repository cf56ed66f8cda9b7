//! What the diagnosis and the whole report say about each kind of failure.

mod paths;

use super::scene::Scene;
use super::*;
use crate::run::artifacts::REPORT_FILE;
use crate::run::unit_tests::UnitFailure;
use crate::sample::{self, line_with};
use course::{
    ActionKind, Cause, CauseId, CauseKind, FailedAt, Note, NoteId, Race, RunVerdict, ThreadAction,
    ThreadRow, WaitingThreads,
};
use explain::{Finding, Place, sentence};

fn vote() -> String {
    line_with("raft/src/election.rs", "let granted = request.term")
}

fn applier() -> ThreadRow {
    let place = line_with("raft/src/applier.rs", "apply.send");
    ThreadRow {
        name: String::from("S1/lib.rs:436 #102"),
        doing: format!("waits for a condvar, in {place}"),
        place: Some(place),
        ..ThreadRow::default()
    }
}

fn failed(kind: CauseKind, id: CauseId, rows: Vec<ThreadRow>) -> Run {
    let failed_at = FailedAt {
        servers: "  S0       leads term 4\n".repeat(500),
        threads: rows.iter().map(|row| format!("{} {}\n", row.name, row.doing)).collect(),
        waiting: WaitingThreads { rows, remarks: Vec::new() },
        thread: String::from("test"),
        your_line: Some(line_with("kvraft/src/clerk.rs", "self.ask(")),
        ..FailedAt::default()
    };
    Run {
        what: Some(String::from("it went wrong")),
        cause: Some(Cause::new(kind, id, "")),
        failed_at: Some(failed_at),
        ..sample::run(RunVerdict::Fail, 1, 3)
    }
}

fn with_failure<T>(run: &Run, work: impl FnOnce(&Failure) -> T) -> T {
    let course = sample::course();
    work(&Failure::new(&sample::all(&course)[0], run))
}

fn on_screen(run: &Run) -> String {
    let screen = Screen::new(80, Some(24));
    let draw = |it: &Failure| it.screen(&it.report(80).diagnosis, Colors::plain(), screen);
    with_failure(run, draw)
}

fn explained(run: Run, findings: Vec<Finding>, scene: Option<Scene>) -> Explanation {
    Explanation {
        run,
        findings,
        paths: Vec::new(),
        scene,
        is_interrupted: false,
        is_for_grade: false,
    }
}

fn drawn(explanation: &Explanation, step: Option<&FailedStep>) -> String {
    cause::diagnose(explanation, step)
        .draw(Colors::plain(), Screen { width: 80, height: 18, wraps_at: None })
}

fn wrong_step() -> Finding {
    let text = |text: &str| sentence!("verbatim", text);
    let mut step = Finding::new(Kind::Wrong, "step", text("S1 votes twice"));
    step.add_detail(sentence!("label-handling"), text("S0's request"), None);
    step.add_detail(sentence!("label-changed"), text("votedFor: S2 -> S0"), None);
    step.add_detail(sentence!("label-look-at"), sentence!("lines-guessed"), None);
    step.add_detail(sentence!("label-look-at"), text("code"), Place::parse(&vote()));
    step
}

#[test]
fn a_wrong_transition_is_the_headline_and_the_failure_is_its_harm() {
    let run = failed(CauseKind::BrokenRule, CauseId::OneVotePerTerm, vec![applier()]);
    let clue = Finding::new(Kind::Clue, "clue", sentence!("verbatim", text = "1 of 3 had it"));
    let text = drawn(&explained(run, vec![wrong_step(), clue], None), None);
    assert!(text.starts_with("error: S1 votes twice\n"), "{text}");
    for part in [
        "guess, in `on_request_vote`",
        "= it handled S0's request; votedFor: S2 -> S0\n",
        "= harm: it went wrong\n",
        "= expected: one vote a term\n",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
    for noise in ["1 of 3", "applier", "protocol", "has not found"] {
        assert!(!text.contains(noise), "{noise}: {text}");
    }
}

#[test]
fn without_a_cause_no_waiting_clerk_or_applier_is_quoted() {
    let clerk = line_with("kvraft/src/clerk.rs", "self.ask(");
    let call = ThreadRow { place: Some(clerk), is_call: true, ..applier() };
    for id in [CauseId::ClerkAnswered, CauseId::NoAgreement, CauseId::Linearizable] {
        let text = on_screen(&failed(CauseKind::Check, id, vec![call.clone(), applier()]));
        assert!(text.contains("= note: the kit has not found the faulty line\n"), "{text}");
        assert!(!text.contains(".rs"), "{text}");
    }
}

#[test]
fn a_lock_that_is_taken_twice_shows_the_call_that_takes_it_again() {
    let helper = line_with("raft/src/raft.rs", "self.shared.state.lock()");
    let thread = ThreadRow {
        place: Some(helper),
        callers: vec![vote()],
        held_locks: vec![line_with("raft/src/election.rs", "let candidate = request.candidate")],
        waits_for_lock: true,
        is_in_cycle: true,
        waits_for_itself: true,
        ..applier()
    };
    let text = on_screen(&failed(CauseKind::Hang, CauseId::Deadlock, vec![applier(), thread]));
    assert!(text.contains("`on_request_vote` calls `state`, which takes a lock"), "{text}");
    assert!(text.contains(&format!("--> {}:9\n", vote())), "{text}");
    assert!(text.contains("took the lock") && text.contains("with the lock held"), "{text}");
    assert!(!text.contains("lib.rs:436") && !text.contains("applier"), "{text}");
}

#[test]
fn a_thread_that_keeps_others_waiting_is_a_guess_unless_a_result_is_wrong() {
    let holder = ThreadRow { held_locks: vec![vote()], ..applier() };
    for (id, is_quoted) in [(CauseId::ClerkAnswered, true), (CauseId::ReadsLastWrite, false)] {
        let text = on_screen(&failed(CauseKind::Check, id, vec![holder.clone()]));
        let label = "guess, in `run_applier`: waits with the lock held";
        assert_eq!(text.contains(label), is_quoted, "{text}");
        assert!(!text.contains("cause"), "{text}");
    }
}

#[test]
fn a_panic_is_only_the_place_of_the_harm() {
    let mut run = failed(CauseKind::Panic, CauseId::Panic, Vec::new());
    run.cause = Some(Cause::of_panic(Some(&vote()), "no entry"));
    run.failed_at.iter_mut().for_each(|failed_at| failed_at.your_line = Some(vote()));
    let text = on_screen(&run);
    assert!(text.contains("harm, in `on_request_vote`: it panicked here\n"), "{text}");
}

fn race_in_vote() -> Race {
    let action = |kind, place| ThreadAction {
        thread: String::from("S1/lib.rs:436"),
        kind,
        seconds: 1.0,
        place,
        function: String::from("a closure"),
        changes: Vec::new(),
    };
    let first = line_with("raft/src/election.rs", "let candidate = request.candidate");
    Race {
        seed: 77,
        is_of_simpler_run: false,
        in_own_run: None,
        before: action(ActionKind::Unlock, first),
        meanwhile: vec![action(ActionKind::Lock, applier().place.unwrap_or_default())],
        after: action(ActionKind::Lock, vote()),
    }
}

/// Returns the words of the diagnosis for this result of the search.
fn words_for(search: RaceSearch) -> String {
    let mut run = failed(CauseKind::BrokenRule, CauseId::OneVotePerTerm, Vec::new());
    run.race = Some(search);
    let text = drawn(&explained(run, Vec::new(), None), None);
    Vec::from_iter(text.split_whitespace()).join(" ")
}

#[test]
fn a_pause_without_a_proof_is_shown_but_not_called_a_race_or_a_cause() {
    let pause = Box::new(race_in_vote());
    let alone = words_for(RaceSearch::OnePause(pause.clone()));
    let without_lines = words_for(RaceSearch::WithoutLines(pause));
    for words in [&alone, &without_lines] {
        assert!(words.contains("1. released a lock") && words.contains("2. took"), "{words}");
        assert!(words.contains("the failure needs the pause between 1 and 2"), "{words}");
        assert!(!words.contains("race:") && !words.contains("cause"), "{words}");
        assert!(!words.contains("has not found the faulty line"), "{words}");
    }
    assert!(without_lines.contains("no debug lines") && !alone.contains("no debug lines"));
}

#[test]
fn a_spurious_wakeup_comes_with_the_rule_for_waits() {
    let words = words_for(RaceSearch::SpuriousWakeup(Box::new(race_in_vote().after)));
    assert!(words.starts_with("error: `on_request_vote` went on after a spurious wake-up"));
    assert!(words.contains("`while`, not `if`"), "{words}");
}

#[test]
fn a_race_comes_before_a_wrong_transition_and_names_its_seed() {
    let race = race_in_vote();
    let mut run = failed(CauseKind::BrokenRule, CauseId::OneVotePerTerm, Vec::new());
    run.race = Some(RaceSearch::Found(Box::new(race)));
    let text = drawn(&explained(run, vec![wrong_step()], None), None);
    let headline = "error: race: `run_applier` ran between two lines of `on_request_vote`";
    assert!(text.starts_with(headline), "{text}");
    assert_eq!(text.matches(" cause").count(), 2, "{text}");
    assert!(text.contains("seed 77 fails in the same way") && !text.contains("guess"), "{text}");
}

#[test]
fn a_step_test_adds_its_message_and_a_warning_that_it_may_be_innocent() {
    let output =
        "raft/src/steps.rs:1:1:\nS0 votes.\nyours:    true\nexpected: false\nharm:     Two.";
    let failure = UnitFailure { output: output.to_owned(), ..UnitFailure::default() };
    let step = FailedStep { part: String::from("2A"), number: 6, failure, later: None };
    let run = failed(CauseKind::Check, CauseId::NoLeader, Vec::new());
    let text = drawn(&explained(run, Vec::new(), None), Some(&step));
    let words = Vec::from_iter(text.split_whitespace()).join(" ");
    let expected = "= step: a unit test of 2A, step 6 fails too; the cause may be outside that \
                    step. S0 votes. = yours: true = expected: false";
    assert!(words.ends_with(expected), "{text}");
    assert!(words.contains("= expected: the connected servers elect one leader = step"), "{text}");
}

#[test]
fn the_file_keeps_the_report_of_the_process_and_gets_every_fact() {
    let folder = tempfile::tempdir().expect("a temporary folder");
    let kept = folder.path().join("test/seed-1");
    std::fs::create_dir_all(&kept).expect("a folder");
    std::fs::write(kept.join(REPORT_FILE), "its own report\n").expect("a file");
    let mut run = failed(CauseKind::Check, CauseId::NoLeader, vec![applier(); 40]);
    run.what = Some(format!("7128620591569072039 is {}lost", "very ".repeat(100)));
    run.failed_at.iter_mut().for_each(|failed_at| failed_at.shown_by = "evidence\n".repeat(99));
    let run = Run { printed_lines: 3, files: Some(kept.clone()), ..run };
    let [_, text] = [(); 2].map(|()| on_screen(&run));
    assert!(text.contains("..2039 is very") && !text.contains("lost"), "{text}");
    let file = std::fs::read_to_string(kept.join(REPORT_FILE)).expect("a file");
    let (details, _) = file.split_once("\nFAIL ").expect("the diagnosis follows the details");
    assert!(details.starts_with("its own report\n"), "{file}");
    let parts = ["7128620591569072039", "lost", "clerk.rs", "evidence", "#102", "leads term"];
    assert_eq!(parts.map(|part| details.matches(part).count()), [1, 1, 1, 99, 40, 500]);
    assert!(details.contains("(output.txt has 3 printed lines)"), "{file}");
}

#[test]
fn only_an_invariant_on_messages_points_to_the_page_on_other_protocols() {
    let page = "docs/what-the-tests-promise.md#facts";
    for (id, has_note) in [
        (CauseId::ElectedByMajority, true),
        (CauseId::SnapshotMovesForward, true),
        (CauseId::FactsFitMessage, false),
        (CauseId::ElectionSafety, false),
        (CauseId::OneShardWriter, false),
    ] {
        let run = failed(CauseKind::BrokenRule, id, Vec::new());
        assert_eq!(on_screen(&run).contains(page), has_note, "{id:?}");
        let for_staff = with_failure(&run, |failure| failure.report_for_grade());
        assert_eq!(for_staff.matches(page).count(), usize::from(has_note), "{id:?}");
    }
}

#[test]
fn a_grade_keeps_a_seed_whole_so_that_the_grader_can_hide_it() {
    let mut run = failed(CauseKind::Check, CauseId::NoLeader, Vec::new());
    run.what = Some(String::from("it overflows (seed 918273645546372819)"));
    let text = with_failure(&run, |failure| failure.report_for_grade());
    assert!(text.contains("(seed 918273645546372819)"), "{text}");
}

#[test]
fn slow_saves_are_in_the_diagnosis_of_a_service_only_if_it_is_too_slow() {
    for (id, is_shown) in [(CauseId::OperationSpeed, true), (CauseId::ClerkAnswered, false)] {
        let mut run = failed(CauseKind::Check, id, Vec::new());
        run.notes = vec![Note::new(NoteId::HighCpu, "slow saves")];
        let text = on_screen(&run);
        assert_eq!(text.contains("slow saves"), is_shown, "{text}");
    }
}

#[test]
fn the_picture_marks_only_a_pause_of_the_run_that_it_shows() {
    let pause_of = |race: Race, seed: u64| {
        let mut run = failed(CauseKind::BrokenRule, CauseId::OneVotePerTerm, Vec::new());
        run.seed = seed;
        run.simulated = Some(Default::default());
        run.race = Some(RaceSearch::Found(Box::new(race)));
        let page = cause::diagnose(&explained(run, vec![wrong_step()], None), None).for_page();
        assert_eq!(page.cause, viewer::diagnosis::Moment::AfterPause);
        page.pause.map(|pause| pause.after.seconds)
    };
    assert_eq!(pause_of(race_in_vote(), 77), Some(1.0));
    assert_eq!(pause_of(race_in_vote(), 78), None);
    let mut own = race_in_vote();
    own.after.seconds = 2.0;
    let simpler =
        Race { is_of_simpler_run: true, in_own_run: Some(Box::new(own)), ..race_in_vote() };
    assert_eq!(pause_of(simpler, 77), Some(2.0));
}
