//! A whole service without Raft and without a network, for the tests of clerks and controllers. It
//! has your store of Lab 2, and groups 1 to 3, each of which is one server with your `Shards`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::Instant;

use kvraft1::message::Reply;
use kvsrv1::Store;
use labrpc::step_test::Case;
use labrpc::{ClientEnd, Fact, Server, Transport};
use parking_lot::{Mutex, MutexGuard};

use super::*;
use crate::message::UseKey;
use crate::{Clerk, MakeEnd, ShardCtrler};

/// The time within which a client must return, as in the graded tests.
const LIMIT: Duration = Duration::from_secs(30);

/// How often a waiting thread looks again, and how long a failed call takes.
const TICK: Duration = Duration::from_millis(100);

/// How long a request travels.
const DELAY: Duration = Duration::from_millis(5);

/// A client that sends more requests is in an endless loop. The rest are held forever.
const MAX_REQUESTS: usize = 1000;

/// `make next` and `make finish` skip a test that ends with these words.
const OTHER_KEYS: &str = "does not apply to this design: the store has other keys or formats";

/// What happens to the requests of one client, which are counted from 0.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Fault {
    None,
    LoseRequest(usize),
    LoseReply(usize),
    /// This request and all later ones wait until the test calls `finish`.
    Hold(usize),
    /// Like `Hold`, but this request is lost in the end.
    HoldAndLose(usize),
    /// Like `Hold`, for all requests to groups.
    HoldAtGroups,
}

#[derive(Default)]
pub(super) struct World {
    store: Store,
    /// The keys that clients have tried to write in the store.
    pub(super) written: BTreeSet<String>,
    groups: BTreeMap<Gid, Shards>,
    /// The groups that get no requests.
    pub(super) down: BTreeSet<Gid>,
    /// The groups that execute requests, but whose replies are lost.
    pub(super) mute: BTreeSet<Gid>,
    moves: Vec<(Gid, MoveShard)>,
}

impl World {
    pub(super) fn group(&mut self, gid: Gid) -> &mut Shards {
        self.groups.entry(gid).or_insert_with(|| Shards::new(gid))
    }

    /// Gives all shards of group 1 to group 2, without a controller.
    pub(super) fn hand_over(&mut self) {
        let shards = std::mem::replace(self.group(1), Shards::new(2));
        self.groups.insert(2, shards);
    }

    /// Moves the shard of `KEY`, without a controller.
    pub(super) fn move_shard(&mut self, from: Gid, to: Gid, number: u64) {
        let keys = freeze(self.group(from), number);
        take(self.group(to), number, Step::Install(keys));
        take(self.group(from), number, Step::Delete);
    }
}

/// A handle: clones are the same service.
#[derive(Clone, Default)]
pub(super) struct Service(Arc<Mutex<World>>);

impl Service {
    /// Returns a service in configuration 1, without keys.
    pub(super) fn without_keys() -> Service {
        let service = Service::default();
        let init = |controller: &mut ShardCtrler| controller.init_config(&config(1, &[]));
        let task = service.start_controller(Fault::None, init);
        task.finish("A controller calls `init_config` on an empty store.");
        service
    }

