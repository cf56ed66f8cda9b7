//! The steps that several tests take.

use crate::MAX_RAFT_STATE;
use crate::deployment::Deployment;
use crate::gates::Trouble;
use clients::SOON;
use harness::{CauseId, failure, step};
use kvsrv1_tests::{Client, Keys, Racers, Task};
use labrt::rand::random_range;
use labrt::thread::sleep;
use labrt::time::Duration;
use shardcfg::{Config, FIRST_GROUP, Gid, SHARDS, shard_of};

/// How long the shards of a group that is down must stay unanswered.
const SILENCE: Duration = Duration::from_secs(1);

/// The pause of clients that compete while shards move, so that they leave time for the controller.
const RACERS_PAUSE: Duration = Duration::from_millis(50);

/// A controller is cut off at one of its first requests. A join takes about this many.
const REQUESTS_OF_JOIN: usize = 26;

/// Returns a key in this shard whose name begins with `prefix`.
pub fn key_in(prefix: &str, shard: usize) -> String {
    let mut keys = (0..).map(|number| format!("{prefix}{number}"));
    keys.find(|key| shard_of(key) == shard).expect("each shard has keys")
}

impl Deployment {
    /// Writes 60 keys with values of this size. Returns them, and the client that wrote them.
    pub fn fill(&mut self, bytes: usize) -> (Keys, Client) {
        let mut client = self.make_client();
        let keys = Keys::fill(&mut client, (0..60).map(|number| format!("k{number}")), bytes);
        (keys, client)
    }

    /// Like [`Deployment::fill`], with one short key in each shard.
    pub fn fill_each_shard(&mut self) -> (Keys, Client) {
        let mut client = self.make_client();
        let keys = Keys::fill(&mut client, (0..SHARDS).map(|shard| key_in("k", shard)), 0);
        (keys, client)
    }

    /// Starts clients that compete for a key in each shard. A fix: in the course, they use a single
    /// key, whose shard hardly ever moves.
    pub fn start_racers(&mut self, count: usize) -> Racers {
        let clients = (0..count).map(|_| self.make_client()).collect();
        Racers::start(clients, (0..SHARDS).map(|shard| key_in("r", shard)).collect(), RACERS_PAUSE)
    }

    /// Changes the configuration without rivals, and checks the result.
    #[track_caller]
    pub fn change_to(&mut self, new: &Config) {
        self.admin.change_to(new);
        self.admin.expect(new);
    }

    /// Replaces the test's controller with a new one, which finishes any change that has begun.
    pub fn recover(&mut self) {
        self.admin = self.make_controller(0);
        self.admin.recover();
    }

    /// Returns the next configuration, in which this group has joined or left.
    #[track_caller]
    pub fn with_toggled(&mut self, gid: Gid) -> Config {
        toggled(&self.admin.query(), gid)
    }

    /// Starts a group, and lets it join.
    #[track_caller]
    pub fn join(&mut self, gid: Gid) {
        self.bring_up(gid);
        let new = self.admin.query().join([Deployment::member(gid)]);
        self.change_to(&new.expect("the group is absent"));
    }

    /// Starts a group, and adds it to the configuration without any shards.
    #[track_caller]
    pub fn join_without_shards(&mut self, gid: Gid) {
        self.bring_up(gid);
        let mut new = self.admin.query();
        new.number += 1;
        new.groups.extend([Deployment::member(gid)]);
        self.change_to(&new);
    }

    /// Lets a group leave, and shuts it down.
    #[track_caller]
    pub fn leave(&mut self, gid: Gid) {
        let new = self.admin.query().leave([gid]);
        self.change_to(&new.expect("the group is present"));
        self.group(gid).shut_down_all();
    }

    /// Moves a shard to this group, unless it is there.
    #[track_caller]
    pub fn move_shard(&mut self, shard: usize, gid: Gid) {
        if let Some(new) = self.admin.query().move_shard(shard, gid) {
            self.change_to(&new);
        }
    }

    /// Writes in a shard until its group must have taken a snapshot. Then restarts the group, and
    /// waits until it serves again. Held requests survive this if they outlive their receivers.
    #[track_caller]
    pub fn restart_from_snapshot(&mut self, shard: usize) {
        let gid = self.admin.query().shards[shard];
        let mut client = self.make_client();
        let key = key_in("filler", shard);
        for _ in 0..3 {
            client.write(&key, &(client.new_value() + &".".repeat(MAX_RAFT_STATE / 2)));
        }
        let group = self.group(gid);
        group.servers().for_each(|server| group.restart(server));
        client.write(&key, &client.new_value());
    }

    /// Shuts a group down for a while. Exactly the shards of the other groups must be served then.
    /// A fix: the course passes if no get at all is answered.
    #[track_caller]
    pub fn probe(&mut self, gid: Gid, keys: &Keys) {
        let owners = self.admin.query().shards;
        self.group(gid).shut_down_all();
        let mut blocked = Vec::new();
        let mut served = Vec::new();
        for (shard, owner) in owners.into_iter().enumerate() {
            let key = keys.only(|key| key == key_in("k", shard));
            let mut client = self.make_client();
            let what = format!("a get in shard {shard} of group {owner}");
            let number = client.number();
            let get = Task::start(what, move || key.verify(&mut client)).of_client(number);
            if owner == gid { &mut blocked } else { &mut served }.push(get);
        }
        for get in served {
            get.finish(self, SOON, CauseId::ServesOwnShards);
        }
        sleep(SILENCE);
        for get in &mut blocked {
            let has_ended = get.ends_within(Duration::ZERO);
            self.ensure(!has_ended, || {
                failure!(RefusesOtherShards, "{} was answered, but that group is down", get.what())
            });
        }
        self.bring_up(gid);
        for get in blocked {
            get.finish(self, 2 * SOON, CauseId::ClerkAnswered);
        }
    }

    /// Cuts a controller off while group 2 joins or leaves, restarts group 1, and lets another
    /// controller recover. If `comes_back`, the first controller then goes on.
    #[track_caller]
    pub fn cut_controller(&mut self, keys: &Keys, client: &mut Client, comes_back: bool) {
        self.bring_up(2);
        let new = self.with_toggled(2);
        let cut = self.interrupt_change(&new, random_range(0..REQUESTS_OF_JOIN), Trouble::Hold);
        self.group(FIRST_GROUP).shut_down_all();
        self.bring_up(FIRST_GROUP);
        self.complete_after_cut(&new, keys, client);
        if let Some(cut) = cut.filter(|_| comes_back) {
            cut.finish(self);
            self.recover();
            self.admin.expect(&new);
            keys.verify(client);
        }
    }

    /// Recovers from a change that was cut off, after which all keys must be served. Repeats the
    /// change if it had not begun.
    #[track_caller]
    pub fn complete_after_cut(&mut self, new: &Config, keys: &Keys, client: &mut Client) {
        self.recover();
        step!("after the recovery, all shards must be served");
        keys.verify(client);
        if self.admin.query() != *new {
            self.change_to(new);
            keys.verify(client);
        }
    }
}

/// Returns the configuration after this one, in which the group has joined or left.
pub fn toggled(config: &Config, gid: Gid) -> Config {
    let joined = || config.join([Deployment::member(gid)]);
    config.leave([gid]).or_else(joined).expect("a group is present or absent")
}
