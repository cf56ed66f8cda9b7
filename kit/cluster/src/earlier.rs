//! Names from earlier releases, for the scenarios that use them.

use crate::ClientThreads;
pub use crate::client_threads::ClientThreads as Crowd;

/// Lets `shardkv-tests` supply [`ClientThreads::on_any_key`].
#[doc(hidden)]
pub trait OnAnyKey {
    fn crowd(&mut self, clients: usize, length: usize) -> ClientThreads<()>;
}

/// Lets `shardkv-tests` supply [`ClientThreads::stop_appending`].
#[doc(hidden)]
pub trait Appending<K> {
    fn keys(self) -> K;
}

impl ClientThreads<()> {
    /// Starts clients that write and read any of the keys.
    #[deprecated = "use `shardkv_tests::crowd_on_any_key`"]
    pub fn on_any_key(
        groups: &mut impl OnAnyKey,
        clients: usize,
        length: usize,
    ) -> ClientThreads<()> {
        groups.crowd(clients, length)
    }
}

impl ClientThreads<String> {
    /// Stops the clients, and returns the keys with the values that they must have.
    #[deprecated = "use `Keys::stop_appending(crowd)`"]
    pub fn stop_appending<K>(self) -> K
    where
        Self: Appending<K>,
    {
        self.keys()
    }
}

/// Turns the checker's verdict into the result of a test.
#[deprecated = "use `check_verdict`, whose failure has an id"]
pub fn judge(
    checked: &linear::Checked,
    operations: usize,
    events: &[u64],
    unexplained: impl FnOnce(&linear::Violation) -> String,
) -> Result<Option<String>, harness::Violation> {
    crate::check_verdict(checked, operations, events, unexplained).map_err(|failure| {
        harness::Violation { evidence: failure.evidence().to_vec(), ..failure.to_string().into() }
    })
}

#[cfg(test)]
#[allow(deprecated)]
mod tests {
    use crate::{Clerk, Operation};

    /// Implements the three earlier methods.
    struct Earlier(String);

    impl Clerk for Earlier {
        fn get(&mut self, key: &str) -> String {
            format!("{}get {key}", self.0)
        }

        fn put(&mut self, key: &str, value: &str) {
            self.0 += &format!("put {key} {value}, ");
        }

        fn append(&mut self, key: &str, value: &str) {
            self.0 += &format!("append {key} {value}, ");
        }
    }

    /// Implements only `perform`.
    struct Present(Earlier);

    impl Clerk for Present {
        fn perform(&mut self, operation: &Operation) -> String {
            self.0.perform(operation)
        }
    }

    #[test]
    fn each_form_of_a_clerk_gets_the_methods_of_the_other() {
        let mut clerk = Present(Earlier(String::new()));
        clerk.put("a", "1");
        clerk.append("b", "2");
        assert_eq!(clerk.get("c"), "put a 1, append b 2, get c");
    }
}
