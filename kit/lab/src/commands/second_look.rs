//! The second look: after a part's graded tests have passed, `lab test` and the watch spend a few
//! seconds on the step tests and on the shortest stages of a finish. A finding fails the command.
//!
//! The look blames no solution that `lab finish` accepts, because it runs only tests and seeds that
//! a finish runs too. It also sets aside each failure that a correct solution can cause
//! ([`Doubt`](crate::learner::look::Doubt)). Its size depends only on the build that exists, and is
//! counted in work, so a busy machine never cuts it short.

mod search;
mod stages;
mod words;

pub(crate) use words::turned_off;

use crate::cli::requests::TestArguments;
use crate::learner::look::{Look, inputs_of};
use crate::learner::own_code::is_unedited_reference;
use crate::report::console::Console;
use crate::report::language::say;
use crate::run::cargo::Cargo;
use crate::run::interrupt::Interrupt;
use crate::run::marks::{is_built_in_background, is_kit_compiled};
use crate::run::profile::Profile;
use crate::run::select::SelectedTest;
use course::{Course, Error, Exit, Part, Result};
use search::{Search, Shown};

/// A look that is due if the part's graded tests pass.
pub(crate) struct DueLook<'c> {
    pub part: &'c Part,
    /// The inputs with which the graded tests are built.
    inputs: String,
}

/// A look, or the reason why it has no result.
pub(crate) struct TakenLook<'c> {
    pub part: &'c Part,
    pub result: Result<Look>,
}

impl<'c> DueLook<'c> {
    /// Call this before the graded tests are built.
    pub(crate) fn at(part: &'c Part) -> DueLook<'c> {
        DueLook { part, inputs: inputs_of(part) }
    }

    /// Takes the look, and prints what it has tried. Unless it passes, it prints the verdict too.
    pub(crate) fn take(
        &self,
        course: &Course,
        graded: &TestArguments,
        tests: &[SelectedTest],
        interrupt: &Interrupt,
    ) -> TakenLook<'c> {
        let part = self.part;
        let console = Console::open_plain();
        let result = match self.search(course, graded, tests, interrupt) {
            Ok((look, shown)) => {
                console.print(&match shown {
                    Some(shown) => words::failed(part, &shown, graded.is_stage, console.colors),
                    None => words::passed(course, part, &look),
                });
                Ok(look)
            }
            Err(error) => {
                console.print(&words::unfinished(part, &error, console.colors));
                Err(error)
            }
        };
        TakenLook { part, result }
    }

    fn search(
        &self,
        course: &Course,
        graded: &TestArguments,
        tests: &[SelectedTest],
        interrupt: &Interrupt,
    ) -> Result<(Look, Option<Shown>)> {
        let part = self.part;
        let is_optimized = Profile::of(graded, tests) == Profile::Optimized
            || graded.optimized.unwrap_or_else(|| is_optimized_build_ready(part));
        // The build of the step tests may have failed only because the compiler was killed.
        let is_final = |look: &Look| look.has_passed() && !look.steps.are_not_built;
        let is_long = match Look::read(part).filter(|earlier| earlier.inputs == self.inputs) {
            Some(earlier) if is_final(&earlier) && (earlier.is_long || !is_optimized) => {
                return self.check_inputs().map(|()| (earlier, None));
            }
            // A finding is tested again, so that its commands work. That of a long look must be
            // reached in either build.
            Some(earlier) => is_optimized || earlier.is_long,
            None => is_optimized,
        };
        let common = &TestArguments { optimized: Some(is_optimized), ..graded.clone() };
        let mut look = Look { inputs: self.inputs.clone(), is_long, ..Look::default() };
        let shown = Search { course, part, common, interrupt }.run(&mut look);
        self.check_inputs()?;
        let shown = shown?;
        look.write(part);
        Ok((look, shown))
    }

    /// The look compiles again, so after an edit it would not test the code that has passed.
    fn check_inputs(&self) -> Result<()> {
        if inputs_of(self.part) == self.inputs {
            return Ok(());
        }
        let message = say!("the code has changed since the tests began", "测试开始之后代码有改动");
        Err(Error { exit: Exit::Undecided, message })
    }
}

impl TakenLook<'_> {
    pub(crate) fn exit(&self) -> Exit {
        match &self.result {
            Ok(look) if look.has_passed() => Exit::Passed,
            Ok(_) => Exit::Failed,
            Err(error) => error.exit,
        }
    }
}

/// Whether the optimized build exists, so that only the learner's edits need to be compiled for it.
/// Then it plays ten times as many scenarios in the same time. Its first build would take minutes.
fn is_optimized_build_ready(part: &Part) -> bool {
    let Ok(target) = Cargo::new(&Interrupt::default()).target_directory() else { return false };
    is_kit_compiled(&part.package, Profile::Optimized, &target)
        && !is_built_in_background(&target)
        && !is_unedited_reference(part)
}
