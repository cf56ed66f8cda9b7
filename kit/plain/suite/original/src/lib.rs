//! This crate has no code. Its tests are the cases in `../cases`, run with the real libraries.

#![forbid(unsafe_code)]
