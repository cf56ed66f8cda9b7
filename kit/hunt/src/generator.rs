//! Generates a scenario from a seed.
//!
//! A scenario is a sequence of moves, and a move is a few steps that belong together. Each scenario
//! uses only some of the moves, with weights of its own (swarm testing), because moves get in each
//! other's way: a log cannot grow long if servers keep crashing. Moves aim at the server that
//! probably leads. They are the same in all labs, and only the work that they ask for differs
//! ([`workloads`]).
//!
//! The scenarios of some seeds consist of [`crossings`] instead, and some get [`surprises`].
//! Other seeds provoke [`races`].

mod chains;
mod crossings;
mod events;
mod message_moves;
mod moves;
mod races;
mod service_moves;
mod surprises;
mod workloads;

pub(crate) use races::with_gap_pauses;
pub(crate) use surprises::{with_coarse_clock, with_late_copies};

use labrt::rand::{Rng, RngExt, mix, seeded};
use moves::{MOVES, Move};
use scenario::{
    Bytes, Commands, Feature, GroupName, Number, Part, Role, Scenario, Servers, Span, Step,
};
use std::ops::{Range, RangeInclusive};

/// The sizes of groups, each as often as it is chosen. Most bugs show with three servers, and those
/// runs are the cheapest.
const SIZES: [u32; 20] = [3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 5, 4, 4, 2, 1, 7];

/// The weights that a move may have in a scenario. Sometimes one move dominates.
const WEIGHTS: [usize; 8] = [1, 1, 2, 2, 3, 4, 8, 30];

/// The chance of each move is raised to one of these powers, so some scenarios have very few moves.
const VARIETIES: [f64; 3] = [1.0, 1.0, 2.0];

/// The commands of a scenario. With more, the slowest correct leader could not catch up in time.
const COMMAND_BUDGET: u32 = 100;

/// Keeps the scenario's random numbers apart from those of the run with the same seed.
const STREAM: u64 = 0x68_75_6e_74;

/// How many moves a scenario has.
const MOVE_COUNTS: RangeInclusive<u32> = 6..=30;

/// How many moves a service's later scenarios have. Longer ones cost more than they find.
const FEW_MOVES: RangeInclusive<u32> = 4..=16;

/// The share of the scenarios that go on with one motif, after their first few moves.
const MOTIF_CHANCE: f64 = 0.2;

/// The share of the scenarios of Lab 2 that end with `settle`, and so require a steady leader.
const STEADY_CHANCE: f64 = 0.05;

/// The share of the crossings in which the late call and the events all concern the same key.
const ONE_KEY_CHANCE: f64 = 0.7;

/// From this seed on, there are crossings and surprises. Plain moves find the common bugs sooner.
const FIRST_CROSSING: u64 = 101;

/// Returns the scenario of this seed.
pub fn generate(part: Part, seed: u64) -> Scenario {
    generate_with(part, seed, true)
}

/// Unless a lone server is allowed, a group of one server becomes a group of three.
pub(crate) fn generate_with(part: Part, seed: u64, allows_lone_server: bool) -> Scenario {
    let mut generator = Generator::new(part, seed);
    if races::is_for_races(seed) {
        races::generate(&mut generator);
        return generator.scenario;
    }
    let start = generator.choose_start(allows_lone_server);
    if has_crossings(part, seed) {
        generator.generate_crossings(start);
    } else {
        let is_short = seed >= FIRST_CROSSING && part.has_clients();
        let move_count = generator.within(if is_short { FEW_MOVES } else { MOVE_COUNTS });
        generator.generate(start, move_count);
    }
    if seed >= FIRST_CROSSING {
        surprises::add_backlog(&mut generator);
        surprises::add_faults(&mut generator);
        surprises::add_stream(&mut generator);
        surprises::vary_snapshots(&mut generator);
        generator.choose_writes();
        generator.choose_steady_check();
    }
    generator.scenario
}

/// Moves and crossings take turns. With members or a service of one group, the rare bugs mostly
/// need crossings, so these get three turns of four.
fn has_crossings(part: Part, seed: u64) -> bool {
    let is_one_service = part.has_clients() && !part.has(Feature::Groups);
    let turns = if is_one_service || part.has(Feature::Members) { 4 } else { 2 };
    seed >= FIRST_CROSSING && !seed.is_multiple_of(turns)
}

