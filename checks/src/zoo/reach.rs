//! `checks zoo reach`: counts, for each kind of message, the hunt's scenarios in which one is sent
//! before an event and arrives after it. The reference solution plays them.
//!
//! The events are a new term, a second leadership, a restart and a snapshot, each at the call's
//! sender or receiver. A change of the members or the groups is an event too, whichever server
//! makes it.
//!
//! Each cell has two counts. The first is for scenarios of independent *moves*, each of which is a
//! few actions that belong together. The second is for *crossings*, which hold a message on purpose
//! during such events. Both kinds hardly ever reach a request that is granted after its sender has
//! begun a new term.

mod crossings;

use crate::check::programs::{optimized_test_program, output};
use crate::cli::Arguments;
use crate::problem::Problem;
use checks::tree::about;
use course::{Course, Mode, Part, Role, Seeds, TestRequest};
use crossings::{EVENTS, crossings};
use staff::work_tree::target_directory;
use std::collections::BTreeMap;
use std::fs;
use std::num::NonZeroU32;

/// From here on, each multiple of four has moves in every part, and the next seed has crossings.
const FIRST_SEED: u64 = 104;

/// The default number of scenarios of each kind.
const SCENARIOS: u32 = 500;

/// For each event, the counts of the even seeds and of the odd ones.
type Row = [[u32; 2]; EVENTS.len()];

pub fn reach(course: &Course, arguments: &Arguments) -> Result<String, Problem> {
    let scenarios = arguments.seeds.map_or(SCENARIOS, NonZeroU32::get);
    if arguments.names.is_empty() {
        return Err(Problem::Usage("name the parts, as in NAMES=\"2D 4B\"".into()));
    }
    for name in &arguments.names {
        let hunt = course.parts.iter().find(|part| part.is_hunt() && part.in_course() == name);
        let hunt = hunt.ok_or_else(|| Problem::Usage(format!("{name:?} has no hunt")))?;
        let rows = count(hunt, scenarios)?;
        println!("| {name} | {} |\n|---|{}", EVENTS.join(" | "), "---:|".repeat(EVENTS.len()));
        for (message, row) in rows {
            let cells = row.map(|[moves, crossings]| format!("{moves} / {crossings}"));
            println!("| {message} | {} |", cells.join(" | "));
        }
        println!();
    }
    Ok(format!("of {scenarios} scenarios with moves / {scenarios} with crossings"))
}

fn count(hunt: &Part, scenarios: u32) -> Result<BTreeMap<String, Row>, Problem> {
    let program = optimized_test_program(hunt)?;
    let folder = target_directory().join("course/reach");
    fs::create_dir_all(&folder).map_err(about(&folder))?;
    let events = folder.join("events.jsonl");
    let mut rows = BTreeMap::<String, Row>::new();
    let seeds_with_moves = (FIRST_SEED..).step_by(4).take(scenarios as usize);
    for seed in seeds_with_moves.flat_map(|seed| [seed, seed + 1]) {
        let request = TestRequest {
            role: Role::Child,
            mode: Mode::Sim,
            seeds: Some(Seeds::one(seed)),
            log_file: Some(folder.join("log.txt")),
            views: course::Views::Off,
            ..TestRequest::default()
        };
        output(&mut request.command(&program, &hunt.tests[0].function))?;
        let trace = trace::file::read(&events).map_err(about(&events))?;
        fs::remove_file(&events).map_err(about(&events))?;
        for (message, crossed) in crossings(trace.events.iter().map(|event| &event.what)) {
            for (cell, is_crossed) in rows.entry(message).or_default().iter_mut().zip(crossed) {
                cell[usize::from(seed % 2 == 1)] += u32::from(is_crossed);
            }
        }
    }
    Ok(rows)
}