    /// Returns a service in configuration 1, in which `KEY` and `OTHER_KEY` have version 1.
    pub(super) fn start() -> Service {
        let service = Service::without_keys();
        for key in [KEY, OTHER_KEY] {
            put(service.lock().group(FIRST_GROUP), key, 0);
        }
        service
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, World> {
        self.0.lock()
    }

    /// Returns the requests of controllers that have reached a group, each with that group.
    pub(super) fn moves(&self) -> Vec<(Gid, MoveShard)> {
        self.lock().moves.clone()
    }

    /// Returns the configuration and the version under a key of the store. Ends the test without a
    /// verdict if the key has no configuration.
    pub(super) fn stored(&self, key: &str) -> (Config, u64) {
        let (text, version) = self.lock().store.get(&Get { key: key.into() }).expect(OTHER_KEYS);
        (Config::from_text(&text).expect(OTHER_KEYS), version)
    }

    /// Makes a configuration current, without a controller.
    pub(super) fn publish(&self, config: &Config) {
        let (_, version) = self.stored("current");
        let put = Put { key: "current".into(), value: config.to_text(), version };
        let case = Case::new(
            format!(
                "A client reads version {version} of a key from your `Store`, and puts with that \
                 version."
            ),
            "Controllers cannot publish a configuration.",
        );
        case.expect("the answer", self.lock().store.put(put), Ok(()));
    }

    /// Queries with a fresh controller.
    pub(super) fn current(&self) -> Config {
        self.start_controller(Fault::None, ShardCtrler::query).finish("A controller calls `query`.")
    }

    /// Makes a change with a fresh controller.
    pub(super) fn change(&self, new: &Config) {
        let situation = format!("A controller calls `change_config_to` with {}.", describe(new));
        self.start_change(new, Fault::None).finish(&situation);
    }

    /// Recovers with a fresh controller.
    pub(super) fn recover(&self) {
        let recovery = self.start_controller(Fault::None, ShardCtrler::init_controller);
        recovery.finish("A controller calls `init_controller` while all groups are up.");
    }

    /// Checks that this configuration is current, and that exactly its owners serve both keys.
    #[track_caller]
    pub(super) fn check(&self, expected: &Config, case: &Case) {
        expect_config("`query` returns", &self.current(), expected, case);
        for key in [KEY, OTHER_KEY] {
            let owner = expected.shards[shard_of(key)];
            for gid in 1..=3 {
                let outcome = get(self.lock().group(gid), key);
                let right = if gid == owner { found(1) } else { Outcome::WrongGroup };
                case.expect(&format!("the outcome of get({key:?}) at group {gid}"), outcome, right);
            }
        }
    }

    pub(super) fn start_change(&self, new: &Config, fault: Fault) -> Task<()> {
        let new = new.clone();
        self.start_controller(fault, move |controller| controller.change_config_to(&new))
    }

    /// Lets a fresh controller work on its own thread.
    pub(super) fn start_controller<T: Send + 'static>(
        &self,
        fault: Fault,
        work: impl FnOnce(&mut ShardCtrler) -> T + Send + 'static,
    ) -> Task<T> {
        let client = Client::new(self, fault);
        let mut controller = ShardCtrler::new(client.end(None), client.make_end());
        Task { client, thread: thread::spawn(move || work(&mut controller)) }
    }

    /// Lets a fresh clerk work on its own thread.
    pub(super) fn start_clerk<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Clerk) -> T + Send + 'static,
    ) -> Task<T> {
        let client = Client::new(self, Fault::None);
        let controller = ShardCtrler::new(client.end(None), client.make_end());
        let mut clerk = Clerk::new(controller, client.make_end());
        Task { client, thread: thread::spawn(move || work(&mut clerk)) }
    }

    fn serve_store(&self, server: &mut Server) {
        let service = self.clone();
        server.on(move |request: Get| service.lock().store.get(&request));
        let service = self.clone();
        server.on(move |request: Put| {
            let mut world = service.lock();
            world.written.insert(request.key.clone());
            world.store.put(request)
        });
    }

    fn serve_group(&self, gid: Gid, server: &mut Server) {
        let service = self.clone();
        server.on(move |UseKey(request)| {
            Reply::Applied(service.lock().group(gid).apply(Command::UseKey(request)))
        });
        let service = self.clone();
        server.on(move |request: MoveShard| {
            let mut world = service.lock();
            world.moves.push((gid, request.clone()));
            Reply::Applied(world.group(gid).apply(Command::MoveShard(request)))
        });
    }
}

fn describe(config: &Config) -> String {
    format!("configuration {}, whose owners are {:?}", config.number, config.shards)
}

/// Fails unless the configurations are equal. Shows their servers only if nothing else differs.
#[track_caller]
pub(super) fn expect_config(source: &str, yours: &Config, expected: &Config, case: &Case) {
    let show = |config| format!("{source} {}", describe(config));
    case.require(show(yours) == show(expected), show(yours), show(expected));
    case.expect("the configuration", yours, expected);
}

/// A clerk or a controller at work. If it is held and never finished, it is as good as dead.
pub(super) struct Task<T> {
    client: Client,
    thread: JoinHandle<T>,
}

impl<T> Task<T> {
    /// Waits until the client meets its fault, or returns. Returns whether it has met the fault.
    pub(super) fn meets_fault(&self) -> bool {
        let has_met_fault = || self.client.progress.lock().has_met_fault;
        let situation = "A controller works while all groups are up, and no message is lost.";
        wait_until(|| has_met_fault() || self.thread.is_finished(), situation);
        has_met_fault()
    }

