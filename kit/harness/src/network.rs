//! Network helpers that all clusters use.

use labrt::rand;

/// Characters that are safe in a URL. The course's random strings consist of the same characters.
const LETTERS: &[u8] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NetworkMode {
    /// All messages arrive immediately.
    Reliable,
    /// Requests are delayed by up to 26 ms, and one message in ten is lost.
    Unreliable,
}

/// A random string: a unique name for a client end, or a command of a given size.
pub fn random_text(length: usize) -> String {
    (0..length).map(|_| char::from(LETTERS[rand::random_range(0..LETTERS.len())])).collect()
}

impl NetworkMode {
    /// Logs the step in which a cluster starts on this network.
    pub fn log_step(self, text: std::fmt::Arguments<'_>) {
        match self {
            NetworkMode::Reliable => crate::step!("{text}"),
            NetworkMode::Unreliable => crate::step!(Unreliable, "{text}"),
        }
    }
}
