//! Names from earlier releases, for the scenarios that use them.

use crate::groups::Groups;
use crate::keys::{Keys, crowd_on_any_key};
use cluster::{Appending, ClientThreads, OnAnyKey};

impl OnAnyKey for Groups {
    fn crowd(&mut self, clients: usize, length: usize) -> ClientThreads<()> {
        crowd_on_any_key(self, clients, length)
    }
}

impl Appending<Keys> for ClientThreads<String> {
    fn keys(self) -> Keys {
        Keys::stop_appending(self)
    }
}
