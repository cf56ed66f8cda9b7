//! The scenarios that interrupt a controller or a clerk at each of its requests. The course has no
//! such tests.

use harness::{CauseId, ScenarioResult};
use kvsrv1::KvClerk;
use kvsrv1_tests::{Keys, Task};
use labrt::time::Duration;
use shardkv1_tests::{Deployment, SOON, Setup, Trouble, at_each_request, key_in};

/// The shard that moves between groups 1 and 2.
const SHARD: usize = 0;

/// How long a paused move waits for a client that may be blocked.
const MOMENT: Duration = Duration::from_millis(200);

fn start() -> Deployment {
    let mut deployment = Deployment::start(Setup::default());
    deployment.join_without_shards(2);
    deployment
}

/// A change must take effect, whichever of its replies is lost.
pub fn lost_replies() -> ScenarioResult {
    let mut deployment = start();
    let (mut keys, mut client) = deployment.fill_each_shard();
    at_each_request(|request| {
        deployment.move_shard(SHARD, 1);
        let new = deployment.admin.query().move_shard(SHARD, 2).expect("group 1 has the shard");
        let change = deployment.interrupt_change(&new, request, Trouble::LoseReply);
        let was_reached = change.map(|change| change.finish(&deployment)).is_some();
        deployment.admin.expect(&new);
        keys.write(&mut client, &key_in("k", SHARD));
        was_reached
    });
    keys.verify(&mut client);
    deployment.finish()
}

/// While a move pauses, one clerk writes at the new group, which it knows from an earlier
/// configuration. Then another clerk reads at the old group. Either may have to wait.
pub fn paused_move() -> ScenarioResult {
    let mut deployment = start();
    let key = key_in("k", SHARD);
    at_each_request(|request| {
        let mut writer = deployment.make_client();
        let mut reader = deployment.make_client();
        deployment.move_shard(SHARD, 2);
        let version = writer.get(&key).map_or(0, |(_, version)| version);
        let held = writer.number();
        let [written, read] = [key.clone(), key.clone()];
        let mut put = deployment.start_held("a put", writer, move |writer| {
            writer.write_at(&written, &writer.new_value(), version);
        });
        deployment.move_shard(SHARD, 1);
        reader.get(&key);
        let new = deployment.admin.query().move_shard(SHARD, 2).expect("group 1 has the shard");
        let change = deployment.interrupt_change(&new, request, Trouble::Hold);
        deployment.end_trouble(held);
        put.ends_within(MOMENT);
        let mut get = Task::start("a get", move || _ = reader.get(&read));
        get.ends_within(MOMENT);
        let was_paused = change.map(|change| change.finish(&deployment)).is_some();
        put.finish(&deployment, SOON, CauseId::ClerkAnswered);
        get.finish(&deployment, SOON, CauseId::ClerkAnswered);
        deployment.admin.expect(&new);
        was_paused
    });
    deployment.finish()
}

/// A put is done, but its reply is lost, and its shard moves before the clerk tries again. The new
/// group refuses the version, but the clerk must still be in doubt.
pub fn doubt_across_groups() -> ScenarioResult {
    let mut deployment = start();
    // The clerk gets to know the leaders of both groups, so that it has no other reason for doubt.
    deployment.move_shard(SHARD + 1, 2);
    let (mut keys, mut client) = deployment.fill_each_shard();
    let number = client.number();
    for request in 0..3 {
        deployment.move_shard(SHARD, 1);
        keys.verify(&mut client);
        deployment.plan_trouble(number, request, Trouble::LoseReplyThenHold);
        let mut put = Task::start("the put whose shard has moved", move || {
            keys.write(&mut client, &key_in("k", SHARD));
            (keys, client)
        });
        deployment.await_trouble(number, &mut put);
        deployment.move_shard(SHARD, 2);
        deployment.end_trouble(number);
        (keys, client) = put.finish(&deployment, SOON, CauseId::ClerkAnswered);
    }
    keys.verify(&mut client);
    deployment.finish()
}

/// A get is on its way to group 1, while that group gives the shard away and restarts.
pub fn late_get_after_restart(deployment: &mut Deployment, keys: &Keys) {
    deployment.network().set_requests_outlive(true);
    deployment.move_shard(SHARD, 1);
    deployment.move_shard(SHARD + 1, 1);
    let key = keys.only(|key| key == key_in("k", SHARD));
    let reader = deployment.make_client();
    let held = reader.number();
    let get = deployment.start_held("a late get", reader, move |reader| key.verify(reader));
    deployment.move_shard(SHARD, 2);
    deployment.restart_from_snapshot(SHARD + 1);
    deployment.end_trouble(held);
    get.finish(deployment, 2 * SOON, CauseId::ClerkAnswered);
}
