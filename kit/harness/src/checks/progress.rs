//! Which servers led, and when each server last applied something. This explains why a test waited
//! in vain.
//!
//! The servers are asked from time to time, so a short leadership may be missed. The text claims
//! only what was seen.

use super::Sighting;
use std::fmt::Write;
use std::time::Duration;

/// The longest time between two polls of a server, with a margin for a busy machine.
const MAX_POLL_GAP: Duration = Duration::from_millis(200);

/// The maximum number of leaders that the text names.
const MAX_NAMED_LEADERS: usize = 3;

#[derive(Debug, Clone, Copy)]
struct Leadership {
    server: usize,
    term: u64,
    first: Duration,
    last: Duration,
}

/// The leaders, terms and applied indexes of a test, as its servers reported them.
#[derive(Debug)]
pub struct Progress {
    leaderships: Vec<Leadership>,
    /// Each increase of the latest term: when it was seen, and the new term.
    terms: Vec<(Duration, u64)>,
    /// For each server, the last index that it applied, and when.
    applied: Vec<(u64, Duration)>,
}

impl Progress {
    pub fn new(servers: usize) -> Progress {
        Progress {
            leaderships: Vec::new(),
            terms: Vec::new(),
            applied: vec![(0, Duration::ZERO); servers],
        }
    }

    pub fn seen(&mut self, server: usize, said: Sighting, now: Duration) {
        if said.term > self.terms.last().map_or(0, |(_, term)| *term) {
            self.terms.push((now, said.term));
        }
        if !said.leads {
            return;
        }
        let is_it = |leadership: &&mut Leadership| {
            (leadership.server, leadership.term) == (server, said.term)
        };
        match self.leaderships.iter_mut().rev().find(is_it) {
            Some(leadership) => leadership.last = now,
            None => {
                self.leaderships.push(Leadership { server, term: said.term, first: now, last: now })
            }
        }
    }

    /// Records that a server applied an entry. A restarted server begins again with index 0.
    pub fn applied(&mut self, server: usize, index: u64, now: Duration) {
        self.applied[server] = (index, now);
    }

    /// Describes what has made no progress since a test began to wait, according to the servers
    /// that the test can reach: "S1 led term 4 throughout; S2 stayed at index 86".
    pub fn standstill(&self, servers: &[usize], since: Duration, now: Duration) -> String {
        let leaderships = self.leaderships.iter().filter(|leadership| {
            leadership.last + MAX_POLL_GAP >= since && servers.contains(&leadership.server)
        });
        let leaderships: Vec<&Leadership> = leaderships.collect();
        let leaders = match leaderships.as_slice() {
            [] => self.without_leader(since),
            [leadership] => leadership.in_words(since, now),
            several => {
                let named = several.iter().rev().take(MAX_NAMED_LEADERS).rev();
                let named: Vec<_> =
                    named.map(|it| format!("S{} led term {}", it.server, it.term)).collect();
                let more = several.len().saturating_sub(MAX_NAMED_LEADERS);
                let before = match more {
                    0 => String::new(),
                    1 => String::from("1 leader, then "),
                    _ => format!("{more} leaders, then "),
                };
                format!("{before}{}", named.join(", "))
            }
        };
        leaders + &self.lagging_servers(servers, since)
    }

    fn without_leader(&self, since: Duration) -> String {
        let before = self.terms.iter().rev().find(|(at, _)| *at <= since);
        let before = before.map_or(0, |(_, term)| *term);
        match self.terms.last().map_or(0, |(_, term)| *term) {
            latest if latest > before => {
                format!("none said it led, while terms rose from {before} to {latest}")
            }
            latest => format!("none said it led, and no server went beyond term {latest}"),
        }
    }

    /// Names the servers that have applied nothing since `since`, although another server is
    /// further ahead.
    fn lagging_servers(&self, servers: &[usize], since: Duration) -> String {
        let reached = |server: &usize| self.applied[*server].0;
        let highest = self.applied.iter().map(|(index, _)| *index).max().unwrap_or(0);
        let behind = servers
            .iter()
            .filter(|server| reached(server) < highest && self.applied[**server].1 <= since);
        let mut text = String::new();
        for server in behind {
            let _ = write!(text, "; S{server} stayed at index {}", reached(server));
        }
        text
    }
}

impl Leadership {
    fn in_words(&self, since: Duration, now: Duration) -> String {
        let Leadership { server, term, first, last } = self;
        let mut text = format!("S{server} led term {term}");
        let (from_the_start, to_the_end) =
            (*first <= since + MAX_POLL_GAP, last.saturating_add(MAX_POLL_GAP) >= now);
        let _ = match (from_the_start, to_the_end) {
            (true, true) => write!(text, " throughout"),
            (false, true) => write!(text, " from {:.3} s on", first.as_secs_f64()),
            (_, false) => write!(text, " until {:.3} s", last.as_secs_f64()),
        };
        text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(milliseconds: u64) -> Duration {
        Duration::from_millis(milliseconds)
    }

    fn says(term: u64, leads: bool) -> Sighting {
        Sighting { term, leads }
    }

    #[test]
    fn one_leader_and_a_server_that_applies_nothing() {
        let mut progress = Progress::new(3);
        for now in (0..3000).step_by(10) {
            progress.seen(1, says(4, true), at(now));
        }
        progress.applied(0, 88, at(2500));
        progress.applied(2, 86, at(900));
        let text = progress.standstill(&[0, 1, 2], at(1000), at(3000));
        assert_eq!(text, "S1 led term 4 throughout; S1 stayed at index 0; S2 stayed at index 86");
        let text = progress.standstill(&[0, 2], at(1000), at(3000));
        assert_eq!(
            text,
            "none said it led, and no server went beyond term 4; S2 stayed at index 86"
        );
        let text = progress.standstill(&[1], at(1000), at(9000));
        assert_eq!(text, "S1 led term 4 until 2.990 s; S1 stayed at index 0");
    }

    #[test]
    fn elections_that_nobody_wins_and_none_at_all() {
        let mut progress = Progress::new(3);
        let text = progress.standstill(&[0], at(0), at(5000));
        assert_eq!(text, "none said it led, and no server went beyond term 0");
        for term in 1..15 {
            progress.seen(0, says(term, false), at(300 * term));
        }
        let text = progress.standstill(&[0, 1, 2], at(1000), at(5000));
        assert_eq!(text, "none said it led, while terms rose from 3 to 14");
    }

    #[test]
    fn of_many_leaders_the_last_are_named() {
        let mut progress = Progress::new(5);
        for term in 1..6 {
            progress.seen(term as usize - 1, says(term, true), at(100 * term));
        }
        let text = progress.standstill(&[0, 1, 2, 3, 4], at(0), at(600));
        assert_eq!(text, "2 leaders, then S2 led term 3, S3 led term 4, S4 led term 5");
    }
}
