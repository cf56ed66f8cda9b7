//! Tests of the network: the course's own, and others that go beyond them.

#![forbid(unsafe_code)]

mod calls;
mod contents;
mod course;
mod faults;
mod late;
mod misuse;
mod restarts;
mod setup;
mod within;
