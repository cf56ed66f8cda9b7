//! Equal journals and correct answers pass; otherwise, the first error is reported.

use super::*;

fn journal(commands: &[u64]) -> Journal {
    Journal { commands: commands.to_vec(), witness: None }
}

#[test]
fn the_first_difference_of_two_journals_is_told() {
    let differ = |one, other| first_difference(&journal(one), &journal(other));
    let there = |one: &str, other: &str| [one.to_owned(), other.to_owned()];
    assert_eq!(differ(&[1, 2], &[1, 2]), None);
    assert_eq!(differ(&[1, 2, 3], &[1, 3, 2]), Some((2, there("command 2", "command 3"))));
    assert_eq!(differ(&[], &[7]), Some((1, there("nothing", "command 7"))));
}

#[test]
fn an_answer_is_true_if_its_command_is_where_it_says() {
    let check = |answered: &[(u64, usize)]| {
        check_answers(&journal(&[5, 6, 7]), &answered.iter().copied().collect())
    };
    assert_eq!(check(&[]), Ok(()));
    assert_eq!(check(&[(5, 1), (7, 3)]), Ok(()));
    let told = "what was answered was applied: command 7 was answered at position 2, but is at 3";
    assert_eq!(check(&[(7, 2)]).unwrap_err().to_string(), told);
    assert!(
        check(&[(8, 4)]).unwrap_err().to_string().ends_with(" at position 4, but is on no server")
    );
}

#[test]
fn a_command_that_was_applied_twice_is_told() {
    let told = check_answers(&journal(&[5, 6, 5]), &BTreeMap::new()).unwrap_err().to_string();
    assert_eq!(
        told,
        "a command is applied once: command 5 was applied twice, at positions 1 and 3"
    );
}
