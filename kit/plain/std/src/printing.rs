//! The macros that print. They print like those of std, and a test also adds the text to its log,
//! with the time and the server.

use std::fmt::Arguments;

/// Like std's `print!`. In a graded test, the text also goes to the test's log.
#[macro_export]
macro_rules! print {
    ($($argument:tt)+) => {{
        $crate::printing::print($crate::format_args!($($argument)+));
    }};
}

/// Like std's `println!`. In a graded test, the text also goes to the test's log.
#[macro_export]
macro_rules! println {
    () => { $crate::println!("") };
    ($($argument:tt)+) => {{
        $crate::printing::println($crate::format_args!($($argument)+));
    }};
}

/// Like std's `eprint!`. In a graded test, the text also goes to the test's log.
#[macro_export]
macro_rules! eprint {
    ($($argument:tt)+) => {{
        $crate::printing::eprint($crate::format_args!($($argument)+));
    }};
}

/// Like std's `eprintln!`. In a graded test, the text also goes to the test's log.
#[macro_export]
macro_rules! eprintln {
    () => { $crate::eprintln!("") };
    ($($argument:tt)+) => {{
        $crate::printing::eprintln($crate::format_args!($($argument)+));
    }};
}

/// Like std's `dbg!`. In a graded test, the text also goes to the test's log.
#[macro_export]
macro_rules! dbg {
    () => {
        $crate::eprintln!("[{}:{}:{}]", $crate::file!(), $crate::line!(), $crate::column!())
    };
    ($value:expr $(,)?) => {
        // `match` keeps the temporaries of the expression alive.
        match $value {
            value => {
                $crate::eprintln!(
                    "[{}:{}:{}] {} = {:#?}",
                    $crate::file!(),
                    $crate::line!(),
                    $crate::column!(),
                    $crate::stringify!($value),
                    &&value as &dyn $crate::fmt::Debug,
                );
                value
            }
        }
    };
    ($($value:expr),+ $(,)?) => { ($($crate::dbg!($value)),+,) };
}

pub fn print(text: Arguments<'_>) {
    labrt::output::print(text, |text| std::print!("{text}"));
}

pub fn println(text: Arguments<'_>) {
    labrt::output::print(text, |text| std::println!("{text}"));
}

pub fn eprint(text: Arguments<'_>) {
    labrt::output::print(text, |text| std::eprint!("{text}"));
}

pub fn eprintln(text: Arguments<'_>) {
    labrt::output::print(text, |text| std::eprintln!("{text}"));
}
