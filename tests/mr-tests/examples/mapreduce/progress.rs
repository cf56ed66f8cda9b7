//! Says what a long job is doing.

// Off the record: this program runs in no world.
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
// Off the record: this thread only prints.
use std::thread;
// Off the record: a person waits in real time.
use std::time::{Duration, Instant};

const INTERVAL: Duration = Duration::from_secs(3);

/// Prints the latest state at intervals, until it is dropped.
pub struct Progress(Sender<String>);

impl Progress {
    pub fn start() -> Progress {
        let (sender, states) = mpsc::channel();
        thread::spawn(move || {
            let began = Instant::now();
            let mut due = INTERVAL;
            let Ok(mut state) = states.recv() else { return };
            loop {
                match states.recv_timeout(due.saturating_sub(began.elapsed())) {
                    Ok(next) => state = next,
                    Err(RecvTimeoutError::Disconnected) => return,
                    Err(RecvTimeoutError::Timeout) => {
                        println!("after {} s, {state}", began.elapsed().as_secs());
                        due = began.elapsed() + INTERVAL;
                    }
                }
            }
        });
        Progress(sender)
    }

    pub fn set(&self, state: String) {
        let _ = self.0.send(state);
    }
}
