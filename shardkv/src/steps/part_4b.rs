//! The steps of 4B.

use labrpc::{Cut, Simulation};
use rsm::StateMachine;

use super::*;
use crate::Clerk;

const FIRST_OWNER: &str = "The first owner of a shard serves it at once, and it starts empty \
    (`Group::configure`, `Group::served`).";

const MOVED: &str = "The shard has moved. Its old group must send it (`ShardKv::transfer`), and \
    its new group must install it (`ShardKv::install`, `Group::install`).";

/// Starts groups A and B. A owns shard 0, whose key has the value "a", and B owns the rest.
fn two_groups() -> Service {
    let service = Service::with_groups(&[A, B]);
    service.publish(&[A, B]);
    service.expect_done(A, &append(1, 0, "a"), FIRST_OWNER);
    service.expect_configuration(B, 1, "Each group enters each configuration.");
    service
}

#[test]
fn step_1_all_servers_of_a_group_follow_the_configurations() {
    Simulation::new().run(0..1, || {
        let service = Service::with_groups(&[A]);
        let why = "Its leader must ask for the next configuration and submit it \
            (`ShardKv::go_on`), and each server must enter it (`Group::configure`).";
        service.publish(&[A, B]);
        service.expect_configuration(A, 1, why);
        for _ in 2..=4 {
            service.publish(&[A, B]);
        }
        let why = "No shard moves, so the group is done with each configuration at once \
            (`Group::next_configuration`). It must ask for each one by its number.";
        service.expect_configuration(A, 4, why);
        let before = service.controller.lock().queries;
        thread::sleep(Duration::from_millis(300));
        let queries = service.controller.lock().queries - before;
        assert!(
            queries < 70,
            "the group sent {queries} queries in 300 ms. If the next configuration does not exist \
             yet, the reply has another number, and the leader must pause"
        );
    });
}

#[test]
fn step_1_a_group_serves_a_new_shard_and_waits_for_one_that_had_another_owner() {
    Simulation::new().run(0..1, || {
        let service = Service::with_groups(&[A]);
        service.publish(&[A, DOWN, Gid::NONE]);
        service.expect_configuration(A, 1, "Its leader must submit the first configuration.");
        service.publish(&[A, A, A, Gid::NONE]);
        service.expect_configuration(A, 2, "In configuration 1, it has no shard to wait for.");
        let status = service.groups[&A][0].status();
        // You may have written a `Display` of your own.
        if status.contains(", waits for [") {
            assert!(
                status.contains("serves [0, 2], waits for [1]"),
                "group {A} should serve shards 0 and 2, which no group had before, and wait for \
                 shard 1, which group {DOWN} had. See `Contents` and `Duty`.\n{}",
                service.report()
            );
        }
    });
}

/// Starts mock servers for a group. The last of them leads, and replies to a get with `reply`.
fn mock_group(
    service: &Service,
    gid: Gid,
    reply: impl Fn(Get) -> GetReply + Send + Sync + 'static,
) {
    let mut follower = Server::new();
    follower.on(|_: Get| GetReply::WrongLeader);
    service.network.add_server(&names(gid)[0], follower);
    let mut leader = Server::new();
    leader.on(move |get| {
        // Time must pass, even if a clerk never pauses.
        thread::sleep(Duration::from_millis(10));
        reply(get)
    });
    service.network.add_server(&names(gid)[1], leader);
}

/// Lets a clerk read shard 0, and calls `meanwhile`. Returns the value, if it comes soon.
fn read_with_clerk(service: &Service, meanwhile: impl FnOnce()) -> Option<String> {
    let make_end = service.make_end("client");
    let mut clerk = Clerk::new(vec![make_end("controller")], make_end);
    let reading = thread::spawn(move || clerk.get(&key(0)));
    thread::sleep(Duration::from_millis(500));
    meanwhile();
    within(SOON, || reading.is_finished()).then(|| reading.join().expect("a clerk must not panic"))
}

#[test]
fn step_2_a_clerk_waits_until_the_shard_has_a_group_and_asks_that_group() {
    Simulation::new().run(0..1, || {
        let service = Service::new();
        mock_group(&service, A, |_| GetReply::Value("from A".to_owned()));
        mock_group(&service, B, |_| GetReply::Value("from B".to_owned()));
        assert_eq!(
            read_with_clerk(&service, || service.publish(&[B, A])).as_deref(),
            Some("from B"),
            "at first no group owns shard 0, and then group B does. The clerk must keep querying \
             the controllers, and then try each server of that group"
        );
    });
}

