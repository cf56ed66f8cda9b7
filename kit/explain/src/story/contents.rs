//! Reads the values in a student's message, and prints them in a line or less.

use parse::{Item, Value, parse};

mod parse;

/// How the text of a stored configuration begins.
const CONFIGURATION: &str = r#"{\"number\":"#;

/// The number of characters from which inner values are left out, and that at which all ends.
const WANTED_CHARS: usize = 44;
const MAX_CHARS: usize = 84;

pub(super) const STRING_CHARS: usize = 14;

/// A larger number is an id, of which the last digits are enough.
const MAX_WHOLE_NUMBER: u64 = 9_999_999;

/// Brackets that are nested deeper are always left out.
const MAX_DEPTH: usize = 4;

/// Returns the number of a stored configuration in a message.
pub(super) fn configuration_in(message: &str) -> Option<u64> {
    // A long run has many thousands of messages, and few are worth parsing.
    let message = message.contains(CONFIGURATION).then(|| parse(message))?;
    message.all().into_iter().find_map(Value::configuration)
}

/// Returns the number and the owners of a controller's `Config` in a message, if it shows them all.
pub(super) fn owners_in(message: &str) -> Option<(u64, Vec<u64>)> {
    parse(message).all().into_iter().find_map(|value| {
        let field = |name: &str| {
            let mut fields = value.items().iter();
            fields.find(|it| matches!(it.label, Some(Value::Word(own)) if own == name))
        };
        let owners = field("shards")?.value.items().iter().map(|owner| owner.value.number());
        Some((field("number")?.value.number()?, owners.collect::<Option<_>>()?))
    })
}

pub(super) fn numbers(message: &str) -> Vec<u64> {
    parse(message).all().into_iter().filter_map(Value::number).collect()
}

/// Whether a request may be about this shard. A field that is named after shards decides. Without
/// one, any number in the request may be the shard's.
pub(super) fn may_concern_shard(request: &str, shard: usize) -> bool {
    let request = parse(request);
    let values = request.all();
    in_field_of_shards(&values, shard)
        .unwrap_or_else(|| values.contains(&&Value::Number(shard as u64)))
}

/// Whether a field that is named after shards may contain this one.
pub(super) fn names_shard(request: &str, shard: usize) -> bool {
    in_field_of_shards(&parse(request).all(), shard) == Some(true)
}

/// Whether a request cannot name this shard, not even in a part that its description leaves out.
pub(super) fn excludes_shard(request: &str, shard: usize) -> bool {
    let request = parse(request);
    let values = request.all();
    let may_be_it =
        |value: &&Value| matches!(value, Value::Rest(_)) || value.number() == Some(shard as u64);
    !in_field_of_shards(&values, shard).unwrap_or_else(|| values.iter().any(may_be_it))
}

/// Returns `None` if no field with numbers is named after shards.
fn in_field_of_shards(values: &[&Value<'_>], shard: usize) -> Option<bool> {
    let shard = Value::Number(shard as u64);
    let fields = values.iter().flat_map(|value| value.items());
    fields.filter(|field| field.is_named_after_shards()).find_map(|field| {
        let mut listed = vec![&field.value];
        listed.extend(field.value.items().iter().map(Item::key));
        let is_cut = listed.iter().any(|value| matches!(value, Value::Rest(_)));
        let has_numbers = listed.iter().any(|value| value.number().is_some());
        has_numbers.then(|| is_cut || listed.contains(&&shard))
    })
}

/// Prints a message without the fields that contain one of the `known` words or strings.
pub(super) fn shortened(message: &str, known: &[&str]) -> String {
    let message = parse(message);
    let whole = message.print(MAX_DEPTH, known);
    if whole.len() <= WANTED_CHARS {
        return whole;
    }
    let message = message.without_stores();
    let mut texts = (2..=MAX_DEPTH).rev().map(|depth| message.print(depth, known));
    let text = texts.find(|text| text.len() <= WANTED_CHARS);
    let text = text.unwrap_or_else(|| message.print(2, known));
    if text.len() <= MAX_CHARS { text } else { cut(&message.print(1, known), MAX_CHARS) }
}

pub(super) fn cut(text: &str, characters: usize) -> String {
    match text.char_indices().nth(characters) {
        Some((end, _)) => format!("{}..", &text[..end]),
        None => text.to_owned(),
    }
}

impl<'t> Value<'t> {
    fn items(&self) -> &[Item<'t>] {
        if let Value::Compound { items, .. } = self { items } else { &[] }
    }

    /// Returns this value, and all values inside it.
    fn all(&self) -> Vec<&Value<'t>> {
        let mut all = vec![self];
        for item in self.items() {
            all.extend(&item.label);
            all.extend(item.value.all());
        }
        all
    }

    fn needs_no_label(&self) -> bool {
        match self {
            Value::Keys(_) => true,
            Value::Word(name) | Value::Compound { name, .. } => {
                let is_general = ["None", "Some", "Ok", "Err"].contains(name);
                name.starts_with(char::is_uppercase) && !is_general
            }
            _ => false,
        }
    }

    fn number(&self) -> Option<u64> {
        if let Value::Number(number) = self { Some(*number) } else { None }
    }

    fn configuration(&self) -> Option<u64> {
        let Value::Text { start, .. } = self else { return None };
        start.strip_prefix(CONFIGURATION)?.split_once(',')?.0.parse().ok()
    }

    /// Replaces each map from strings, such as the keys of a shard, with its size.
    fn without_stores(self) -> Value<'t> {
        let Value::Compound { name, brackets, items } = self else { return self };
        if matches!(items.first(), Some(Item { label: Some(Value::Text { .. }), .. })) {
            let total = items.iter().find_map(|item| {
                let Value::Rest(rest) = item.value else { return None };
                rest.split(' ').find_map(|word| word.parse().ok())
            });
            return Value::Keys(total.unwrap_or(items.len()));
        }
        let shorten =
            |Item { label, value }: Item<'t>| Item { label, value: value.without_stores() };
        Value::Compound { name, brackets, items: items.into_iter().map(shorten).collect() }
    }

    fn print(&self, depth: usize, known: &[&str]) -> String {
        if let Some(number) = self.configuration() {
            return format!("<config {number}>");
        }
        match self {
            Value::Number(number @ ..=MAX_WHOLE_NUMBER) => number.to_string(),
            Value::Number(id) => format!("..{:04}", id % 10_000),
            Value::Text { bytes: Some(bytes), .. } => format!("<{bytes} bytes>"),
            Value::Text { start, .. } => format!("\"{}\"", cut(start, STRING_CHARS)),
            Value::Keys(1) => String::from("<1 key>"),
            Value::Keys(count) => format!("<{count} keys>"),
            Value::Word(word) | Value::Rest(word) => (*word).to_owned(),
            Value::Compound { name, brackets: [opening, closing], items } => {
                format!("{name}{opening}{}{closing}", print_items(items, depth, known))
            }
        }
    }
}

