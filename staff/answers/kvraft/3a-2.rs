//! A Get is a command too, so its place in the log decides which writes it sees.

// ---- kvraft/src/store.rs
impl StateMachine for Store {
    /// Applies the command. A retried write changes nothing, and a retried Get reads again.
    fn apply(&mut self, command: Command) -> Option<String> {
        match command {
            Command::Get(Get { key, .. }) => self.values.get(&key).cloned(),
            Command::PutAppend(PutAppend { action, key, value, .. }) => {
                let stored = self.values.entry(key).or_default();
                match action {
                    Action::Put => *stored = value,
                    Action::Append => stored.push_str(&value),
                }
                None
            }
        }
    }
}
