//! Finds the tests that the user selected. Each word on the command line is a part ("2A"), a lab
//! ("2"), a test, or the start of a test's name.

use course::{Course, Error, MAKE, Part, Result, SortedSet, Test};

#[derive(Debug, Clone, Copy)]
pub(crate) struct SelectedTest<'c> {
    pub part: &'c Part,
    pub test: &'c Test,
}

/// Returns the tests that `words` name, each once, in course order.
pub(crate) fn select<'c>(course: &'c Course, words: &[String]) -> Result<Vec<SelectedTest<'c>>> {
    if words.is_empty() {
        return Err(unknown_word_error(course, None));
    }
    let mut names = SortedSet::new();
    for word in words {
        let named = tests_named_by(course, word);
        if named.is_empty() {
            return Err(unknown_word_error(course, Some(word)));
        }
        names.extend(named);
    }
    let selected = course.tests().filter(|(_, test)| names.contains(test.name.as_str()));
    Ok(selected.map(|(part, test)| SelectedTest { part, test }).collect())
}

/// Returns the one part of the course that a word names.
pub(crate) fn part_named<'c>(course: &'c Course, word: &str) -> Result<&'c Part> {
    match course.parts_named(word)[..] {
        [part] if !part.is_beyond() => Ok(part),
        _ => {
            let names: Vec<&str> = parts_of(course).map(|part| part.name.as_str()).collect();
            Err(Error::usage(format!("no part is called {word:?}\nparts  {}", names.join(" "))))
        }
    }
}

/// The parts of the course itself.
pub(crate) fn parts_of(course: &Course) -> impl Iterator<Item = &Part> {
    course.parts.iter().filter(|part| !part.is_beyond())
}

/// The parts through which the watch leads by itself.
pub(crate) fn usual_parts(course: &Course) -> impl Iterator<Item = &Part> {
    parts_of(course).filter(|part| !part.on_request)
}

/// The part itself, and the other tests and scenarios that finishing it plays.
pub(crate) fn played_for<'c>(course: &'c Course, part: &'c Part) -> impl Iterator<Item = &'c Part> {
    let others =
        [course.scenarios(part), course.examples(part), course.beyond(part), course.hunt(part)];
    [part].into_iter().chain(others.into_iter().flatten())
}

/// The part, and the earlier ones in the same crate, because work on it may have broken them.
pub(crate) fn with_earlier_parts<'c>(course: &'c Course, part: &'c Part) -> Vec<&'c Part> {
    let earlier = course.parts.iter().take_while(|it| it.name != part.name);
    let earlier = earlier.filter(|it| !it.is_beyond() && it.package == part.package);
    earlier.chain([part]).collect()
}

/// Refuses tests that do not belong to a part or lab: `make test-3A TEST=figure_8_2c` contradicts
/// itself.
pub(crate) fn check_all_in_part(course: &Course, part: &str, tests: &[SelectedTest]) -> Result<()> {
    let parts = course.parts_named(part);
    let is_of_other = |it: &&SelectedTest| {
        let name = if it.test.scenario.is_some() { it.part.in_course() } else { &it.part.name };
        !parts.iter().any(|part| [name, &it.part.name].contains(&part.name.as_str()))
    };
    match tests.iter().find(is_of_other) {
        None => Ok(()),
        Some(SelectedTest { part: its, test }) => {
            Err(Error::usage(format!("{} belongs to {}, not to {part}", test.name, its.name)))
        }
    }
}

/// Returns the tests that can run with each server in its own process. Prints which parts are left
/// out, and why. If no test remains, this is an error.
pub(crate) fn runnable_in_processes(tests: Vec<SelectedTest>) -> Result<Vec<SelectedTest>> {
    let (ours, left): (Vec<_>, Vec<_>) =
        tests.into_iter().partition(|it| it.part.in_one_process.is_none());
    let reasons = left.iter().map(|SelectedTest { part, .. }| {
        let why = part.in_one_process.as_deref().unwrap_or_default();
        format!("{} does not run with MODE=process: {why}", part.name)
    });
    let reasons: SortedSet<String> = reasons.collect();
    let reasons = reasons.into_iter().collect::<Vec<_>>().join("\n");
    if ours.is_empty() {
        return Err(Error::usage(reasons));
    }
    if !reasons.is_empty() {
        eprintln!("{reasons}");
    }
    Ok(ours)
}

