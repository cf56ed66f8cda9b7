//! The steps of 4B.

use labrpc::Cut;
use labrpc::step_test::{Case, simulate};
use rsm::StateMachine;

use super::*;
use crate::Clerk;
use crate::group::Group;
use crate::message::Command;

const UNREACHABLE: &str = "Clients of that shard wait forever, or do not find their data.";
const STUCK: &str = "A group that stays in an old configuration blocks the later moves of shards.";
const ENDLESS_RETRY: &str = "The clerk never learns that its write is done, and retries forever.";
const STALE_READ: &str =
    "Clients that ask the old group miss the writes at the shard's next owner.";

fn first_configuration() -> Case {
    Case::new(
        "Configuration 1 appears. A group's leader must ask for it and submit it \
         (`ShardKv::go_on`), and each server must enter it (`Group::configure`).",
        "The group never learns which shards it owns, so nobody serves them.",
    )
}

fn first_owner() -> Case {
    Case::new(
        "A shard gets its first owner. It starts empty, and is served at once \
         (`Group::configure`, `Group::served`).",
        UNREACHABLE,
    )
}

fn moved() -> Case {
    Case::new(
        "Shard 0 moves from group 100 to group 101. It must be transferred (`ShardKv::transfer`) \
         and installed (`ShardKv::install`, `Group::install`).",
        UNREACHABLE,
    )
}

/// Starts groups A and B. A owns shard 0, whose key has the value "a", and B owns the rest.
fn two_groups() -> Service {
    let service = Service::with_groups(&[A, B]);
    service.publish(&[A, B]);
    service.expect_done(A, &append(1, 0, "a"), &first_owner());
    service.expect_configuration(B, 1, &first_configuration());
    service
}

/// Lets these tests compile if your design lacks these functions. Rust prefers a type's own.
#[allow(dead_code, reason = "the given group has its own functions")]
trait WithoutGivenRules {
    fn next_configuration(&self) -> Option<u64> {
        panic!("does not apply to this design: there is no `next_configuration`")
    }

    fn has_received(&self, _: u64, _: usize) -> bool {
        panic!("does not apply to this design: there is no `has_received`")
    }
}

impl WithoutGivenRules for Group {}

/// Returns the state machine of a group in configuration 2, which moves shard 0 from A to B.
fn during_move(gid: Gid) -> Group {
    let mut group = Group::new(gid, ShardRecorder::default());
    let _ = group.apply(Command::Configure(config(1, &[A, B])));
    let _ = group.apply(Command::Configure(config(2, &[B])));
    first_configuration().expect("the configuration after two commands", group.config.number, 2);
    group
}

#[test]
fn step_1_all_servers_of_a_group_follow_the_configurations() {
    simulate(0..1, || {
        let service = Service::with_groups(&[A]);
        service.publish(&[A, B]);
        service.expect_configuration(A, 1, &first_configuration());
        for _ in 2..=4 {
            service.publish(&[A, B]);
        }
        let case = Case::new(
            "Configurations 2 to 4 appear together, and move no shard. The group is done with \
             each at once (`Group::next_configuration`), and must ask for the next by its number.",
            STUCK,
        );
        service.expect_configuration(A, 4, &case);
        let before = service.controller.lock().queries;
        thread::sleep(Duration::from_millis(300));
        let queries = service.controller.lock().queries - before;
        let case = Case::new(
            "The next configuration does not exist yet, so each reply has another number.",
            "Idle groups flood the controllers with queries.",
        );
        let yours = format!("the group sends {queries} queries in 300 ms");
        case.require(queries < 70, yours, "it pauses between queries, and sends fewer than 70");
    });
}

#[test]
fn step_1_a_group_serves_a_new_shard_and_waits_for_one_that_had_another_owner() {
    simulate(0..1, || {
        let service = Service::with_groups(&[A]);
        service.publish(&[A, DOWN, Gid::NONE]);
        service.expect_configuration(A, 1, &first_configuration());
        service.publish(&[A, A, A, Gid::NONE]);
        let case = Case::new("Configuration 2 appears, and no shard had to move before it.", STUCK);
        service.expect_configuration(A, 2, &case);
        let status = service.groups[&A][0].status();
        let expected = "serves [0, 2], waits for [1]";
        // You may have written a `Display` of your own.
        if status.contains(", waits for [") && !status.contains(expected) {
            let case = Case::new(
                "Group 100 owns shards 0 and 2, which no group had before, and shard 1, which \
                 group 102 had. See `Contents` and `Duty`.",
                "A group serves a shard without its data, or waits for one that nobody will send.",
            );
            service.fail(&case, &status, expected);
        }
    });
}

