//! Writes the action for letters as text. No part of this edition can play it.
//! Prints: use letters as values

fn main() {
    println!("{}", scenario::AnyStep::Letters {});
}
