//! Tests what only the lab's libraries have: worlds, and seeds that determine all random values.

#![forbid(unsafe_code)]

use std::collections::HashMap;
use std::sync::{Mutex, RwLock};
use std::time::Duration;

use labrt::sim::{Schedule, simulate};
use labrt::world::Options;

fn run<T: Send + 'static>(seed: u64, body: fn() -> T) -> T {
    let options = Options { name: "seed".into(), seed, time_limit: Duration::from_secs(60) };
    simulate(options, Schedule::default(), body).result.unwrap()
}

#[test]
fn a_map_is_walked_in_the_seeds_order() {
    let order = || {
        let map: HashMap<u32, ()> = (0..20).map(|number| (number, ())).collect();
        map.into_keys().collect::<Vec<_>>()
    };
    assert_eq!(run(1, order), run(1, order));
    assert_ne!(run(1, order), run(2, order));
}

#[test]
fn two_maps_of_a_thread_are_walked_in_different_orders() {
    let orders = || [(); 2].map(|()| (0..20).map(|it| (it, ())).collect::<HashMap<u32, ()>>());
    let [one, other] = run(1, orders);
    assert!(one == other && one.keys().ne(other.keys()));
}

#[test]
fn a_map_shifts_no_draw() {
    let with_map = || {
        drop(HashMap::<u32, u32>::new());
        rand::random::<u64>()
    };
    assert_eq!(run(1, rand::random::<u64>), run(1, with_map));
}

/// A map looks the same as a real one when it is printed, or saved on the lab's disks.
#[test]
fn a_map_is_encoded_as_the_real_one() {
    let map = HashMap::from([(1_u64, "one".to_string()), (2, "two".to_string())]);
    let real = &*map;
    assert_eq!(labgob::encode(&map), labgob::encode(real));
    assert_eq!(labgob::decode(&labgob::encode(real)).as_ref(), Ok(&map));
}

#[test]
fn a_lock_of_another_world_can_be_printed() {
    static MUTEX: Mutex<u8> = Mutex::new(1);
    static LOCK: RwLock<u8> = RwLock::new(2);
    assert_eq!(*MUTEX.lock().unwrap() + *LOCK.read().unwrap(), 3);
    let printed = run(1, || format!("{MUTEX:?} {LOCK:?}"));
    assert!(printed.starts_with("Mutex {") && printed.contains("RwLock {"), "{printed}");
}

#[test]
fn the_systems_numbers_come_from_the_seed() {
    let draw = || rand::TryRng::try_next_u64(&mut rand::rngs::SysRng).unwrap();
    assert_eq!(run(1, draw), run(1, draw));
    assert_ne!(run(1, draw), run(2, draw));
}

#[test]
#[expect(deprecated, reason = "the former names warn")]
fn the_names_of_rand_0_8_draw_the_same_numbers() {
    fn former(rng: &mut impl rand::Rng) -> (u64, bool, bool, u64) {
        (rng.gen_range(150..300), rng.gen_bool(0.5), rng.gen_ratio(1, 2), rng.r#gen())
    }
    let current = || {
        use rand::{random, random_bool, random_range, random_ratio};
        (random_range(150..300), random_bool(0.5), random_ratio(1, 2), random())
    };
    assert_eq!(run(1, || former(&mut rand::thread_rng())), run(1, current));
    assert!((1..=6).contains(&rand::thread_rng().gen_range(1..=6)));
}

/// With the real sets of other libraries, too.
#[test]
fn a_set_is_compared_with_the_real_one() {
    let set = std::collections::HashSet::from([1, 2]);
    let real = &*set;
    assert!(set.is_subset(real) && set.union(real).count() == 2);
}

/// Not among the cases, because the std of Rust 1.88 lacks these methods.
#[test]
fn a_pointer_is_changed_atomically() {
    use std::sync::atomic::{AtomicPtr, Ordering::AcqRel};
    let mut numbers = [0_u32; 4];
    let start = numbers.as_mut_ptr();
    let pointer = AtomicPtr::new(start);
    let before = [
        pointer.fetch_ptr_add(3, AcqRel),
        pointer.fetch_ptr_sub(1, AcqRel),
        pointer.fetch_byte_sub(8, AcqRel),
        pointer.fetch_or(3, AcqRel),
        pointer.fetch_xor(1, AcqRel),
        pointer.fetch_and(!3, AcqRel),
        pointer.fetch_byte_add(4, AcqRel),
        pointer.into_inner(),
    ];
    assert_eq!(before.map(|pointer| pointer.addr() - start.addr()), [0, 12, 8, 0, 3, 2, 0, 4]);
}
