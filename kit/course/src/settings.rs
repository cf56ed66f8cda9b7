//! The table of all settings of `lab`, `handout`, `staff` and `checks`. [`Call`](crate::Call)
//! reads them.
//!
//! A row has the type of the value and the function that reads it. Then come its names for make,
//! its flags, and the [commands or groups](crate::commands) that take it. Further names and flags
//! are short or earlier forms. A flag with `=` takes a value.
//!
//! A new setting counts only on the command line, because other programs use plain words in the
//! environment too. So no further row gets `inherited` or `always_inherited`.

mod row;
mod values;

pub(crate) use row::Inherited;
pub use row::{Row, Setting};
pub use values::{Invalid, switch};

use crate::{LogFilter, Mode, RunShare, Seeds};
use row::{row, table};
use std::ffi::OsString;
use std::num::NonZeroU32;
use std::path::PathBuf;
use std::time::Duration;
use values::*;

/// Every row of the table.
pub fn rows() -> impl Iterator<Item = &'static Row> + Clone {
    [OF_TESTS, OF_SIMULATION, OF_OTHER_COMMANDS, OF_STAFF].into_iter().flatten()
}

table! { OF_TESTS:
    TEST: Vec<OsString> = words,
        row("TEST", "", "tests replays stress hunt watch hint").for_words().inherited();
    RUN: String = go_pattern, row("RUN", "", "mit").inherited();
    PART: String = text, row("", "part=", "tests stress watch hint solution");
    JOBS: NonZeroU32 = count,
        row("JOBS", "jobs= j=", "tests mit replays stress hunt finish watch checks grade")
            .inherited();
    RUNS: NonZeroU32 = count, row("RUNS", "runs= r=", "tests mit replays checks").inherited();
    N: NonZeroU32 = count, row("N RUNS", "runs= r=", "stress hunt").inherited();
    SEED: u64 = seed, row("SEED", "seed=", "tests mit replays hunt checks").inherited();
    SEEDS: Seeds = seeds, row("SEEDS", "seeds=", "tests mit replays").inherited();
    CHECK: String = |it| one_of(it, "determinism"),
        row("CHECK", "check=", "tests mit replays").inherited();
    JSON: PathBuf = path,
        row("JSON", "json=", "tests mit replays stress hunt merge checks").inherited();
    RECORD: PathBuf = path, row("RECORD", "record= choices=", "replays").inherited();
    OPTIMIZED: bool = switch,
        row("OPTIMIZED", "optimized=", "tests mit replays stress hunt finish watch").inherited();
    KEEP: bool = switch, row("KEEP", "keep", "tests mit replays checks").inherited();
    REPORTS: bool = switch, row("REPORTS", "reports=", "tests mit").inherited();
    ADVICE: bool = switch, row("ADVICE", "advice=", "test mit watch");
    FIRST: bool = switch, row("FIRST", "first", "tests mit stress").inherited();
    NOCAPTURE: bool = switch, row("", "nocapture no-capture show-output", "tests replays");
    SCENARIOS: bool = switch, row("", "scenarios", "tests replays");
    FOR: Duration = duration, row("FOR", "for=", "stress hunt sweep").inherited();
    SHARD: RunShare = parsed, row("SHARD", "shard=", "stress hunt").inherited();
    RESUME: bool = switch, row("RESUME", "resume", "stress").inherited();
    TIME_LIMIT: NonZeroU32 = count, row("", "time-limit=", "tests replays stress hunt");
    MEMORY: NonZeroU32 = count, row("", "memory=", "tests replays stress hunt");
    MODE: Mode = parsed, row("MODE", "mode=", "tests mit replays checks sweep")
        .flags_only_for("tests replays").always_inherited();
    MODES: Vec<Mode> = modes,
        row("MODE", "mode=", "stress hunt").flags_only_for("stress").always_inherited();
    LOG: LogFilter = log_filter, row("LOG RUST_LOG", "", "runs").always_inherited();
    RULES: String = |it| one_of(it, "required optional"),
        row("RULES", "", "runs").always_inherited().risky();
    EVENTS: bool = switch, row("EVENTS", "", "runs").always_inherited();
}

// `Schedule::set` in labrt applies these, except for SLOW and ALONE, which the harness reads. An
// empty value stands for the default.
table! { OF_SIMULATION:
    BACKEND: String = |it| one_of(it, "coroutines threads"), row("BACKEND", "backend=", "runs")
        .flags_only_for("tests replays stress").always_inherited();
    PREEMPT: String = probability, row("PREEMPT", "", "runs").always_inherited().risky();
    PCT: String = depth, row("PCT", "", "runs").always_inherited().risky();
    POS: String = |it| word_if(it, true, "1"), row("POS", "", "runs").always_inherited().risky();
    SURW: String = depth, row("SURW", "", "runs").always_inherited().risky();
    LATE: String = |it| one_of(it, "off spawned woken relock points mixed"),
        row("LATE", "", "runs").always_inherited().risky();
    REORDER: String = |it| one_of(it, "off messages links"),
        row("REORDER", "", "runs").always_inherited().risky();
    NETWORK: String = |it| one_of(it, "reliable"),
        row("NETWORK", "", "runs").always_inherited().risky();
    SLOW: String = |it| word_if(it, false, "off"),
        row("SLOW", "", "runs").always_inherited().risky();
    ALONE: String = |it| word_if(it, false, "off"),
        row("ALONE", "", "runs").always_inherited().risky();
    CLOCK: String = |it| one_of(it, "steady"), row("CLOCK", "", "runs").always_inherited().risky();
}

