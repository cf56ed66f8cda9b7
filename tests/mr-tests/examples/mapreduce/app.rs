//! The job's application, and the report of a panic in it.
//!
//! For a file in `mr/examples`, the runner sets `own_app` and names a file that declares the module
//! `own`. So only the chosen application must compile, and `mr` need not export anything.

// Only the runner sets `own_app`, so Cargo does not know it.
#![allow(unexpected_cfgs)]

use mr::App;
use std::backtrace::Backtrace;
use std::panic::{self, AssertUnwindSafe, PanicHookInfo};

#[cfg(own_app)]
include!(env!("RAFTLAB_APP"));

#[cfg(own_app)]
pub fn named(_: &str) -> Box<dyn App> {
    struct Own;

    impl App for Own {
        fn map(&self, name: &str, text: &str) -> Vec<(String, String)> {
            own::map(name, text)
        }

        fn reduce(&self, key: &str, values: &[String]) -> String {
            own::reduce(key, values)
        }
    }

    Box::new(Own)
}

#[cfg(not(own_app))]
pub fn named(name: &str) -> Box<dyn App> {
    use mr_tests::apps::Application;
    Box::new(if name == "index" { Application::Index } else { Application::WordCount })
}

/// Calls `map`. The error names the input as `shown`.
pub fn try_map(
    app: &dyn App,
    name: &str,
    text: &str,
    shown: &str,
) -> Result<Vec<(String, String)>, String> {
    let pairs = panic::catch_unwind(AssertUnwindSafe(|| app.map(name, text)));
    pairs.map_err(|_| format!("the application's map panicked on the input {shown}"))
}

pub fn try_reduce(app: &dyn App, key: &str, values: &[String]) -> Result<String, String> {
    let result = panic::catch_unwind(AssertUnwindSafe(|| app.reduce(key, values)));
    let key = || mr_tests::quoted(key);
    result.map_err(|_| format!("the application's reduce panicked on the key {}", key()))
}

/// Makes a panic name the application's line, even if a function of `std` has panicked.
pub fn name_line_in_panics(name: &str) {
    let source = format!("mr/examples/{name}.rs:");
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |panic| match position_in(&source, panic) {
        Some(position) => eprintln!("panic at {source}{position}: {}", message_of(panic)),
        None => print(panic),
    }));
}

/// Returns the line and the column.
fn position_in(source: &str, panic: &PanicHookInfo) -> Option<String> {
    let find = |places: String| {
        let places = places.replace('\\', "/");
        places.lines().find_map(|place| Some(place.split_once(source)?.1.to_owned()))
    };
    // Stable Rust offers a backtrace only as text.
    find(panic.location()?.to_string()).or_else(|| find(Backtrace::force_capture().to_string()))
}

fn message_of<'p>(panic: &'p PanicHookInfo) -> &'p str {
    let formatted = panic.payload().downcast_ref::<String>().map(String::as_str);
    formatted.or_else(|| panic.payload().downcast_ref().copied()).unwrap_or("no message")
}
