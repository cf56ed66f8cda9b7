//! The first line of a trait implementation, in a form that does not depend on how it was written.

use std::collections::BTreeSet;

#[derive(Debug, PartialEq)]
pub struct ImplHeader {
    /// The trait, such as `From<_>`. If it is not implemented for the page's type itself, the name
    /// says for what: `IntoIterator for &Self`.
    pub name: String,
    /// The conditions on type parameters, such as `T: Send` and `T: Sized`.
    pub bounds: BTreeSet<String>,
}

impl ImplHeader {
    /// Parses a header on the page of the type `own`. Returns `None` unless it implements a trait.
    pub fn parse_trait_impl(code: &str, own: &str) -> Option<ImplHeader> {
        let (generics, rest) = split_generics(code.strip_prefix("impl")?);
        let (head, clauses) = rest.split_once(" where").unwrap_or((rest, ""));
        let (name, target) = head.split_once(" for ").filter(|(name, _)| !name.contains('!'))?;
        let declared =
            split_top_level(generics, ',').into_iter().filter(|it| !it.starts_with('\''));
        let parameters: Vec<_> = declared.map(|it| it.split(':').next().unwrap_or(it)).collect();
        let [name, target] = [name, target].map(|it| normalize_type(it, own, &parameters));
        let name = if target == "Self" { name } else { format!("{name} for {target}") };
        Some(ImplHeader {
            name,
            bounds: parse_bounds(&parameters, &format!("{generics},{clauses}")),
        })
    }
}

/// Splits `<generics> rest`. The generics are optional.
fn split_generics(code: &str) -> (&str, &str) {
    let Some(inside) = code.strip_prefix('<') else { return ("", code) };
    let end = top_level_positions(inside, '>').next().unwrap_or(inside.len());
    (&inside[..end], inside.get(end + 1..).unwrap_or_default())
}

/// Returns the positions of `wanted` outside all brackets.
fn top_level_positions(code: &str, wanted: char) -> impl Iterator<Item = usize> {
    let mut depth = 0;
    code.char_indices().filter_map(move |(at, character)| {
        let is_arrow = code[..at].ends_with('-');
        let is_found = depth == 0 && character == wanted && !is_arrow;
        depth += i32::from("<([".contains(character));
        depth -= i32::from(">)]".contains(character) && !is_arrow);
        is_found.then_some(at)
    })
}

fn split_top_level(code: &str, separator: char) -> Vec<&str> {
    let (mut parts, mut start) = (Vec::new(), 0);
    for end in top_level_positions(code, separator).chain([code.len()]) {
        parts.push(code[start..end].trim());
        start = end + 1;
    }
    parts.into_iter().filter(|part| !part.is_empty()).collect()
}

/// Drops lifetimes, and writes `_` for each parameter and `Self` for the page's type.
fn normalize_type(mut code: &str, own: &str, parameters: &[&str]) -> String {
    let mut plain = String::new();
    while let Some(first) = code.chars().next() {
        let is_of_word = |character: char| character.is_alphanumeric() || "_'".contains(character);
        let length = code.find(|character| !is_of_word(character)).unwrap_or(code.len());
        let (word, rest) = code.split_at(length.max(first.len_utf8()));
        let is_parameter = |it: &&str| it.trim_start_matches("const ") == word;
        let (word, rest) = match word {
            _ if first == '\'' => ("", rest.trim_start_matches([',', ' '])),
            _ if word == own => ("Self", split_generics(rest).1),
            _ if parameters.iter().any(is_parameter) => ("_", rest),
            _ => (word, rest),
        };
        plain += word;
        code = rest;
    }
    plain.trim().to_owned()
}

fn parse_bounds(parameters: &[&str], clauses: &str) -> BTreeSet<String> {
    let types = parameters.iter().filter(|it| !it.starts_with("const "));
    let mut bounds: BTreeSet<_> = types.map(|name| format!("{name}: Sized")).collect();
    let clauses =
        split_top_level(clauses, ',').into_iter().filter_map(|clause| clause.split_once(": "));
    for (name, traits) in clauses.filter(|(name, _)| !name.starts_with("const ")) {
        for bound in split_top_level(traits, '+').into_iter().filter(|it| !it.starts_with('\'')) {
            match bound {
                "?Sized" => bounds.remove(&format!("{name}: Sized")),
                _ => bounds.insert(format!("{name}: {bound}")),
            };
        }
    }
    // `Default` implies `Sized`, whatever the header says.
    let implied = bounds.iter().filter_map(|bound| bound.strip_suffix(": Default"));
    let implied: Vec<_> = implied.map(|name| format!("{name}: Sized")).collect();
    bounds.extend(implied);
    bounds
}

#[cfg(test)]
mod tests {
    use super::ImplHeader;

    fn parsed(code: &str) -> Option<ImplHeader> {
        ImplHeader::parse_trait_impl(code, "Map")
    }

    #[test]
    fn the_spelling_makes_no_difference() {
        let one = parsed("impl<'a, T: ?Sized + Send + 'a> Sync for Map<'a, T>").unwrap();
        assert_eq!((one.name.as_str(), one.bounds.len()), ("Sync", 1));
        assert_eq!(parsed("impl<T> Sync for Map<'_, T> where\n T: Send + ?Sized,"), Some(one));
    }

    #[test]
    fn arguments_and_references_tell_implementations_apart() {
        for (code, name) in [
            ("impl<K, const N: usize> From<[(K, u8); N]> for Map<K>", "From<[(_, u8); _]>"),
            ("impl<'a, K> IntoIterator for &'a mut Map<K>", "IntoIterator for &mut Self"),
            ("impl<F: Fn() -> u8> Sub<&Map<F>> for &Map<F>", "Sub<&Self> for &Self"),
        ] {
            assert_eq!(parsed(code).unwrap().name, name);
        }
    }

    #[test]
    fn negative_and_inherent_implementations_are_not_traits() {
        assert_eq!(parsed("impl<T> !Send for Map<T>"), None);
        assert_eq!(parsed("impl<T> Map<T>"), None);
    }
}
