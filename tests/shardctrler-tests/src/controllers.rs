//! The controllers, which run the student's code, and their clients: students' clerks whose
//! operations are all recorded.

use crate::configurations::{Configurations, list};
use crate::history::{Operation, check_history, stamped};
use crate::origins::Origins;
use clients::{ClientLinks, Cluster, Done, Service, Start};
use harness::{CheckFailure, Figures, NetworkMode, ScenarioResult, failure, proved_wrong};
use labrpc::Server;
use labrt::rand::rng;
use labrt::rand::seq::SliceRandom;
use labrt::sync::Mutex;
use linear::{Stamps, Timed};
use shardctrler::{Clerk, Config, Gid, SHARDS, ServerId, ShardCtrler};
use std::collections::BTreeMap;
use std::ops::Deref;
use std::sync::Arc;

const SERVERS: usize = 3;

/// The shard controllers of a test. They have the methods of a [`clients::Group`]. Clones are
/// handles on the same controllers.
#[derive(Clone)]
pub struct Controllers {
    group: clients::Group,
    record: Arc<ObservedHistory>,
}

/// Everything that the clients have seen.
struct ObservedHistory {
    configs: Mutex<Configurations>,
    /// Each operation, with the event at which it returned.
    operations: Mutex<Vec<(Timed<Operation>, u64)>>,
    stamps: Stamps,
    origins: Origins,
}

impl ObservedHistory {
    fn new(configs: Configurations) -> Arc<ObservedHistory> {
        let (configs, operations) = (Mutex::internal(configs), Mutex::internal(Vec::new()));
        let origins = Origins::default();
        Arc::new(ObservedHistory { configs, operations, stamps: Stamps::default(), origins })
    }
}

struct Controller(ShardCtrler);

impl Controllers {
    pub fn alone(network_mode: NetworkMode) -> Controllers {
        let group = clients::Group::alone(SERVERS, network_mode, launch);
        Controllers { group, record: ObservedHistory::new(Configurations::default()) }
    }

    /// Starts the controllers as the group with this name, in a cluster that has other groups.
    /// These controllers may divide the shards in any way: only the 4A tests, which have no other
    /// groups, require an even division.
    pub fn of(cluster: &Cluster, name: &str) -> Controllers {
        let record = ObservedHistory::new(Configurations::with_any_division());
        Controllers { group: cluster.group(name, launch), record }
    }

    /// Creates client `number`, which can reach all controllers. Its clerk gets the ends in random
    /// order, so it cannot tell the controllers apart.
    pub fn make_client(&self, number: usize) -> Client {
        let (links, mut ends) = self.client_ends(number);
        self.connect_client(&links, self.servers());
        ends.shuffle(&mut rng());
        let (cluster, record) = (Cluster::clone(&self.group), self.record.clone());
        Client { number, clerk: Clerk::new(ends), links, cluster, record }
    }

    /// Shuts down each server in turn and has `client` ask for all configurations, which must exist
    /// and be the same each time. Each server computes them by itself, so they could differ.
    /// `client` must be able to reach the controllers.
    #[track_caller]
    pub fn check_on_all_servers(&self, client: &mut Client) {
        for server in self.servers() {
            self.shut_down(server);
            client.query_all();
            self.start(server);
            self.connect_all();
        }
    }

    /// Checks all configurations, and that all clients' operations are consistent with them.
    /// `client`, which must be able to reach the controllers, asks for the configurations. If the
    /// check is undecided, returns the reason.
    #[track_caller]
    pub fn check_all(&self, client: &mut Client) -> Option<String> {
        let configs = client.query_all();
        let operations = self.record.operations.lock().clone();
        match check_history(&configs, operations) {
            Ok(doubt) => doubt,
            Err(what) => {
                proved_wrong();
                self.fail(what)
            }
        }
    }

    /// Makes the final checks, for which `client` asks the controllers, and ends all servers.
    #[track_caller]
    pub fn finish(&self, client: &mut Client) -> ScenarioResult {
        self.finish_with(client, vec![self.figures()])
    }

    /// Like [`Controllers::finish`], but with figures for several passed lines.
    #[track_caller]
    pub fn finish_with(&self, client: &mut Client, figures: Vec<Figures>) -> ScenarioResult {
        let doubt = self.check_all(client);
        self.group.finish_with(ScenarioResult::from(figures).unless(doubt))
    }
}

fn launch(start: Start<'_>) -> Controller {
    Controller(ShardCtrler::new(start.peers, ServerId(start.me), start.persister))
}

impl Deref for Controllers {
    type Target = clients::Group;

    fn deref(&self) -> &clients::Group {
        &self.group
    }
}

impl Service for Controller {
    fn serve(&self, server: &mut Server) {
        self.0.serve(server);
    }

    fn term_and_role(&self) -> (u64, bool) {
        let (term, leads) = self.0.raft().state();
        (term.0, leads)
    }

    fn kill(&self) {
        self.0.kill();
    }
}

/// A group of servers: its number, and the names of its servers.
pub type Group = (u64, Vec<String>);

/// The group with this number and these servers, given as names separated by spaces.
pub fn group(gid: u64, servers: impl AsRef<str>) -> Group {
    (gid, servers.as_ref().split_whitespace().map(str::to_owned).collect())
}

fn by_gid(groups: impl IntoIterator<Item = Group>) -> BTreeMap<Gid, Vec<String>> {
    groups.into_iter().map(|(gid, servers)| (Gid(gid), servers)).collect()
}

