//! Assembles the page: its HTML, its style, its scripts and the data form one file.

use crate::picture::Commentary;
use crate::picture::run::PageRun;
use serde::Serialize;
use serde_json::Value;

/// The data that the page reads.
#[derive(Serialize)]
pub(super) struct Data<'p> {
    /// The headline of a failure without a diagnosis.
    pub failure: Option<String>,
    pub commentary: &'p Commentary,
    /// What a reader must know about the files: incomplete, only the last events, or events
    /// omitted.
    pub notices: Vec<String>,
    /// The run of the test, and the passing run beside it.
    pub runs: Vec<PageRun>,
    /// The rows at which the two runs begin to differ.
    pub parts: Option<[usize; 2]>,
    /// The row of an operation whose wrong result the test notices only at its end.
    pub wrong_result: Option<usize>,
    /// The row of the broken rule, in a film that plays on. The last row is then the harm.
    pub broken: Option<usize>,
    pub history: Option<&'p Value>,
}

impl Data<'_> {
    fn has_groups(&self) -> bool {
        self.runs.iter().any(PageRun::has_groups)
    }
}

const HTML: &str = include_str!("page/page.html");
const STYLE: &str = concat!(
    include_str!("page/style.css"),
    include_str!("page/diagnosis.css"),
    include_str!("page/ring.css")
);

/// Each script comes after those that it needs.
const SCRIPTS: [&str; 26] = [
    include_str!("page/data.js"),
    include_str!("page/past.js"),
    include_str!("page/rows.js"),
    include_str!("page/colors.js"),
    include_str!("page/lanes.js"),
    include_str!("page/messages.js"),
    include_str!("page/timeline.js"),
    include_str!("page/labels.js"),
    include_str!("page/chart.js"),
    include_str!("page/paint.js"),
    include_str!("page/pointer.js"),
    include_str!("page/map.js"),
    include_str!("page/state.js"),
    include_str!("page/damage.js"),
    include_str!("page/scenario.js"),
    include_str!("page/moments.js"),
    include_str!("page/diagnosis.js"),
    include_str!("page/film.js"),
    include_str!("page/ring.js"),
    include_str!("page/player.js"),
    include_str!("page/view.js"),
    include_str!("page/keys.js"),
    include_str!("page/controls.js"),
    include_str!("page/search.js"),
    include_str!("page/address.js"),
    include_str!("page/main.js"),
];

/// Only a page with a history needs this script.
const HISTORY_SCRIPT: &str = include_str!("page/history.js");

/// Only a page with two runs needs this script.
const BESIDE_SCRIPT: &str = include_str!("page/beside.js");

/// The parts that only a run with several groups needs. They extend the other parts.
const GROUPS_STYLE: &str = include_str!("page/groups.css");
const GROUPS_SCRIPT: &str = include_str!("page/groups.js");

/// The parts that only a run with clients needs.
const SERVICE_STYLE: &str = include_str!("page/service.css");
const SERVICE_SCRIPT: &str = include_str!("page/service.js");

/// Only an experiment of the guide needs this script.
const LESSON_SCRIPT: &str = include_str!("page/lesson_words.js");

pub(super) fn page(title: &str, data: &Data<'_>) -> String {
    let json = serde_json::to_string(data).expect("cannot serialize the page's data");
    let (groups_style, groups_script) = match data.has_groups() {
        true => (GROUPS_STYLE, GROUPS_SCRIPT),
        false => ("", ""),
    };
    let (service_style, service_script) = match data.runs.iter().any(PageRun::has_service) {
        true => (SERVICE_STYLE, SERVICE_SCRIPT),
        false => ("", ""),
    };
    let lesson_script = if data.commentary.is_lesson { LESSON_SCRIPT } else { "" };
    let style = [STYLE, groups_style, service_style].concat();
    let [first @ .., start] = SCRIPTS;
    let beside = if data.runs.len() > 1 { BESIDE_SCRIPT } else { "" };
    let history = if data.history.is_some() { HISTORY_SCRIPT } else { "" };
    let optional = [history, beside, groups_script, service_script, lesson_script];
    let scripts = first.concat() + &optional.concat() + start;
    // The data's element would end at the first `</script`, and `<!--` changes how it is parsed. A
    // string may contain either, so each `<` is escaped, which does not change the JSON value.
    compact(HTML)
        .replace("<!-- title -->", &title.replace('&', "&amp;").replace('<', "&lt;"))
        .replace("<!-- style -->", &compact(&style))
        .replace("<!-- scripts -->", &compact(&scripts))
        .replace("<!-- data -->", &json.replace('<', "\\u003c"))
}

/// Removes the indentation, the lines of comments, and the line breaks that separate nothing.
/// Together they are a quarter of the scripts.
fn compact(script: &str) -> String {
    let is_code = |line: &&str| !["//", "/*", "*"].iter().any(|start| line.starts_with(start));
    let lines = script.split_inclusive('\n').map(str::trim_start).filter(is_code);
    lines.map(without_needless_break).collect()
}

fn without_needless_break(line: &str) -> &str {
    // A comment at the end of a line needs the break.
    let is_closed = line.trim_end().ends_with(['{', ';', ',']) && !line.contains("//");
    if is_closed { line.trim_end() } else { line }
}
