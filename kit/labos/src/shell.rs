//! Writes commands that the user can copy, and reads paths as the user's shell would.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
pub use unix::*;
#[cfg(windows)]
pub use windows::*;

/// Whether no shell gives a meaning to any character of a word.
fn is_plain(word: &str) -> bool {
    !word.is_empty() && word.chars().all(|it| it.is_alphanumeric() || "/._-+,:=".contains(it))
}

#[test]
fn quoted_words_are_read_back() {
    let words = ["a-b/c.d=1", "two words", "it's", r"C:\实验 (1)\a"];
    assert_eq!(quoted(words[0]), words[0]);
    assert_eq!(expanded(words.map(quoted).join(" ").as_ref()).expect("valid"), words);
}

#[test]
fn a_star_stands_for_any_text_in_a_name() {
    let folder = crate::files::tests::Folder::new("star");
    for name in ["stress-2.json", "stress-1.json", "stress-1.txt", "hunt.json"] {
        folder.write(name, "");
    }
    let pattern = format!("{}/stress*.json", quoted(&folder.0.to_string_lossy()));
    let expected = ["stress-1.json", "stress-2.json"].map(|name| folder.0.join(name));
    assert_eq!(expanded(pattern.as_ref()).expect("valid"), expected);
}
