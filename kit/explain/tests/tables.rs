//! The tables of mistakes in the guide are those of the catalogue.
//! `REWRITE=1 cargo test -p explain --test tables` rewrites them.

use course::Course;
use explain::Language;
use explain::catalogue::{Catalogue, Symptom};
use std::path::{Path, PathBuf};
use std::{env, fs};

const SECTION: &str = "<!-- mistakes -->\n\n";

fn table(part: &str, language: Language) -> String {
    let heading =
        language.choose("| what you see | possible causes |", "| 你看到的 | 可能的原因 |");
    let rows = Catalogue::get().symptoms_of(part).map(|symptom| row(symptom, language));
    format!("{heading}\n|---|---|\n{}", rows.collect::<String>())
}

fn row(symptom: &Symptom, language: Language) -> String {
    let causes = symptom.mistakes.iter().map(|id| {
        let mistake = Catalogue::get().mistake(id).expect("the catalogue has this mistake");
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

fn page(part: &str, language: Language) -> PathBuf {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
    let beginning = format!("{}-", part.to_lowercase());
    let folder = fs::read_dir(root.join(language.choose("docs", "docs/zh"))).expect("the guide");
    let mut pages = folder.flatten();
    let page = pages.find(|page| page.file_name().to_string_lossy().starts_with(&beginning));
    page.expect("each part has a page").path()
}

#[test]
fn the_guide_has_the_tables_of_the_catalogue() {
    for part in Course::load().parts.iter().filter(|part| !part.is_beyond()) {
        for language in Language::ALL {
            let path = page(&part.name, language);
            let text = fs::read_to_string(&path).expect("a page");
            let (before, section) = text.split_once(SECTION).expect("a section on mistakes");
            let (_, after) = section.split_once("\n\n").expect("text after the table");
            let wanted = format!("{before}{SECTION}{}\n{after}", table(&part.name, language));
            if env::var_os("REWRITE").is_some() {
                fs::write(&path, wanted).expect("the page can be written");
            } else {
                let command = "REWRITE=1 cargo test -p explain --test tables";
                assert!(text == wanted, "{} is outdated: run `{command}`", path.display());
            }
        }
    }
}
