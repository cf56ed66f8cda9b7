//! What tests are worth under the default policy of grading. The grader and a student's own
//! commands both take their points from here.

use crate::{Course, Part, Test};

/// The tests beyond the course get this percentage of a part's points, and so does the hunt.
const PERCENT_OF_EXTRA: f64 = 15.0;

impl Course {
    /// Returns the points of a part's graded tests, of its tests beyond the course, or of its hunt.
    /// Together, they are the part's points in the table.
    pub fn worth(&self, tested: &Part) -> f64 {
        let Some(part) = self.parts.iter().find(|it| it.name == tested.in_course()) else {
            return 0.0;
        };
        let extras = Vec::from_iter(self.beyond(part).into_iter().chain(self.hunt(part)));
        let of_extra = f64::from(part.points()) * PERCENT_OF_EXTRA / 100.0;
        if tested.name == part.name {
            return f64::from(part.points()) - of_extra * extras.len() as f64;
        }
        if extras.iter().any(|extra| extra.name == tested.name) { of_extra } else { 0.0 }
    }
}

impl Part {
    /// Returns a test's share of the points, from 0 to 1. If the table has none, all are equal.
    pub fn share_of(&self, test: &Test) -> f64 {
        match self.points() {
            0 => 1.0 / self.tests.len() as f64,
            points => f64::from(test.points) / f64::from(points),
        }
    }
}

/// Formats points without trailing zeros.
pub fn format_points(points: f64) -> String {
    // The sum of no numbers is negative zero.
    let text = format!("{:.2}", points + 0.0);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

#[test]
fn the_hunt_and_the_tests_beyond_the_course_have_a_share_of_their_part() {
    let course = Course::load();
    let worth = |name| format_points(course.worth(course.parts_named(name)[0]));
    assert_eq!(["2B", "beyond-2B", "hunt-2B", "hunt-3R"].map(worth), ["70", "15", "15", "0"]);
}