/// Whether a word selects any test.
pub(crate) fn is_known(course: &Course, word: &str) -> bool {
    !tests_named_by(course, word).is_empty()
}

/// Refuses a word that selects no test, with a suggestion, as [`select`] does.
pub(crate) fn check_known(course: &Course, words: &[String]) -> Result<()> {
    match words.iter().find(|word| !is_known(course, word)) {
        Some(word) => Err(unknown_word_error(course, Some(word))),
        None => Ok(()),
    }
}

/// If a name from Go fits several tests, says which one is chosen, and how to get the others.
pub(crate) fn notice_of_choice(course: &Course, word: &str) -> Option<String> {
    course.test_by_other_name(word)?;
    let fitting = course.tests_by_other_name(word);
    let [(part, chosen), others @ ..] = &fitting[..] else { return None };
    let described = |part: &Part| format!("{} ({})", part.name, part.title);
    let mut notice = format!("{word} fits several tests, and the command chose {}", chosen.name);
    notice += &format!(" in {}", described(part));
    for (part, test) in others {
        notice += &format!("\n  for the test in {}, write {} instead", described(part), test.name);
    }
    (!others.is_empty()).then_some(notice)
}

/// Returns the scenario whose file a word names, such as `late` for `scenarios/late.txt`.
pub(crate) fn scenario_of_file<'c>(course: &'c Course, word: &str) -> Option<&'c str> {
    let name = word.strip_suffix(".txt")?.rsplit(['/', '\\']).next()?;
    let (_, test) = course.test(name)?;
    test.scenario.as_ref().map(|_| test.name.as_str())
}

fn names(course: &Course) -> impl Iterator<Item = &str> {
    course.tests().map(|(_, test)| test.name.as_str())
}

/// Returns the names that fit. Those of a part on request count only if no other name fits, so that
/// such a part makes no shortened name ambiguous.
fn fitting_names(course: &Course, fits: impl Fn(&str) -> bool) -> Vec<&str> {
    let mut tests: Vec<_> = course.tests().filter(|(_, test)| fits(&test.name)).collect();
    if tests.iter().any(|(part, _)| !part.on_request) {
        tests.retain(|(part, _)| !part.on_request);
    }
    tests.into_iter().map(|(_, test)| test.name.as_str()).collect()
}

/// Returns the names of the tests that a word stands for. The word is a part, a test, or the start
/// of exactly one test's name. The result is empty for an unknown word.
fn tests_named_by<'c>(course: &'c Course, word: &str) -> Vec<&'c str> {
    let in_parts = course.parts_named(word).into_iter().flat_map(|part| &part.tests);
    let in_parts: Vec<&str> = in_parts.map(|test| test.name.as_str()).collect();
    let with_prefix = fitting_names(course, |name| !word.is_empty() && name.starts_with(word));
    match (names(course).find(|name| *name == word), &with_prefix[..]) {
        _ if !in_parts.is_empty() => in_parts,
        (Some(name), _) | (None, &[name]) => vec![name],
        _ => Vec::new(),
    }
}

/// A name is suggested only if its similarity is at least this. Identical names have a similarity
/// of 1.
const MIN_SIMILARITY: f64 = 0.8;

/// Returns a suggestion for a word that is not valid. If only one test name contains the word, this
/// is that name. Otherwise, it is the most similar valid word, if any is similar enough.
fn suggestion<'c>(course: &'c Course, word: &str) -> Option<&'c str> {
    if let Some(scenario) = scenario_of_file(course, word) {
        return Some(scenario);
    }
    let word = word.to_lowercase();
    let containing = fitting_names(course, |name| word.len() >= 3 && name.contains(&word));
    if let [only] = containing[..] {
        return Some(only);
    }
    let valid_words = course.part_names().into_iter().chain(names(course));
    valid_words
        .map(|valid| (strsim::jaro_winkler(&word, &valid.to_lowercase()), valid))
        .filter(|(likeness, _)| *likeness >= MIN_SIMILARITY)
        .max_by(|(one, _), (other, _)| one.total_cmp(other))
        .map(|(_, valid)| valid)
}

