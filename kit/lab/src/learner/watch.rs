//! `lab watch`: the learner's loop. Whenever a source file is saved, it plays a [`round()`].
//! A scenario that is saved is played and drawn.
//! For each key, it clears the screen and starts this program with other arguments.
//!
//! A key or another save may stop the program that was started for a save. That program then runs
//! again, below the other one's output.

mod ahead;
mod films;
mod keys;
mod menus;
mod parts;
mod program;
mod round;
mod saves;
mod screen;

pub(crate) use round::round;

use crate::cli::requests::WatchSettings;
use crate::learner::next::real_run;
use crate::learner::position::{KEY_OF_WATCH, current_part};
use crate::learner::progress::{Last, Progress};
use crate::report::language::say;
use crate::run::kept_runs;
use crate::run::select::{check_all_in_part, part_named, select};
use ahead::BuildAhead;
use course::{Course, Exit, Part, Result, root};
use labos::process::{Foreground, replace_with};
use program::{Program, Purpose};
use saves::{Save, Saves};
use screen::{Input, POLL_INTERVAL, Screen};
use std::process::Stdio;
use std::slice::from_ref;
use std::thread::sleep;
use std::time::{Instant, SystemTime};

const ROUND: [&str; 2] = ["watch", "--once"];
const TEST: [&str; 3] = ["test", "--mode=sim", "--first"];

/// Watches the student's crates until the user quits.
pub(crate) fn watch(
    course: &Course,
    words: &[String],
    part: Option<&str>,
    settings: WatchSettings,
) -> Result<Exit> {
    if !words.is_empty() {
        let tests = select(course, words)?;
        part.map_or(Ok(()), |part| check_all_in_part(course, part, &tests))?;
    }
    let screen = Screen::open()?;
    if let [word] = words
        && let Ok(part) = part_named(course, word)
    {
        parts::go_to(course, part)?;
    }
    let mut watch = Watch {
        course,
        words: words.to_vec(),
        settings,
        program: Program::current()?,
        running: None,
        saves: Saves::new(root()),
        running_for: None,
        ahead: BuildAhead::new(settings),
        part_on_screen: None,
        judged_part: None,
        offer: None,
        hint_level: 0,
        failing: 0,
        has_failed: false,
        shows_build_note: false,
        began: SystemTime::now(),
    };
    let ended = watch.run(&screen);
    watch.stop()?;
    println!();
    let Some(target) = ended? else { return Ok(Exit::Passed) };
    let mut lab = watch.program.command()?;
    // The command needs the keyboard, and no compiler beside it.
    watch.ahead.stop();
    drop(screen);
    Err(replace_with(lab.args(["make", target])).into())
}

struct Watch<'w> {
    course: &'w Course,
    /// The part to stay in, or the tests to run. Without words, the watch follows the learner.
    words: Vec<String>,
    settings: WatchSettings,
    program: Program,
    running: Option<(Foreground, Purpose)>,
    saves: Saves,
    /// The save whose result the running program shows.
    running_for: Option<Save>,
    ahead: BuildAhead,
    /// The part of the last result. Its tests are compiled ahead.
    part_on_screen: Option<&'w Part>,
    /// The part that was current when the last program began. A finish moves on from it.
    judged_part: Option<&'w Part>,
    /// The target of make that `x` runs, while the screen offers it.
    offer: Option<&'static str>,
    /// The level of the hint that was shown last.
    hint_level: u32,
    /// How often the user asked for the next failing test.
    failing: usize,
    has_failed: bool,
    /// Whether the screen ends with the note about the build in the background, and the keys.
    shows_build_note: bool,
    /// When the last program was started.
    began: SystemTime,
}

