//! Finds clients, keys and configurations in the texts of events. The file of events has no fields
//! for them, so all code that reads such a text is here.

/// Returns the key of an operation, with its quotes: the first quoted word.
pub fn key(text: &str) -> Option<&str> {
    let start = text.find('"')?;
    let mut is_escaped = false;
    let length = text[start + 1..].find(|character| {
        let ends = character == '"' && !is_escaped;
        is_escaped = character == '\\' && !is_escaped;
        ends
    })?;
    Some(&text[start..start + length + 2])
}

/// Returns the first client that a text names.
pub fn client(text: &str) -> Option<usize> {
    number_after(text, "client ")
}

/// Returns the first number that directly follows these words.
pub fn number_after(text: &str, words: &str) -> Option<usize> {
    text.split(words).skip(1).find_map(leading_number)
}

fn leading_number(text: &str) -> Option<usize> {
    text.split(|character: char| !character.is_ascii_digit()).next()?.parse().ok()
}

/// Reads `configuration 4 [1, 2, 1]`: the number, and the owner of each shard.
pub fn configuration(text: &str) -> Option<(usize, Vec<u64>)> {
    let number = number_after(text, "configuration ")?;
    let (owners, _) = text.split_once('[')?.1.split_once(']')?;
    Some((number, owners.split(", ").map(|owner| owner.parse().ok()).collect::<Option<_>>()?))
}

/// Whether a student's request may be about this shard. A field that is named after shards decides.
/// Without one, any number in the request may be the shard's.
pub fn may_concern_shard(request: &str, shard: usize) -> bool {
    let fields = request.split(": ").zip(request.split(": ").skip(1));
    let mut named = fields
        .filter(|(before, _)| before.rsplit(' ').next().is_some_and(|name| name.contains("shard")));
    match named.find_map(|(_, value)| leading_number(value)) {
        Some(number) => number == shard,
        None => request.split(|it: char| !it.is_alphanumeric()).any(|it| it.parse() == Ok(shard)),
    }
}

#[test]
fn only_whole_names_and_numbers_count() {
    assert_eq!(key(r#"put "a\"é" "b""#), Some(r#""a\"é""#));
    assert_eq!(key("get \"open"), None);
    assert_eq!(client("every client waits for client 12, not client 1"), Some(12));
    assert_eq!(configuration("change to configuration 4 [1, 2]"), Some((4, vec![1, 2])));
    assert_eq!(configuration("configuration 4 [a]"), None);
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
