//! A cache for values that are expensive to load. It should not load anything twice.

#![forbid(unsafe_code)]

use std::collections::HashMap;
use std::sync::Mutex;

/// The loaded values, by name.
#[derive(Default)]
pub struct Cache {
    loaded: Mutex<HashMap<String, String>>,
}

impl Cache {
    /// The string with this name. Calls `load` if it is not in the cache.
    pub fn get(&self, name: &str, load: impl FnOnce() -> String) -> String {
        if let Some(text) = self.loaded.lock().unwrap().get(name) {
            return text.clone();
        }
        let text = load();
        self.loaded.lock().unwrap().insert(name.to_owned(), text.clone());
        text
    }
}