impl Watch<'_> {
    /// Returns the target of make that the learner wants to run in place of the watch, if any.
    fn run(&mut self, screen: &Screen) -> Result<Option<&'static str>> {
        screen::replace("")?;
        loop {
            let began = Instant::now();
            let has_saved = self.saves.poll();
            // Where files are slow, as on Windows, the watch must not keep a core busy.
            let pause = (began.elapsed() * 10).clamp(POLL_INTERVAL, POLL_INTERVAL * 10);
            let is_idle = self.running.is_none();
            if has_saved {
                self.hint_level = 0;
                self.clear()?;
            }
            match screen.input() {
                Some(Input::End | Input::Key(b'q')) => return Ok(None),
                Some(Input::Key(b'x')) if self.offer.is_some() => return Ok(self.offer),
                Some(Input::CtrlC) if is_idle => return Ok(None),
                // A running program gets Ctrl-C too, and prints what it has found so far.
                Some(Input::CtrlC) if !has_saved => self.saves.close_all(),
                Some(Input::Resumed) if is_idle => self.check()?,
                Some(Input::Key(b'g')) => {
                    self.choose_part(screen)?;
                    self.saves.poll();
                    self.check()?;
                }
                Some(Input::Key(b'v')) => self.choose_film(screen)?,
                Some(Input::Key(key)) => self.handle_key(key)?,
                Some(Input::CtrlC | Input::Resumed) | None => {}
            }
            self.report_if_finished(screen)?;
            if self.running.is_none() {
                self.go_on()?;
            }
            sleep(pause);
        }
    }

    /// Starts the program for an open save, or else a build in the background.
    fn go_on(&mut self) -> Result<()> {
        match (self.saves.next_open(), self.part_on_screen) {
            (Some(Save::Code), _) => self.spawn_check()?,
            (Some(Save::Scenario(name)), _) => {
                // The seed is always the same, so that reloading the page shows the new run.
                self.spawn(Purpose::Play, &["test", "--mode=sim", "--seed=0", "--", &name], &[])?;
                self.running_for = Some(Save::Scenario(name));
            }
            (None, Some(part)) => self.build_ahead(part)?,
            (None, None) => {}
        }
        Ok(())
    }

    fn handle_key(&mut self, key: u8) -> Result<()> {
        match key {
            b'r' => self.check(),
            b't' => self.test(&self.tests()),
            b'n' => {
                let failing = self.failing_tests();
                let Some(test) = failing.get(self.failing % failing.len().max(1)) else {
                    return Ok(());
                };
                self.failing += 1;
                self.test(from_ref(test))
            }
            b'h' => {
                self.hint_level = self.hint_level % 3 + 1;
                let level = format!("--level={}", self.hint_level);
                let latest = || kept_runs::latest_test_and_run().map(|(test, _)| vec![test]);
                let failure = self.has_failed.then(latest).flatten();
                let words = failure.unwrap_or_else(|| vec![format!("--part={}", self.part())]);
                self.start(Purpose::Advise, &["hint", &level], &words)
            }
            b'a' => self.start(Purpose::Advise, &["solution", "--part"], &[self.part()]),
            b'f' => self.start(Purpose::Finish, &["finish"], &[self.part()]),
            b'l' => self.start(Purpose::Show, &["log"], &self.shown_run()),
            b'p' => self.start(Purpose::Show, &["picture", "--open"], &self.shown_run()),
            b's' => self.start(Purpose::Test, &["stress", "--first"], &self.tests()),
            _ => Ok(()),
        }
    }

    fn part(&self) -> String {
        let tests = select(self.course, &self.tests()).unwrap_or_default();
        tests.first().map_or("", |first| first.part.in_course()).to_owned()
    }

    fn tests(&self) -> Vec<String> {
        match &self.words[..] {
            [] => vec![current_part(self.course).name.clone()],
            words => words.to_vec(),
        }
    }

    fn failing_tests(&self) -> Vec<String> {
        let progress = Progress::kept();
        let tests = select(self.course, &self.tests()).unwrap_or_default();
        let names = tests.iter().map(|selected| selected.test.name.clone());
        names.filter(|name| matches!(progress.of(name), Some(Last::Failed { .. }))).collect()
    }

    fn check(&mut self) -> Result<()> {
        self.clear()?;
        self.spawn_check()
    }

    fn spawn_check(&mut self) -> Result<()> {
        match &self.words.clone()[..] {
            [] => self.spawn(Purpose::Test, &ROUND, &[])?,
            [word] if part_named(self.course, word).is_ok() => {
                self.spawn(Purpose::Test, &ROUND, &[format!("--part={word}")])?;
            }
            words => self.spawn(Purpose::Test, &TEST, words)?,
        }
        self.running_for = Some(Save::Code);
        Ok(())
    }

    /// Returns the words that name the run that has just passed. A failure needs none.
    fn shown_run(&self) -> Vec<String> {
        let pass = Progress::kept().last_pass.filter(|_| !self.has_failed);
        pass.map(|(test, seed)| vec![test, format!("--seed={seed}")]).unwrap_or_default()
    }

    fn test(&mut self, words: &[String]) -> Result<()> {
        self.start(Purpose::Test, &TEST, words)
    }

    /// Stops the running program, then starts this program with other arguments.
    fn start(&mut self, purpose: Purpose, command: &[&str], words: &[String]) -> Result<()> {
        self.clear()?;
        // A finish judges the steps too.
        if purpose == Purpose::Finish {
            self.saves.close(&Save::Code);
        }
        self.spawn(purpose, command, words)
    }

    /// Stops the running program, and clears the screen.
    fn clear(&mut self) -> Result<()> {
        let was_finishing = matches!(self.running, Some((_, Purpose::Finish)));
        self.stop()?;
        let stopped = say!(
            "The finish was stopped, because you saved a file or pressed a key.\n",
            "你保存了文件或者按了键，所以 finish 停止了。\n"
        );
        Ok(screen::replace(if was_finishing { &stopped } else { "" })?)
    }

    fn spawn(&mut self, purpose: Purpose, command: &[&str], words: &[String]) -> Result<()> {
        let mut lab = self.program.command()?;
        // A compiler would disturb the tests on real threads.
        if purpose == Purpose::Finish || command[0] == "stress" {
            self.ahead.stop();
        }
        self.offer = None;
        self.shows_build_note = false;
        self.judged_part = part_named(self.course, &self.part()).ok();
        lab.arg(command[0]);
        if matches!(purpose, Purpose::Advise | Purpose::Finish) {
            lab.env(KEY_OF_WATCH, "1");
        }
        if purpose != Purpose::Advise {
            self.ahead.make_way_for(self.judged_part);
            lab.args(self.settings.optimized.map(|is_on| format!("--optimized={is_on}")));
        }
        if purpose.runs_tests() {
            self.has_failed = false;
            lab.args(self.settings.jobs.map(|jobs| format!("--jobs={jobs}")));
        }
        if self.settings.skips_look && [ROUND[0], TEST[0]].contains(&command[0]) {
            lab.arg("--advice=0");
        }
        self.began = SystemTime::now();
        lab.args(&command[1..]).args(words).stdin(Stdio::null());
        self.running = Some((Foreground::spawn(&mut lab)?, purpose));
        Ok(())
    }

    /// When the running program has ended, explains the keys.
    fn report_if_finished(&mut self, screen: &Screen) -> Result<()> {
        let Some((running, purpose)) = &mut self.running else { return Ok(()) };
        let Some(status) = running.try_wait()? else { return Ok(()) };
        let purpose = *purpose;
        self.running = None;
        if let Some(save) = self.running_for.take() {
            self.saves.close(&save);
        }
        if purpose.runs_tests() {
            self.hint_level = 0;
        }
        if screen.forget_ctrl_c() {
            self.saves.close_all();
        }
        if purpose == Purpose::Play && status.success() {
            return self.spawn(Purpose::Show, &["picture"], &self.shown_run());
        }
        if purpose.runs_tests() {
            // A finish also fails at an open step, which leaves no run to look at. A run that was
            // stopped may have found a failure.
            let is_failed_test =
                purpose != Purpose::Finish && status.code() == Some(Exit::Failed.code().into());
            let kept = kept_runs::latest().ok().and_then(|it| it.metadata().ok()?.modified().ok());
            self.has_failed =
                !status.success() && kept.is_some_and(|kept| is_failed_test || kept > self.began);
        }
        self.part_on_screen = part_named(self.course, &self.part()).ok();
        let mut text = String::from("\n");
        if self.saves.next_open().is_some() {
            return Ok(screen::add(&text)?);
        }
        if purpose == Purpose::Finish && status.success() && self.words.is_empty() {
            let next = self.part();
            text += &say!("Press r to go on with {next}.\n", "按 r 继续做 {next}。\n");
        }
        let passed = self.judged_part.filter(|_| purpose.runs_tests() && status.success());
        self.offer = passed.and_then(|part| real_run(self.course, part)).map(|run| run.target);
        text.extend(self.offer.map(keys::offer));
        let is_building = self.part_on_screen.is_some_and(|it| self.ahead.has_much_to_do(it));
        self.shows_build_note = is_building && !self.shows_diagnosis();
        if self.shows_build_note {
            text += &ahead::note();
        }
        Ok(screen::add(&(text + &self.keys()))?)
    }

    /// A diagnosis fills the screen, also that of a step test.
    fn shows_diagnosis(&self) -> bool {
        let progress = Progress::kept();
        let sighting = self.part_on_screen.and_then(|part| progress.sighting_of(part));
        let step = sighting.and_then(|sighting| sighting.step.as_ref());
        self.has_failed || step.is_some_and(|step| step.failure.is_some())
    }

    /// Goes on with the builds in the background, and erases the note about them when they end.
    fn build_ahead(&mut self, part: &Part) -> Result<()> {
        self.ahead.go_on(part);
        if self.shows_build_note && !self.ahead.has_much_to_do(part) {
            self.shows_build_note = false;
            screen::replace_end(&(ahead::note() + &self.keys()), &self.keys())?;
        }
        Ok(())
    }

    fn keys(&self) -> String {
        keys::explain(self.course, &self.part(), self.hint_level, self.has_failed)
    }

    /// Ends the running program, which ends its tests, and waits for it.
    fn stop(&mut self) -> Result<()> {
        self.running_for = None;
        self.shows_build_note = false;
        Ok(self.running.take().map_or(Ok(()), |(running, _)| running.stop())?)
    }
}
