//! The file in `target/lab` that holds the results of `lab stress` so far, for `--resume`.

use crate::cli::requests::StressArguments;
use crate::learner::own_code::code_version;
use crate::report::json_file::JsonFile;
use crate::run::artifacts::cannot_write;
use crate::run::results::{Results, RunSetup};
use course::{
    Error, MEMORY_MIB, Mode, Result, RunShare, TIME_LIMIT_SECONDS, TestRequest, root, version,
};
use std::ffi::OsString;
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// How often the file is written, so that `--resume` can continue if the machine stops.
const WRITE_INTERVAL: Duration = Duration::from_secs(10);

pub(crate) struct Checkpoint {
    file: PathBuf,
    last_write: Instant,
}

impl Checkpoint {
    /// The name of the file contains the share, because shares may use the same folder.
    pub(crate) fn in_folder(folder: &Path, share: RunShare) -> Checkpoint {
        let name = match share {
            RunShare::WHOLE => String::from("stress.json"),
            RunShare { number, of } => format!("stress-{number}-{of}.json"),
        };
        Checkpoint { file: folder.join(name), last_write: Instant::now() }
    }

    /// Gives the file of an earlier invocation a name that is not in use, such as `stress.2.json`,
    /// because its runs may have taken days. Returns that name, if there is such a file.
    pub(crate) fn set_aside(&self) -> io::Result<Option<PathBuf>> {
        let mut names = (1..).map(|number| self.file.with_extension(format!("{number}.json")));
        let Some(free) = names.find(|name| !name.exists()).filter(|_| self.file.exists()) else {
            return Ok(None);
        };
        labos::files::move_file(&self.file, &free).map_err(|error| cannot_write(&free, &error))?;
        Ok(Some(free))
    }

    pub(crate) fn write(&mut self, results: &Results) -> io::Result<()> {
        self.last_write = Instant::now();
        JsonFile::create(&self.file)?.write(results)
    }

    pub(crate) fn write_if_due(&mut self, results: &Results) {
        if self.last_write.elapsed() >= WRITE_INTERVAL {
            // If this fails, for example because the disk is full, a later attempt may succeed.
            let _ = self.write(results);
        }
    }

    /// Adds the stored results to new ones. The error says how they differ: in the tests, the
    /// settings or the code.
    pub(crate) fn resume(&self, new: &mut Results) -> Result<()> {
        let kept = Results::read(&self.file);
        let kept =
            kept.map_err(|why| Error::usage(format!("there are no earlier runs ({why})")))?;
        let tests_of = |results: &Results| -> Vec<(String, Mode)> {
            results.tests.iter().map(|test| (test.name.clone(), test.mode)).collect()
        };
        if kept.setup.code != new.setup.code {
            return Err(Error::usage("the code has changed since the earlier runs"));
        }
        if kept.setup.settings != new.setup.settings {
            let settings = kept.setup.settings.join(" ");
            return Err(Error::usage(format!("the earlier runs had other settings: {settings:?}")));
        }
        if kept.share != RunShare::WHOLE && kept.setup.runs != new.setup.runs {
            return Err(Error::usage("the earlier runs of this share had a different N"));
        }
        if tests_of(&kept) != tests_of(new) || kept.share != new.share {
            let asked = kept.setup.asked.join(" ");
            return Err(Error::usage(format!(
                "the earlier runs tested {asked}, or had a different MODE or SHARD"
            )));
        }
        new.resume_from(kept);
        Ok(())
    }
}

/// Describes what the runs test, so that only runs of the same setup are resumed or merged.
pub(crate) fn setup(arguments: &StressArguments) -> Result<RunSetup> {
    let workspace = root();
    Ok(RunSetup {
        asked: arguments.tests.selectors.clone(),
        runs: arguments.runs.map(u32::from),
        hunt_from: arguments.hunt_from,
        kit_version: version(),
        settings: settings(arguments),
        code: code_version::hash(workspace)?,
        commit: code_version::commit(workspace),
    })
}

fn settings(arguments: &StressArguments) -> Vec<String> {
    let usual = TestRequest {
        time_limit_seconds: Some(TIME_LIMIT_SECONDS),
        memory_mib: Some(MEMORY_MIB),
        ..TestRequest::default()
    };
    let usual: Vec<(&str, OsString)> = usual.seed_affecting_variables().collect();
    let request = &arguments.tests.request;
    let settings = request.seed_affecting_variables().filter(|setting| !usual.contains(setting));
    settings.map(|(name, value)| format!("{name}={}", value.to_string_lossy())).collect()
}
