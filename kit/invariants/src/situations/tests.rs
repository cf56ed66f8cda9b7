//! Each situation has a case that reaches it at the last step and not before, and a similar case
//! that does not reach it. No case breaks a rule.

use super::Situations;
use crate::Rules;
use crate::testing::{check, options};
use course::Situation;
use trace::Event;
use trace::file::Header;

#[test]
fn a_situation_is_reached_or_not() {
    let files = [
        ("clients.txt", include_str!("clients.txt")),
        ("delivery.txt", include_str!("delivery.txt")),
        ("elections.txt", include_str!("elections.txt")),
        ("replication.txt", include_str!("replication.txt")),
        ("snapshots.txt", include_str!("snapshots.txt")),
    ];
    let begin = |header: &Header| (Situations::new(header.servers), Rules::new(options(header)));
    let see = |(situations, rules): &mut (Situations, Rules), event: &Event| {
        situations.see(event);
        rules.see(event)
    };
    // `split votes`, or `no split votes`.
    let reached = |(situations, _): &(Situations, Rules), expected: &str| {
        let name = expected.trim_start_matches("no ");
        let situation = Situation::ALL.into_iter().find(|it| it.name() == name)?;
        let no = if situations.reached().has(situation) { "" } else { "no " };
        Some(format!("{no}{name}"))
    };
    check(&files, begin, see, reached);
}
