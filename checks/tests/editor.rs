//! Opens the solved crates in rust-analyzer, as a student's editor does. It must find no errors.
//! For names from std, parking_lot and crossbeam-channel, it must show the lab's definitions.

#![forbid(unsafe_code)]

use course::root;
use serde_json::{Value, json};
use std::fs;
use std::io::{BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};

/// A name in an import of a student's file, and the file that the name comes from.
const NAMES: [(&str, &str, &str); 8] = [
    ("raft/src/raft.rs", "thread", "kit/plain/std/src/thread.rs"),
    ("raft/src/raft.rs", "Instant", "kit/labrt/src/time.rs"),
    ("raft/src/raft.rs", "Sender", "kit/labrt/src/channel/sender.rs"),
    ("raft/src/raft.rs", "Mutex", "kit/labrt/src/sync/mutex.rs"),
    ("rsm/src/server.rs", "Mutex", "kit/labrt/src/sync/mutex.rs"),
    ("kvraft/src/clerk.rs", "thread", "kit/plain/std/src/thread.rs"),
    ("shardctrler/src/clerk.rs", "thread", "kit/plain/std/src/thread.rs"),
    ("shardkv/src/leader.rs", "JoinHandle", "kit/plain/std/src/thread.rs"),
];

#[test]
fn rust_analyzer_finds_no_error_and_the_right_definitions() {
    if !checks::tools::has_rust_analyzer() {
        println!(
            "NOTICE: rust-analyzer or rust-src is missing, so this does not test what editors show."
        );
        return;
    }
    let mut editor = Editor::start();
    for (file, name, home) in NAMES {
        let text = editor.open(file);
        let errors = editor.errors(file);
        assert!(errors.is_empty(), "{file}: {errors:#?}");
        let (line, column) = import_of(&text, name);
        let found = editor.ask(
            "textDocument/definition",
            json!({
                "textDocument": { "uri": uri(file) },
                "position": { "line": line, "character": column },
            }),
        );
        let found = found.to_string();
        assert!(found.contains(home), "{name} in {file} should lead to {home}, not to {found}");
    }
}

fn uri(file: &str) -> String {
    format!("file://{}", root().join(file).display())
}

/// Returns the line and column of a name in the imports.
fn import_of(text: &str, name: &str) -> (usize, usize) {
    let found = text.lines().enumerate().find_map(|(number, line)| {
        let column = line.starts_with("use ").then(|| line.rfind(name))??;
        Some((number, column))
    });
    found.expect("the file imports this name")
}

/// A running rust-analyzer, and the connection that an editor has to it.
struct Editor {
    server: Child,
    to: ChildStdin,
    from: BufReader<ChildStdout>,
    asked: u64,
}

impl Editor {
    /// Starts rust-analyzer, and waits until it has read the workspace.
    fn start() -> Editor {
        let mut command = Command::new("rust-analyzer");
        command.current_dir(root()).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut server = command.stderr(Stdio::null()).spawn().expect("cannot start rust-analyzer");
        let to = server.stdin.take().expect("piped");
        let from = BufReader::new(server.stdout.take().expect("piped"));
        let mut editor = Editor { server, to, from, asked: 0 };
        editor.ask(
            "initialize",
            json!({
                "processId": null,
                "rootUri": uri(""),
                "capabilities": {
                    "experimental": { "serverStatusNotification": true },
                    "textDocument": { "diagnostic": {} },
                },
                "initializationOptions": {
                    "checkOnSave": false,
                    "cachePriming": { "enable": false },
                    // Without these settings, a name that does not exist is not an error.
                    "diagnostics": { "experimental": { "enable": true } },
                },
            }),
        );
        editor.tell("initialized", json!({}));
        while editor.hear()["params"]["quiescent"] != true {}
        editor
    }

    fn open(&mut self, file: &str) -> String {
        let text = fs::read_to_string(root().join(file)).expect("the source is readable");
        let document =
            json!({ "uri": uri(file), "languageId": "rust", "version": 1, "text": text });
        self.tell("textDocument/didOpen", json!({ "textDocument": document }));
        text
    }

    /// Returns the errors that the editor would show in a file.
    fn errors(&mut self, file: &str) -> Vec<Value> {
        let document = json!({ "textDocument": { "uri": uri(file) } });
        let mut report = self.ask("textDocument/diagnostic", document);
        let items = report["items"].as_array_mut().map(std::mem::take).unwrap_or_default();
        items.into_iter().filter(|item| item["severity"] == 1).collect()
    }

    /// Sends a request and waits for its answer.
    fn ask(&mut self, method: &str, params: Value) -> Value {
        self.asked += 1;
        let id = self.asked;
        self.send(&json!({ "jsonrpc": "2.0", "id": id, "method": method, "params": params }));
        loop {
            let mut message = self.hear();
            if message["id"] == id && message.get("method").is_none() {
                assert!(message.get("error").is_none(), "{method}: {message}");
                return message["result"].take();
            }
        }
    }

    fn tell(&mut self, method: &str, params: Value) {
        self.send(&json!({ "jsonrpc": "2.0", "method": method, "params": params }));
    }

    fn send(&mut self, message: &Value) {
        let text = message.to_string();
        write!(self.to, "Content-Length: {}\r\n\r\n{text}", text.len())
            .expect("cannot write to rust-analyzer");
        self.to.flush().expect("cannot write to rust-analyzer");
    }

    /// Reads one message. If it is a request, answers it with an empty result.
    fn hear(&mut self) -> Value {
        let mut length = 0;
        loop {
            let mut line = String::new();
            let read = self.from.read_line(&mut line).expect("cannot read from rust-analyzer");
            assert!(read > 0, "rust-analyzer has ended");
            match line.trim().strip_prefix("Content-Length: ") {
                Some(number) => length = number.parse().expect("the length is a number"),
                None if line.trim().is_empty() => break,
                None => {}
            }
        }
        let mut text = vec![0; length];
        self.from.read_exact(&mut text).expect("the message is complete");
        let message: Value = serde_json::from_slice(&text).expect("the message is JSON");
        if message.get("method").is_some() && message.get("id").is_some() {
            self.send(&json!({ "jsonrpc": "2.0", "id": message["id"], "result": null }));
        }
        message
    }
}

impl Drop for Editor {
    fn drop(&mut self) {
        // The server may have ended by itself.
        let _ = self.server.kill();
        let _ = self.server.wait();
    }
}