#[test]
fn step_2_after_a_refusal_a_clerk_sends_the_same_request_to_the_next_owner() {
    Simulation::new().run(0..1, || {
        let service = Service::new();
        let requests = Arc::new(Mutex::new(Vec::new()));
        for (gid, reply) in [(A, GetReply::WrongGroup), (B, GetReply::Value("a".to_owned()))] {
            let requests = requests.clone();
            mock_group(&service, gid, move |get| {
                requests.lock().push(get.request);
                reply.clone()
            });
        }
        service.publish(&[A]);
        assert_eq!(
            read_with_clerk(&service, || service.publish(&[B])).as_deref(),
            Some("a"),
            "group A replies WrongGroup, so the clerk must query again, and find group B"
        );
        let mut requests = requests.lock();
        requests.dedup();
        assert_eq!(requests.len(), 1, "a request keeps its number in every group: {requests:?}");
    });
}

#[test]
fn step_2_after_silence_a_clerk_queries_again() {
    Simulation::new().run(0..1, || {
        let service = Service::new();
        mock_group(&service, B, |_| GetReply::Value("a".to_owned()));
        service.publish(&[DOWN]);
        assert_eq!(
            read_with_clerk(&service, || service.publish(&[B])).as_deref(),
            Some("a"),
            "the shard's old group has left and is down, so the clerk must query again although \
             nobody replies WrongGroup"
        );
    });
}

#[test]
fn step_3_a_group_applies_each_write_to_its_shard_once() {
    Simulation::new().run(0..1, || {
        let service = Service::with_groups(&[A]);
        service.publish(&[A]);
        service.expect(A, &get(0), &GetReply::NoKey, FIRST_OWNER);
        let why = "A write is reported as done, and so is its retry (`Group::write`).";
        for (sequence, value) in [(1, "a"), (1, "a"), (2, "b"), (1, "a")] {
            service.expect_done(A, &append(sequence, 0, value), why);
        }
        let why = "The client appended \"a\" and \"b\". Two more copies of the first request \
            arrived, one of them after the second request (`Shard::write`).";
        service.expect_value(A, 0, "ab", why);
        let put = PutAppend { action: Action::Put, ..append(3, 0, "c") };
        service.call(A, &put);
        service.expect_value(A, 0, "c", "A Put replaces the whole value (`Shard::write`).");
    });
}

#[test]
fn step_3_a_group_serves_a_shard_only_while_it_owns_it() {
    Simulation::new().run(0..1, || {
        let service = Service::with_groups(&[A]);
        service.publish(&[A, Gid::NONE]);
        service.expect_configuration(A, 1, "Its leader must submit the first configuration.");
        let why = "The group does not own that shard (`Group::served`).";
        service.expect(A, &append(1, 1, "a"), &PutAppendReply::WrongGroup, why);
        service.publish(&[A, A, Gid::NONE]);
        service.expect_done(A, &append(1, 1, "a"), FIRST_OWNER);
        let why = "The group refused this append before it owned the shard, and then got it \
            again. A refused request must not count as applied.";
        service.expect_value(A, 1, "a", why);
        service.publish(&[Gid::NONE]);
        let why = "The group has left. It keeps the contents, but must no longer serve them.";
        service.expect(A, &get(1), &GetReply::WrongGroup, why);
    });
}

#[test]
fn step_4_a_shard_moves_with_its_values_and_its_requests() {
    Simulation::new().run(0..1, || {
        let service = two_groups();
        service.publish(&[B]);
        service.expect_value(B, 0, "a", MOVED);
        service.expect_done(B, &append(1, 0, "a"), "A retry of an applied write is done.");
        let why = "The client sent the same append to the old group and then to the new one. \
            The record of requests must move with the shard.";
        service.expect_value(B, 0, "a", why);
        let why = "The old group must stop serving a shard before it sends it.";
        service.expect(A, &get(0), &GetReply::WrongGroup, why);
    });
}

#[test]
fn step_4_a_shard_that_arrives_again_replaces_nothing() {
    Simulation::new().run(0..1, || {
        let service = two_groups();
        service.set_links(A, B, &LinkFaults::cut(Cut::Replies));
        service.publish(&[B]);
        let write = append(2, 0, "b");
        let is_done = within(SOON, || service.call(B, &write) == Some(PutAppendReply::Done));
        thread::sleep(Duration::from_millis(500));
        service.set_links(A, B, &LinkFaults::default());
        if !is_done {
            service.expect_done(B, &write, MOVED);
        }
        let why = "The replies to the old group were lost, so it sent the shard again after the \
            new group had appended \"b\". Install a shard only while the group `awaits` it.";
        service.expect_value(B, 0, "ab", why);
    });
}

/// Whether the state of some server in the group contains this text.
fn stores(service: &Service, gid: Gid, text: &str) -> bool {
    service.groups[&gid].iter().any(|server| {
        let state = server.rsm.look(StateMachine::snapshot);
        state.windows(text.len()).any(|bytes| bytes == text.as_bytes())
    })
}

