//! The steps of docs/5b-recovery.md.

use labrpc::step_test::Case;

use super::service::expect_config;
use super::*;

const WRONG_VERSION: &str = "A controller that puts with the configuration's number is refused, \
    so its change is not stored.";

/// Fails unless this key of the store contains the configuration, with its number as the version.
#[track_caller]
fn expect_stored(service: &Service, key: &str, expected: &Config, situation: &str) {
    let (config, version) = service.stored(key);
    let case = Case::new(
        situation,
        "If the controller dies, its successor cannot tell from the store which change to finish.",
    );
    expect_config(&format!("the key {key:?} contains"), &config, expected, &case);
    let case = Case::new(situation, WRONG_VERSION);
    case.expect(&format!("the version of the key {key:?}"), version, expected.number);
}

#[test]
fn step_1_the_first_configuration_is_also_the_next_one() {
    simulate(|| {
        let service = Service::without_keys();
        let first = config(1, &[]);
        let situation = "A controller calls `init_config` on an empty store.";
        expect_stored(&service, "current", &first, situation);
        let keys = service.lock().written.clone();
        let case = Case::new(situation, WRONG_VERSION);
        case.require(keys.len() > 1, format!("it writes only {keys:?}"), "it writes `NEXT` too");
        expect_stored(&service, "next", &first, situation);
    });
}

#[test]
fn step_2_a_change_is_recorded_before_its_first_freeze() {
    simulate(|| {
        let service = Service::start();
        for new in [config(2, &[(KEY, 2)]), config(3, &[])] {
            let number = new.number;
            let change = service.start_change(&new, Fault::HoldAtGroups);
            let situation = format!("A change to configuration {number} moves one shard.");
            let case = Case::new(&situation, BROKEN_CHANGE);
            case.require(change.meets_fault(), "it calls no group", "it freezes the shard");
            let calling = format!("{situation} Its first call to a group is on the way.");
            expect_stored(&service, "next", &new, &calling);
            change.finish(&situation);
            service.check(&new, &case);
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
            let case = Case::new(
                "A controller calls `init_controller`, and no change is unfinished.",
                "Merely starting a controller can cut clerks off from their keys.",
            );
            service.check(&old, &case);
            service.change(&new);
            let case = Case::new(
                "A change follows an `init_controller` that had nothing to finish.",
                BROKEN_CHANGE,
            );
            service.check(&new, &case);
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
            let case = Case::new(
                format!(
                    "A controller that moves two shards dies after {request} of its requests. \
                     Another one calls `init_controller`."
                ),
                "The change stays half done, so clerks may never reach the keys of a moving \
                 shard.",
            );
            service.check(&new, &case);
            has_died
        });
    });
}
