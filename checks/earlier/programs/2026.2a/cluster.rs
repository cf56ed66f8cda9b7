//! Implements a clerk, and calls it through the trait.
//!
//! Prints: xy

use cluster::Clerk;

struct OneKey(String);

impl Clerk for OneKey {
    fn get(&mut self, _: &str) -> String {
        self.0.clone()
    }

    fn put(&mut self, _: &str, value: &str) {
        self.0 = value.to_owned();
    }

    fn append(&mut self, _: &str, value: &str) {
        self.0 += value;
    }
}

fn main() {
    let mut clerk: Box<dyn Clerk> = Box::new(OneKey(String::new()));
    clerk.put("k", "x");
    clerk.append("k", "y");
    println!("{}", clerk.get("k"));
}