#[test]
fn step_5_the_old_group_deletes_a_shard_but_only_after_it_has_arrived() {
    Simulation::new().run(0..1, || {
        let mut service = Service::with_groups(&[A]);
        service.publish(&[A, B]);
        service.expect_done(A, &append(1, 0, "precious"), FIRST_OWNER);
        service.publish(&[B]);
        thread::sleep(Duration::from_millis(500));
        service.start(&[(B, None)]);
        let why = "The new group was down at first. The old group must keep the shard, and send \
            it again and again, until the new group has confirmed it.";
        service.expect_value(B, 0, "precious", why);
        assert!(
            within(SOON, || !stores(&service, A, "precious")),
            "group {B} serves shard 0, but group {A} still stores it. `ShardKv::transfer` must \
             submit the deletion, and `Group::delete` must apply it.\n{}",
            service.report()
        );
    });
}

#[test]
fn step_5_shards_survive_several_configurations_in_a_row() {
    Simulation::new().run(0..1, || {
        let service = two_groups();
        service.expect_done(B, &append(2, 1, "b"), FIRST_OWNER);
        service.publish(&[B, A, B]);
        service.publish(&[Gid::NONE]);
        service.publish(&[A, B]);
        service.publish(&[B, A, B]);
        let why = "The groups swap two shards, all leave, join again, and swap once more. A group \
            goes on when it has received and deleted all that moves. It confirms a shard of an \
            earlier configuration too (`Group::has_received`).";
        // Each move takes its time.
        within(SOON, || service.call(B, &get(0)) == Some(GetReply::Value("a".to_owned())));
        service.expect_configuration(A, 5, why);
        service.expect_configuration(B, 5, why);
        service.expect_value(B, 0, "a", why);
        service.expect_value(A, 1, "b", why);
    });
}

#[test]
fn step_5_a_group_that_has_gone_on_still_confirms_a_shard() {
    Simulation::new().run(0..1, || {
        let service = two_groups();
        service.set_links(A, B, &LinkFaults::cut(Cut::Replies));
        service.publish(&[B]);
        service.publish(&[B]);
        let has_gone_on = |server: &ShardKv| server.rsm.look(|group| group.config.number) == 3;
        within(SOON, || service.groups[&B].iter().all(has_gone_on));
        service.set_links(A, B, &LinkFaults::default());
        let why = "The replies to the old group were lost until the new group was in the next \
            configuration. The new group must still confirm the shard (`Group::has_received`), so \
            that the old group deletes it and goes on.";
        service.expect_configuration(A, 3, why);
    });
}

#[test]
fn step_6_a_group_that_is_down_holds_up_only_its_own_shards() {
    Simulation::new().run(0..1, || {
        let service = Service::with_groups(&[A, B]);
        service.publish(&[A, DOWN, B]);
        service.expect_done(A, &append(1, 0, "a"), FIRST_OWNER);
        service.expect_done(B, &append(2, 2, "b"), FIRST_OWNER);
        service.publish(&[B]);
        let why = "Shard 1 cannot arrive, because its old group is down. The group must serve \
            the shards that it has all the same.";
        service.expect_value(B, 0, "a", why);
        service.expect_value(B, 2, "b", why);
    });
}

/// Group B restarts from a snapshot in which it waits for a shard, with the arrival in its log.
#[test]
fn step_6_a_restarted_group_goes_on_although_no_client_calls_it() {
    Simulation::new().run(0..1, || {
        let always = Some(1);
        let mut service = Service::new();
        service.start(&[(A, always), (B, always)]);
        service.publish(&[A, B]);
        service.expect_done(A, &append(1, 0, "a"), FIRST_OWNER);
        service.set_links(A, B, &LinkFaults::cut(Cut::Requests));
        service.set_links(B, A, &LinkFaults::cut(Cut::Requests));
        service.publish(&[B]);
        thread::sleep(Duration::from_secs(1));

        let mut service = service.crash();
        service.start(&[(A, always), (B, None)]);
        let why = "All servers restarted during the move. A new leader must resume it.";
        service.expect_value(B, 0, "a", why);
        thread::sleep(Duration::from_secs(1));

        let mut service = service.crash();
        service.start(&[(A, always), (B, None)]);
        service.publish(&[A, B]);
        let why = "All servers restarted, and then shard 0 was to move back. The log of group 101 \
            has the shard's arrival, but a new leader commits that only with a command of its \
            own term (figure 8). No client sends one, so the leader must (`ShardKv::run_leading`).";
        service.expect_value(A, 0, "a", why);
    });
}
