//! Names from earlier releases, for the scenarios that use them.

use crate::groups::Groups;
use crate::keys::{Keys, crowd_on_any_key};
use cluster::{Appending, Crowd, OnAnyKey};

impl OnAnyKey for Groups {
    fn crowd(&mut self, clients: usize, length: usize) -> Crowd<()> {
        crowd_on_any_key(self, clients, length)
    }
}

impl Appending<Keys> for Crowd<String> {
    fn keys(self) -> Keys {
        Keys::stop_appending(self)
    }
}
