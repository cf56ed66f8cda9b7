//! Checks what a diagnosis would state about the servers of a solution that has no view. The zoo's
//! solutions have one, so the events are read without it, and the result is compared with it.

use std::time::Duration;
use trace::Role;
use trace::file::Trace;
use viewer::RunEnding;

/// Returns the values that the view contradicts. Without a view, a diagnosis states only a server's
/// term and whether it leads.
pub(super) fn contradicted(trace: &Trace, failed_at: Duration) -> Vec<String> {
    let viewed = RunEnding::without_events(trace, failed_at);
    let blind = Trace { states: Vec::new(), ..trace.clone() };
    let inferred = RunEnding::without_events(&blind, failed_at).servers;
    let mut wrong = Vec::new();
    for (number, (stated, real)) in inferred.iter().zip(&viewed.servers).enumerate() {
        let agrees = stated.term == real.term
            && (stated.role == Role::Leader) == (real.role == Role::Leader);
        if stated.is_up && stated.term > 0 && !agrees {
            let name = trace.header.server_name(number);
            let [stated, real] = [stated, real].map(|it| format!("t{} {}", it.term, it.role));
            wrong.push(format!("\"{name} {stated}\": its view shows {real}"));
        }
    }
    wrong
}
