//! Hides the values in a text: to compare messages, or to keep seeds secret.

/// Masks the numbers and the quoted strings in a text.
pub fn without_values(what: &str) -> String {
    // A quote inside a quoted string is escaped with a backslash.
    let unescaped = what.replace("\\\"", "");
    let parts = unescaped.split('"').enumerate();
    let texts = parts.map(|(place, part)| if place % 2 == 0 { part } else { "\"\"" });
    without_numbers(&texts.collect::<String>())
}

fn without_numbers(what: &str) -> String {
    let mut kind = String::with_capacity(what.len());
    let mut in_number = false;
    for character in what.chars() {
        let digit = character.is_ascii_digit();
        if !digit {
            kind.push(character);
        } else if !in_number {
            kind.push('#');
        }
        in_number = digit;
    }
    // Treat decimals like whole numbers.
    kind.replace("#.#", "#")
}
