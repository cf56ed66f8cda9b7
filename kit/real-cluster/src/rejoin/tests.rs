//! The messages that a returning server must not take part in.

use super::*;
use crate::members::StartConditions;
use labrpc::{Answer, Transport};

struct Accepts;

impl Transport for Accepts {
    fn call(&self, _: &'static str, _: &[u8], fact: Option<&Fact>) -> Option<Answer> {
        let fact = fact.map(|sent| Fact::Appended { term: sent.term(), matched: true });
        Some(Answer { reply: Vec::new(), fact })
    }
}

#[test]
fn a_returning_server_votes_only_once_it_has_the_log() {
    let folder = tempfile::tempdir().unwrap();
    let passes = |removed_in, sent: Fact| {
        // Each message follows a restart, which must not end the restrictions.
        let opening = StartConditions { replaces: true, removed_in, ..StartConditions::default() };
        let members = Arc::new(MembershipGuard::open(folder.path(), 2, 3, &opening).unwrap());
        let end = filter_until_caught_up(ClientEnd::over(Accepts), members);
        Transport::call(&end, "", &[], Some(&sent)).is_some()
    };
    let vote = || Fact::RequestVote { term: 9, candidate: 0, last_index: 0, last_term: 0 };
    let append = |term, previous_index| Fact::AppendEntries {
        term,
        leader: 0,
        previous_index,
        previous_term: 1,
        entry_terms: std::iter::empty().collect(),
        commit: 7,
    };
    assert!(!passes(Some(5), vote()));
    assert!(!passes(None, append(4, 7)));
    assert!(passes(None, append(5, 6)) && !passes(None, vote()));
    assert!(passes(None, append(5, 7)) && passes(None, vote()));
}
