//! Replaces `std` when `make grade` compiles a submission. It is the lab's `std`, without access to
//! the machine's files, network, processes or environment. The compiler resolves every path to this
//! crate, even one that a macro builds, and reports where a submission names something that is not
//! here.

#![forbid(unsafe_code)]

pub use all::{
    alloc, any, array, ascii, assert, assert_eq, assert_ne, backtrace, borrow, boxed, cell, cfg,
    char, clone, cmp, collections, column, compile_error, concat, convert, dbg, debug_assert,
    debug_assert_eq, debug_assert_ne, default, eprint, eprintln, error, f32, f64, file, fmt,
    format, format_args, future, hash, hint, i8, i16, i32, i64, i128, io, isize, iter, line,
    marker, matches, mem, module_path, num, ops, option, panic, pin, prelude, primitive, print,
    println, ptr, rc, result, slice, str, string, stringify, sync, task, thread, thread_local,
    time, todo, u8, u16, u32, u64, u128, unimplemented, unreachable, usize, vec, write, writeln,
};

/// The whole `std`, except that the module `panic` has no hook, because all servers in a process
/// share it. (The macro `panic` is std's.)
mod all {
    pub use std::*;

    pub mod panic {
        pub use std::panic::{
            AssertUnwindSafe, Location, PanicHookInfo, RefUnwindSafe, UnwindSafe, catch_unwind,
            panic_any, resume_unwind,
        };
    }
}
