//! The hunts of Lab 2. There is no Raft to disturb, so their scenarios only lose and delay the
//! messages of clients.

use crate::{Client, Holders, KeyClients, LoneServer, NetworkMode};
use ::hunt::scenario::{self, Action, KeyOperation, Message, Number, Part, Party, Scenario};
use ::hunt::scenario::{Selection, Servers, Span, Step, Times};
use ::hunt::{ClientQueues, Stage, Workload};
use harness::{ScenarioResult, ServerGroup};
use kvsrv1::Lock;
use labrt::rand::{RngExt, mix, seeded};
use labrt::thread::sleep;
use labrt::time::Duration;
use labrt::world;

/// Keeps the scenario's random numbers apart from those of the run with the same seed.
const STREAM: u64 = 0x6c_6f_6e_65;

/// The most operations in a scenario. In 2B, each may wait for a client that polls slowly.
const MOST_OPERATIONS: usize = 12;

/// How long a client holds a lock.
const HOLDING_TIME: Duration = Duration::from_millis(30);

/// Plays a scenario of this part, which the seed or a file provides.
pub fn hunt(part: &str) -> ScenarioResult {
    let generate = |part| ::hunt::with_background_faults(generate(part));
    let scenario = ::hunt::scenario_from(part, &generate);
    let server = LoneServer::start(NetworkMode::Reliable);
    let group = server.server_group();
    if !::hunt::is_part(scenario.part, &::hunt::PartKey::LOCK) {
        ::hunt::play(&scenario, &mut KeyClients::start(group, |it| server.make_client(it)));
    } else {
        let clients = ClientQueues::start(|it| server.make_client(it));
        let holders = Holders::default();
        ::hunt::play(&scenario, &mut LockClients { group: group.clone(), clients, holders });
    }
    server.history.finish()
}

fn generate(part: Part) -> Scenario {
    let mut random = seeded(mix(world::seed(), STREAM));
    let mut steps = vec![Step::Start { servers: Servers(1) }];
    for _ in 0..random.random_range(2..=MOST_OPERATIONS) {
        let client = scenario::Client(random.random_range(1..=3));
        let is_reply = random.random_bool(0.5);
        let message = Message { subject: None, is_reply };
        let (from, to) = match is_reply {
            true => (Party::Anyone, Party::Client(client)),
            false => (Party::Client(client), Party::Anyone),
        };
        let fault =
            |action| Step::Intercept { action, selection: Selection::Next, message, from, to };
        match random.random_range(0..10) {
            0..4 => steps.push(fault(Action::Lose)),
            4 | 5 => steps.push(fault(Action::Hold)),
            6 => steps.push(Step::MakeUnreliable {}),
            7 => steps.push(Step::Release { from: Party::Anyone, to: Party::Anyone }),
            _ => {}
        }
        let operation = KeyOperation::ALL[random.random_range(0..KeyOperation::ALL.len())];
        let key = Number(u32::from(random.random_bool(0.2)));
        steps.push(Step::UseKey { client, operation, key, times: Times(1) });
        if random.random_bool(0.5) {
            steps.push(Step::Wait { span: Span::Heartbeats(random.random_range(1..200)) });
        }
    }
    Scenario { part, steps }
}

/// In 2B, a client that uses a key holds the lock with that name for a moment.
struct LockClients {
    group: ServerGroup,
    clients: ClientQueues<Client>,
    holders: Holders,
}

impl Workload for LockClients {
    fn groups(&self) -> Vec<ServerGroup> {
        vec![self.group.clone()]
    }

    fn play(&mut self, step: &Step, _: &Stage) -> bool {
        let Step::UseKey { client, key, times, .. } = *step else { return false };
        let holders = self.holders.clone();
        self.clients.push(client, move |client| {
            let name = key.to_string();
            let mut lock = Lock::new(&name);
            for _ in 0..times.0 {
                holders.acquire(&name, &mut lock, client);
                sleep(HOLDING_TIME);
                holders.release(&name, &mut lock, client);
            }
        });
        true
    }

    fn is_idle(&self) -> bool {
        self.clients.is_idle()
    }

    fn check_progress(&mut self, stage: &mut Stage) {
        self.clients.check_answered(stage);
    }
}
