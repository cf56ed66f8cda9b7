//! Offers what a learner can do with a part that passes: its experiments, a lesson on threads, and
//! a race to find.

use super::{line, paragraph, path_of_page, ways};
use crate::learner::progress::Progress;
use crate::report::language::{language_of_user, say};
use course::{Course, Edition, MAKE, Part, PartKey, Solutions, edition, root};

/// The debugging exercise whose bug is a race that the simulated graded tests find.
const HIDDEN_RACE: u32 = 302;

pub(crate) fn lessons(course: &Course, part: &Part) -> String {
    // A bare crate has neither the unit tests of the steps nor given threads.
    let is_guided = root().join(part.student_crate()).join("src/steps.rs").exists();
    let threads = lesson_on_threads(course, part, is_guided).map(|what| paragraph("also", &what));
    let may_see_reference = [Solutions::FILE, "staff"].iter().any(|it| root().join(it).exists());
    let race = hidden_race(edition(), part, may_see_reference);
    let offers = [threads, race, Some(experiments(course, part)), Some(own_mistakes(course, part))];
    offers.into_iter().flatten().collect()
}

/// Offers a debugging exercise. It contains our solution, so a class does not get this offer.
fn hidden_race(edition: &Edition, part: &Part, may_see_reference: bool) -> Option<String> {
    if !may_see_reference || !is_last_of_raft(&edition.course, part) {
        return None;
    }
    let page = format!("{}/debugging-by-seed.md", docs());
    let what = say!(
        "optional: find a race that is hidden in our Raft, with \"Find a race\" in {page}. Run \
         this in your clone of the kit:",
        "可选：找出藏在我们的 Raft 里的竞争，见 {page} 的“找出一个竞争”。请在工具包的克隆里运行："
    );
    Some(paragraph("also", &what) + &line("", &exercise_command(edition)))
}

fn exercise_command(edition: &Edition) -> String {
    format!("{MAKE} exercise BUG={HIDDEN_RACE} DIR=../hidden-race{}", edition.setting())
}

fn is_last_of_raft(course: &Course, part: &Part) -> bool {
    let raft_lab = course.part(&PartKey::REPLICATION).map(Part::group);
    let last = raft_lab.and_then(|lab| course.parts_named(lab).pop());
    last.is_some_and(|last| last.key == part.key)
}

fn docs() -> &'static str {
    language_of_user().choose("docs", "docs/zh")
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
    let docs = docs();
    if part.key == PartKey::REPLICATION {
        let page = format!("{docs}/locking-and-threads.md");
        return Some(say!(
            "before the next part, catch a race with {page}",
            "做下一部分之前，请先抓一次竞争：{page}"
        ));
    }
    let page = format!("{docs}/your-own-threads.md");
    (is_last_of_raft(course, part) && is_guided).then(|| {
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
        for part in crate::run::select::parts_of(&edition.course) {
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

#[test]
fn the_hidden_race_follows_raft_and_is_not_offered_to_a_class() {
    let read = |page| std::fs::read_to_string(root().join(page)).unwrap();
    let pages = ["docs/debugging-by-seed.md", "docs/zh/debugging-by-seed.md"].map(read);
    let mut offers = Vec::new();
    for edition in Edition::all(root()).unwrap() {
        let command = exercise_command(&edition);
        for part in crate::run::select::parts_of(&edition.course) {
            assert_eq!(hidden_race(&edition, part, false), None);
            let Some(offer) = hidden_race(&edition, part, true) else { continue };
            assert!(offer.ends_with(&format!(" {command}\n")), "{offer}");
            offers.push(format!("{} {}", edition.name(), part.name));
        }
        let (_, arguments) = command.split_once(" exercise").unwrap();
        assert!(pages.iter().all(|page| page.contains(&format!("exercise{arguments}`"))));
    }
    assert_eq!(offers, ["2023 2D", "2026 3D"]);
}
