//! Temporary.
use trace::{Event, file::Header, states::Record};
pub enum Judgement {
    Follows { steps: usize },
    NoView,
}
impl Judgement {
    pub fn name(&self) -> String {
        String::new()
    }
}
pub fn judge(_: &Header, _: &[Event], _: &[Record]) -> Judgement {
    Judgement::NoView
}
