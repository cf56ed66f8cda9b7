//! The report of a failure as a grade contains it: without the seed, the files and the commands,
//! which belong to the grader's machine.

use super::{Explanation, Failure};
use crate::report::screen::Screen;

/// No line is wrapped, so that the grader finds each seed and path in one piece.
const WIDTH: usize = 4000;

impl Failure<'_> {
    pub fn report_for_grade(&self) -> String {
        let explanation = Explanation::of(self.run, WIDTH);
        // The events of a scenario contain its steps, which are as secret as its seed.
        let is_secret = self.selected.part.is_hunt() || self.selected.test.scenario.is_some();
        let scene = explanation.scene.as_ref().filter(|_| !is_secret);
        let conclusion = self.conclusion(&explanation, WIDTH).fitted(Screen::new(WIDTH, None));
        conclusion + &scene.map(|scene| scene.text()).unwrap_or_default()
    }
}