/// A client that changes and reads the configuration. Each answer is checked immediately: it must
/// be the configuration that was asked for, and consistent with all configurations seen before.
pub struct Client {
    number: usize,
    clerk: Clerk,
    links: ClientLinks,
    cluster: Cluster,
    record: Arc<ObservedHistory>,
}

impl Client {
    /// The client's links, for a thread that changes them while the client is waiting for an
    /// answer.
    pub fn links(&self) -> ClientLinks {
        self.links.clone()
    }

    pub fn join(&mut self, groups: impl IntoIterator<Item = Group>) {
        let groups = by_gid(groups);
        self.change(Operation::Join(groups.clone()), |clerk| clerk.join(groups));
    }

    pub fn leave(&mut self, gids: &[u64]) {
        let gids: Vec<Gid> = gids.iter().copied().map(Gid).collect();
        self.change(Operation::Leave(gids.clone()), |clerk| clerk.leave(&gids));
    }

    pub fn move_shard(&mut self, shard: usize, gid: u64) {
        let gid = Gid(gid);
        self.change(Operation::Move(shard, gid), |clerk| clerk.move_shard(shard, gid));
    }

    fn change(&mut self, change: Operation, work: impl FnOnce(&mut Clerk)) {
        let ticket = self.record.origins.begin_change(change.to_string());
        let done = self.perform(change.to_string(), work, |()| String::new());
        self.record.origins.end_change(ticket, done.event);
        self.record(&done, change);
    }

    /// Like [`Cluster::operation`], but the times of the result are stamps for the history.
    fn perform<T>(
        &mut self,
        what: String,
        work: impl FnOnce(&mut Clerk) -> T,
        in_words: impl FnOnce(&T) -> String,
    ) -> Done<T> {
        let work = || stamped(&self.record.stamps, || work(&mut self.clerk));
        let done = self.cluster.operation(self.number, what, work, |(answer, _)| in_words(answer));
        let (answer, [call, returned]) = done.answer;
        Done { answer, call, returned, event: done.event }
    }

    /// Returns the configuration with this number, or the newest one if `number` is `None` or does
    /// not exist yet.
    #[track_caller]
    pub fn query(&mut self, number: Option<u64>) -> Config {
        let what = match number {
            None => "query the newest".to_owned(),
            Some(number) => format!("query {number}"),
        };
        let earlier = if number.is_none() { self.record.origins.begin_query() } else { Vec::new() };
        let done = self.perform(what, |clerk| clerk.query(number), |it| it.number.to_string());
        self.record.origins.end_query(&earlier, done.answer.number);
        if let Some(asked) = number
            && done.answer.number > asked
        {
            let (client, answer) = (self.number, done.answer.number);
            self.fail(failure!(
                QueryByNumber,
                "client {client} asked for {asked} and got {answer}"
            ));
        }
        self.record(&done, Operation::Query(number, done.answer.number));
        let can_be = self.record.configs.lock().see(&done.answer, done.event, &self.record.origins);
        if let Err(violation) = can_be {
            self.fail(violation);
        }
        done.answer
    }

    /// Checks which group each shard belongs to. `expected` lists the groups in the order of the
    /// shards.
    #[track_caller]
    pub fn check_shards(&mut self, expected: [Gid; SHARDS]) {
        let Config { number, shards, .. } = self.query(None);
        if shards != expected {
            let (expected, found) = (list(&expected), list(&shards));
            self.fail(failure!(
                ShardsStayPut,
                "configuration {number} has the owners [{found}], instead of [{expected}]"
            ));
        }
    }

    /// Checks that exactly these groups exist, with these servers in this order.
    #[track_caller]
    pub fn check(&mut self, groups: impl IntoIterator<Item = Group>) {
        let expected = by_gid(groups);
        let Config { number, groups, .. } = self.query(None);
        if groups != expected {
            let (expected, found) = match groups.keys().eq(expected.keys()) {
                true => (format!("{expected:?}"), format!("{groups:?}")),
                false => (list(expected.keys()), list(groups.keys())),
            };
            self.fail(failure!(
                QuerySeesChanges,
                "configuration {number} has the groups [{found}], instead of [{expected}]"
            ));
        }
    }

    /// Returns all configurations. Like every answer, each is checked. Also asks for a
    /// configuration that does not exist yet.
    #[track_caller]
    pub fn query_all(&mut self) -> Vec<Config> {
        let newest = self.query(None).number;
        self.query(Some(newest + 1));
        (0..=newest).map(|number| self.query_known(number)).collect()
    }

    /// Returns the configuration with this number, which must exist.
    #[track_caller]
    fn query_known(&mut self, number: u64) -> Config {
        let config = self.query(Some(number));
        if config.number != number {
            let (client, answer) = (self.number, config.number);
            self.fail(failure!(
                ConfigurationsKept,
                "client {client} asked for configuration {number} and got {answer}, although \
                 later ones exist"
            ));
        }
        config
    }

    fn record<T>(&self, done: &Done<T>, operation: Operation) {
        let (call, returned) = (done.call, Some(done.returned));
        let timed = Timed { client: self.number as u64, call, returned, operation };
        self.record.operations.lock().push((timed, done.event));
    }

    #[track_caller]
    fn fail(&self, what: impl Into<CheckFailure>) -> ! {
        proved_wrong();
        self.cluster.fail(what)
    }
}
