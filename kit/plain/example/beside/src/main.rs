//! Two programs under the lab's std, Shuttle and loom: how long each tool takes for a run. One
//! program is empty, so it shows what a run costs by itself.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

/// The number of runs of the tools that choose at random.
const MANY: u64 = 20_000;

/// Each figure is the median of this many measurements, in turn with those of the other tools.
const ROUNDS: usize = 5;

/// Three threads want the same string, which should be loaded only once. The program is the same
/// for all tools, except for the crate that provides its locks and threads.
macro_rules! program {
    ($name:ident) => {
        mod $name {
            use $name::sync::{Arc, Mutex};
            use $name::thread;

            #[derive(Default)]
            struct Cache {
                text: Option<u32>,
                loads: u32,
            }

            impl Cache {
                fn load(&mut self) {
                    self.loads += 1;
                    self.text = Some(1);
                    assert_eq!(self.loads, 1, "loaded twice");
                }
            }

            pub fn run() {
                let cache = Arc::new(Mutex::new(Cache::default()));
                let threads = [(); 3].map(|()| {
                    let cache = cache.clone();
                    thread::spawn(move || {
                        let mut held = cache.lock().unwrap();
                        if held.text.is_none() {
                            held.load();
                        }
                    })
                });
                threads.into_iter().for_each(|thread| thread.join().unwrap());
            }
        }
    };
}

program!(plain);
program!(shuttle);
program!(loom);

/// Runs a program many times, and returns how often.
type Tool = fn(fn()) -> u64;

fn in_copies(program: fn()) -> u64 {
    labrt::Simulation::new().run(0..MANY / 20, program);
    MANY / 20
}

fn on_coroutines(program: fn()) -> u64 {
    // SAFETY: neither program contains unsafe code or uses a library.
    unsafe { labrt::Simulation::new().on_coroutines() }.run(0..MANY, program);
    MANY
}

fn with_shuttle(program: fn()) -> u64 {
    ::shuttle::check_random(program, MANY as usize);
    MANY
}

/// loom runs each schedule once.
fn with_loom(program: fn()) -> u64 {
    static RUNS: AtomicU64 = AtomicU64::new(0);
    while RUNS.load(Ordering::Relaxed) < MANY / 20 {
        ::loom::model(move || {
            RUNS.fetch_add(1, Ordering::Relaxed);
            program();
        });
    }
    RUNS.swap(0, Ordering::Relaxed)
}

fn main() {
    let tools: [(&str, Tool, fn()); 4] = [
        ("labrt::Simulation", in_copies, plain::run),
        ("on coroutines", on_coroutines, plain::run),
        ("Shuttle", with_shuttle, shuttle::run),
        ("loom", with_loom, loom::run),
    ];
    let microseconds = |tool: Tool, program| {
        let began = Instant::now();
        let runs = tool(program);
        began.elapsed().as_secs_f64() * 1e6 / runs as f64
    };
    let round = || tools.map(|(_, tool, three)| [|| (), three].map(|it| microseconds(tool, it)));
    let rounds = [(); ROUNDS].map(|()| round());
    println!("{:20}{:>10}{:>16}", "µs per run", "empty", "three threads");
    for (tool, (name, ..)) in tools.iter().enumerate() {
        let [empty, three] = [0, 1].map(|program| {
            let mut times = rounds.map(|round| round[tool][program]);
            times.sort_by(f64::total_cmp);
            times[ROUNDS / 2]
        });
        println!("{name:20}{empty:10.1}{three:16.1}");
    }
}
