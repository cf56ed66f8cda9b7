//! Offers what a learner can do with a part that passes: its experiments, and a lesson on threads.

use super::{paragraph, path_of_page, ways};
use crate::language::{language_of_user, say};
use crate::progress::Progress;
use course::{Course, MAKE, Part, PartKey, root};

pub fn lessons(course: &Course, part: &Part) -> String {
    // A bare crate has neither the unit tests of the steps nor given threads.
    let is_guided = root().join(part.student_crate()).join("src/steps.rs").exists();
    let threads = lesson_on_threads(course, part, is_guided).map(|what| paragraph("also", &what));
    threads.unwrap_or_default() + &experiments(course, part) + &own_mistakes(course, part)
}

/// Offers those scenarios of a part that the learner's failed step tests have named.
fn own_mistakes(course: &Course, part: &Part) -> String {
    let mistakes = Progress::kept().scenarios_of_mistakes;
    let mut offers = Vec::new();
    for film in course.examples(part).iter().flat_map(|films| &films.tests) {
        if let Some((name, number)) = mistakes.get(&film.name) {
            let command = format!("{MAKE} picture TEST={} SEED=0", film.name);
            offers.push((command, say!("{name}, step {number}", "{name} 第 {number} 步")));
        }
    }
    if offers.is_empty() {
        return String::new();
    }
    let what = say!(
        "optional: each scenario below is about a rule whose test failed for you earlier. Take \
         the rule out to see the harm, and then put it back",
        "可选：下面每个场景都对应一条你先前没有通过测试的规则。去掉那条规则看看后果，然后再改回来"
    );
    let rows = offers.iter().map(|(command, step)| (command.as_str(), step.as_str()));
    paragraph("also", &what) + &ways(&Vec::from_iter(rows))
}

fn lesson_on_threads(course: &Course, part: &Part, is_guided: bool) -> Option<String> {
    let docs = language_of_user().choose("docs", "docs/zh");
    if part.key == PartKey::REPLICATION {
        let page = format!("{docs}/locking-and-threads.md");
        return Some(say!(
            "before the next part, catch a race with {page}",
            "做下一部分之前，请先抓一次竞争：{page}"
        ));
    }
    let page = format!("{docs}/your-own-threads.md");
    let raft_lab = course.part(&PartKey::REPLICATION)?.group();
    let last = course.parts_named(raft_lab).pop()?;
    (part.key == last.key && is_guided).then(|| {
        say!("optional: write the threads yourself, with {page}", "可选：自己来写线程，见 {page}")
    })
}

/// Offers the experiments of a part, and one of its films if it has any.
fn experiments(course: &Course, part: &Part) -> String {
    let page = path_of_page(part);
    let what = say!(
        "optional: see what the rules prevent, with \"Break it\" in {page}",
        "可选：看看这些规则防止了什么，见 {page} 的“故意改错”"
    );
    let films = course.examples(part).map_or(&[][..], |films| &films.tests);
    let of_paper = films.iter().find(|film| film.name.starts_with("paper-"));
    let Some(film) = of_paper.or(films.first()) else {
        return paragraph("also", &what);
    };
    let command = format!("{MAKE} picture TEST={}", film.name);
    paragraph("also", &what)
        + &ways(&[(&command, &say!("draws a run of your code", "画出你的代码的一次运行"))])
}

#[test]
fn each_edition_offers_the_lessons_on_threads() {
    let mut offers = Vec::new();
    for edition in course::Edition::all(root()).unwrap() {
        for part in crate::select::parts_of(&edition.course) {
            let offer_if = |is_guided| lesson_on_threads(&edition.course, part, is_guided);
            let Some(offer) = offer_if(true) else { continue };
            let (_, page) = offer.rsplit_once('/').unwrap();
            let trees = if offer_if(false).is_some() { "all" } else { "guided" };
            offers.push(format!("{} {} {trees} {page}", edition.name(), part.name));
        }
    }
    let expected = [
        "2023 2B all locking-and-threads.md",
        "2023 2D guided your-own-threads.md",
        "2026 3B all locking-and-threads.md",
        "2026 3D guided your-own-threads.md",
    ];
    assert_eq!(offers, expected);
}
