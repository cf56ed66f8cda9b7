//! The switches of the planted bugs. `ZOO_SWITCHES=r05,no-view` turns two of them on.

/// Whether a switch is on.
pub fn on(name: &str) -> bool {
    std::env::var("ZOO_SWITCHES").is_ok_and(|all| all.split(',').any(|switch| switch == name))
}
