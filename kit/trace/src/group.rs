//! The names of servers. A stream numbers all servers consecutively, across groups. Reports call
//! them `S1`, or `100.1` and `C0` if there are several groups. Only this module builds and parses
//! these names.

use serde::{Deserialize, Serialize};
use std::ops::Range;

/// Servers that share one log: a replica group or the shard controller.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Group {
    /// The name of the group, with which its servers' names begin: `100`, or `C` for the shard
    /// controller.
    pub name: String,
    pub servers: usize,
}

/// The first line of the file, without the format's version.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Header {
    pub test: String,
    pub seed: u64,
    /// The number of servers in all groups.
    pub servers: usize,
    /// The groups of servers, in the order of the servers' numbers. Empty if all servers form one
    /// cluster.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<Group>,
    /// Whether the test checks persistence, which begins with part 2C.
    pub persistence: bool,
    pub simulated: bool,
    /// The version of the kit that wrote the file.
    pub kit: String,
}

/// The name of the group if there is only one. Its servers are `S0`, `S1` and so on.
const ONLY: &str = "S";

impl Group {
    /// Returns the name of a server, given its number in the group: `100.1`, or `C1`.
    #[must_use]
    pub fn server_name(&self, server: usize) -> String {
        server_name(&self.name, server)
    }

    /// Replaces names such as `S1` in a string with the names in this group, such as `100.1`.
    #[must_use]
    pub fn with_names(&self, text: &str) -> String {
        let is_between = |it: char| !it.is_alphanumeric();
        let named = |word: &str| {
            let name = word.trim_end_matches(is_between);
            match name_parts(name) {
                Some((ONLY, server)) => self.server_name(server) + &word[name.len()..],
                _ => word.to_owned(),
            }
        };
        text.split_inclusive(is_between).map(named).collect()
    }
}

impl Header {
    /// Returns every group by its name, with the numbers of its servers in the stream.
    fn numbered(&self) -> impl Iterator<Item = (&str, Range<usize>)> {
        let only = self.groups.is_empty().then_some((ONLY, self.servers));
        let groups = self.groups.iter().map(|group| (group.name.as_str(), group.servers));
        let mut first = 0;
        only.into_iter().chain(groups).map(move |(name, servers)| {
            let numbers = first..first + servers;
            first = numbers.end;
            (name, numbers)
        })
    }

    /// Returns every group with the numbers of its servers in the stream.
    #[must_use]
    pub fn all_groups(&self) -> Vec<(Group, Range<usize>)> {
        let group = |(name, numbers): (&str, Range<usize>)| {
            (Group { name: name.to_owned(), servers: numbers.len() }, numbers)
        };
        self.numbered().map(group).collect()
    }

    /// Returns the name of a server, given its number in the stream: `S1`, or `100.1` and `C1` if
    /// there are several groups.
    #[must_use]
    pub fn server_name(&self, server: usize) -> String {
        let group = self.numbered().find(|(_, numbers)| numbers.contains(&server));
        let (name, first) = group.map_or((ONLY, 0), |(name, numbers)| (name, numbers.start));
        server_name(name, server - first)
    }

    /// Returns the number in the stream of the server with this name.
    #[must_use]
    pub fn server_called(&self, name: &str) -> Option<usize> {
        let (group, server) = name_parts(name)?;
        let (_, mut numbers) = self.numbered().find(|(name, _)| *name == group)?;
        numbers.nth(server)
    }
}

fn server_name(group: &str, server: usize) -> String {
    let is_number = group.ends_with(|last: char| last.is_ascii_digit());
    format!("{group}{}{server}", if is_number { "." } else { "" })
}

/// Splits a server's name into its group and its number there: `100.1` into `100` and 1, `S1` into
/// `S` and 1.
#[must_use]
pub fn name_parts(name: &str) -> Option<(&str, usize)> {
    let group = name.trim_end_matches(|last: char| last.is_ascii_digit());
    let server = name[group.len()..].parse().ok()?;
    let group = group.strip_suffix('.').unwrap_or(group);
    (!group.is_empty() && server_name(group, server) == name).then_some((group, server))
}

/// Whether a request for `asked` selects the server `name`. `100.1` can be selected by its name or
/// by its group `100`, and `S1` also by the number 1.
#[must_use]
pub fn selects_server(name: &str, asked: &str) -> bool {
    let Some((group, server)) = name_parts(name) else { return false };
    asked == name || asked == group || group == ONLY && asked.parse() == Ok(server)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn header(groups: &[(&str, usize)]) -> Header {
        let group = |&(name, servers): &(&str, usize)| Group { name: name.to_owned(), servers };
        let servers = groups.iter().map(|(_, servers)| servers).sum();
        Header { servers, groups: groups.iter().map(group).collect(), ..Header::default() }
    }

    #[test]
    fn every_server_has_a_name_that_leads_back_to_it() {
        let groups = header(&[("C", 3), ("100", 3), ("101", 12)]);
        let names: Vec<String> = (0..18).map(|server| groups.server_name(server)).collect();
        assert_eq!([&names[0], &names[3], &names[17]], ["C0", "100.0", "101.11"]);
        for (server, name) in names.iter().enumerate() {
            assert_eq!(groups.server_called(name), Some(server));
        }
        assert_eq!(groups.all_groups()[2].1, 6..18);
        let single = Header { servers: 5, ..header(&[]) };
        assert_eq!((single.server_name(4), single.server_called("S4")), ("S4".into(), Some(4)));
        assert_eq!(single.all_groups()[0].0.server_name(4), "S4");
    }

    #[test]
    fn what_names_no_server_is_none() {
        let groups = header(&[("C", 3), ("100", 3)]);
        for name in ["C3", "100.3", "102.0", "S1", "C", "100", "", "100.", "C01", "1.100", "--"] {
            assert_eq!(groups.server_called(name), None, "{name:?}");
        }
        assert_eq!(Header { servers: 2, ..header(&[]) }.server_called("S2"), None);
        for name in ["12", "C", "3.", "S007", "-", "S18446744073709551616"] {
            assert_eq!(name_parts(name), None, "{name:?}");
        }
    }

    #[test]
    fn a_text_has_the_servers_by_their_names() {
        let group = Group { name: String::from("100"), servers: 3 };
        let text = "S1 voted for S2 (S0's), and Raft.S1x, SS1, S01 or TS2 are no servers: S2";
        assert_eq!(
            group.with_names(text),
            "100.1 voted for 100.2 (100.0's), and Raft.S1x, SS1, S01 or TS2 are no servers: 100.2"
        );
        assert_eq!(Group { name: String::from(ONLY), servers: 3 }.with_names(text), text);
    }

    #[test]
    fn a_server_is_asked_for_by_its_name_or_its_group() {
        for (name, asked) in [("100.1", "100.1"), ("100.1", "100"), ("C0", "C"), ("S2", "2")] {
            assert!(selects_server(name, asked), "{asked} does not select {name}");
        }
        for (name, asked) in [("100.1", "1"), ("C0", "0"), ("101.0", "100"), ("S2", "3")] {
            assert!(!selects_server(name, asked), "{asked} selects {name}");
        }
    }
}
