//! The names that every crate has without importing them, as in `std::prelude`. [`thread_local!`]
//! and the macros that print are the lab's.
//!
//! The prelude also provides `gen_range` and the other methods of rand 0.8. Tutorials import them
//! with `use rand::Rng`, but in rand 0.10 that is another trait, which cannot be extended.

/// The prelude of an edition.
macro_rules! editions {
    ($($edition:ident)*) => {
        $(
            #[doc = "Like std's prelude, but with the lab's macros."]
            pub mod $edition {
                pub use crate::{dbg, eprint, eprintln, print, println, thread_local};
                pub use labrt::rand::FormerNames as _;
                pub use std::prelude::$edition::*;
            }
        )*
    };
}

editions!(v1 rust_2015 rust_2018 rust_2021 rust_2024);
