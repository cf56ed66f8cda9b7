//! The steps of docs/5c-rival-controllers.md.

use super::*;
use crate::ShardCtrler;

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
        service.check(&winner, "a change whose number is already current must do nothing");
    });
}

#[test]
fn step_1_a_change_does_not_skip_an_unpublished_configuration() {
    simulate(|| {
        let service = Service::start();
        service.start_change(&config(2, &[(KEY, 2)]), Fault::HoldAtGroups).meets_fault();
        service.change(&config(3, &[(OTHER_KEY, 3)]));
        let has_moved = has_touched(&service, OTHER_KEY);
        assert!(!has_moved, "configuration 1 is current, so a change to 3 must move nothing");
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
                change.finish("a controller must return, whether its claim wins or loses");
                let have_we_won = has_touched(&service, KEY);
                assert!(
                    !(have_we_won && has_touched(&service, OTHER_KEY)),
                    "two changes with number 2 have moved shards: go on only if the claim's put \
                     succeeds, or if it says `Maybe` and `NEXT` has your whole configuration"
                );
                service.check(if have_we_won { &ours } else { &theirs }, "one rival must win");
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
            late.finish(&format!("configuration {last} is current, so a change to 3 must give up"));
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
            late.finish("a late controller must return");
            service.check(&third, "a late controller must publish only over its old configuration");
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
            late.finish("a late `init_controller` must return");
            let has_skipped =
                service.moves().iter().any(|(gid, sent)| *gid == 1 && sent.number == 3);
            assert!(
                !has_skipped,
                "`init_controller` has begun a change from configuration 1 to 3: recover only if \
                 the next configuration is exactly one ahead of the one that you have read"
            );
            service.recover();
            service.check(&third, "after a late recovery, and another one");
            was_held
        });
    });
}
