//! `lab explain FOLDER --json` prints the findings of a kept run for programs. The zoo measures the
//! explanations with it.

use crate::cli::requests::ExplainArguments;
use crate::report::findings::KeptRun;
use crate::run::select::check_known;
use course::{Course, Error, Result};
use serde_json::json;
use std::path::Path;

pub(crate) fn json(course: &Course, arguments: &ExplainArguments) -> Result<String> {
    let ExplainArguments { folder, test, sources } = arguments;
    check_known(course, test.as_slice())?;
    let missing = || format!("{} is not the folder of a kept run", folder.display());
    let mut kept = KeptRun::in_folder(folder).ok_or_else(missing).map_err(Error::usage)?;
    if let Some(sources) = sources {
        kept.sources.clone_from(sources);
    }
    let folder = labos::files::canonical(folder)?;
    let parent = folder.parent().and_then(Path::file_name).unwrap_or_default().to_string_lossy();
    let test = test.as_deref().unwrap_or(&parent);
    if course.test(test).is_none() {
        return Err(Error::usage(format!("unknown test {test}; name the run's test with --test")));
    }
    let findings = explain::explain(&kept.evidence());
    let mut named: Vec<&str> = Vec::new();
    for mistake in findings.iter().flat_map(|finding| &finding.mistakes) {
        if !named.contains(mistake) {
            named.push(mistake);
        }
    }
    let possibilities = explain::possibilities(&kept.evidence(), &findings, course, test);
    named.extend(possibilities.into_iter().flat_map(|possibility| possibility.mistakes));
    // A report lists no mistakes, but programs may read the field.
    let all = json!({ "findings": findings, "report_mistakes": [], "hint_mistakes": named });
    Ok(format!("{all}\n"))
}
