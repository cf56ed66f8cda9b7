//! The tables of mistakes in the guide are those of the catalogue.
//! `REWRITE=1 cargo test -p explain --test tables` rewrites them.

#![forbid(unsafe_code)]

use course::{Edition, root};
use explain::Language;
use explain::catalogue::{Catalogue, Symptom};
use std::{env, fs};

const SECTION: &str = "<!-- mistakes -->\n\n";

fn table(catalogue: &Catalogue, part: &str, language: Language) -> String {
    let heading =
        language.choose("| what you see | possible causes |", "| 你看到的 | 可能的原因 |");
    let rows = catalogue.symptoms_of(part).map(|symptom| row(catalogue, symptom, language));
    format!("{heading}\n|---|---|\n{}", rows.collect::<String>())
}

fn row(catalogue: &Catalogue, symptom: &Symptom, language: Language) -> String {
    let causes = symptom.mistakes.iter().map(|id| {
        let mistake = catalogue.mistake(id).expect("the catalogue has this mistake");
        let text = mistake.text(language);
        let numbers: Vec<String> = mistake.hints.iter().map(usize::to_string).collect();
        match (language, numbers.len()) {
            // The hints of another part are on another page.
            _ if numbers.is_empty() || mistake.part != symptom.part => text.to_owned(),
            (Language::English, 1) => format!("{text} (hint {})", numbers[0]),
            (Language::English, _) => format!("{text} (hints {})", numbers.join(" and ")),
            (Language::Chinese, _) => format!("{text}（提示 {}）", numbers.join(" 和 ")),
        }
    });
    let causes: Vec<String> = causes.map(|cause| format!("• {cause}")).collect();
    format!("| {} | {} |\n", symptom.text(language), causes.join("<br>"))
}

#[test]
fn the_guide_has_the_tables_of_the_catalogue() {
    Edition::all(root()).expect("valid tables").iter().for_each(check_own_pages);
}

fn check_own_pages(edition: &Edition) {
    let catalogue = Catalogue::of(edition);
    let parts = edition.course.parts.iter();
    for part in parts.filter(|part| !part.is_beyond() && !edition.shares(part)) {
        for language in Language::ALL {
            let page = edition.page_of(part, language.choose("docs", "docs/zh"));
            let path = root().join(page.expect("each part has a page"));
            let text = fs::read_to_string(&path).expect("a page");
            let (before, section) = text.split_once(SECTION).expect("a section on mistakes");
            let (_, after) = section.split_once("\n\n").expect("text after the table");
            let table = table(&catalogue, &part.name, language);
            let wanted = format!("{before}{SECTION}{table}\n{after}");
            if env::var_os("REWRITE").is_some() {
                fs::write(&path, wanted).expect("the page can be written");
            } else {
                let command = "REWRITE=1 cargo test -p explain --test tables";
                assert!(text == wanted, "{} is outdated: run `{command}`", path.display());
            }
        }
    }
}
