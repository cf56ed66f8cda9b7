//! The help texts. `make help-all` and `lab help` print the same overview. `lab COMMAND --help`
//! prints the command's page of `pages.txt`. All texts fit a terminal of 80 columns.

use course::{Exit, advised, edition, translated};
use std::sync::LazyLock;

const OVERVIEW_FILE: &str = "docs/help-all.txt";

/// The options that several commands share, then the pages. In a page, `{RUNS}` stands for these
/// options.
static PAGES: LazyLock<String> = LazyLock::new(|| {
    let rendered = edition().render("pages.txt", &include_str!("pages.txt").replace('\r', ""));
    advised(&rendered.unwrap_or_else(|problem| panic!("{problem}")).text)
});

fn sections() -> impl Iterator<Item = &'static str> {
    PAGES.split("--\n")
}

pub(crate) fn pages() -> impl Iterator<Item = (&'static str, &'static str)> {
    sections().filter_map(|page| Some((page.strip_prefix("lab ")?.split_once(": ")?.0, page)))
}

/// Returns the page of a command, as it is printed.
pub(crate) fn page(name: &str) -> String {
    let page = pages().find(|(it, _)| *it == name).unwrap_or_default().1;
    page.replace("{RUNS}\n", sections().next().unwrap_or_default())
}

/// Lists all commands, the settings and the exit codes.
pub(crate) fn overview() -> String {
    let exit = |exit: &Exit| format!("  {:<5}{}\n", exit.code(), exit.meaning());
    let exits: String = Exit::ALL.iter().map(exit).collect();
    let overview =
        edition().read_page(OVERVIEW_FILE.as_ref()).unwrap_or_else(|error| error.message);
    let overview = advised(&overview);
    let example = translated("`cargo lab test-2A RUNS=5` or `cargo lab test 2A --runs 5`");
    format!(
        "{overview}\n\
         Without make: {example}.\n\
         `cargo lab COMMAND --help` lists all options of a command.\n\
         `cargo lab --version` prints the kit's version. Seeds depend on it.\n\n\
         Exit codes:\n{exits}"
    )
}
