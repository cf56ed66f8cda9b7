//! Compares the catalogue with the ids in this crate's sources.

use super::*;
use crate::sentence;
use crate::wrong_step::tests::{fault_ids, gaps};
use course::{CauseId, ClueId, Course};
use proc_macro2::{TokenStream, TokenTree};
use std::collections::BTreeSet;
use std::fs;
use std::path::Path;

/// The ids that the sources use.
#[derive(Default)]
struct Used {
    /// The id and the names of the values in each `sentence!`.
    sentences: Vec<(String, BTreeSet<String>)>,
    /// All other strings that consist of words with hyphens between them.
    other_ids: BTreeSet<String>,
}

impl Used {
    fn in_sources() -> Used {
        let mut used = Used::default();
        used.read(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src"));
        used
    }

    fn read(&mut self, path: &Path) {
        if path.file_stem().is_some_and(|name| name == "tests") {
            return;
        }
        if path.is_dir() {
            for entry in fs::read_dir(path).expect("a folder") {
                self.read(&entry.expect("an entry").path());
            }
        } else if path.extension().is_some_and(|extension| extension == "rs") {
            self.see(fs::read_to_string(path).expect("a source").parse().expect("Rust"));
        }
    }

    fn see(&mut self, tokens: TokenStream) {
        let tokens: Vec<TokenTree> = tokens.into_iter().collect();
        for (position, token) in tokens.iter().enumerate() {
            let follows_macro = matches!(&tokens[..position],
                [.., TokenTree::Ident(name), TokenTree::Punct(mark)]
                    if name == "sentence" && mark.as_char() == '!');
            let is_attribute = position > 0 && tokens[position - 1].to_string() == "#";
            match token {
                TokenTree::Group(group) if follows_macro => self.see_sentence(group.stream()),
                TokenTree::Group(_) if is_attribute => {}
                TokenTree::Group(group) => self.see(group.stream()),
                _ => self.other_ids.extend(string(token).filter(|text| is_id(text))),
            }
        }
    }

    fn see_sentence(&mut self, arguments: TokenStream) {
        let tokens: Vec<TokenTree> = arguments.into_iter().collect();
        let Some(id) = tokens.first().and_then(string) else { return };
        let names = tokens.windows(2).filter(|pair| pair[0].to_string() == ",");
        self.sentences.push((id, names.map(|pair| pair[1].to_string()).collect()));
        self.see(tokens.into_iter().skip(1).collect());
    }
}

fn string(token: &TokenTree) -> Option<String> {
    Some(token.to_string().strip_prefix('"')?.strip_suffix('"')?.to_owned())
}

fn is_id(text: &str) -> bool {
    let is_word = |word: &str| !word.is_empty() && word.bytes().all(|c| c.is_ascii_lowercase());
    text.contains('-') && text.split('-').all(is_word)
}

#[test]
fn each_sentence_has_a_template_with_its_values_in_both_languages() {
    for (id, names) in Used::in_sources().sentences {
        let words = Catalogue::get().template(&id).unwrap_or_else(|| panic!("no sentence {id}"));
        let names: BTreeSet<&str> = names.iter().map(String::as_str).collect();
        for language in Language::ALL {
            assert_eq!(gaps(words.text(language)), names, "{id} in {language:?}");
        }
    }
}

#[test]
fn each_other_id_is_a_finding_a_mistake_or_a_fault() {
    let catalogue = Catalogue::get();
    let mut unknown = Used::in_sources().other_ids;
    unknown.retain(|id| !catalogue.has_finding(id) && catalogue.mistake(id).is_none());
    unknown.retain(|id| fault_ids().all(|fault| fault != id));
    assert!(unknown.is_empty(), "add {unknown:?} to `findings` in a file of the catalogue");
}

#[test]
fn each_template_is_used() {
    let sentences = Used::in_sources().sentences.into_iter().map(|(id, _)| id);
    // The rules on steps name these, and the tests of `wrong_step` find each of them.
    let used: BTreeSet<String> = sentences.chain(fault_ids().map(String::from)).collect();
    assert_eq!(Catalogue::get().templates.keys().find(|id| !used.contains(*id)), None);
}

#[test]
fn each_mistake_belongs_to_a_part_and_can_be_offered() {
    let catalogue = Catalogue::get();
    let course = Course::load();
    let mut offered = Used::in_sources().other_ids;
    offered.extend(catalogue.symptoms.iter().flat_map(|symptom| symptom.mistakes.clone()));
    for (id, mistake) in catalogue.mistakes() {
        assert!(course.parts.iter().any(|part| part.name == mistake.part), "{id}");
        assert!(offered.contains(id), "no finding and no symptom names {id}");
        assert!(!mistake.zh.is_ascii(), "{id} is not translated");
    }
}

#[test]
fn each_symptom_names_only_what_exists() {
    for edition in Edition::all(course::root()).expect("valid tables") {
        check_symptoms(&Catalogue::of(&edition), &edition.course);
    }
}

fn check_symptoms(catalogue: &Catalogue, course: &Course) {
    for symptom in &catalogue.symptoms {
        for id in &symptom.ids {
            let is_cause = CauseId::from_id(id).is_some() || ClueId::from_id(id).is_some();
            assert!(is_cause || catalogue.has_finding(id), "{id}");
        }
        assert_eq!(symptom.mistakes.iter().find(|id| catalogue.mistake(id).is_none()), None);
        assert!(symptom.test.iter().all(|test| course.test(test).is_some()), "{}", symptom.en);
        assert!(symptom.panics_in.iter().all(|path| course::root().join(path).exists()));
    }
}

#[test]
fn values_fill_the_gaps_and_stay_text() {
    let parts = vec![sentence!("verbatim", text = "{text}"), sentence!("verbatim", text = 7_u64)];
    let nested = sentence!("verbatim", text = parts);
    assert_eq!(nested.text(Language::English), "{text}, 7");
    assert_eq!(nested.text(Language::Chinese), "{text}，7");
}
