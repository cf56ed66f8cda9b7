//! The kit compared with other tools, in one table.
//!
//! `make bench` prints it, and `cargo bench -p checks -- disk` only the rows of `disk.rs`. The
//! tools in a row are measured in turn, so that a busy machine slows down all of them. A figure is
//! the median of these turns.
//!
//! Some of the others must be installed: Go for Porcupine, and Go and the sources of the course's
//! kit for its network. `COURSE` names their folder.

#![forbid(unsafe_code)]

mod disk;
mod histories;
mod labs;
mod network;
mod services;
mod table;
mod threads;

use std::env;
use std::process::ExitCode;

const GROUPS: [(&str, fn()); 6] = [
    ("threads", threads::measure),
    ("network", network::measure),
    ("disk", disk::measure),
    ("histories", histories::measure),
    ("services", services::measure),
    ("labs", labs::measure),
];

fn main() -> ExitCode {
    // Cargo adds `--bench`.
    let chosen: Vec<String> = env::args().skip(1).filter(|word| word != "--bench").collect();
    if let Some(unknown) = chosen.iter().find(|word| GROUPS.iter().all(|(name, _)| name != word)) {
        let names = GROUPS.map(|(name, _)| name).join(", ");
        eprintln!("there are no rows called \"{unknown}\": choose among {names}");
        return ExitCode::from(2);
    }
    table::head();
    for (name, measure) in GROUPS {
        if chosen.is_empty() || chosen.iter().any(|word| word == name) {
            measure();
        }
    }
    let folder = env::var_os("HISTORIES");
    folder.map_or(ExitCode::SUCCESS, |folder| histories::check_folder(folder.as_ref()))
}
