//! The steps of docs/5c-rival-controllers.md.

use labrpc::step_test::Case;

use super::*;
use crate::ShardCtrler;

const STRAY_SHARD: &str =
    "A shard moves for a configuration that is never published, so clerks cannot find it.";
const SKIPPED: &str = "A controller that skips a configuration can ask the wrong group for a \
    shard, and miss its latest keys.";

/// Lets a rival recover, and make this change unless the recovery has done so.
fn overtake(service: &Service, new: &Config) {
    service.recover();
    if service.current().number < new.number {
        service.change(new);
    }
}

fn has_touched(service: &Service, key: &str) -> bool {
    service.moves().iter().any(|(_, request)| request.shard == shard_of(key))
}

#[test]
fn step_1_a_change_with_an_outdated_number_moves_nothing() {
    simulate(|| {
        let service = Service::start();
        let winner = config(2, &[(KEY, 2)]);
        service.change(&winner);
        service.change(&config(2, &[(KEY, 2), (OTHER_KEY, 3)]));
        let case = Case::new(
            "Configuration 2 is current, and a controller tries another change with number 2.",
            "Two configurations share a number, so groups and clerks disagree about the owners.",
        );
        service.check(&winner, &case);
    });
}

#[test]
fn step_1_a_change_does_not_skip_an_unpublished_configuration() {
    simulate(|| {
        let service = Service::start();
        service.start_change(&config(2, &[(KEY, 2)]), Fault::HoldAtGroups).meets_fault();
        service.change(&config(3, &[(OTHER_KEY, 3)]));
        let has_moved = has_touched(&service, OTHER_KEY);
        let case = Case::new(
            "Configuration 1 is current, and the change to 2 is unfinished. Another controller is \
             asked for a change to 3.",
            SKIPPED,
        );
        case.require(!has_moved, "it begins to move a shard", "it moves nothing");
    });
}

#[test]
fn step_2_only_one_of_two_changes_with_one_number_moves_shards() {
    simulate(|| {
        for fault in [Fault::Hold, Fault::HoldAndLose] {
            at_each_request(|request| {
                let service = Service::start();
                let ours = config(2, &[(KEY, 2)]);
                let theirs = config(2, &[(OTHER_KEY, 3)]);
                let change = service.start_change(&ours, fault(request));
                let was_held = change.meets_fault();
                service.change(&theirs);
                let fate =
                    if fault(request) == Fault::Hold(request) { "arrives" } else { "is lost" };
                let situation = format!(
                    "A controller is delayed after {request} of its requests, while a rival tries \
                     another change with number 2. Then the delayed request {fate}."
                );
                change.finish(&situation);
                let have_we_won = has_touched(&service, KEY);
                let case =
                    Case::new(&situation, STRAY_SHARD).shown_by("lesson-shard-two-claims", "5C");
                case.require(
                    !(have_we_won && has_touched(&service, OTHER_KEY)),
                    "both controllers move shards",
                    "a controller goes on only if its claim's put succeeds, or returns `Maybe` \
                     while `NEXT` contains its whole configuration",
                );
                let winner = if have_we_won { &ours } else { &theirs };
                service.check(winner, &Case::new(situation, BROKEN_CHANGE));
                was_held
            });
        }
    });
}

#[test]
fn step_2_a_claim_without_a_rival_wins_even_if_it_says_maybe() {
    simulate(check_change_with_lost_messages);
}

#[test]
fn step_3_a_late_controller_stops_waiting_for_a_group_that_has_left() {
    simulate(|| {
        for last in [3, 4] {
            let service = Service::start();
            service.change(&config(2, &[(KEY, 2)]));
            let late = service.start_change(&config(3, &[]), Fault::HoldAtGroups);
            late.meets_fault();
            for number in 3..=last {
                overtake(&service, &config(number, &[]));
            }
            service.lock().down.insert(2);
            let situation = format!(
                "A change to configuration 3 is delayed until {last} is current. The group that \
                 it calls has left and is down, so the controller must give up."
            );
            late.finish(&situation);
        }
    });
}

#[test]
fn step_3_a_controller_that_is_not_late_still_waits() {
    simulate(check_change_with_a_group_down);
}

#[test]
fn step_4_a_late_controller_does_not_publish_over_a_later_configuration() {
    simulate(|| {
        at_each_request(|request| {
            let service = Service::start();
            let second = config(2, &[(KEY, 2)]);
            let third = config(3, &[(KEY, 2), (OTHER_KEY, 3)]);
            let late = service.start_change(&second, Fault::Hold(request));
            let was_held = late.meets_fault();
            overtake(&service, &second);
            overtake(&service, &third);
            let situation = format!(
                "A change to configuration 2 is delayed after {request} of its requests. It goes \
                 on after rivals have published 2 and 3."
            );
            late.finish(&situation);
            let case = Case::new(
                situation,
                "An outdated configuration sends clerks to a group that no longer has their \
                 shard.",
            )
            .shown_by("lesson-shard-late-controller", "5C");
            service.check(&third, &case);
            was_held
        });
    });
}

#[test]
fn step_4_a_recovery_does_not_skip_a_configuration() {
    simulate(|| {
        at_each_request(|request| {
            let service = Service::start();
            let late = service.start_controller(Fault::Hold(request), ShardCtrler::init_controller);
            let was_held = late.meets_fault();
            service.change(&config(2, &[(KEY, 2)]));
            let third = config(3, &[(KEY, 3)]);
            service.start_change(&third, Fault::HoldAtGroups).meets_fault();
            let situation = format!(
                "`init_controller` is delayed after {request} of its requests. Meanwhile, rivals \
                 publish configuration 2 and begin 3."
            );
            late.finish(&situation);
            let has_skipped =
                service.moves().iter().any(|(gid, sent)| *gid == 1 && sent.number == 3);
            let case = Case::new(&situation, SKIPPED);
            case.require(
                !has_skipped,
                "it begins a change from configuration 1 to 3",
                "it recovers only if `NEXT` is exactly one ahead of the configuration it read",
            );
            service.recover();
            let situation = format!("{situation} Then one more controller recovers.");
            service.check(&third, &Case::new(situation, BROKEN_CHANGE));
            was_held
        });
    });
}