/// Returns a scenario that begins with this step, and has as many moves as any.
pub(crate) fn generate_long(part: Part, seed: u64, start: Step) -> Scenario {
    let mut generator = Generator::new(part, seed);
    generator.generate(start, *MOVE_COUNTS.end());
    generator.scenario
}

struct Generator {
    random: Box<dyn Rng>,
    scenario: Scenario,
    /// The letter of the server that was elected last, unless it has probably been deposed since.
    leader: Role,
    former_leaders: Vec<Role>,
    commands_left: u32,
    /// Clients use the keys below this number. With few keys, they see each other's writes.
    key_count: u32,
    /// The groups that may join, and whether each is probably present.
    groups: Vec<(GroupName, bool)>,
    /// The servers that are probably members.
    members: Vec<Role>,
    crossing: crossings::Crossing,
}

impl Generator {
    fn new(part: Part, seed: u64) -> Generator {
        Generator {
            random: Box::new(seeded(mix(seed, STREAM))),
            scenario: Scenario { part, steps: Vec::new() },
            leader: Role::Leader,
            former_leaders: Vec::new(),
            commands_left: COMMAND_BUDGET,
            key_count: 1,
            groups: Vec::new(),
            members: Vec::new(),
            crossing: crossings::Crossing::default(),
        }
    }

    fn choose_start(&mut self, allows_lone_server: bool) -> Step {
        let size = if self.has(Feature::Configurations) { 3 } else { self.pick(&SIZES) };
        self.start_with(if size == 1 && !allows_lone_server { 3 } else { size })
    }

    fn start_with(&mut self, size: u32) -> Step {
        let servers = Servers(size);
        if self.has(Feature::Members) {
            Step::StartWithSpares { servers, spares: Number(self.within(0..=2).min(7 - size)) }
        } else if self.has(Feature::ServiceSnapshots) && self.chance(0.8) {
            Step::StartWithSnapshots { servers, size: Bytes(self.pick(&[100, 300, 1000])) }
        } else {
            Step::Start { servers }
        }
    }

    fn begin(&mut self, start: Step) {
        self.push(start);
        if self.has(Feature::TestSnapshots) && self.chance(0.8) {
            let interval = Commands(self.log_uniform(1.0..10.0));
            self.push(Step::Snapshot { server: Role::All, interval });
        }
        match self.below(8) {
            0 => {}
            1 => self.push(Step::WaitForNewLeader {}),
            _ => self.elect(Role::Letter(0)),
        }
        self.prepare_work();
    }

    fn generate_crossings(&mut self, start: Step) {
        self.begin(start);
        if self.chance(ONE_KEY_CHANCE) {
            self.key_count = 1;
        }
        let most = if self.has(Feature::Groups) { 2 } else { 4 };
        for _ in 0..self.within(1..=most) {
            crossings::cross(self);
        }
    }

    fn generate(&mut self, start: Step, move_count: u32) {
        self.begin(start);
        let (bag, pause_chance) = (self.choose_moves(), self.pick(&[0.3, 0.6, 0.9]));
        let motif_at = self.chance(MOTIF_CHANCE).then(|| self.below(move_count.min(4)));
        for number in 0..move_count {
            if motif_at == Some(number) {
                chains::repeat_motif(self, &bag);
                break;
            }
            self.pick(&bag)(self);
            if self.chance(pause_chance) {
                self.pause();
            }
        }
        if self.scenario.part.is_plain_raft() && self.chance(STEADY_CHANCE) {
            self.push(Step::Settle {});
        } else if self.has(Feature::Crashes) && self.chance(0.5) {
            self.end_with_restart();
        }
    }

    /// A move may happen to end with `settle`, which would then require a steady leader.
    fn choose_steady_check(&mut self) {
        if self.scenario.part.is_plain_raft() {
            while self.scenario.steps.pop_if(|step| *step == Step::Settle {}).is_some() {}
            if self.chance(STEADY_CHANCE) {
                self.push(Step::Settle {});
            }
        }
    }

