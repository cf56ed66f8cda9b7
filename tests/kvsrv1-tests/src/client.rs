//! A student's clerk, whose operations are all recorded.

use crate::history::History;
use harness::{CheckFailure, failure};
use kvsrv1::{KvClerk, PutError};
use labrt::time::Duration;
use linear::versioned::{Action, Status};
use std::hash::{DefaultHasher, Hasher};
use trace::About;

/// Within this time, no clerk gives up on a call, because the network itself may take longer.
const SHORTEST_PATIENCE: Duration = Duration::from_millis(20);

/// Reports show this many characters of a value.
const SHOWN_CHARACTERS: usize = 24;

/// A client that reads and writes keys through a student's clerk.
pub struct Client {
    history: History,
    number: usize,
    clerk: Box<dyn KvClerk + Send>,
    /// The event in which its last put has returned.
    pub(crate) last_put: Option<u64>,
}

impl Client {
    pub(crate) fn new(history: History, number: usize, clerk: Box<dyn KvClerk + Send>) -> Client {
        Client { history, number, clerk, last_put: None }
    }

    /// The client's number in reports and in the history.
    pub fn number(&self) -> usize {
        self.number
    }

    /// Returns a value that no client has used, so that the history shows which put a get has seen.
    pub fn new_value(&self) -> String {
        format!("c{}-{}", self.number, self.history.next_value_number())
    }

    /// Reads a key, and checks that it has this value and this version.
    #[track_caller]
    pub fn expect(&mut self, key: &str, expected: Option<(&str, u64)>) {
        let expected = expected.map(|(value, version)| (value.to_owned(), version));
        let found = self.get(key);
        if found != expected {
            let [found, expected] = [&found, &expected].map(describe_read);
            let number = self.number;
            self.fail(failure!(
                ReadsLastWrite,
                "client {number} read {found} at {key:?}, not {expected}"
            ));
        }
    }

    /// Puts, and checks the status.
    #[track_caller]
    pub fn expect_put(
        &mut self,
        key: &str,
        value: &str,
        version: u64,
        expected: Result<(), PutError>,
    ) {
        let said = self.put(key, value, version);
        if said != expected {
            self.fail_at_put(key, version, said, &format!("{:?}", status(expected)));
        }
    }

    /// Writes a key that has this version, and that nobody else is writing. So the put is done,
    /// even if it says `Maybe`.
    #[track_caller]
    pub fn write_at(&mut self, key: &str, value: &str, version: u64) {
        if let said @ Err(PutError::Version | PutError::NoKey) = self.put(key, value, version) {
            self.fail_at_put(key, version, said, "Ok or Maybe");
        }
    }

    /// Like [`Client::write_at`], but reads the version first. Returns the new version.
    #[track_caller]
    pub fn write(&mut self, key: &str, value: &str) -> u64 {
        let version = self.get(key).map_or(0, |(_, version)| version);
        self.write_at(key, value, version);
        version + 1
    }

    #[track_caller]
    fn fail_at_put(
        &mut self,
        key: &str,
        version: u64,
        said: Result<(), PutError>,
        expected: &str,
    ) -> ! {
        // With this read, the history shows whether the put was done.
        self.get(key);
        let (number, said) = (self.number, status(said));
        self.fail(failure!(
            PutStatus,
            "client {number} put {key:?} at version {version}, and got {said:?}, not {expected}"
        ))
    }

    /// Ends the test. If the history proves a fault, that is reported instead, because it says
    /// more.
    #[track_caller]
    pub fn fail(&self, failure: CheckFailure) -> ! {
        self.history.check();
        self.history.cluster.fail(failure.with_value(Some(("client", self.number.to_string()))))
    }
}

impl KvClerk for Client {
    fn get(&mut self, key: &str) -> Option<(String, u64)> {
        let Client { history, number, clerk, .. } = self;
        let index = history.begin(*number, key, Action::Get { read: None });
        let what = format!("get {key:?}");
        let about = |answer: Option<&Option<(String, u64)>>| match answer {
            None => Some(About::Get { key: key.to_owned() }),
            Some(None) => None,
            Some(Some((value, version))) => {
                Some(About::Read { value: fingerprint(value), version: *version })
            }
        };
        let work = || clerk.get(key);
        let done = history.cluster.operation_about(*number, what, work, describe_read, about);
        history.end(index, Action::Get { read: done.answer.clone() }, done.event);
        done.answer
    }

    /// `Maybe` needs an attempt in doubt, and a later one that was refused. A correct clerk has
    /// therefore made two calls. It may make them on other threads, but has waited for the first.
    fn put(&mut self, key: &str, value: &str, version: u64) -> Result<(), PutError> {
        let Client { history, number, clerk, last_put } = self;
        let action = |status| Action::Put { value: value.to_owned(), version, status };
        let index = history.begin(*number, key, action(Status::Maybe));
        let calls_before = history.calls_of(*number);
        let what = format!("put {key:?} {:?} at version {version}", shortened(value));
        let work = || clerk.put(key, value, version);
        let about = |answer: Option<&Result<(), PutError>>| {
            Some(match answer {
                None => About::Put {
                    key: key.to_owned(),
                    value: fingerprint(value),
                    version: Some(version),
                },
                Some(Err(PutError::Maybe)) => About::Status { is_done: None },
                Some(said) => About::Status { is_done: Some(said.is_ok()) },
            })
        };
        let in_words = |said: &_| format!("{:?}", status(*said));
        let done = history.cluster.operation_about(*number, what, work, in_words, about);
        history.end(index, action(status(done.answer)), done.event);
        *last_put = Some(done.event);
        let has_repeated = history.calls_of(*number) > calls_before + 1;
        let has_waited = done.returned.saturating_sub(done.call) >= SHORTEST_PATIENCE;
        if done.answer == Err(PutError::Maybe) && !has_repeated && !has_waited {
            let failure = failure!(
                MaybeOnlyInDoubt,
                "client {number} put {key:?} at version {version}, and got Maybe without a retry"
            );
            history.cluster.fail(failure.with_evidence([done.event]));
        }
        done.answer
    }
}

fn status(answer: Result<(), PutError>) -> Status {
    match answer {
        Ok(()) => Status::Ok,
        Err(PutError::NoKey) => Status::NoKey,
        Err(PutError::Version) => Status::Version,
        Err(PutError::Maybe) => Status::Maybe,
    }
}

fn describe_read(read: &Option<(String, u64)>) -> String {
    match read {
        Some((value, version)) => format!("{:?} with version {version}", shortened(value)),
        None => String::from("no key"),
    }
}

fn shortened(value: &str) -> String {
    match value.char_indices().nth(SHOWN_CHARACTERS) {
        Some((end, _)) => format!("{}...", &value[..end]),
        None => value.to_owned(),
    }
}

/// Stands for a value in the events. Values may be huge, and the ids of locks may begin alike.
fn fingerprint(value: &str) -> String {
    let start = shortened(value);
    if start == value {
        return start;
    }
    let mut hasher = DefaultHasher::new();
    hasher.write(value.as_bytes());
    format!("{start}{:x}", hasher.finish())
}