table! { OF_OTHER_COMMANDS:
    EDITION: () = loaded_edition, row("EDITION", "", "all").always_inherited();
    ONCE: bool = switch, row("", "once", "watch");
    STEP: usize = |it| number(it, "the number of a step, such as 3"),
        row("STEP", "step=", "hint solution");
    LEVEL: u32 = level, row("LEVEL", "level=", "hint").inherited();
    NAME: String = text, row("NAME", "", "keep");
    SHOWN_TEST: Vec<OsString> = words, row("TEST", "", "log picture").for_words();
    SHOWN_SEED: u64 = seed, row("SEED", "seed=", "log picture");
    SHOWN_OPTIMIZED: bool = switch, row("OPTIMIZED", "optimized=", "log picture");
    FILE: Vec<OsString> = paths,
        row("FILE", "", "log picture events linear").for_words().inherited();
    FILES: Vec<OsString> = paths, row("FILES", "", "merge").for_words().inherited();
    OPEN: bool = switch, row("", "open", "picture");
    SERVERS: Vec<String> = list, row("SERVERS", "servers=", "log").inherited();
    TOPICS: Vec<String> = list, row("TOPICS", "topics=", "log").inherited();
    CLIENT: usize = |it| number(it, "the number of a client, such as 3"),
        row("CLIENT", "client=", "log").inherited();
    KEY: String = text, row("KEY", "key=", "log").inherited();
    FROM: Duration = seconds, row("FROM", "from=", "log").inherited();
    TO: Duration = seconds, row("TO", "to=", "log").inherited();
    FOLLOW: bool = switch, row("FOLLOW", "follow", "log").inherited();
    FRESH: bool = switch, row("FRESH", "", "cluster").risky();
    SPARE: usize = |it| number(it, "a number of servers"),
        row("SPARE", "", "cluster chaos").inherited();
    CHAOS_TIME: Duration = duration_or_seconds, row("FOR", "", "chaos").inherited();
    JOB_INPUTS: Vec<OsString> = paths, row("FILES", "", "mapreduce").for_words();
    JOB_FOLDER: PathBuf = path, row("OUT", "", "mapreduce");
    APP: String = text, row("APP", "", "mapreduce");
    PAUSE: Duration = duration_or_seconds, row("PAUSE", "", "mapreduce");
    AS_JSON: bool = switch, row("", "json", "explain");
    EXPLAINED_TEST: String = text, row("", "test=", "explain");
    SOURCES: PathBuf = path, row("", "sources=", "explain");
}

table! { OF_STAFF:
    DIR: PathBuf = path, row("DIR", "", "learn handout exercise").inherited();
    UPGRADED_DIR: PathBuf = path, row("DIR", "", "upgrade");
    FORCE: bool = switch, row("FORCE", "", "upgrade handout");
    THROUGH: String = text, row("THROUGH", "through=", "learn handout check-course").risky();
    BARE: bool = switch, row("BARE", "bare", "learn handout check-course").inherited();
    GIT: bool = switch, row("GIT", "git", "learn handout").inherited();
    BUG: u32 = |it| number(it, "the number of a bug"), row("BUG", "bug=", "exercise").inherited();
    DIRS: Vec<OsString> = paths, row("DIRS", "", "grade").for_words().inherited();
    PARTS: Vec<OsString> = words, row("PARTS", "part=", "grade").inherited();
    GRADING_RULES: PathBuf = path, row("RULES", "rules=", "grade").risky();
    OUT: PathBuf = path, row("OUT", "out=", "grade appeal").inherited();
    ROSTER: PathBuf = path, row("ROSTER", "roster=", "grade");
    COLUMN: String = text, row("COLUMN", "column=", "grade");
    STUDENT: String = text, row("STUDENT", "student=", "grade appeal");
    REGRADE: bool = switch, row("FORCE", "force", "grade");
    OVERWRITE: bool = switch, row("OVERWRITE", "overwrite", "grade").risky();
    SANDBOX: String = text, row("SANDBOX", "sandbox=", "grade appeal").risky();
    SHARE_OF_CLASS: RunShare = parsed, row("SHARD", "shard=", "grade");
    HANDED_OUT: String = text, row("THROUGH", "through=", "grade");
    APPEALED_TEST: String = text, row("TEST", "test=", "appeal");
    APPEALED_SEED: u64 = seed, row("SEED", "seed=", "appeal");
    STEPS: Vec<OsString> = words, row("STEPS", "", "check check-all sweep").for_words().inherited();
    DEADLINE: Duration = duration, row("DEADLINE", "deadline=", "checks sweep").inherited();
    FULL: bool = switch, row("FULL", "full", "checks check-course").inherited();
    OPTIMIZED_CHECKS: bool = switch, row("OPTIMIZED", "optimized", "checks").inherited();
    SAMPLE: bool = switch, row("", "sample", "check-course selftest zoo");
    SEED_COUNT: NonZeroU32 = count, row("SEEDS", "seeds=", "seeded").inherited();
    NAMES: Vec<OsString> = words, row("NAMES", "", "patches").for_words().inherited();
    KEPT: bool = switch, row("KEPT", "kept", "zoo zoo-hunt zoo-explain zoo-several").inherited();
    PATCHES: PathBuf = path,
        row("DIR", "dir=", "zoo-explain zoo-several").flags_only_for("zoo").inherited();
    COURSE: PathBuf = path, row("COURSE", "course=", "bench").inherited();
    HISTORIES: PathBuf = path, row("HISTORIES", "histories=", "bench").inherited();
}
