//! Recognizes variables of other programs whose values are well formed, but name nothing here.

use super::place::step_of_unit_test;
use super::with_latest_followed;
use crate::cli::other_names;
use crate::run::log_topics;
use crate::run::scenario_files::InvalidFile;
use course::settings::{CLIENT, FILE, FILES, FOLLOW, KEY, LOG, RECORD, TEST};
use course::{Call, Course, root};
use std::ffi::OsString;

pub(crate) fn ignore_those_of_others(call: &mut Call, course: &Course, invalid: &[InvalidFile]) {
    let is_test = |word: &OsString| {
        let word = word.to_string_lossy();
        // For other programs, `TEST=1` is a switch.
        let is_switch = word == "1" && course.parts_named(&word).iter().any(|part| part.on_request);
        (other_names::has_meaning(course, &word) && !is_switch)
            || step_of_unit_test(&word).is_some()
            || invalid.iter().any(|file| file.name == word)
    };
    let is_file = |word: &OsString| word == "-" || with_latest_followed(word.into()).exists();
    call.ignore_unless(TEST, "a test or a part", &|words| words.iter().any(is_test));
    call.ignore_unless(FILE, "a file", &|words| words.iter().any(|it| is_file(it) || is_test(it)));
    call.ignore_unless(FILES, "files", &|words| words.iter().any(is_file));
    call.ignore_unless(RECORD, "a file", &|path| is_file(&path.into()));
    let follows = call.is_on(FOLLOW);
    call.ignore_unless(KEY, "a key of a finished run", &|_| !follows);
    call.ignore_unless(CLIENT, "a client of a finished run", &|_| !follows);
    call.ignore_unless(LOG, "about known topics", &|it| log_topics::check(&it, root()).is_ok());
}
