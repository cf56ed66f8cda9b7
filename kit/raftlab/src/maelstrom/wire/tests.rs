//! Parses the example messages from Maelstrom's documentation.

use super::*;
use serde_json::json;

fn read(message: Value) -> Message {
    serde_json::from_value(message).unwrap()
}

#[test]
fn requests_are_read() {
    let init = read(json!({"src": "c0", "dest": "n3", "body": {
        "type": "init", "msg_id": 1, "node_id": "n3", "node_ids": ["n1", "n2", "n3"]
    }}));
    let content = Payload::Init {
        node_id: "n3".into(),
        node_ids: ["n1", "n2", "n3"].map(String::from).into(),
    };
    assert_eq!(init.body, Body { content, msg_id: Some(1), in_reply_to: None });
    let cas = read(json!({"id": 7, "src": "c1", "dest": "n1", "body": {
        "type": "cas", "key": 0, "from": 1, "to": 2, "msg_id": 3
    }}));
    let (key, from, to) = (json!(0), json!(1), json!(2));
    assert_eq!(cas.body.content, Payload::Cas { key, from, to, create_if_not_exists: false });
    let other = read(json!({"src": "c1", "dest": "n1", "body": {"type": "echo", "echo": "x"}}));
    assert_eq!(other.body.content, Payload::Unknown);
}

#[test]
fn replies_are_written() {
    let content = Payload::Error { code: code::PRECONDITION_FAILED, text: "no".into() };
    let body = Body { content, msg_id: None, in_reply_to: Some(3) };
    assert_eq!(
        serde_json::to_value(&body).unwrap(),
        json!({"type": "error", "code": 22, "text": "no", "in_reply_to": 3})
    );
}