    /// Returns the scenario's moves, each as often as its weight says.
    fn choose_moves(&mut self) -> Vec<Move> {
        let (mut bag, variety) = (Vec::new(), self.pick(&VARIETIES));
        for (make_move, percent, feature) in MOVES {
            let share = f64::from(*percent) / 100.0;
            let is_chosen = match feature {
                // The moves for clients and members keep their chance in every scenario.
                Some(
                    it @ (Feature::Members
                    | Feature::Keys
                    | Feature::Configurations
                    | Feature::Groups),
                ) => self.has(*it) && self.chance(share),
                _ => feature.is_none_or(|it| self.has(it)) && self.chance(share.powf(variety)),
            };
            if is_chosen {
                bag.extend(std::iter::repeat_n(*make_move, self.pick(&WEIGHTS)));
            }
        }
        bag
    }

    /// Everything that the servers have promised must survive, even if all of them crash.
    fn end_with_restart(&mut self) {
        if self.chance(0.5) {
            self.push(Step::Settle {});
        }
        self.push(Step::Crash { outage: scenario::Outage::Restart, server: Role::All });
    }

    fn elect(&mut self, server: Role) {
        self.push(Step::Elect { server });
        self.forget_leader();
        self.leader = server;
    }

    fn forget_leader(&mut self) {
        if let leader @ Role::Letter(_) = std::mem::replace(&mut self.leader, Role::Leader) {
            self.former_leaders.push(leader);
        }
    }

    fn pause(&mut self) {
        let span = match self.below(8) {
            0..2 => Span::Heartbeats(self.log_uniform(1.0..100.0)),
            2..7 => Span::Heartbeats(self.log_uniform(100.0..400.0)),
            _ => Span::Timeouts(self.log_uniform(50.0..300.0)),
        };
        self.push(Step::Wait { span });
    }

    /// A delay from a moment to several terms.
    fn delay(&mut self) -> Span {
        match self.chance(0.5) {
            true => Span::Heartbeats(self.log_uniform(5.0..400.0)),
            false => Span::Timeouts(self.log_uniform(50.0..800.0)),
        }
    }

    fn letters(&self) -> Vec<Role> {
        (0..self.scenario.servers() as u8).map(Role::Letter).collect()
    }

    /// Any server but this one, unless it is the only one.
    fn other_than(&mut self, role: Role) -> Role {
        let others: Vec<Role> = self.letters().into_iter().filter(|it| *it != role).collect();
        if others.is_empty() { role } else { self.pick(&others) }
    }

    fn follower(&mut self) -> Role {
        self.other_than(self.leader)
    }

    /// A follower that can probably be elected.
    fn other_member(&mut self) -> Role {
        let mut others = self.members.clone();
        others.retain(|it| *it != self.leader);
        if others.is_empty() { self.follower() } else { self.pick(&others) }
    }

    /// The next leader: often a server that has led before.
    fn successor(&mut self) -> Role {
        let mut former = self.former_leaders.clone();
        former.retain(|it| *it != self.leader);
        if !former.is_empty() && self.chance(0.5) { self.pick(&former) } else { self.follower() }
    }

    /// The leader or, just as often, another server.
    fn target(&mut self) -> Role {
        if self.chance(0.5) { self.leader } else { self.follower() }
    }

    fn takes_snapshots(&self) -> bool {
        self.has(Feature::TestSnapshots) || self.scenario.max_raft_state().is_some()
    }

    fn has(&self, feature: Feature) -> bool {
        self.scenario.part.has(feature)
    }

    fn push(&mut self, step: Step) {
        self.scenario.steps.push(step);
    }

    fn chance(&mut self, probability: f64) -> bool {
        self.random.random_bool(probability)
    }

    fn below(&mut self, end: u32) -> u32 {
        self.random.random_range(0..end)
    }

    fn within(&mut self, range: RangeInclusive<u32>) -> u32 {
        self.random.random_range(range)
    }

    /// A number for which all orders of magnitude are equally likely.
    fn log_uniform(&mut self, range: Range<f64>) -> u32 {
        self.random.random_range(range.start.ln()..range.end.ln()).exp().round() as u32
    }

    fn pick<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.below(choices.len() as u32) as usize]
    }
}

#[cfg(test)]
mod tests;
