//! The steps of docs/5b-recovery.md.

use super::*;

#[test]
fn step_1_the_first_configuration_is_also_the_next_one() {
    simulate(|| {
        let service = Service::without_keys();
        let first = (config(1, &[]), 1);
        assert_eq!(service.stored("current"), first, "`CURRENT` must still be written once");
        let keys = service.lock().written.clone();
        assert!(keys.len() > 1, "`init_config` must write `NEXT` too, but wrote only {keys:?}");
        assert_eq!(service.stored("next"), first, "`NEXT` must have configuration 1 at version 1");
    });
}

#[test]
fn step_2_a_change_is_recorded_before_its_first_freeze() {
    simulate(|| {
        let service = Service::start();
        for new in [config(2, &[(KEY, 2)]), config(3, &[])] {
            let number = new.number;
            let change = service.start_change(&new, Fault::HoldAtGroups);
            assert!(change.meets_fault(), "after its claim, a change must move its shards");
            let (next, version) = service.stored("next");
            assert_eq!(next, new, "`NEXT` must have the change before any group is called");
            assert_eq!(version, number, "the version of `NEXT` must equal the change's number");
            change.finish("a recorded change must end");
            service.check(&new, "after a recorded change");
        }
    });
}

#[test]
fn step_2_a_change_goes_on_if_its_claim_says_maybe() {
    simulate(check_change_with_lost_messages);
}

#[test]
fn step_3_without_an_unfinished_change_nothing_happens() {
    simulate(|| {
        let service = Service::start();
        for new in [config(2, &[(KEY, 2)]), config(3, &[])] {
            let old = service.current();
            service.recover();
            service.check(&old, "`init_controller` had nothing to finish");
            service.change(&new);
            service.check(&new, "a change must still work after `init_controller`");
        }
    });
}

#[test]
fn step_3_a_change_is_finished_wherever_its_controller_dies() {
    simulate(|| {
        at_each_request(|request| {
            let service = Service::start();
            let new = config(2, &[(KEY, 2), (OTHER_KEY, 3)]);
            let has_died = service.start_change(&new, Fault::Hold(request)).meets_fault();
            service.recover();
            if service.moves().is_empty() {
                // A change that has touched no shard may be forgotten.
                service.change(&new);
            }
            let why = format!("a controller died after {request} requests, and another recovered");
            service.check(&new, &why);
            has_died
        });
    });
}