fn print_items(items: &[Item<'_>], depth: usize, known: &[&str]) -> String {
    let is_empty = items.is_empty();
    let items: Vec<&Item<'_>> = items.iter().filter(|item| !item.is_among(known)).collect();
    match items[..] {
        [] if is_empty => String::new(),
        [] => String::from(".."),
        _ if depth == 0 => String::from(".."),
        // A struct that is the only field needs no name and no brackets of its own.
        [Item { label: None | Some(Value::Word(_)), value }] if is_struct(value) => {
            print_items(value.items(), depth, known)
        }
        [only] => only.print(depth, known),
        // The names of fields say nothing without their contents.
        _ if depth == 1 && items.iter().all(|it| !it.value.items().is_empty()) => {
            String::from("..")
        }
        _ => items.iter().map(|item| item.print(depth - 1, known)).collect::<Vec<_>>().join(", "),
    }
}

fn is_struct(value: &Value<'_>) -> bool {
    let has_field = |item: &Item<'_>| matches!(item.label, Some(Value::Word(_)));
    matches!(value, Value::Compound { name: "", items, .. } if items.iter().any(has_field))
}

impl<'t> Item<'t> {
    fn is_named_after_shards(&self) -> bool {
        matches!(self.label, Some(Value::Word(name)) if name.contains("shard"))
    }

    /// Returns the key in a map, the first value of a tuple, or else the whole element.
    fn key(&self) -> &Value<'t> {
        let first = self.value.items().first().map(|item| &item.value);
        self.label.as_ref().or(first).unwrap_or(&self.value)
    }

    fn is_among(&self, known: &[&str]) -> bool {
        let (Value::Word(text) | Value::Text { start: text, bytes: None }) = self.value else {
            return false;
        };
        self.label.is_some() && known.contains(&text)
    }

    fn print(&self, depth: usize, known: &[&str]) -> String {
        let value = self.value.print(depth, known);
        match &self.label {
            // The size of a store and the name of a variant say more than the name of their field.
            Some(Value::Word(_)) if self.value.needs_no_label() => value,
            Some(label) => format!("{}: {value}", label.print(depth, known)),
            None => value,
        }
    }
}

#[test]
fn only_whole_names_and_numbers_count() {
    for (request, concerns) in [
        ("Freeze { shard_id: 3, number: 7 }", true),
        ("Freeze { number: 3, shard: 30 }", false),
        ("Pull { shards: [1, 3] }", true),
        ("Pull { number: 3, shards: [1, 2] }", false),
        ("Push { shards: {1: [], .. 4 in all} }", true),
        ("Freeze(3, 7)", true),
        ("Install(4, {\"shard: 3\": 13})", false),
    ] {
        assert_eq!(may_concern_shard(request, 3), concerns, "{request}");
    }
}

#[test]
fn a_request_loses_what_its_operation_says() {
    let request = r#"Write { id: { client: 123456789, seq: 5 }, op: Put, key: "k", value: "w" }"#;
    assert_eq!(shortened(request, &["Put", "k", "w"]), "Write{client: ..6789, seq: 5}");
    assert!(shortened(request, &["Put", "k", "v"]).ends_with(r#"value: "w"}"#));
}

#[test]
fn a_configuration_is_read_only_if_it_shows_all_owners() {
    let reply = |shards| format!("Done(Config({{ number: 5, shards: ({shards}), groups: {{}} }}))");
    assert_eq!(owners_in(&reply("100, 102")), Some((5, vec![100, 102])));
    assert_eq!(owners_in(&reply("100, .. 10 in all")), None);
}

#[test]
fn a_long_message_shows_only_the_size_of_a_store() {
    let store = r#"{ entries: {"k16": ("a value", 1), "k7": ("another one", 2), .. 3 in all} }"#;
    let request = format!("Move {{ shard: 1, step: Install({store}), last: None }}");
    assert_eq!(shortened(&request, &[]), "Move{shard: 1, Install(<3 keys>), last: None}");
}

#[test]
fn a_request_that_is_cut_short_may_name_any_shard() {
    assert!(excludes_shard("Install { shard: 4, keys: [1, .. 9 in all] }", 3));
    assert!(excludes_shard("Install(4, 7)", 3));
    assert!(!excludes_shard("Install([4, .. 9 in all], 7)", 3));
}
