//! Prints plain lines on standard output. On a terminal, a live display below them shows the
//! running tests.

use crate::cli::requests::Outlook;
use crate::report::color::Colors;
use crate::report::notes::PrintedNotes;
use crate::report::status::Status;
use crate::report::{one_run, outlook};
use crate::run::event::RunEvent;
use crate::run::reproduce::command_to_show;
use crate::run::results::{Results, TestResults};
use crate::run::schedule::Job;
use crate::run::select::SelectedTest;
use course::{Run, RunVerdict, SortedMap};
use labos::terminal::{ChangedMode, hide_control_characters};
use std::cell::RefCell;
use std::io::{Write, stdout};
use std::time::{Duration, Instant};

/// If tests run more than once, at most this many failures per test are printed as they happen.
const MAX_SHOWN_FAILURES: usize = 3;

/// The time between two lines of progress when the output is not a terminal.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);

/// The shortest time between two updates of the live display.
const REDRAW_INTERVAL: Duration = Duration::from_millis(100);

const BAR_COLUMNS: usize = 20;

thread_local! {
    /// The stages of a finish have a console each, but print a note only once.
    static PRINTED_NOTES: RefCell<PrintedNotes> = RefCell::default();
}

#[derive(Debug)]
pub(crate) struct Console {
    pub colors: Colors,
    live: Option<LiveDisplay>,
    last_progress: Instant,
    /// The test and the number of each run that has had its line before it ended.
    announced: Vec<(usize, u32)>,
    /// In a finish, the place of the stage, and when it began.
    stage: Option<(Outlook, Instant)>,
}

#[derive(Debug)]
struct LiveDisplay {
    /// A `^C` would move the cursor, and the display would erase the wrong lines.
    _hidden_controls: Option<ChangedMode>,
    status: Status,
    /// The title of each running test and its start, by the run's number and the test's index.
    running: SortedMap<(u32, usize), (String, Instant)>,
}

impl Console {
    /// Opens a console on the standard streams. It has a live display if standard output and
    /// standard error are terminals.
    pub(crate) fn open() -> Console {
        Console { live: Status::is_live().then(LiveDisplay::new), ..Console::open_plain() }
    }

    /// With an outlook, the progress is that of the whole finish.
    pub(crate) fn within(self, outlook: Option<Outlook>) -> Console {
        Console { stage: outlook.map(|outlook| (outlook, Instant::now())), ..self }
    }

    /// Opens a console without a live display.
    pub(crate) fn open_plain() -> Console {
        Console {
            colors: Colors::for_stdout(),
            live: None,
            last_progress: Instant::now(),
            announced: Vec::new(),
            stage: None,
        }
    }

    /// Prints text above the live display. Errors are ignored, because the reader may have closed
    /// the pipe (`lab ... | head`). The exit code still reports the result.
    pub(crate) fn print(&self, text: &str) {
        Status::suspend(|| {
            let mut stdout = stdout().lock();
            let _ = stdout.write_all(text.as_bytes()).and_then(|()| stdout.flush());
        });
    }

    /// Shows what the runs of `lab test` do.
    pub(crate) fn show(&mut self, event: RunEvent, results: &Results) {
        match event {
            RunEvent::Started(job) => self.show_running(job, results),
            RunEvent::Replaying(job, run) => {
                let selected = results.tests[job.test].selected();
                self.print(
                    &(one_run::failure_line(selected, run, self.colors)
                        + &one_run::replay_lines(run)),
                );
                self.announced.push((job.test, run.number));
            }
            RunEvent::Ended(job, run) => {
                self.show_ended(job, run, results, results.runs_per_test() == 1);
            }
            RunEvent::RepetitionStarted(job, why) => {
                let (name, is_only) = (&results.tests[job.test].name, results.runs_per_test() == 1);
                let which = if is_only { String::new() } else { format!(" run {}", job.first) };
                self.print(&format!("running again: {name}{which} failed, but {why}\n"));
                self.show_running(job, results);
            }
            RunEvent::RepetitionEnded(job, run) => {
                self.show_ended(job, run, results, true);
                if run.verdict == RunVerdict::Pass {
                    let word = self.colors.paint(RunVerdict::Busy, RunVerdict::Busy);
                    let test = &results.tests[job.test];
                    let what = "failed on a busy machine, passed when run again";
                    self.print(&format!("{word}  {}  {what}\n", test.name));
                    let failed = test.runs.iter().find(|failed| failed.number == job.first);
                    let command = failed.and_then(|run| command_to_show(test.selected(), run));
                    self.print(&one_run::excused_lines(command.as_deref()));
                }
            }
            RunEvent::Tick => self.tick(results),
        }
    }

