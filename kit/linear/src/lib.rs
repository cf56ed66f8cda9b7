//! Decides whether a history is linearizable. The tests of the key/value labs use it.
//!
//! A *history* is what clients observed of a service from outside. For each operation it contains
//! the client, the call with its time, and the answer with its time. A history is *linearizable* if
//! all its operations have an order (a *linearization*) with two properties. Each operation takes
//! effect at some moment between its call and its return. Every answer is the one that a single
//! machine would have given (Herlihy and Wing, 1990).
//!
//! ```
//! use linear::kv::{Action, History, Operation};
//! use linear::{Limits, Verdict};
//! use std::time::Duration;
//!
//! let at = Duration::from_millis;
//! let mut history = History::new();
//! let mut record = |client, action, call, returned| {
//!     let returned = Some(at(returned));
//!     history.record(Operation { client, key: "k", action, call: at(call), returned });
//! };
//! record(1, Action::Append("x"), 0, 10);
//! record(2, Action::Get("x"), 5, 7); // during the append, which may have taken effect
//! record(2, Action::Get(""), 20, 30); // but then this must see it
//!
//! let checked = history.check(&Limits::default());
//! let Verdict::Illegal(violation) = checked.verdict else { panic!("this cannot be") };
//! assert_eq!(violation.key, "k");
//! println!("{violation}");
//! ```
//!
//! # Rules
//!
//! - **Intervals are closed.** Two operations are concurrent even if one returns at the very moment
//!   when the other is called, whichever clients they belong to. In virtual time this is common. An
//!   operation may be called and return at the same moment.
//! - **Pending operations** (without a return) may take effect at any time after their call, or
//!   never. A pending read constrains nothing.
//! - **Keys are independent**: a history is linearizable if the history of each key is
//!   (P-compositionality, Horn and Kroening, 2015). So each key is searched separately.
//!
//! # The algorithm
//!
//! If every value that was read has a single writer, no search is needed. Each read identifies its
//! write, and the order follows (`sole_writers.rs`).
//!
//! The search (`search.rs`) is Wing and Gong's with Lowe's memo. It places operations one by one,
//! undoes them at dead ends, and remembers the dead ends. The search state (`search_state.rs`)
//! knows the effect of each operation, and which orders need not be tried. For values that grow by
//! appends, [`kv`] has a state whose rules prune nearly all orders but one. For any other [`Model`]
//! the state keeps copies of the model's states. The limits count steps and not seconds, so a
//! history has the same verdict on every machine ([`Limits`]).
//!
//! An `Illegal` verdict contains a few operations that cannot be ordered, even if all others may
//! take effect at any time or never ([`Violation`]). A second search confirms this. It remembers
//! dead ends in full and not by hashes ([`Violation::is_confirmed`]), so a hash collision cannot
//! make a legal history illegal. If no steps are left for the second search, the verdict relies on
//! 128-bit hashes of the dead ends. The probability that any two of them are equal is about 2^-83.
//!
//! A store whose puts name a version needs no search at all. It has its own check ([`versioned`]).
//!
//! The crate starts no threads, reads no clock and draws no random numbers.

#![cfg_attr(clippy, warn(unreachable_pub))]
#![forbid(unsafe_code)]
#![warn(missing_docs)]

mod check;
mod excerpt;
mod explain;
#[cfg(feature = "files")]
pub mod format;
mod frugal;
mod index_set;
pub mod kv;
mod limits;
mod memo;
mod model;
mod model_state;
mod packed_lists;
mod partition;
#[cfg(feature = "files")]
pub mod register;
mod report;
mod search;
mod search_state;
mod shrink;
mod sole_writers;
mod stamps;
mod timeline;
mod trie;
mod verdict;
pub mod versioned;
mod view;

pub use limits::Limits;
pub use model::{Effect, Model, Timed};
pub use model_state::check;
pub use report::Unit;
pub use stamps::Stamps;
pub use verdict::{Checked, Verdict, Violation};
#[cfg(feature = "files")]
pub use view::view;

// Cargo compiles this crate again if another tree has built it (.cargo/config.toml).
const _: Option<&str> = option_env!("RAFTLAB_TREE");
