//! Reads the contents of a student's message, and shortens them to a line or two.

/// How a stored configuration begins in the contents of a message.
const CONFIGURATION: &str = r#""{\"number\":"#;

/// The number of characters from which inner values are left out, and that at which all ends.
const WANTED_CHARS: usize = 48;
const MAX_CHARS: usize = 96;

const STRING_CHARS: usize = 12;

/// Brackets that are nested deeper are always left out.
const MAX_DEPTH: usize = 5;

/// Returns the number of a stored configuration in the contents of a message.
pub(super) fn configuration_in(contents: &str) -> Option<usize> {
    leading_number(contents.split_once(CONFIGURATION)?.1)
}

pub(super) fn has_configuration(contents: &str) -> bool {
    configuration_in(contents).is_some()
}

/// `shard` is left out, because the story is about it.
pub(super) fn shortened(text: &str, shard: Option<usize>) -> String {
    let mut text = with_configuration_named(text).unwrap_or_else(|| text.to_owned());
    if let Some(shard) = shard {
        text = text.replacen(&format!(" shard: {shard},"), "", 1);
    }
    let text =
        text.replace(": { ", ": {").replace(" { ", "{").replace("{ ", "{").replace(" }", "}");
    let mut shorter = (2..=MAX_DEPTH).rev().map(|depth| up_to_depth(&text, depth));
    let text = shorter.find(|it| it.len() <= WANTED_CHARS).unwrap_or_else(|| up_to_depth(&text, 2));
    let start = cut(&text, MAX_CHARS);
    match start.rsplit_once(", ").filter(|_| start != text) {
        Some((fields, _)) => format!("{fields}, .."),
        None => start,
    }
}

pub(super) fn cut(text: &str, characters: usize) -> String {
    match text.char_indices().nth(characters) {
        Some((end, _)) => format!("{}..", &text[..end]),
        None => text.to_owned(),
    }
}

fn with_configuration_named(text: &str) -> Option<String> {
    let number = configuration_in(text)?;
    let (before, rest) = text.split_once(CONFIGURATION)?;
    let (_, after) = rest.split_once(" bytes)")?;
    Some(format!("{before}<config {number}>{after}"))
}

/// Cuts long strings and numbers, and replaces what is inside more brackets than this with two
/// dots. Brackets that open together count as one.
fn up_to_depth(text: &str, limit: usize) -> String {
    let mut kept = String::new();
    let mut depths: Vec<usize> = Vec::new();
    let mut rest = text;
    let mut has_opened = false;
    while let Some(first) = rest.chars().next() {
        let quoted = (first == '"').then(|| string_at(rest)).flatten();
        let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
        let (piece, after) = rest.split_at(quoted.map_or(digits.max(first.len_utf8()), str::len));
        depths.pop_if(|_| ")]}".contains(first));
        let depth = depths.last().copied().unwrap_or(0);
        if depth > limit {
            kept += if kept.ends_with("..") { "" } else { ".." };
        } else if digits > STRING_CHARS {
            kept += &cut(piece, 4);
        } else if piece.chars().count() > STRING_CHARS + 3 {
            kept += &(cut(piece, STRING_CHARS) + "\"");
        } else {
            kept += piece;
        }
        let opens = "([{".contains(first);
        depths.extend(opens.then_some(depth + usize::from(!has_opened)));
        has_opened = opens;
        rest = after;
    }
    kept
}

/// Returns the string with which a text begins, with its quotes.
fn string_at(text: &str) -> Option<&str> {
    let mut is_escaped = false;
    let length = text[1..].find(|character| {
        let ends = character == '"' && !is_escaped;
        is_escaped = character == '\\' && !is_escaped;
        ends
    })?;
    Some(&text[..length + 2])
}

/// Returns the words of a text that are numbers.
pub(super) fn numbers(text: &str) -> impl Iterator<Item = usize> {
    text.split(|character: char| !character.is_alphanumeric()).filter_map(|word| word.parse().ok())
}

fn leading_number(text: &str) -> Option<usize> {
    text.split(|character: char| !character.is_ascii_digit()).next()?.parse().ok()
}

/// Whether a student's request may be about this shard. A field that is named after shards decides.
/// Without one, any number in the request may be the shard's.
pub(super) fn may_concern_shard(request: &str, shard: usize) -> bool {
    let fields = request.split(": ").zip(request.split(": ").skip(1));
    let mut named = fields
        .filter(|(before, _)| before.rsplit(' ').next().is_some_and(|name| name.contains("shard")));
    match named.find_map(|(_, value)| leading_number(value)) {
        Some(number) => number == shard,
        None => numbers(request).any(|number| number == shard),
    }
}

#[test]
fn only_whole_names_and_numbers_count() {
    for (request, concerns) in [
        ("Freeze { shard_id: 3, number: 7 }", true),
        ("Freeze { number: 3, shard: 30 }", false),
        ("Pull { shards: [1, 3] }", true),
        ("Freeze(3, 7)", true),
        ("Install(4, {\"k3\": 13})", false),
    ] {
        assert_eq!(may_concern_shard(request, 3), concerns, "{request}");
    }
}
