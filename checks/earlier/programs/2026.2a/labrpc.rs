//! Calls a server over the network.
//!
//! Prints: Some(42)

use labrpc::{Network, Rpc, Server};
use serde::{Deserialize, Serialize};

#[derive(Serialize, Deserialize)]
struct Double(u64);

impl Rpc for Double {
    const NAME: &'static str = "Arithmetic.Double";
    type Reply = u64;
}

fn main() {
    let network = Network::new();
    let mut server = Server::new();
    server.on(|Double(number)| number * 2);
    network.add_server("calculator", server);
    let end = network.make_end("student");
    network.connect("student", "calculator");
    network.enable("student", true);
    println!("{:?}", end.call(&Double(21)));
}
