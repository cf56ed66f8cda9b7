//! `checks zoo explain`: measures how well a report explains each planted bug, and writes
//! staff/zoo/results/explanations.md. One failed run of each bug is kept ([`corpus`]), so the
//! explanations can be scored again ([`score`]) without building any bug.
//!
//! The command fails if a run contradicts its report on the shards ([`owners`]) or on the state of
//! a server ([`values`]).

mod corpus;
mod guilt;
mod owners;
mod page;
pub mod right_step;
mod score;
mod values;

pub use corpus::{RUN_FOLDER, SOURCES_FOLDER};
pub use score::explanation_of;

use super::page::{in_results, write_page};
use super::run::{Specimen, ZooRunner, kept};
use crate::cli::Arguments;
use course::{Error, Result, about};
use owners::Comparison;
use page::Row;
use score::Score;
use staff::zoo::patch::Kind;
use std::path::Path;
use std::time::Duration;

const PAGE: &str = "explanations.md";

/// Scores the selected bugs. If they are all bugs of the zoo, the page is written.
pub fn explain(runner: &ZooRunner, arguments: &Arguments) -> Result<String> {
    let is_of_zoo = arguments.dir.is_none();
    let mut specimens = runner.chosen(Kind::Bug, &arguments.names)?;
    specimens.retain(|specimen| !is_of_zoo || specimen.is_on_first_base());
    let corpus = kept().join(if is_of_zoo { "explain" } else { "explain-outside" });
    let mut rows = Vec::new();
    let mut compared = Comparison::default();
    for specimen in specimens {
        let folder = corpus.join(specimen.file_name()).with_extension("");
        let score = examine(runner, &specimen, &folder, arguments.kept, &mut compared);
        let score = score.map_err(|problem| problem.at(&specimen.to_string()))?;
        let row = Row { specimen, score };
        println!("{}", row.line());
        rows.push(row);
    }
    println!("\n{}", page::summary(&rows));
    println!("{} sentences about shards were compared with their runs", compared.checked);
    Error::of(&compared.false_sentences)?;
    if is_of_zoo && arguments.names.is_empty() {
        write_page(&in_results(PAGE), &page::page(&rows))?;
    }
    let scored = rows.iter().filter(|row| row.score.is_some()).count();
    Ok(format!(
        "{scored} of {} bugs are scored; their runs are in {}",
        rows.len(),
        corpus.display()
    ))
}

/// Returns the score of a bug, or `None` if no test has failed. Also compares what the report
/// states with the run.
fn examine(
    runner: &ZooRunner,
    specimen: &Specimen,
    folder: &Path,
    accepts_outdated: bool,
    compared: &mut Comparison,
) -> Result<Option<Score>> {
    let bug = corpus::kept_or_found(runner, specimen, folder, accepts_outdated)?;
    let Some(failure) = &bug.failure else { return Ok(None) };
    let explanation = explanation_of(folder, &failure.test)?;
    let events = folder.join(RUN_FOLDER).join(trace::file::NAME);
    if events.exists() {
        let trace = trace::file::read(&events).map_err(about(&events))?;
        let mut wrong = Vec::new();
        if specimen.patch.crates.iter().any(|name| name.starts_with("shardkv")) {
            let of_shards = owners::compare(&explanation.json, &trace);
            compared.checked += of_shards.checked;
            wrong = of_shards.false_sentences;
        }
        if let Some(failed_at) = &failure.run.failed_at {
            wrong.extend(values::contradicted(&trace, Duration::from_secs_f64(failed_at.seconds)));
        }
        let problem = |sentence| format!("{specimen}: the run contradicts {sentence}");
        compared.false_sentences.extend(wrong.into_iter().map(problem));
    }
    Ok(Some(Score::of(explanation, specimen.patch, &bug.guilt, folder)))
}
