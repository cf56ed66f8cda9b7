//! Reads the files of a tree, checks the links in its pages, and finds optional tools. This is a
//! library because both the `checks` program (`main.rs`) and the tests in `checks/tests` use it.

#![forbid(unsafe_code)]

pub mod links;
pub mod reports;
pub mod tools;
pub mod tree;
