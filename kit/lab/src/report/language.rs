//! The language of the screen and of pictures. Output for programs is always in English.

use explain::Language;
use std::env;

/// Returns the language of the user's locale. The runner's own unit tests expect English.
pub(crate) fn language_of_user() -> Language {
    let mut locales = ["LC_ALL", "LC_MESSAGES", "LANG"].into_iter().flat_map(env::var);
    match locales.find(|locale| !locale.is_empty()) {
        _ if cfg!(test) => Language::English,
        Some(locale) if locale.starts_with("zh") => Language::Chinese,
        None if labos::terminal::is_chinese_by_default() => Language::Chinese,
        _ => Language::English,
    }
}

/// Formats an English or a Chinese text, in the language of the user.
macro_rules! say {
    ($english:literal, $chinese:literal) => {
        match $crate::report::language::language_of_user() {
            explain::Language::English => format!($english),
            explain::Language::Chinese => format!($chinese),
        }
    };
}

pub(crate) use say;
