//! The cases spell out the runner's counts and points for 2A, 2B and beyond-2A. In the table that
//! they use, these parts keep the tests below, so a new test in the course changes no case.

/// Each part's name, and its tests with their points.
const FIXED_PARTS: [(&str, &[(&str, u32)]); 3] = [
    ("2A", &[("initial_election_2a", 30), ("re_election_2a", 35), ("many_elections_2a", 35)]),
    (
        "2B",
        &[
            ("basic_agree_2b", 10),
            ("rpc_bytes_2b", 10),
            ("follower_failure_2b", 10),
            ("leader_failure_2b", 10),
            ("fail_agree_2b", 10),
            ("fail_no_agree_2b", 10),
            ("concurrent_starts_2b", 10),
            ("rejoin_2b", 10),
            ("backup_2b", 10),
            ("count_2b", 10),
        ],
    ),
    (
        "beyond-2A",
        &[
            ("granted_vote_resets_timer_beyond_2a", 0),
            ("old_leader_keeps_timer_beyond_2a", 0),
            ("late_votes_beyond_2a", 0),
            ("late_requests_beyond_2a", 0),
            ("later_term_in_replies_beyond_2a", 0),
            ("leader_stays_beyond_2a", 0),
            ("flapping_links_beyond_2a", 0),
            ("late_leader_beyond_2a", 0),
        ],
    ),
];

/// Returns the course's table, with the fixed tests and points in the fixed parts.
pub fn with_fixed_tests(table: &str) -> String {
    let mut fixed_tests = None;
    let mut sections = Vec::new();
    for section in table.split("\n[[") {
        let name = line_of("name", section).split('"').nth(1);
        if section.starts_with("part]]") {
            fixed_tests = FIXED_PARTS.iter().find(|(part, _)| Some(*part) == name);
        }
        let Some((_, tests)) = fixed_tests.filter(|_| section.starts_with("part.test]]")) else {
            sections.push(section.to_owned());
            continue;
        };
        if let Some((_, points)) = tests.iter().find(|(test, _)| Some(*test) == name) {
            let line = format!("points = {points}");
            sections.push(section.replacen(line_of("points", section), &line, 1));
        }
    }
    sections.join("\n[[")
}

fn line_of<'s>(key: &str, section: &'s str) -> &'s str {
    section.lines().find(|line| line.starts_with(key)).unwrap_or_default()
}

#[test]
fn a_new_test_is_left_out_only_in_a_fixed_part() {
    let part = |name: &str| format!("\n[[part]]\nname = \"{name}\"\n");
    let test = |name: &str, points: u32| {
        format!("\n[[part.test]]\nname = \"{name}\"\npoints = {points}\n")
    };
    let later_part = part("2C") + &test("new_2c", 100);
    let table = part("2A") + &test("new_2a", 5) + &test("re_election_2a", 30) + &later_part;
    assert_eq!(with_fixed_tests(&table), part("2A") + &test("re_election_2a", 35) + &later_part);
}
