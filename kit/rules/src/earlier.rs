//! Names from earlier releases, for the programs that use them.

use crate::{Rule, Rules};

impl Rules {
    /// Returns the latest term that a server promised in its messages.
    #[deprecated = "use `Groups::promised_term`"]
    pub fn promised_term(&self, server: usize) -> u64 {
        self.terms.promised(server)
    }

    /// Returns the reasons why some rules were not checked.
    #[deprecated = "use `Groups::missing_facts`"]
    pub fn untold(&self) -> Vec<String> {
        self.missing_facts.missing()
    }
}

impl Rule {
    /// Returns the place in the paper that states the rule.
    #[deprecated = "use `Rule::place`"]
    pub fn paper(self) -> &'static str {
        self.place()
    }
}
