//! The ports that a new cluster reserves.

use super::*;

#[test]
#[cfg(target_os = "linux")]
fn a_server_gets_its_port_while_a_child_still_has_the_listener() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let _inherited = listener.try_clone().unwrap();
    let address = reserve_port(listener).unwrap();
    TcpListener::bind(address).expect("the port is free for its server");
}
