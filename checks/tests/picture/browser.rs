//! A headless Chromium, driven by the DevTools protocol: JSON over two pipes, with a zero byte
//! after each message.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};
use std::env;
use std::fs;
use std::io::{self, BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{Receiver, channel};
use std::thread;
use std::time::Duration;

/// The time limit for an answer. Answers usually take milliseconds, but the machine may be busy.
const LONGEST_ANSWER: Duration = Duration::from_secs(60);

/// A browser with one tab. The browser ends when this is dropped.
pub struct Browser {
    child: Child,
    to: ChildStdin,
    messages: Receiver<Value>,
    session: Option<String>,
    number: u64,
    /// Exceptions, errors on the console, and requests that leave the machine.
    pub problems: Vec<String>,
    profile: PathBuf,
}

#[derive(Debug, Clone, Copy)]
pub struct Screen {
    pub width: u32,
    pub height: u32,
    pub is_dark: bool,
    pub is_phone: bool,
}

pub const LAPTOP: Screen = Screen { width: 1366, height: 768, is_dark: false, is_phone: false };
pub const HALF: Screen = Screen { width: 800, ..LAPTOP };
pub const LARGE: Screen = Screen { width: 1920, height: 1080, ..LAPTOP };
pub const PHONE: Screen = Screen { width: 390, height: 800, is_dark: false, is_phone: true };

impl Browser {
    /// Starts a browser. If none is installed, prints a notice and returns `None`.
    pub fn start(name: &str) -> Option<Browser> {
        let Some(program) = checks::tools::find_browser() else {
            // A test that passes hides the output of `eprintln!`.
            let notice = "NOTICE: found no Chromium, so the picture is not tested in a browser.";
            let _ = writeln!(io::stderr(), "{notice}");
            return None;
        };
        let profile = Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("browser-{name}"));
        let mut command = Command::new("sh");
        // The browser reads from descriptor 3 and writes to 4.
        command.args(["-c", "exec \"$0\" \"$@\" 3<&0 4>&1 </dev/null >/dev/null 2>&1", program]);
        command.args(["--headless=new", "--remote-debugging-pipe", "--disable-gpu"]);
        command.args(["--no-first-run", "--hide-scrollbars"]);
        command.arg(format!("--user-data-dir={}", profile.display()));
        if is_root() {
            command.arg("--no-sandbox");
        }
        let mut child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().ok()?;
        let to = child.stdin.take()?;
        let mut from = BufReader::new(child.stdout.take()?);
        let (sender, messages) = channel();
        thread::spawn(move || {
            let mut message = Vec::new();
            while from.read_until(0, &mut message).is_ok_and(|count| count > 0) {
                message.pop();
                let Ok(value) = serde_json::from_slice(&message) else { break };
                if sender.send(value).is_err() {
                    break;
                }
                message.clear();
            }
        });
        let (session, problems) = (None, Vec::new());
        let mut browser = Browser { child, to, messages, session, number: 0, problems, profile };
        let target = browser.say("Target.createTarget", json!({"url": "about:blank"}));
        let attach = json!({"targetId": target["targetId"], "flatten": true});
        let session = browser.say("Target.attachToTarget", attach);
        browser.session = session["sessionId"].as_str().map(str::to_owned);
        for domain in ["Page", "Runtime", "Log", "Network"] {
            browser.say(&format!("{domain}.enable"), json!({}));
        }
        Some(browser)
    }

    #[track_caller]
    pub fn say(&mut self, method: &str, parameters: Value) -> Value {
        self.number += 1;
        let mut message = json!({"id": self.number, "method": method, "params": parameters});
        if let Some(session) = &self.session {
            message["sessionId"] = json!(session);
        }
        write!(self.to, "{message}\0").expect("cannot write to the browser");
        loop {
            let mut answer = self.hear(method);
            if answer["id"] == json!(self.number) {
                assert!(answer["error"].is_null(), "{method}: {}", answer["error"]);
                return answer["result"].take();
            }
        }
    }

    #[track_caller]
    fn hear(&mut self, awaited: &str) -> Value {
        let message = self.messages.recv_timeout(LONGEST_ANSWER);
        let message = message.unwrap_or_else(|error| panic!("no answer to {awaited}: {error}"));
        let about = &message["params"];
        let url = about["request"]["url"].as_str().unwrap_or_default();
        let is_problem = match message["method"].as_str() {
            Some("Runtime.exceptionThrown") => true,
            Some("Runtime.consoleAPICalled") => about["type"] == "error",
            Some("Log.entryAdded") => about["entry"]["level"] == "error",
            Some("Network.requestWillBeSent") => {
                !["file:", "data:", "about:"].iter().any(|scheme| url.starts_with(scheme))
            }
            _ => false,
        };
        if is_problem {
            self.problems.push(about.to_string());
        }
        message
    }

    /// Opens a file, and waits until the page is drawn.
    pub fn open(&mut self, page: &Path, screen: Screen) {
        let Screen { width, height, is_dark, is_phone } = screen;
        self.say(
            "Emulation.setDeviceMetricsOverride",
            json!({
                "width": width, "height": height, "mobile": is_phone,
                "deviceScaleFactor": if is_phone { 2 } else { 1 },
            }),
        );
        let scheme = if is_dark { "dark" } else { "light" };
        let features = json!([{"name": "prefers-color-scheme", "value": scheme},
            {"name": "prefers-reduced-motion", "value": "reduce"}]);
        self.say("Emulation.setEmulatedMedia", json!({"features": features}));
        self.load(page);
        self.frame();
    }

    pub fn allow_motion(&mut self) {
        let features = json!([{"name": "prefers-reduced-motion", "value": "no-preference"}]);
        self.say("Emulation.setEmulatedMedia", json!({"features": features}));
    }

    /// Opens a file, and waits until the page is loaded.
    pub fn load(&mut self, page: &Path) {
        self.say("Page.navigate", json!({"url": format!("file://{}", page.display())}));
        while self.hear("the page")["method"] != "Page.loadEventFired" {}
    }

    pub fn reload(&mut self) {
        self.say("Page.reload", json!({}));
        while self.hear("the page")["method"] != "Page.loadEventFired" {}
        self.frame();
    }

    /// Waits until all changes are painted.
    pub fn frame(&mut self) {
        self.value(
            "new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)))",
        );
    }

    #[track_caller]
    pub fn value(&mut self, expression: &str) -> Value {
        let ask = json!({"expression": expression, "returnByValue": true, "awaitPromise": true});
        let mut answer = self.say("Runtime.evaluate", ask);
        let thrown = &answer["exceptionDetails"];
        assert!(thrown.is_null(), "{expression}: {thrown}");
        answer["result"]["value"].take()
    }

    #[track_caller]
    pub fn text(&mut self, expression: &str) -> String {
        self.value(expression).as_str().unwrap_or_default().to_owned()
    }

    #[track_caller]
    pub fn number(&mut self, expression: &str) -> f64 {
        self.value(expression).as_f64().unwrap_or(f64::NAN)
    }

    pub fn press(&mut self, key: &str) {
        let text = if key.chars().count() == 1 { key } else { "" };
        for kind in ["keyDown", "keyUp"] {
            let text = if kind == "keyDown" { text } else { "" };
            self.say("Input.dispatchKeyEvent", json!({"type": kind, "key": key, "text": text}));
        }
        self.frame();
    }

    pub fn click(&mut self, x: f64, y: f64) {
        for kind in ["mouseMoved", "mousePressed", "mouseReleased"] {
            let buttons = i32::from(kind == "mousePressed");
            self.say("Input.dispatchMouseEvent", json!({
                "type": kind, "x": x, "y": y, "button": "left", "buttons": buttons, "clickCount": 1,
            }));
        }
        self.frame();
    }

    #[track_caller]
    pub fn click_on(&mut self, selector: &str) {
        let middle = format!(
            "(() => {{ const it = document.querySelector({selector:?}).getBoundingClientRect();
            return [it.x + it.width / 2, it.y + it.height / 2]; }})()"
        );
        let middle = self.value(&middle);
        self.click(middle[0].as_f64().unwrap_or(0.0), middle[1].as_f64().unwrap_or(0.0));
    }

    /// Saves a screenshot of the first element that a selector finds: a PNG, or a WebP, which is
    /// smaller.
    #[track_caller]
    pub fn screenshot(&mut self, selector: &str, file: &Path) {
        let format = file.extension().and_then(|it| it.to_str()).unwrap_or("png");
        fs::write(file, self.capture(selector, format, 80)).expect("the folder is writable");
    }

    #[track_caller]
    pub fn capture(&mut self, selector: &str, format: &str, quality: u8) -> Vec<u8> {
        let clip = self.value(&format!(
            "(() => {{ const {{ x, y, width, height }} =
                document.querySelector({selector:?}).getBoundingClientRect();
            return {{ x, y, width, height, scale: 1 }}; }})()"
        ));
        let options = json!({"format": format, "quality": quality, "clip": clip});
        let taken = self.say("Page.captureScreenshot", options);
        let bytes = BASE64_STANDARD.decode(taken["data"].as_str().unwrap_or_default());
        bytes.expect("the browser encodes")
    }
}

impl Drop for Browser {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
        let _ = fs::remove_dir_all(&self.profile);
    }
}

/// Chromium refuses to use its sandbox as root.
fn is_root() -> bool {
    let id = Command::new("id").arg("-u").output();
    id.is_ok_and(|output| output.stdout.starts_with(b"0\n"))
}
