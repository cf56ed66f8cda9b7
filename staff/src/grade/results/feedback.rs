//! Packs each student's `grade.md` as Moodle and Canvas take feedback: under the upload's name.

use crate::grade::results::formats::to_markdown;
use crate::grade::results::sheet::Grade;
use crate::grade::uploads::upload_names::{ExportedName, Service};
use course::Part;
use std::collections::BTreeMap;
use std::io::{self, Cursor, Write};
use zip::ZipWriter;
use zip::write::SimpleFileOptions;

pub(crate) const FEEDBACK_FILE: &str = "feedback.zip";

/// Returns the archive for the uploads of a part, and a notice if it leaves students out.
pub(super) fn archive(grades: &[&Grade], part: &Part) -> io::Result<(Vec<u8>, Option<String>)> {
    let mut by_upload: BTreeMap<&String, Vec<&Grade>> = BTreeMap::new();
    for grade in grades {
        if let Some(name) = grade.part(&part.name).and_then(|it| it.upload.as_ref()?.names.first())
        {
            by_upload.entry(name).or_default().push(grade);
        }
    }
    // If the work was collected elsewhere, as in Gradescope, nobody expects feedback here.
    let is_expected = by_upload.keys().any(|name| ExportedName::parse(name).is_some());
    let mut files = BTreeMap::new();
    let mut left_out = Vec::new();
    for (name, team) in by_upload {
        // A whole team would see the file, which has one member's other parts too.
        match entry(name, team[0])?.filter(|_| team.len() == 1) {
            Some((path, bytes)) => _ = files.insert(path, bytes),
            None => left_out.extend(team.iter().map(|grade| grade.name.as_str())),
        }
    }
    let notice = (is_expected && !left_out.is_empty()).then(|| {
        format!(
            "{FEEDBACK_FILE} has no feedback for {}, because the service cannot attach it to their \
             kind of upload. Send them their grade.md yourself",
            left_out.join(", ")
        )
    });
    Ok((zip(files)?, notice))
}

/// Returns the path and the contents of the feedback, if the upload's service can show it.
fn entry(upload: &str, grade: &Grade) -> io::Result<Option<(String, Vec<u8>)>> {
    let page = to_markdown(grade).into_bytes();
    Ok(match ExportedName::parse(upload) {
        Some(ExportedName { owner, service: Service::Moodle, .. }) => {
            Some((format!("{owner}_assignsubmission_file_/grade.md"), page))
        }
        // Canvas gives the feedback the name of the student's file, so it must be of that kind.
        Some(exported) if exported.is_canvas() && upload.to_lowercase().ends_with(".zip") => {
            Some((upload.to_owned(), zip([("grade.md".into(), page)])?))
        }
        _ => None,
    })
}

fn zip(files: impl IntoIterator<Item = (String, Vec<u8>)>) -> io::Result<Vec<u8>> {
    let mut zip = ZipWriter::new(Cursor::new(Vec::new()));
    // The pages are short, and this program is compiled without the optimizer.
    let options = SimpleFileOptions::default().compression_method(zip::CompressionMethod::Stored);
    for (path, bytes) in files {
        zip.start_file(path, options)?;
        zip.write_all(&bytes)?;
    }
    Ok(zip.finish()?.into_inner())
}
