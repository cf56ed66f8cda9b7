//! Valid cluster files, and the error messages for invalid ones.

use super::*;

const TWO: &str = "name = \"test\"
[[server]]
id = 0
address = \"127.0.0.1:7001\"
[[server]]
id = 1
address = \"127.0.0.1:7002\"
";

#[test]
fn what_is_not_said_has_a_default() {
    let config = Config::parse(TWO).unwrap();
    assert_eq!((config.data.clone(), config.sync), (PathBuf::from("data"), true));
    assert_eq!(config.server(1).unwrap().name(), "S1");
    assert_eq!(
        config.server(2).unwrap_err(),
        "cluster test has no server 2: its servers are 0 to 1"
    );
}

#[test]
fn mistakes_are_named() {
    let problem = |from: &str, to: &str| Config::parse(&TWO.replace(from, to)).unwrap_err();
    assert_eq!(
        problem("id = 1", "id = 2"),
        "server 1 has id 2: number the servers from 0, in order"
    );
    assert_eq!(problem(":7002", ":7001"), "two servers have address 127.0.0.1:7001");
    let name = problem("test", "a\\nb");
    assert_eq!(name, "name is \"a\\nb\": it must be one line of 1 to 100 bytes");
    let founders = problem("[[server]]\nid = 0", "founders = 3\n[[server]]\nid = 0");
    assert_eq!(founders, "founders must be from 1 to the number of servers");
    let typo = problem("name", "nmae");
    assert!(typo.contains("line 1") && typo.contains("nmae"), "{typo}");
    assert!(Config::parse("name = \"test\"\nserver = []").unwrap_err().contains("at least one"));
}

#[test]
fn addresses_that_nobody_can_reach_are_refused() {
    let with = |address: &str| Config::parse(&TWO.replace("127.0.0.1:7002", address));
    let refused = [
        ("127.0.0.1", "has no port"),
        ("127.0.0.1:x", "has no port"),
        ("127.0.0.1:0", "has port 0"),
        (":7002", "has no host"),
        ("http://127.0.0.1:7002", "is a URL"),
    ];
    for (address, problem) in refused {
        let found = with(address).unwrap_err();
        let expected = format!("address {address:?} of server 1 {problem}: give the host:port ");
        assert!(found.starts_with(&expected), "{found}");
    }
    for address in ["[::1]:7002", "::1:7002", "localhost:7002", "s1.example.org:7002"] {
        assert!(with(address).is_ok(), "{address}");
    }
}

#[test]
fn where_a_server_listens_may_be_any_address_of_its_machine() {
    let with = |listen: &str| Config::parse(&format!("{TWO}listen = {listen:?}"));
    assert_eq!(with("0.0.0.0:7002").unwrap().servers[1].listen.as_deref(), Some("0.0.0.0:7002"));
    let problem = with(":7002").unwrap_err();
    assert!(problem.starts_with("listen \":7002\" of server 1 has no host: "), "{problem}");
}

#[test]
fn servers_of_one_machine_may_have_the_address_of_every_machine() {
    for host in ["0.0.0.0", "[::]"] {
        let config = Config::parse(&TWO.replace("127.0.0.1", host)).unwrap();
        let doubt = config.address_warning().unwrap();
        let expected =
            format!("address \"{host}:7001\" of server 0 always means the local machine. If ");
        assert!(doubt.starts_with(&expected), "{doubt}");
        assert!(doubt.ends_with(&format!("listen = \"{host}:7001\"")), "{doubt}");
    }
    assert_eq!(Config::parse(TWO).unwrap().address_warning(), None);
    // A cluster of one server may use this address, because no other server connects to it.
    let alone = "name = \"a\"\n[[server]]\nid = 0\naddress = \"0.0.0.0:7001\"";
    assert_eq!(Config::parse(alone).unwrap().address_warning(), None);
}

#[test]
fn members_change_only_if_founders_is_set() {
    let server = "[[server]]\nid = 0\naddress = \"127.0.0.1:7001\"";
    let config = |more| Config::parse(&format!("name = \"play\"\n{more}{server}")).unwrap();
    assert!(config("founders = 1\n").require_founders().is_ok());
    assert!(config("").require_founders().is_err());
}

#[test]
fn other_machines_can_connect_only_with_tls_or_on_a_trusted_network() {
    let tls = "tls = { certificate = 'a', key = 'b', authority = 'c' }";
    let listens = |setting: &str, host: &str| {
        let by_address = TWO.replace("127.0.0.1", host);
        let by_listen = format!("{TWO}listen = '{host}:7002'");
        [by_address, by_listen].map(|text| {
            Config::parse(&format!("{setting}\n{text}")).unwrap().listening_addresses(1).is_ok()
        })
    };
    for host in ["127.0.0.1", "127.0.1.1", "[::1]", "[::ffff:127.0.0.1]"] {
        assert_eq!(listens("", host), [true; 2], "{host}");
    }
    for host in ["0.0.0.0", "[::]", "192.0.2.1"] {
        assert_eq!(listens("", host), [false; 2], "{host}");
        assert_eq!(listens("trusted_network = false", host), [false; 2], "{host}");
        assert_eq!(listens("trusted_network = true", host), [true; 2], "{host}");
        assert_eq!(listens(tls, host), [true; 2], "{host}");
    }
}
