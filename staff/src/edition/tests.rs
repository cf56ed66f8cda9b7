use super::*;
use crate::handout::tree::Tree;
use crate::sample::Folder;
use course::Course;

fn tree_of(files: &[(&str, &str)]) -> Tree {
    files.iter().map(|(path, text)| (path.into(), (*text).into())).collect()
}

fn derive(edits: &str) -> Result<Tree, String> {
    let recipe = "left_out = ['old', 'edition']\nleft_out_patches = ['Part: 4B']\n\
                  unchanged = ['plain']\n[names]\nparts = { 2A = '3A' }";
    let files = [
        ("docs/2a-vote.md", "2A, one two three, 2A"),
        ("old/lib.rs", ""),
        ("plain/lib.rs", "2A"),
        ("zoo/gone.patch", "What: a bug\nPart: 4B\n"),
        ("tests/course.toml", "[[part]]\nname = \"2A\"\nx = 1\n\n[[part]]\nname = \"2B\"\n"),
        ("edition/edition.toml", recipe),
        ("edition/edits/all.toml", edits),
        ("edition/docs/2a-server.md", "2A"),
        ("edition/tests/course.toml", "[[part]]\nsame_as = \"2A\"\n"),
    ];
    let folder = Folder::with(&[]);
    files.iter().for_each(|(path, text)| folder.write(path, text));
    Recipe::read(&folder.at("edition"))?.apply(&folder.at(""))
}

#[test]
fn an_edition_renames_and_edits_our_files_but_not_its_own() {
    let derived = derive("[['docs/2a-vote.md']]\nfind = 'one'\nuntil = ' three'\nput = '2A'");
    let expected = [
        ("docs/2a-server.md", "2A"),
        ("docs/3a-vote.md", "3A, 2A three, 3A"),
        ("plain/lib.rs", "2A"),
        ("tests/course.toml", "[[part]]\nname = \"3A\"\nx = 1\n"),
    ];
    assert_eq!(derived, Ok(tree_of(&expected)));
}

#[test]
fn an_edit_that_no_longer_fits_is_named() {
    let edit = |find: &str| format!("[['docs/2a-vote.md']]\nfind = '{find}'\nput = ''\n");
    for (edits, problem) in [
        (edit("four"), "that text is missing"),
        (edit("2A"), "that text occurs twice"),
        (edit("one") + "until = 'four'", "its `until` is missing"),
        (edit("one two") + &edit("two three"), "overlaps another"),
        (edit("one").replace("2a-vote", "none"), "docs/none.md, which it does not have"),
    ] {
        let error = derive(&edits).expect_err(problem);
        assert!(error.contains(problem), "{error}");
    }
}

#[test]
fn what_others_write_into_the_tree_is_never_lost() {
    let folder = Folder::with(&["kept.txt"]);
    let update = |files: &[(&str, &str)]| written::update(&folder.at(""), &tree_of(files));
    let text = |name: &str| fs::read_to_string(folder.at(name)).unwrap_or_default();
    assert_eq!(update(&[("a", "1"), ("b", "1"), ("c", "1")]), Ok(Vec::new()));
    fs::write(folder.at("a"), "mine").expect("writable");
    assert_eq!(update(&[("a", "1"), ("b", "2")]), Ok(vec![PathBuf::from("a")]));
    assert_eq!(["a", "b", "c", "kept.txt"].map(text), ["mine", "2", "", "kept.txt"]);
    let error = update(&[("a", "2"), ("b", "2")]).expect_err("a conflict");
    assert!(error.contains("have both changed") && text("a") == "mine", "{error}");
    assert_eq!(update(&[("a", "mine"), ("b", "2")]), Ok(Vec::new()));
}

#[test]
fn an_unknown_edition_lists_the_editions() {
    let expected = "there is no edition \"2025\"; the editions are 2023 (the default), 2026";
    assert_eq!(check_name("2025"), Err(expected.to_owned()));
    assert!(check_name("../editions/2026").is_err());
}

/// This finds an edit that a change of this tree has outdated, without building anything.
#[test]
fn each_edition_has_a_page_for_each_part_and_names_no_other_crates() {
    for name in other_editions() {
        let recipe = Recipe::read(&root().join(FOLDER).join(&name)).expect("a valid recipe");
        let tree = recipe.apply(&root()).unwrap_or_else(|problem| panic!("{problem}"));
        let course: Course = toml::from_slice(&tree[Path::new("tests/course.toml")]).expect(&name);
        for part in course.parts.iter().filter(|part| !part.is_beyond()) {
            assert!([0, 100].contains(&part.points()), "{} has {}", part.name, part.points());
            for folder in ["docs", "docs/zh"] {
                let start = format!("{folder}/{}-", part.name.to_lowercase());
                let page = tree.iter().find(|(path, _)| path.to_string_lossy().starts_with(&start));
                let page = String::from_utf8_lossy(page.expect(&start).1);
                let missing = part.tests.iter().find(|test| !page.contains(&test.name));
                assert!(missing.is_none(), "{start} lacks {missing:?}");
            }
        }
        for (edition, crates) in OWN_CRATES {
            let has = |name: &&str| tree.contains_key(&Path::new(name).join("Cargo.toml"));
            assert!(crates.iter().all(|it| has(it) == (edition == name)), "{edition} in {name}");
        }
    }
}
