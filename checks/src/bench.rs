//! `checks bench`: runs the benchmarks in `checks/benches`, then measures a real cluster, and the
//! commands in a workspace.

mod commands;

use crate::check::programs::{cargo, run};
use crate::cli::Arguments;
use checks::tree::root;
use course::{Result, about};
use staff::work_tree::target_directory;
use std::path;
use std::process::Command;

pub fn bench(arguments: &Arguments) -> Result<String> {
    let mut bench = cargo(&["bench", "--package=checks", "--features=simulators"]);
    for (name, folder) in [("COURSE", &arguments.go_kit), ("HISTORIES", &arguments.histories)] {
        if let Some(folder) = folder {
            bench.env(name, path::absolute(folder).map_err(about(folder))?);
        }
    }
    run(&mut bench)?;
    run(&mut cargo(&["build", "--release", "--quiet", "--package=raftlab"]))?;
    let mut cluster = Command::new(target_directory().join("release/raftlab-cluster"));
    run(cluster.args(["--data=target/cluster-bench", "--bench"]).current_dir(root()))?;
    commands::measure()?;
    Ok(String::from("docs/measurements.md explains these figures."))
}
