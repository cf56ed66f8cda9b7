//! Builds a scenario from its fields, and shrinks it.
//! Prints: "raftlab scenario 1\npart 2A\nstart 1 server\nheal\n"

use scenario::{Part, Scenario, Servers, Step, Trial};

fn main() {
    let steps = vec![Step::Start { servers: Servers(3) }, Step::Settle {}, Step::Heal {}];
    let long = Scenario { part: Part::named("2A").unwrap(), steps };
    let (short, _) = scenario::shrink(long, 0, |scenario, seeds| {
        let fails = scenario.steps.contains(&Step::Heal {});
        if fails { Trial::FailedAlike(seeds.start) } else { Trial::Survived }
    });
    println!("{:?}", short.to_string());
}