/// Says what to run instead, if an unknown word asks for the hunt of a known part.
fn missing_hunt(course: &Course, word: &str) -> Option<String> {
    let part = part_named(course, word.strip_prefix("hunt-")?).ok()?;
    let tests = &course.beyond(part).unwrap_or(part).name;
    let name = &part.name;
    Some(format!("{name} has no hunt; `{MAKE} stress-{tests} FOR=1m` looks for its rare failures"))
}

/// Refuses a word that names no part and no test, or a missing word, and suggests valid words.
fn unknown_word_error(course: &Course, word: Option<&str>) -> Error {
    if let Some(problem) = word.and_then(|word| missing_hunt(course, word)) {
        return Error::usage(problem);
    }
    if let Some(word) = word
        && let fitting @ [_, _, ..] = &course.tests_by_other_name(word)[..]
    {
        let names: Vec<&str> = fitting.iter().map(|(_, test)| test.name.as_str()).collect();
        return Error::usage(format!(
            "{word} fits several tests; name one of them: {}",
            names.join(" ")
        ));
    }
    let with_prefix = |word| fitting_names(course, |name| name.starts_with(word));
    let problem = match word {
        None => String::from("no tests given: name a part, a lab (all its parts) or tests"),
        Some(word) => match (word, with_prefix(word).as_slice()) {
            ("", _) | (_, []) => format!("no part or test is called {word:?}"),
            (_, names) => {
                return Error::usage(format!(
                    "several tests begin with {word:?}: {}",
                    names.join(" ")
                ));
            }
        },
    };
    let suggestion = word.and_then(|word| suggestion(course, word));
    let suggestion = suggestion.map(|it| format!("; did you mean {it}?")).unwrap_or_default();
    let mut parts = course.part_names();
    parts.retain(|name| !name.starts_with("hunt-") && !name.starts_with("examples-"));
    let parts = parts.join(" ");
    Error::usage(format!(
        "{problem}{suggestion}\nparts  {parts}\n`{MAKE} list` shows the tests of each"
    ))
}

#[test]
fn a_part_on_request_changes_no_shortened_name() {
    let course = Course::load();
    let mut without = course.clone();
    without.parts.retain(|part| !part.on_request);
    for word in names(&without).flat_map(|name| (1..=name.len()).map(|end| &name[..end])) {
        assert_eq!(tests_named_by(&course, word), tests_named_by(&without, word), "{word}");
    }
    assert_eq!(tests_named_by(&course, "early_exit"), ["early_exit_1a"]);
}

#[test]
fn a_name_from_go_that_fits_several_tests_names_them_all() {
    let course = Course::load();
    let expected = "TestBasic4A fits several tests, and the command chose basic_4a in 4A (the \
                    shard controller)\n  for the test in 3A (key/value service without \
                    snapshots), write basic_3a instead";
    assert_eq!(notice_of_choice(&course, "TestBasic4A").as_deref(), Some(expected));
    for word in ["TestRejoin3B", "TestSpeed", "zzz"] {
        assert_eq!(notice_of_choice(&course, word), None, "{word}");
    }
    let tie = unknown_word_error(&course, Some("TestSpeed")).message;
    assert_eq!(tie, "TestSpeed fits several tests; name one of them: speed_3a speed_3b");
}

#[test]
fn a_misspelled_scenario_and_its_file_lead_to_that_scenario() {
    let mut course = Course::load();
    let names = ["late-request", "late-vote"];
    course.add_scenarios("2B", names.map(|name| (name.into(), name.into())).into());
    for word in ["late-requst", "laterequest", "Late-Request", "scenarios/late-request.txt"] {
        assert_eq!(suggestion(&course, word), Some("late-request"), "{word}");
    }
}
