//! Runs a program and captures its output. If a step of a check passes its deadline, it shows what
//! such programs have printed so far.

use std::io::{self, Read};
use std::process::{Command, Output, Stdio};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::thread;

type Stream = Mutex<Vec<u8>>;

/// The streams that are being captured.
static STREAMS: Mutex<Vec<Weak<Stream>>> = Mutex::new(Vec::new());

/// Runs a program to its end, and returns its standard output and its errors.
pub fn output(command: &mut Command) -> io::Result<Output> {
    command.stdin(Stdio::null()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn()?;
    let stdout_pipe = child.stdout.take().expect("the output is piped");
    let stderr_pipe = child.stderr.take().expect("the errors are piped");
    let stderr = thread::spawn(|| read_stream(stderr_pipe));
    let stdout = read_stream(stdout_pipe);
    let stderr = stderr.join().expect("reading cannot panic");
    let status = child.wait()?;
    let bytes = |stream: Arc<Stream>| lock(&stream).clone();
    Ok(Output { status, stdout: bytes(stdout?), stderr: bytes(stderr?) })
}

/// Returns the text of each stream whose program is still running.
pub fn unfinished_streams() -> Vec<String> {
    let text = |stream: Arc<Stream>| String::from_utf8_lossy(&lock(&stream)).into_owned();
    lock(&STREAMS).iter().filter_map(Weak::upgrade).map(text).collect()
}

fn read_stream(mut pipe: impl Read) -> io::Result<Arc<Stream>> {
    let stream = Arc::new(Stream::default());
    lock(&STREAMS).retain(|other| other.strong_count() > 0);
    lock(&STREAMS).push(Arc::downgrade(&stream));
    let mut buffer = [0; 8192];
    loop {
        match pipe.read(&mut buffer) {
            Ok(0) => return Ok(stream),
            Ok(count) => lock(&stream).extend_from_slice(&buffer[..count]),
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(error),
        }
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[test]
fn the_output_of_a_running_program_can_be_seen() {
    let folder = crate::sample::Folder::new();
    let mut shell = Command::new("sh");
    shell.args(["-c", "printf 'so far'; until [ -e end ]; do sleep 0.01; done; printf wrong >&2"]);
    shell.current_dir(folder.at(""));
    let running = thread::spawn(move || output(&mut shell).expect("a shell"));
    let is_seen = || unfinished_streams().iter().any(|text| text == "so far");
    while !is_seen() {
        thread::yield_now();
    }
    folder.write("end", "");
    let Output { stdout, stderr, .. } = running.join().expect("no panic");
    assert_eq!([stdout, stderr], ["so far".as_bytes(), b"wrong"]);
    assert!(!is_seen());
}
