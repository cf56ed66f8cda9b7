//! A client's requests and their outcomes, as a user types and reads them.

use crate::program::MAX_WRITE_BYTES;
use crate::service::Service;
use labrt::time::Duration;

/// A request to either service. A put has a version if its service has versions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Request {
    Get { key: String },
    Put { key: String, value: String, version: Option<u64> },
    Append { key: String, value: String },
}

/// A clerk's answer to a request.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// A get has found the key.
    Value { value: String, version: Option<u64> },
    /// The key does not exist. Nothing was written.
    NoKey,
    /// The write has taken effect.
    Done,
    /// The key does not have the put's version. Nothing was written.
    OtherVersion,
    /// The put was done once, or not at all.
    Maybe,
}

/// An answered request in a history.
#[derive(Debug)]
pub struct Operation {
    pub client: u64,
    pub request: Request,
    pub outcome: Outcome,
    pub call: Duration,
    pub returned: Duration,
}

const ABOUT_VERSIONS: &str = "VERSION is 0 for a new key, and otherwise the one that get shows";

/// Lists the requests that a service takes.
pub fn usage(service: &dyn Service) -> String {
    if service.has_versions() {
        format!("put KEY VALUE VERSION, get KEY\n{:12}{ABOUT_VERSIONS}", "")
    } else {
        String::from("put KEY VALUE, append KEY VALUE, get KEY")
    }
}

impl Request {
    pub fn get(key: &str) -> Request {
        Request::Get { key: key.to_owned() }
    }

    /// Reads a typed request.
    ///
    /// # Errors
    /// If the service has no such request, or if it is too long for a clerk.
    pub fn parse(words: &[&str], service: &dyn Service) -> Result<Request, String> {
        let has_versions = service.has_versions();
        let request = match *words {
            ["get", key] => return Ok(Request::get(key)),
            ["put", key, value] if !has_versions => {
                Request::Put { key: key.into(), value: value.into(), version: None }
            }
            ["append", key, value] if !has_versions => {
                Request::Append { key: key.into(), value: value.into() }
            }
            ["put", key, value, version] if has_versions => {
                let wrong = |_| format!("{version:?} is not a version. {ABOUT_VERSIONS}");
                let version = version.parse().map_err(wrong)?;
                Request::Put { key: key.into(), value: value.into(), version: Some(version) }
            }
            _ => return Err(format!("{} takes only {}", service.name(), usage(service))),
        };
        let bytes = words[1].len() + words[2].len();
        if bytes > MAX_WRITE_BYTES {
            return Err(format!(
                "key and value have {bytes} bytes: the limit is {MAX_WRITE_BYTES}"
            ));
        }
        Ok(request)
    }

    pub fn key(&self) -> &str {
        let (Request::Get { key } | Request::Put { key, .. } | Request::Append { key, .. }) = self;
        key
    }

    pub fn is_write(&self) -> bool {
        !matches!(self, Request::Get { .. })
    }

    /// Returns the line that tells a user the outcome of this request.
    pub fn describe(&self, outcome: &Outcome) -> String {
        let key = self.key();
        match (self, outcome) {
            (_, Outcome::Value { value, version: None }) => value.clone(),
            (_, Outcome::Value { value, version: Some(version) }) => {
                format!("{value} (version {version})")
            }
            (Request::Get { .. }, Outcome::NoKey) => format!("({key} has no value)"),
            (_, Outcome::NoKey) => format!("refused: {key} does not exist, so name version 0"),
            (Request::Put { version: Some(version), .. }, Outcome::Done) => {
                format!("done: {key} has version {}", version.saturating_add(1))
            }
            (_, Outcome::Done) => String::from("done"),
            (_, Outcome::OtherVersion) => format!("refused: {key} has another version"),
            (_, Outcome::Maybe) => {
                format!("maybe: the put was done once or not at all; get {key} shows the value")
            }
        }
    }

    /// Returns the message for a user who has waited this long without an answer.
    pub fn describe_silence(&self, waited: Duration) -> String {
        let silence = no_answer_within(waited);
        if self.is_write() {
            format!("{silence}.\nThe write may still take effect: its outcome is unknown")
        } else {
            silence
        }
    }
}

/// Returns the message for any command that got no answer in time.
pub fn no_answer_within(limit: Duration) -> String {
    format!("no answer within {} s: a majority must be up and connected", limit.as_secs())
}

impl Outcome {
    /// The value that a get has found.
    pub fn value(&self) -> Option<&str> {
        let Outcome::Value { value, .. } = self else { return None };
        Some(value)
    }

    /// The version that a put must name after this outcome of a get.
    pub fn version(&self) -> u64 {
        let Outcome::Value { version: Some(version), .. } = self else { return 0 };
        *version
    }
}

#[cfg(test)]
mod tests;
