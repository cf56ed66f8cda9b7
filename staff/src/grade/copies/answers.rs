//! Finds the file of answers that `make learn` puts into a tree. A student who hands it in had the
//! solutions at hand. That is for the staff to judge, so it changes no points.

use crate::grade::uploads::files::SubmittedFiles;
use course::Solutions;
use std::path::Path;

/// Removes these files from the list of an upload, and returns a notice for each.
pub(crate) fn take_notices(upload: &Path, files: &mut SubmittedFiles) -> Vec<String> {
    let is_answers = |path: &Path| path.ends_with(Solutions::FILE);
    let found = files.keys().filter(|path| is_answers(path));
    let notices = found.map(|path| notice(&upload.join(path))).collect();
    files.retain(|path, _| !is_answers(path));
    notices
}

fn notice(path: &Path) -> String {
    format!(
        "{} was handed in. `make learn` keeps the answers to all steps in a file of that name, \
         so the student may have seen them. This does not change the points",
        path.display()
    )
}
