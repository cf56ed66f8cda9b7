//! Saves a state on a real disk, and opens the disk again.
//!
//! Prints: term 1

use labdisk::{Options, Sync};
use std::path::PathBuf;

fn main() -> Result<(), labdisk::OpenError> {
    let events = PathBuf::from(std::env::args().nth(1).expect("give a file of events"));
    let directory = events.with_file_name("disk");
    let options = Options { owner: "server 1 of my-cluster".into(), sync: Sync::Always };
    let disk = labdisk::open(&directory, &options)?;
    disk.save(b"term 1".to_vec(), "snapshot".into());
    drop(disk);
    println!("{}", String::from_utf8_lossy(&labdisk::open(&directory, &options)?.state()));
    Ok(())
}
