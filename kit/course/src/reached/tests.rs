//! Checks that situations have unique names, that sets of situations are read back as they were
//! written, and that the reference's table matches the course.

use super::*;
use crate::Course;
use std::collections::BTreeSet;

#[test]
fn situations_have_names_of_their_own_and_sets_are_read_as_written() {
    let names: BTreeSet<&str> = Situation::ALL.iter().map(|situation| situation.name()).collect();
    assert_eq!(names.len(), Situation::ALL.len());
    let all: Reached = Situation::ALL.into_iter().collect();
    assert_eq!(all.iter().collect::<Vec<_>>(), Situation::ALL);
    let [conflicts, votes] = [Situation::Conflicts, Situation::SplitVotes]
        .map(|situation| Reached::from_iter([situation]));
    let both = conflicts.and(votes);
    let json = serde_json::to_string(&both).unwrap();
    assert_eq!(json, r#"["split votes","conflicts"]"#);
    assert_eq!(serde_json::from_str::<Reached>(&json).unwrap(), both);
    assert!(!both.has(Situation::Duplicates));
}

#[test]
fn the_table_of_the_reference_is_about_this_course() {
    let (course, reference) = (Course::load(), ReferenceCoverage::load());
    for test in reference.tests() {
        assert!(course.test(test).is_some(), "reached.toml: no test {test}: run `make rewrite`");
    }
    let in_table: BTreeSet<&str> = reference.tests().collect();
    let has_events = |lab| crate::LabKind::of(lab) != Some(crate::LabKind::Batch);
    for (_, test) in course.tests().filter(|(part, _)| !part.is_beyond() && has_events(part.lab()))
    {
        let name = test.name.as_str();
        assert!(in_table.contains(name), "reached.toml lacks {name}: run `make rewrite`");
    }
    let share = reference.share("figure_8_2c", Situation::CrashesUncommitted);
    assert!((0.5..=1.0).contains(&share), "figure 8 is about crashes: {share}");
    assert_eq!(reference.share("no_such_test", Situation::SplitVotes), 0.0);
}

#[test]
fn what_few_runs_reached_is_not_sure_to_be_reached_again() {
    let table = |what, count| {
        ReferenceCoverage::read(&format!(
            "[tests.a]\nruns = 100\n[tests.a.reached]\n{what} = {count}\n"
        ))
    };
    for (count, share, sure) in [(4, 0.04, 0.0), (25, 0.25, 0.15), (100, 1.0, 0.8)] {
        let reference = table("conflicts", count).unwrap();
        assert_eq!(reference.share("a", Situation::Conflicts), share);
        assert_eq!(reference.lower_bound_share("a", Situation::Conflicts), sure);
    }
    let problem = table("\"split voices\"", 3).unwrap_err();
    assert!(problem.message.contains("unknown situation \"split voices\""), "{problem}");
}
