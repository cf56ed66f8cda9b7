//! This crate has no code. Its tests are the cases in `../cases`, run with the lab's versions of
//! the libraries.

#![forbid(unsafe_code)]
