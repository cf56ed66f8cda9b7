//! The help texts. `make help-all` and `lab help` print the same overview. `lab COMMAND --help`
//! prints the command's page of `pages.txt`. All texts fit a terminal of 80 columns.

use crate::exit::Exit;

const OVERVIEW: &str = include_str!("../../help-all.txt");

/// The options that several commands share, then the pages. In a page, `{RUNS}` stands for these
/// options.
const PAGES: &str = include_str!("pages.txt");

fn sections() -> impl Iterator<Item = &'static str> {
    PAGES.split("--\n")
}

pub fn pages() -> impl Iterator<Item = (&'static str, &'static str)> {
    sections().filter_map(|page| Some((page.strip_prefix("lab ")?.split_once(": ")?.0, page)))
}

/// Returns the page of a command, as it is printed.
pub fn page(name: &str) -> String {
    let page = pages().find(|(it, _)| *it == name).unwrap_or_default().1;
    page.replace("{RUNS}\n", sections().next().unwrap_or_default())
}

/// Lists all commands, the settings and the exit codes.
pub fn overview() -> String {
    let exit = |exit: &Exit| format!("  {:<5}{}\n", exit.code(), exit.meaning());
    let exits: String = Exit::ALL.iter().map(exit).collect();
    format!(
        "{OVERVIEW}\n\
         Without make, `make test-2A RUNS=5` is `cargo lab test 2A --runs 5`.\n\
         `cargo lab COMMAND --help` lists all options of a command.\n\
         `cargo lab --version` prints the kit's version. Seeds depend on it.\n\n\
         Exit codes:\n{exits}"
    )
}
