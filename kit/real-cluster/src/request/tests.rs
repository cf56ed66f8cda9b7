//! Typed requests, and the words for their outcomes.

use super::{Outcome, Request};
use crate::service;

/// Tries every line of up to five of these words.
#[test]
fn a_service_gets_only_requests_that_it_takes() {
    let words = ["get", "put", "append", "", "7", "-1", "18446744073709551616", "键"];
    let mut lines = vec![Vec::new()];
    let mut accepted = 0;
    while let Some(line) = lines.pop() {
        for &service in service::ALL {
            let Ok(request) = Request::parse(&line, service) else { continue };
            accepted += 1;
            assert_eq!(request.key(), line[1]);
            match request {
                Request::Get { .. } => assert_eq!(line.len(), 2),
                Request::Append { .. } => assert!(!service.has_versions()),
                Request::Put { version, .. } => {
                    assert_eq!(version, service.has_versions().then_some(7));
                }
            }
        }
        if line.len() < 5 {
            lines.extend(words.map(|word| [&line[..], &[word]].concat()));
        }
    }
    // Two kinds of gets, and three kinds of writes.
    assert_eq!(accepted, 2 * words.len() + 3 * words.len().pow(2));
}

#[test]
fn a_put_in_doubt_is_neither_done_nor_refused() {
    let put = Request::Put { key: "x".into(), value: "a".into(), version: Some(4) };
    assert_eq!(put.describe(&Outcome::Done), "done: x has version 5");
    assert!(put.describe(&Outcome::OtherVersion).starts_with("refused: "));
    assert!(put.describe(&Outcome::Maybe).starts_with("maybe: "));
}
