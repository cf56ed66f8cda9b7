//! A student's controller, whose queries are checked.

use clients::Cluster;
use harness::log::step_about;
use harness::{failure, proved_wrong, step};
use labrt::record::Mutex;
use shardcfg::Config;
use shardkv1::ShardCtrler;
use std::collections::BTreeMap;
use std::sync::Arc;
use trace::About;

/// What the controllers of a test have asked for and seen. Clones share this.
#[derive(Clone, Default)]
pub(crate) struct Configurations(Arc<Mutex<Known>>);

#[derive(Default)]
struct Known {
    /// Rivals may ask for several configurations with one number.
    asked_for: Vec<Config>,
    /// The answers to queries, by their numbers.
    seen: BTreeMap<u64, Config>,
}

pub struct Controller {
    pub(crate) cluster: Cluster,
    pub(crate) configurations: Configurations,
    /// The controller's number among the clients.
    pub(crate) number: usize,
    pub(crate) students: ShardCtrler,
    /// Whether the test may cut this controller off, so that it need not return in time.
    pub(crate) may_be_cut_off: bool,
}

impl Controller {
    pub(crate) fn init_config(&mut self, first: &Config) {
        self.configurations.0.lock().asked_for.push(first.clone());
        self.run("store configuration 1".to_owned(), Some(first), |it| it.init_config(first));
    }

    /// Finishes a change that another controller has begun.
    pub fn recover(&mut self) {
        self.run("init_controller".to_owned(), None, ShardCtrler::init_controller);
    }

    /// Asks for a change. It may fail if there are rivals.
    pub fn change_to(&mut self, new: &Config) {
        self.configurations.0.lock().asked_for.push(new.clone());
        self.run(format!("change to {}", describe(new)), Some(new), |it| it.change_config_to(new));
    }

    /// Checks that a change without rivals has taken effect.
    #[track_caller]
    pub fn expect(&mut self, new: &Config) {
        let current = self.query();
        self.cluster.ensure(current == *new, || {
            let [new, current] = [new, &current].map(describe);
            failure!(ChangeTakesEffect, "after the change to {new}, a query returns {current}")
        });
    }

    /// Returns the current configuration. Somebody must have asked for it, no other one may have
    /// had its number, and no query that has returned before this one may have seen a later one.
    #[track_caller]
    pub fn query(&mut self) -> Config {
        let latest = self.configurations.0.lock().seen.keys().next_back().copied().unwrap_or(0);
        let query = || self.students.query();
        let values = |answer: Option<&Config>| answer.map(about);
        let config =
            self.cluster.operation_about(self.number, "query", query, describe, values).answer;
        let (was_asked_for, first_seen) = {
            let mut known = self.configurations.0.lock();
            let first_seen = known.seen.entry(config.number).or_insert(config.clone()).clone();
            (known.asked_for.contains(&config), first_seen)
        };
        let [found, earlier] = [&config, &first_seen].map(describe);
        let failure = if !was_asked_for {
            failure!(ChangeTakesEffect, "a query returns {found}, which nobody has asked for")
        } else if first_seen != config {
            failure!(
                ConfigurationImmutable,
                "a query returns {found}, but an earlier one returned {earlier}"
            )
        } else if config.number < latest {
            failure!(QuerySeesChanges, "a query returns {found}, after configuration {latest}")
        } else {
            return config;
        };
        proved_wrong();
        self.cluster.fail(failure)
    }

    fn run(&mut self, what: String, new: Option<&Config>, work: impl FnOnce(&mut ShardCtrler)) {
        let number = self.number;
        if self.may_be_cut_off {
            step_about(new.map(about), format_args!("client {number}, a controller: {what}"));
            work(&mut self.students);
            step!("client {number} has returned");
        } else {
            let values = |answer: Option<&()>| new.filter(|_| answer.is_none()).map(about);
            let work = || work(&mut self.students);
            self.cluster.operation_about(number, what, work, |()| String::new(), values);
        }
    }
}

fn about(config: &Config) -> About {
    About::Configuration { number: config.number, owners: config.shards.to_vec() }
}

fn describe(config: &Config) -> String {
    format!("configuration {} {:?}", config.number, config.shards)
}
