use super::*;
use std::time::Duration;

fn names(names: &[&str]) -> Vec<String> {
    names.iter().copied().map(String::from).collect()
}

fn single(servers: usize) -> Vec<String> {
    (0..servers).map(|server| format!("S{server}")).collect()
}

fn entry(server: Option<&str>, text: &str) -> Entry {
    let at = Duration::from_micros(2_359_300);
    Entry {
        key: None,
        client: None,
        at,
        server: server.map(String::from),
        topic: String::from("election"),
        text: String::from(text),
    }
}

#[test]
fn each_server_has_its_column_and_the_test_all_of_them() {
    let columns = Columns::new(single(3), 73, false);
    assert_eq!(columns.heading(), "seconds   S0                   S1                   S2\n");
    assert_eq!(
        columns.entry(&entry(Some("S1"), "starts an election in term 4")),
        "  2.3593                       starts an election\n\
         \x20                                in term 4\n"
    );
    assert_eq!(columns.entry(&entry(None, "disconnect S4")), "  2.3593  -- disconnect S4\n");
}

#[test]
fn without_room_for_columns_there_is_one_entry_a_line() {
    let columns = Columns::new(single(7), 80, false);
    assert_eq!(
        columns.heading(),
        "(7 columns need 157 characters per line, so each entry has its own line)\n"
    );
    assert_eq!(columns.entry(&entry(Some("S6"), "votes for S1")), "  2.3593  S6 votes for S1\n");
}

#[test]
fn many_servers_share_the_columns_of_their_groups() {
    let servers = names(&["C0", "C1", "C2", "100.0", "100.1", "100.2", "101.0", "101.1", "101.2"]);
    let columns = |width| Columns::new(servers.clone(), width, false);
    assert_eq!(
        columns(80).heading(),
        "seconds   C                      100                    101\n"
    );
    assert_eq!(
        columns(80).entry(&entry(Some("100.1"), "goes on to configuration 7")),
        "  2.3593                         100.1 goes on to\n\
         \x20                                  configuration 7\n"
    );
    assert!(columns(200).heading().contains(" 100.1  "), "no column for 100.1");
    assert!(columns(70).heading().contains("each entry has its own line"));
}

#[test]
fn no_line_is_longer_than_the_terminal_is_wide() {
    for width in [0, 30, 79, 80, 100, 200] {
        for servers in [0, 1, 3, 5, 7] {
            let columns = Columns::new(single(servers), width, false);
            for server in [None, Some("S0"), Some("S2"), Some("S99")] {
                let long =
                    "a wordthatisfarlongerthananycolumnwilleverbeandgoesonandonandon é ü 日本";
                for line in columns.entry(&entry(server, long)).lines() {
                    assert!(line.chars().count() <= width.max(30), "{width} {servers}: {line:?}");
                }
            }
        }
    }
}

#[test]
fn a_topic_has_its_colour_and_nothing_else_does() {
    let columns = Columns::new(single(1), 80, true);
    let line = columns.entry(&entry(Some("S0"), "leads"));
    assert_eq!(line, "  2.3593  \x1b[38;5;33mleads\x1b[0m\n");
}
