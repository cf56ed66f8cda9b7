//! Tells the staff of every saved grade that falls.

use crate::grade::notice_of_list;
use crate::grade::results::sheet::{Grade, PartGrade};
use crate::grade::uploads::origin::Origin;
use course::{Result, about, format_points};
use handout::files::replace_file;
use serde::{Deserialize, Serialize};
use std::fs;
use std::path::{Path, PathBuf};

/// Exists only while a command runs, or after one was interrupted.
const FILE: &str = ".before.json";

/// The points that the staff have last been shown. A command saves each grade at once, but prints
/// its notices at the end, so an interrupted one leaves these points to the next.
pub(crate) struct Baseline {
    file: PathBuf,
    saved: Vec<SavedPoints>,
}

#[derive(Serialize, Deserialize)]
struct SavedPoints {
    row: String,
    part: String,
    points: f64,
    /// Otherwise the part could not be graded, and these are its points from before that.
    was_known: bool,
    upload: Option<Origin>,
}

impl Baseline {
    pub(crate) fn begin(out: &Path, grades: &[Grade]) -> Result<Baseline> {
        let file = out.join(FILE);
        let left = fs::read(&file).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
        let mut saved: Vec<SavedPoints> = left.unwrap_or_default();
        for grade in grades {
            let left = Vec::from_iter(saved.iter().filter(|it| it.row == grade.name));
            let is_new = |part: &&PartGrade| left.iter().all(|it| it.part != part.part);
            let new = grade.parts.iter().filter(is_new).filter_map(|it| saved_points(grade, it));
            saved.extend(Vec::from_iter(new));
        }
        if !saved.is_empty() {
            replace_file(&file, serde_json::to_string(&saved).map_err(about(&file))?)?;
        }
        Ok(Baseline { file, saved })
    }

    pub(crate) fn notice(&self, grades: &[Grade]) -> Option<String> {
        let fall = |saved: &SavedPoints| {
            let grade = grades.iter().find(|it| it.name == saved.row && !it.is_unreadable())?;
            let now = grade.part(&saved.part);
            let after = match now.and_then(|part| part.score) {
                // An earlier command has reported that.
                None if !saved.was_known => return None,
                Some(points) if rounded(points) >= rounded(saved.points) => return None,
                Some(points) => format_points(points),
                None => String::from("no points"),
            };
            let SavedPoints { row, part, points, upload, .. } = saved;
            let before = format_points(*points);
            let old = source(upload.as_ref());
            let mut new = source(now.and_then(|part| part.upload.as_ref()));
            if now.is_some_and(|part| part.corrected.is_some()) {
                new += ", corrected";
            }
            Some(format!("{row} in {part} from {before} ({old}) to {after} ({new})"))
        };
        notice_of_list("these saved points have fallen", self.saved.iter().filter_map(fall))
    }

    /// Called after the notice is printed.
    pub(crate) fn end(&self) {
        // If the file stays, the next command repeats the notice.
        let _ = fs::remove_file(&self.file);
    }
}

fn saved_points(grade: &Grade, part: &PartGrade) -> Option<SavedPoints> {
    let points = part.score.or(part.earlier_score)?;
    let replaced = part.replaced.as_ref().filter(|_| part.score.is_none());
    let upload = replaced.map(|it| it.upload.clone()).or(part.upload.clone());
    let was_known = part.score.is_some();
    Some(SavedPoints {
        row: grade.name.clone(),
        part: part.part.clone(),
        points,
        was_known,
        upload,
    })
}

fn source(upload: Option<&Origin>) -> String {
    match upload {
        Some(upload) if upload.is_late() => format!("{}, late", upload.list()),
        Some(upload) => upload.list(),
        None => String::from("no upload on record"),
    }
}

/// The tables show hundredths.
fn rounded(points: f64) -> f64 {
    (points * 100.0).round()
}