#[test]
fn step_1_a_group_stays_in_its_configuration_until_its_shards_have_arrived() {
    let case = Case::new(
        "Configuration 2 moves shard 0 to group 101, and the shard has not arrived there.",
        "After several quick changes, groups wait for each other forever, or lose a shard.",
    );
    case.expect("`next_configuration` of group 101", during_move(B).next_configuration(), None);
}

#[test]
fn step_1_the_last_group_goes_on_after_it_has_left() {
    simulate(0..1, || {
        let service = Service::with_groups(&[A]);
        service.publish(&[A]);
        service.publish(&[Gid::NONE]);
        service.publish(&[Gid::NONE]);
        let case = Case::new(
            "The only group leaves in configuration 2, and then configuration 3 appears. Nobody \
             owns the shards, so the group has none to send (`Group::duty`).",
            STUCK,
        );
        service.expect_configuration(A, 3, &case);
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

/// Lets a clerk read shard 0, and calls `meanwhile`. Fails unless the value comes soon.
#[track_caller]
fn expect_read(service: &Service, meanwhile: impl FnOnce(), value: &str, case: &Case) {
    let make_end = service.make_end("client");
    let mut clerk = Clerk::new(vec![make_end("controller")], make_end);
    let reading = thread::spawn(move || clerk.get(&key(0)));
    thread::sleep(Duration::from_millis(500));
    meanwhile();
    case.require(
        within(SOON, || reading.is_finished()),
        format!("the get still runs after {SOON:?}"),
        format!("it returns {value:?}"),
    );
    case.expect("the get's result", reading.join().expect("a clerk must not panic"), value);
}

#[test]
fn step_2_a_clerk_waits_until_the_shard_has_a_group_and_asks_that_group() {
    simulate(0..1, || {
        let service = Service::new();
        mock_group(&service, A, |_| GetReply::Value("from A".to_owned()));
        mock_group(&service, B, |_| GetReply::Value("from B".to_owned()));
        let case = Case::new(
            "At first no group owns shard 0, and then group B does. The clerk must keep querying \
             the controllers, and then try each server of that group.",
            "A client that starts before the first Join hangs, or reads a wrong value.",
        );
        expect_read(&service, || service.publish(&[B, A]), "from B", &case);
    });
}

#[test]
fn step_2_after_a_refusal_a_clerk_sends_the_same_request_to_the_next_owner() {
    simulate(0..1, || {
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
        let situation = "Group 100 replies WrongGroup to a get. Then group 101 owns the shard.";
        let case = Case::new(
            situation,
            "A clerk that does not query again never finds a shard that has moved.",
        );
        expect_read(&service, || service.publish(&[B]), "a", &case);
        let mut requests = requests.lock();
        requests.dedup();
        let case = Case::new(
            situation,
            "A group cannot recognize a retry with another number, so it may apply a write twice.",
        );
        let yours = format!("the clerk uses the numbers {requests:?}");
        case.require(requests.len() == 1, yours, "the request keeps one number in every group");
    });
}

#[test]
fn step_2_after_silence_a_clerk_queries_again() {
    simulate(0..1, || {
        let service = Service::new();
        mock_group(&service, B, |_| GetReply::Value("a".to_owned()));
        service.publish(&[DOWN]);
        let case = Case::new(
            "The old group of a shard has left and is down, so nobody replies WrongGroup. Group \
             101 owns the shard.",
            "A clerk that does not query again calls the dead group forever.",
        );
        expect_read(&service, || service.publish(&[B]), "a", &case);
    });
}

#[test]
fn step_3_a_group_applies_each_write_to_its_shard_once() {
    simulate(0..1, || {
        let service = Service::with_groups(&[A]);
        service.publish(&[A]);
        service.expect(A, &get(0), &GetReply::NoKey, &first_owner());
        let case = Case::new(
            "The owner of a shard gets an append, or a retry of one (`Group::write`).",
            ENDLESS_RETRY,
        );
        for (sequence, value) in [(1, "a"), (1, "a"), (2, "b"), (1, "a")] {
            service.expect_done(A, &append(sequence, 0, value), &case);
        }
        let case = Case::new(
            "A client appends \"a\" and \"b\". Two more copies of the first request arrive, one \
             of them after the second request (`Shard::write`).",
            "Clients see a retried append twice, or never see one that was reported as done.",
        );
        service.expect_value(A, 0, "ab", &case);
        let put = PutAppend { action: Action::Put, ..append(3, 0, "c") };
        service.call(A, &put);
        let case = Case::new(
            "A key has the value \"ab\", and a client puts \"c\" (`Shard::write`).",
            "Clients read a value that their writes do not explain.",
        );
        service.expect_value(A, 0, "c", &case);
    });
}

#[test]
fn step_3_a_group_serves_a_shard_only_while_it_owns_it() {
    simulate(0..1, || {
        let service = Service::with_groups(&[A]);
        service.publish(&[A, Gid::NONE]);
        service.expect_configuration(A, 1, &first_configuration());
        let case = Case::new(
            "Group 100 does not own shard 1. `Group::served` must refuse the request, and the \
             handler must pass that refusal on.",
            "The shard's owner never sees a write that another group accepts.",
        );
        service.expect(A, &append(1, 1, "a"), &PutAppendReply::WrongGroup, &case);
        service.publish(&[A, A, Gid::NONE]);
        service.expect_done(A, &append(1, 1, "a"), &first_owner());
        let case = Case::new(
            "The group refused an append before it owned the shard, and then got it again. A \
             refused request must not count as applied.",
            "An append that was reported as done is lost, or takes effect twice.",
        );
        service.expect_value(A, 1, "a", &case);
        service.publish(&[Gid::NONE]);
        let case = Case::new(
            "Group 100 has left. It keeps the contents of shard 1, but no longer owns it.",
            STALE_READ,
        )
        .shown_by("lesson-shard-old-owner", "4B");
        service.expect(A, &get(1), &GetReply::WrongGroup, &case);
    });
}

#[test]
fn step_4_a_shard_moves_with_its_values_and_its_requests() {
    simulate(0..1, || {
        let service = two_groups();
        service.publish(&[B]);
        service.expect_value(B, 0, "a", &moved());
        let case =
            Case::new("Group 101 gets a retry of a write that group 100 applied.", ENDLESS_RETRY);
        service.expect_done(B, &append(1, 0, "a"), &case);
        let case = Case::new(
            "A client sends the same append of \"a\" to the old group and then to the new one. \
             The record of requests must move with the shard.",
            "Clients read a text twice that was appended only once.",
        )
        .shown_by("lesson-shard-retried-write", "4B");
        service.expect_value(B, 0, "a", &case);
        let case = Case::new(
            "Shard 0 has moved from group 100 to group 101, which already serves it.",
            STALE_READ,
        )
        .shown_by("lesson-shard-old-owner", "4B");
        service.expect(A, &get(0), &GetReply::WrongGroup, &case);
    });
}

#[test]
fn step_4_a_shard_that_arrives_again_replaces_nothing() {
    simulate(0..1, || {
        let service = two_groups();
        service.set_links(A, B, &LinkFaults::cut(Cut::Replies));
        service.publish(&[B]);
        let write = append(2, 0, "b");
        let is_done = within(SOON, || service.call(B, &write) == Some(PutAppendReply::Done));
        thread::sleep(Duration::from_millis(500));
        service.set_links(A, B, &LinkFaults::default());
        if !is_done {
            service.expect_done(B, &write, &moved());
        }
        let case = Case::new(
            "Replies are lost during a move, so shard 0 may arrive again after its new group has \
             appended \"b\". Install a shard only while the group `awaits` it.",
            "The second copy erases a write that was reported as done.",
        )
        .shown_by("lesson-shard-late-install", "4B");
        service.expect_value(B, 0, "ab", &case);
    });
}

#[test]
fn step_4_a_shard_moves_to_a_group_that_is_down_at_first() {
    simulate(0..1, || drop(after_a_late_move()));
}

/// Moves shard 0, with the value "precious", from A to B. B starts only after the move has begun.
fn after_a_late_move() -> Service {
    let mut service = Service::with_groups(&[A]);
    service.publish(&[A, B]);
    service.expect_done(A, &append(1, 0, "precious"), &first_owner());
    service.publish(&[B]);
    thread::sleep(Duration::from_millis(500));
    service.start(&[(B, None)]);
    let case = Case::new(
        "Shard 0 moves to group 101, which is down at first. The old group must keep the \
         shard, and the transfer must be retried until it is confirmed.",
        "A short outage of the new group loses the shard, or blocks it forever.",
    );
    service.expect_value(B, 0, "precious", &case);
    service
}

#[test]
fn step_4_a_group_has_received_a_shard_from_its_arrival_on() {
    let mut group = during_move(B);
    let early = "The old group deletes the only copy of a shard that has not arrived.";
    let case = Case::new("Group 101 waits for shard 0 in configuration 2.", early);
    case.expect("`has_received(2, 0)`", group.has_received(2, 0), false);
    let Some(install) = during_move(A).install_message(2, 0) else {
        moved().fail("`install_message(2, 0)` returns `None`", "a message with the shard")
    };
    let _ = group.apply(Command::Install(install));
    let situation = "Group 101 has installed shard 0 in configuration 2, and is still there.";
    Case::new(situation, STUCK).expect("`has_received(2, 0)`", group.has_received(2, 0), true);
    Case::new(situation, early).expect("`has_received(4, 0)`", group.has_received(4, 0), false);
    let _ = group.apply(Command::Configure(config(3, &[A, B])));
    // In your own design, a group may have more to do before it goes on.
    if group.config.number == 3 {
        let case = Case::new(
            "Group 101 has installed shard 0 in configuration 2, and has gone on to 3. The old \
             group asks again, because the confirmation was lost.",
            STUCK,
        );
        case.expect("`has_received(2, 0)`", group.has_received(2, 0), true);
    }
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
    simulate(0..1, || {
        let service = after_a_late_move();
        if !within(SOON, || !stores(&service, A, "precious")) {
            let case = Case::new(
                "Shard 0 has moved, and group 101 serves it. `ShardKv::transfer` must submit the \
                 deletion, and `Group::delete` must apply it.",
                "A group's memory and snapshots keep every shard that it has ever owned.",
            );
            service.fail(&case, "group 100 still stores the shard's value", "the value is gone");
        }
    });
}

#[test]
fn step_5_shards_survive_several_configurations_in_a_row() {
    simulate(0..1, || {
        let service = two_groups();
        service.expect_done(B, &append(2, 1, "b"), &first_owner());
        service.publish(&[B, A, B]);
        service.publish(&[Gid::NONE]);
        service.publish(&[A, B]);
        service.publish(&[B, A, B]);
        let case = Case::new(
            "The groups swap two shards, all leave, join again, and swap once more. A group goes \
             on when it has received and deleted all that moves. It confirms a shard of an \
             earlier configuration too (`Group::has_received`).",
            "After several quick changes, groups wait for each other forever, or lose a shard.",
        );
        // Each move takes its time.
        within(SOON, || service.call(B, &get(0)) == Some(GetReply::Value("a".to_owned())));
        service.expect_configuration(A, 5, &case);
        service.expect_configuration(B, 5, &case);
        service.expect_value(B, 0, "a", &case);
        service.expect_value(A, 1, "b", &case);
    });
}

#[test]
fn step_5_a_group_that_has_gone_on_still_confirms_a_shard() {
    simulate(0..1, || {
        let service = two_groups();
        service.set_links(A, B, &LinkFaults::cut(Cut::Replies));
        service.publish(&[B]);
        service.publish(&[B]);
        let has_gone_on = |server: &ShardKv| server.rsm.look(|group| group.config.number) == 3;
        within(SOON, || service.groups[&B].iter().all(has_gone_on));
        service.set_links(A, B, &LinkFaults::default());
        let case = Case::new(
            "The replies to the old group are lost until the new group is in the next \
             configuration. The new group must still confirm the shard (`Group::has_received`), \
             so that the old group deletes it and goes on.",
            STUCK,
        );
        service.expect_configuration(A, 3, &case);
    });
}

#[test]
fn step_6_a_group_that_is_down_holds_up_only_its_own_shards() {
    simulate(0..1, || {
        let service = Service::with_groups(&[A, B]);
        service.publish(&[A, DOWN, B]);
        service.expect_done(A, &append(1, 0, "a"), &first_owner());
        service.expect_done(B, &append(2, 2, "b"), &first_owner());
        service.publish(&[B]);
        let case = Case::new(
            "Group 101 keeps shard 2, and gets shard 0 from group 100. Shard 1 cannot arrive, \
             because its old group is down.",
            "One group that is down also blocks shards that it has never owned.",
        );
        service.expect_value(B, 0, "a", &case);
        service.expect_value(B, 2, "b", &case);
    });
}

/// Group B restarts from a snapshot in which it waits for a shard, with the arrival in its log.
#[test]
fn step_6_a_restarted_group_goes_on_although_no_client_calls_it() {
    simulate(0..1, || {
        let always = Some(1);
        let mut service = Service::new();
        service.start(&[(A, always), (B, always)]);
        service.publish(&[A, B]);
        service.expect_done(A, &append(1, 0, "a"), &first_owner());
        service.set_links(A, B, &LinkFaults::cut(Cut::Requests));
        service.set_links(B, A, &LinkFaults::cut(Cut::Requests));
        service.publish(&[B]);
        thread::sleep(Duration::from_secs(1));

        let mut service = service.crash();
        service.start(&[(A, always), (B, None)]);
        let case = Case::new(
            "All servers restart while shard 0 moves. A new leader must resume the move.",
            UNREACHABLE,
        );
        service.expect_value(B, 0, "a", &case);
        thread::sleep(Duration::from_secs(1));

        let mut service = service.crash();
        service.start(&[(A, always), (B, None)]);
        service.publish(&[A, B]);
        let case = Case::new(
            "All servers restart, and then shard 0 is to move back. The log of group 101 has the \
             shard's arrival, but a new leader commits that only with a command of its own term \
             (figure 8). No client sends one, so the leader must (`ShardKv::run_leading`).",
            "Group 101 never goes on, so the shard's clients wait at group 100 forever.",
        );
        service.expect_value(A, 0, "a", &case);
    });
}
