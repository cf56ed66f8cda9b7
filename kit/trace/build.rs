//! The manifest names these crates for their features. Cargo would warn if nothing used them.

#![forbid(unsafe_code)]

use {proc_macro2 as _, quote as _, syn as _};

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
}
