//! Finds the write that a wrong value lacks or repeats.

use super::timeline::Timeline;
use course::Cause;
use trace::About;

/// Returns the one among a key's `writes` that the cause names, by its text or by its place in the
/// key's value.
pub(super) fn write(timeline: &Timeline<'_>, writes: &[usize], cause: &Cause) -> Option<usize> {
    let value = |write: &usize| timeline.operations[*write].value();
    if let Some(text) = cause.value("repeated_append").or(cause.value("missing_append")) {
        return writes.iter().copied().rfind(|write| value(write) == text);
    }
    let is_put =
        |write: &usize| matches!(timeline.operations[*write].about, Some(About::Put { .. }));
    let writes = &writes[writes.iter().rposition(is_put).unwrap_or(0)..];
    let values: Vec<&str> = writes.iter().map(value).collect();
    let byte = |name| cause.value(name)?.parse().ok();
    let position = match cause.value("surplus_text") {
        Some(text) => repeated(&values, byte("surplus_byte")?, text)?,
        None => locate(&values, byte("spoiled_byte")?).0,
    };
    writes.get(position).copied()
}

/// Returns which of the joined `values` has this byte, and the byte's place in that one. A byte
/// beyond the end belongs to the value that would come next.
fn locate(values: &[&str], mut byte: usize) -> (usize, usize) {
    for (position, value) in values.iter().enumerate() {
        if byte < value.len() {
            return (position, byte);
        }
        byte -= value.len();
    }
    (values.len(), byte)
}

/// Returns which of the `values` was read a second time. The read differs from the joined values at
/// `byte`, and continues with `text`, which may be cut short.
fn repeated(values: &[&str], byte: usize, text: &str) -> Option<usize> {
    let (due, place) = locate(values, byte);
    // Writes may begin alike, so the repetition may begin before the byte.
    let beginning = values.get(due).unwrap_or(&"").get(..place)?;
    let read = format!("{beginning}{text}");
    let fits = |value: &&str| read.starts_with(value) || value.starts_with(&read);
    values[..due].iter().rposition(|value| !value.is_empty() && fits(value))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the write that is found if these writes were read in place of the first twelve.
    fn repeated_in(read: impl IntoIterator<Item = usize>) -> Option<usize> {
        let element = |number| format!("x 4 {number} y");
        let values: Vec<String> = (0..12).map(element).collect();
        let values: Vec<&str> = values.iter().map(String::as_str).collect();
        let expected = values.concat();
        let read: String = read.into_iter().map(element).collect();
        let same = expected.bytes().zip(read.bytes()).take_while(|(one, other)| one == other);
        let byte = same.count();
        repeated(&values, byte, &read[byte..])
    }

    #[test]
    fn a_write_is_found_wherever_it_is_repeated() {
        for write in 0..12 {
            for place in write + 1..=12 {
                let read = (0..place).chain([write]).chain(place..12);
                assert_eq!(repeated_in(read), Some(write), "before {place}");
            }
        }
    }

    #[test]
    fn the_first_of_several_repetitions_is_found() {
        assert_eq!(repeated_in([0, 1, 2, 1, 0].into_iter().chain(3..12)), Some(1));
    }

    #[test]
    fn a_text_that_nobody_has_written_is_not_a_repetition() {
        assert_eq!(repeated_in((0..12).chain([17])), None);
        assert_eq!(repeated_in([0, 1, 17].into_iter().chain(2..12)), None);
    }

    #[test]
    fn a_long_write_is_found_by_its_beginning() {
        assert_eq!(repeated(&["a long write", "", "b"], 13, "a lo"), Some(0));
    }

    #[test]
    fn nothing_is_found_if_the_first_writes_are_unknown() {
        assert_eq!(repeated(&["a", "b"], 7, "a"), None);
    }
}
