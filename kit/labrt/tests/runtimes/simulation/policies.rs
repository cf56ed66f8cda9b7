//! What POS and SURW guarantee, on programs small enough to calculate the probability of each order
//! of operations.

use std::collections::BTreeMap;
use std::sync::Arc;

use labrt::sim::{Backend, Policy};
use labrt::sync::atomic::{AtomicU64, Ordering};
use labrt::thread;
use labrt::time::Duration;
use parking_lot::Mutex;

use crate::schedules::world;

const SEEDS: u64 = 300;

/// The number of races in one world. The first ten are not counted, because SURW is still learning.
const RACES: usize = 70;

/// Two threads begin together: `short` performs some operations and `long` others, on one atomic or
/// each on its own. Returns the orders of the operations, such as `slll`.
fn races(seed: u64, policy: Policy, steps: [usize; 2], one: bool) -> Vec<String> {
    let races = move || {
        let race = |_| {
            let order = Arc::new(Mutex::new(String::new()));
            let atomics = [(); 2].map(|()| Arc::new(AtomicU64::new(0)));
            let act = |name, steps, atomic: usize| {
                let (order, atomic) = (order.clone(), atomics[atomic].clone());
                move || {
                    for _ in 0..steps {
                        atomic.fetch_add(1, Ordering::SeqCst);
                        order.lock().push(name);
                    }
                }
            };
            let (short, long) = (act('s', steps[0], 0), act('l', steps[1], usize::from(!one)));
            let begin = Duration::from_millis(1);
            let short = thread::spawn(move || {
                thread::sleep(begin);
                short();
            });
            let long = thread::spawn(move || {
                thread::sleep(begin);
                long();
            });
            [short, long].into_iter().for_each(|thread| thread.join().unwrap());
            order.lock().clone()
        };
        (0..RACES).map(race).skip(10).collect()
    };
    world(seed, Backend::Coroutines, Some(policy), races).result.unwrap()
}

/// The frequency of each order, in percent.
fn shares(policy: Policy, steps: [usize; 2], one: bool) -> BTreeMap<String, f64> {
    let mut shares = BTreeMap::new();
    let orders = (0..SEEDS).flat_map(|seed| races(seed, policy, steps, one));
    let orders: Vec<_> = orders.collect();
    let each = 100.0 / orders.len() as f64;
    orders.into_iter().for_each(|order| *shares.entry(order).or_default() += each);
    shares
}

#[test]
fn surw_makes_every_interleaving_as_likely_as_another() {
    let extremes = |shares: &BTreeMap<String, f64>| {
        let shares = || shares.values().copied();
        (shares().fold(100.0, f64::min), shares().fold(0.0, f64::max))
    };
    // 45 orders, so each should make up 2.2% of the races.
    let uniform = shares(Policy::Surw { one_in: 1 }, [2, 8], true);
    assert_eq!(uniform.len(), 45);
    let (least, most) = extremes(&uniform);
    println!("SURW: each of 45 interleavings in {least:.2} to {most:.2} % of races");
    assert!(least > 1.6 && most < 2.9, "{least} to {most}");

    let fair = shares(Policy::Random { preemption: 1.0 }, [2, 8], true);
    let (least, most) = extremes(&fair);
    println!("each thread as likely: {least:.2} to {most:.2} %");
    assert!(least < 0.6 && most > 20.0, "{least} to {most}");
}

#[test]
fn under_pos_one_operation_comes_after_many_others_as_often_as_it_comes_anywhere() {
    let last = |policy, one| {
        let shares = shares(policy, [1, 7], one);
        let last = shares.get("llllllls").copied().unwrap_or_default();
        println!("{policy:?}, on one atomic: {one}: the one comes last in {last:.2} % of races");
        last
    };
    // Each of the eight operations has a random priority. This one has the lowest in one race out
    // of eight.
    let apart = last(Policy::Pos, false);
    assert!((11.5..13.5).contains(&apart), "{apart}");
    // If the operations conflict, priorities are drawn again after each one: this one comes last in
    // one race out of 128.
    let conflicting = last(Policy::Pos, true);
    assert!((0.5..1.1).contains(&conflicting), "{conflicting}");
    // A coin is tossed before and after each operation, and must pass over this one 14 times.
    let fair = last(Policy::Random { preemption: 1.0 }, false);
    assert!((0.05..0.3).contains(&fair), "{fair}");
}