    fn show_running(&mut self, job: Job, results: &Results) {
        if let Some(live) = &mut self.live
            // A process with many seeds ends before anyone can read the line.
            && !results.has_many_seeds()
        {
            live.add_job(job, results.tests[job.test].selected(), results);
            self.tick(results);
        }
    }

    /// Reports the end of a run. The reports of failures come at the end. Until then, one line
    /// announces each of them. If there are many runs, only the first failures of a test are shown,
    /// because the others would flood the screen.
    fn show_ended(&mut self, job: Job, run: &Run, results: &Results, is_only: bool) {
        if let Some(live) = &mut self.live {
            live.running.remove(&(job.first, job.test));
        }
        let test = &results.tests[job.test];
        let is_shown = match run.verdict {
            RunVerdict::Pass if is_only => {
                let run = PRINTED_NOTES.with_borrow_mut(|notes| notes.omit_from(run));
                return self.print(&one_run::passed_lines(&run));
            }
            RunVerdict::Pass => false,
            RunVerdict::Stopped => true,
            _ if self.announced.contains(&(job.test, run.number)) => false,
            _ if is_only => results.tests.len() > 1,
            _ if run.open_task().is_some() => test.runs_not_passed() == 1,
            _ => test.runs_not_passed() <= MAX_SHOWN_FAILURES,
        };
        if is_shown {
            self.print(&one_run::failure_line(test.selected(), run, self.colors));
        }
    }

    /// Redraws the live display. Without one, prints the progress of many runs from time to time.
    fn tick(&mut self, results: &Results) {
        if self.live.is_some() || self.stage.is_some() || results.runs_per_test() > 1 {
            let done = results.sum(TestResults::ended_runs) as u64;
            self.progress(done, Some(results.expected_runs() as u64), || progress(results));
        }
    }

    /// Shows progress on the live line, or else prints a line from time to time. `of` is the total,
    /// if it is known.
    pub(crate) fn progress(&mut self, done: u64, of: Option<u64>, text: impl FnOnce() -> String) {
        if let (Some((outlook, began)), Some(of)) = (self.stage, of) {
            let share = (done as f64 / of.max(1) as f64).min(1.0);
            let (done, of, text) = outlook::progress(&outlook, began.elapsed(), share);
            self.show_progress(done, Some(of), || text);
        } else {
            self.show_progress(done, of, text);
        }
    }

    fn show_progress(&mut self, done: u64, of: Option<u64>, text: impl FnOnce() -> String) {
        let interval = if self.live.is_some() { REDRAW_INTERVAL } else { PROGRESS_INTERVAL };
        if self.last_progress.elapsed() > interval {
            self.last_progress = Instant::now();
            match &self.live {
                Some(live) => live.draw(done, of, &text()),
                None => self.print(&format!("{}\n", text())),
            }
        }
    }

    pub(crate) fn close_live_display(&mut self) {
        self.live = None;
    }
}

fn progress(results: &Results) -> String {
    let (done, expected) = (results.sum(TestResults::ended_runs), results.expected_runs());
    let seconds = results.began.elapsed().as_secs();
    let failed = results.sum(TestResults::runs_not_passed);
    if results.has_many_seeds() {
        let a_minute = done as f64 * 60.0 / results.began.elapsed().as_secs_f64().max(0.001);
        return format!("{done}/{expected} seeds done, {a_minute:.0} per minute, {failed} failed");
    }
    let noun = if results.runs_per_test() == 1 { "tests" } else { "runs" };
    format!("{done}/{expected} {noun} done, {failed} failed, {seconds} s")
}

impl LiveDisplay {
    fn new() -> LiveDisplay {
        let _hidden_controls = hide_control_characters();
        LiveDisplay { _hidden_controls, status: Status::empty(), running: SortedMap::new() }
    }

    fn add_job(&mut self, job: Job, selected: &SelectedTest, results: &Results) {
        let mut title = selected.part.full_title(selected.test);
        if results.runs_per_test() > 1 {
            title += &format!("  run {}", job.first);
        }
        self.running.insert((job.first, job.test), (title, Instant::now()));
    }

    fn draw(&self, done: u64, of: Option<u64>, text: &str) {
        let mut rows = String::new();
        for (title, began) in self.running.values() {
            rows += &format!("  {title} ... {} s\n", began.elapsed().as_secs());
        }
        let filled = of.map_or(0, |of| done.min(of) * BAR_COLUMNS as u64 / of.max(1));
        self.status.update(&format!("{rows}[{:BAR_COLUMNS$}] {text}", "=".repeat(filled as usize)));
    }
}