    /// Lets held requests go on, and waits for the result. A failure begins with `situation`.
    #[track_caller]
    pub(super) fn finish(self, situation: &str) -> T {
        self.client.progress.lock().is_released = true;
        wait_until(|| self.thread.is_finished(), situation);
        self.thread.join().expect("a client must not panic")
    }
}

#[track_caller]
fn wait_until(condition: impl Fn() -> bool, situation: &str) {
    let case = Case::new(situation, "The caller hangs, although every server that it needs is up.");
    let began = Instant::now();
    while !condition() {
        let yours = format!("the call still runs after {LIMIT:?}");
        case.require(began.elapsed() < LIMIT, yours, "the call returns");
        thread::sleep(TICK);
    }
}

#[derive(Default)]
struct Progress {
    requests: usize,
    has_met_fault: bool,
    is_released: bool,
}

/// The part that all endpoints of one client share.
#[derive(Clone)]
struct Client {
    service: Service,
    fault: Fault,
    progress: Arc<Mutex<Progress>>,
}

impl Client {
    fn new(service: &Service, fault: Fault) -> Client {
        Client { service: service.clone(), fault, progress: Arc::default() }
    }

    /// Returns an endpoint for a group, or with `None` for the store.
    fn end(&self, gid: Option<Gid>) -> ClientEnd {
        let mut server = Server::new();
        match gid {
            Some(gid) => self.service.serve_group(gid, &mut server),
            None => self.service.serve_store(&mut server),
        }
        ClientEnd::over(Link { client: self.clone(), gid, server })
    }

    fn make_end(&self) -> MakeEnd {
        let client = self.clone();
        Arc::new(move |name| {
            let Ok(gid) = name.parse() else {
                let case = Case::new("A client calls `make_end`.", "Its calls reach no server.");
                case.fail(format!("the name is {name:?}"), "the name is from `Config::groups`")
            };
            client.end(Some(gid))
        })
    }

    /// Counts a request, waits while it is held, and returns its number.
    fn admit(&self, is_for_group: bool) -> usize {
        let mut progress = self.progress.lock();
        let number = progress.requests;
        progress.requests += 1;
        let (is_faulty, is_held) = match self.fault {
            Fault::None => (false, false),
            Fault::LoseRequest(at) | Fault::LoseReply(at) => (number == at, false),
            Fault::Hold(from) | Fault::HoldAndLose(from) => (number >= from, true),
            Fault::HoldAtGroups => (is_for_group, true),
        };
        progress.has_met_fault |= is_faulty;
        drop(progress);
        let must_wait = || is_faulty && is_held && !self.progress.lock().is_released;
        while must_wait() || number >= MAX_REQUESTS {
            thread::sleep(TICK);
        }
        thread::sleep(DELAY);
        number
    }
}

/// Carries the calls of one client to one server.
struct Link {
    client: Client,
    gid: Option<Gid>,
    server: Server,
}

impl Transport for Link {
    fn call(&self, rpc: &'static str, bytes: &[u8], _: Option<&Fact>) -> Option<labrpc::Answer> {
        let Client { service, fault, .. } = &self.client;
        let number = self.client.admit(self.gid.is_some());
        let is_down = self.gid.is_some_and(|gid| service.lock().down.contains(&gid));
        let is_mute = self.gid.is_some_and(|gid| service.lock().mute.contains(&gid));
        let is_lost = [Fault::LoseRequest(number), Fault::HoldAndLose(number)].contains(fault);
        if !is_down && !is_lost {
            let request = labrpc::Request { rpc: rpc.into(), bytes: bytes.into(), fact: None };
            let reply = self.server.answer(request).unwrap_or_else(|problem| {
                let receiver = if self.gid.is_some() { "a group" } else { "the store" };
                let case = Case::new(
                    format!("A client sends {rpc} to {receiver}."),
                    "A server cannot answer an RPC for which it has no handler.",
                );
                case.fail(problem, "groups get `UseKey` or `MoveShard`, the store `Get` or `Put`")
            });
            if !is_mute && *fault != Fault::LoseReply(number) {
                return reply;
            }
        }
        thread::sleep(TICK);
        None
    }
}
