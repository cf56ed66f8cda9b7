//! Sample runs to draw: a small one that fails, and one of any size.

use trace::file::Trace;

/// Returns the trace of a simulated test with these steps, which [`trace_text`] explains.
pub fn told(test: &str, steps: &str) -> Trace {
    let mut trace = trace_text::trace(&format!("no persistence\n{steps}"));
    trace.header.test = test.to_owned();
    trace.header.seed = 7;
    trace.header.simulated = true;
    trace
}

/// The last request for a vote has no answer yet.
const ASKED_TWICE: &str = "\
S0 S1 S2 connected
-- 3 servers are up, Reliable
at 300
S0 -> S1 RequestVote t1 granted
S0 -> S1 AppendEntries t1 [1,1] matched
-- one leader: S0, in term 1
S0 disconnected
at 500
S2 -> S1 RequestVote t2 granted
S0 -> S1 RequestVote t2";

/// Returns a run in which S1 votes for S2. If `second` is true, S1 then votes for S0 in the same
/// term. The evidence consists of both answers.
pub fn two_votes(second: bool) -> Trace {
    let end = match second {
        true => "granted\n!! one vote a term: S1 voted for S2 and for S0 in term 2 [20,24]",
        false => "refused",
    };
    told("many_elections_2a", &format!("{ASKED_TWICE} {end}"))
}

/// Returns a run of a cluster that accepts one command after the other. From time to time it elects
/// another leader.
pub fn long(events: usize) -> Trace {
    let mut steps = String::from("7 servers\n");
    // The leader makes six calls for each index, with four events each.
    for index in 0..events / 24 {
        let term = 1 + index / 500;
        let message = match (index % 500, index % 3) {
            (0, _) => format!("RequestVote t{term} granted"),
            (_, 0) => {
                format!("AppendEntries t{term} after {index}(t{term}) commit {index} matched")
            }
            _ => format!(
                "AppendEntries t{term} after {index}(t{term}) [{term}] commit {index} matched"
            ),
        };
        let leader = term % 7;
        for follower in (0..7).filter(|it| *it != leader) {
            steps += &format!("S{leader} -> S{follower} {message}\n");
        }
    }
    let mut trace = told("many_elections_2a", &(steps + "!! no agreement on 101 within 2 s"));
    // Real events are as close together, so the times take as much room on the page.
    trace.events.iter_mut().for_each(|event| event.at /= 10);
    trace
}
