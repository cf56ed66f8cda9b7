//! Suggests missing imports that the compiler cannot find in the stand-ins for `std` and `rand`.

use serde_json::Value;

/// The compiler's codes for a name that it cannot find.
const UNKNOWN_NAME_CODES: [&str; 6] = ["E0405", "E0412", "E0422", "E0423", "E0425", "E0433"];

/// The modules that the stand-ins define themselves, with their common items.
const MODULES: [(&str, &str); 9] = [
    ("rand", "random random_bool random_range"),
    ("std", "thread"),
    ("std::collections", "BTreeMap BTreeSet BinaryHeap HashMap HashSet VecDeque"),
    ("std::hash", "DefaultHasher Hash Hasher RandomState"),
    ("std::sync", "Arc Barrier Condvar LazyLock Mutex MutexGuard Once OnceLock RwLock Weak mpsc"),
    ("std::sync::atomic", "AtomicBool AtomicI32 AtomicI64 AtomicU32 AtomicU64 AtomicUsize"),
    ("std::sync::mpsc", "Receiver RecvTimeoutError Sender SyncSender channel sync_channel"),
    ("std::thread", "JoinHandle sleep spawn yield_now"),
    ("std::time", "Duration Instant SystemTime UNIX_EPOCH"),
];

/// Returns a line for each import that these errors of the compiler may lack.
pub(crate) fn advice(errors: &[Value]) -> String {
    let mut text = String::new();
    for line in errors.iter().filter_map(|error| advice_on(&error["message"])) {
        if !text.contains(&line) {
            text += &line;
        }
    }
    text
}

fn advice_on(error: &Value) -> Option<String> {
    error["code"]["code"].as_str().filter(|code| UNKNOWN_NAME_CODES.contains(code))?;
    let name = error["message"].as_str()?.split('`').nth(1)?;
    let (module, _) = MODULES.iter().find(|(_, items)| items.split(' ').any(|it| it == name))?;
    let place = error["spans"].as_array()?.iter().find(|span| span["is_primary"] == true)?;
    Some(format!("\n  {} may need: use {module}::{name};", place["file_name"].as_str()?))
}

#[test]
fn each_unknown_name_of_std_gets_one_line() {
    let error = |code: &str, name: &str| {
        serde_json::json!({ "message": { "code": { "code": code },
            "message": format!("cannot find type `{name}` in this scope"),
            "spans": [{ "is_primary": true, "file_name": "a.rs" }] } })
    };
    let errors = [("E0433", "Arc"), ("E0425", "Arc"), ("E0425", "Term"), ("E0308", "Instant")];
    let errors = errors.map(|(code, name)| error(code, name));
    assert_eq!(advice(&errors), "\n  a.rs may need: use std::sync::Arc;");
}
