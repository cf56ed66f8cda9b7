//! Stands for a part of the kit, whose sources have another layout in the replay.

use labrt::record::Query;
use labrt::source::{self, Owner};
use labrt::sync::Mutex;

pub struct Disk(Mutex<Vec<u64>>);

impl Disk {
    pub fn new() -> Disk {
        source::declare(file!(), Owner::Framework);
        Disk(Mutex::new(Vec::new()))
    }

    pub fn save(&self, value: u64, is_replay: bool) {
        if is_replay {
            let mut renamed = self.0.lock();
            renamed.push(value);
        } else {
            // The column of this call is the number of `Query::Disk`.
            self.0.lock().push(value);
        }
    }

    pub fn read(&self, is_replay: bool) -> Vec<u64> {
        let _query = Query::Disk.begin();
        if is_replay { self.0.lock().to_vec() } else { self.0.lock().clone() }
    }
}
