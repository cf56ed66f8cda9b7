//! Reads a span of time from a setting, such as `FOR=30m`.

use std::ffi::OsStr;
use std::num::NonZeroU32;
use std::time::Duration;

/// Reads a number with a unit: `30m`. The error says what the value must be.
pub fn parse_duration(value: &OsStr) -> Result<Duration, String> {
    let in_unit = |(unit, seconds): (char, u64)| {
        let number: NonZeroU32 = value.to_str()?.strip_suffix(unit)?.parse().ok()?;
        Some(Duration::from_secs(u64::from(number.get()) * seconds))
    };
    let duration = [('s', 1), ('m', 60), ('h', 3600)].into_iter().find_map(in_unit);
    duration.ok_or("a number of seconds, minutes or hours, such as 90s, 30m or 8h".into())
}
