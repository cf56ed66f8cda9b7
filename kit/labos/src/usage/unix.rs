//! Use and limits on Linux and macOS.

use std::fs::File;
use std::io::{self, Read};
use std::time::Duration;

/// The most that every version of macOS allows.
const OPEN_FILES: u64 = 10_240;

/// The time that all threads have computed so far.
pub fn cpu_time() -> Option<Duration> {
    let mut time = libc::timespec { tv_sec: 0, tv_nsec: 0 };
    // SAFETY: `time` is a valid place for the result.
    let status = unsafe { libc::clock_gettime(libc::CLOCK_PROCESS_CPUTIME_ID, &raw mut time) };
    let time = Duration::new(time.tv_sec.try_into().ok()?, time.tv_nsec.try_into().ok()?);
    (status == 0).then_some(time)
}

/// The number of the machine's cores. std counts only those of a CPU quota.
pub fn cores() -> Option<u32> {
    // SAFETY: the call accesses no memory of ours.
    unsafe { libc::sysconf(libc::_SC_NPROCESSORS_ONLN) }.try_into().ok()
}

/// The bytes that this process uses now, or on macOS at its peak. This does not allocate.
pub fn memory_in_use() -> Option<u64> {
    resident_bytes().or_else(peak_bytes)
}

fn resident_bytes() -> Option<u64> {
    let mut bytes = [0; 4096];
    let length = File::open("/proc/self/status").ok()?.read(&mut bytes).ok()?;
    let status = str::from_utf8(&bytes[..length]).ok()?;
    let line = status.lines().find_map(|line| line.strip_prefix("VmRSS:"))?;
    Some(line.split_whitespace().next()?.parse::<u64>().ok()? * 1024)
}

fn peak_bytes() -> Option<u64> {
    // SAFETY: all zeros are a valid `rusage`, and the call writes only to it.
    let (status, usage) = unsafe {
        let mut usage: libc::rusage = std::mem::zeroed();
        (libc::getrusage(libc::RUSAGE_SELF, &mut usage), usage)
    };
    let unit = if cfg!(target_os = "macos") { 1 } else { 1024 };
    Some(u64::try_from(usage.ru_maxrss).ok().filter(|_| status == 0)? * unit)
}

/// Makes allocations beyond `bytes` fail. The process can later raise this limit by `reserve`.
/// Only Linux has it.
pub fn limit_data(bytes: u64, reserve: u64) -> io::Result<()> {
    let (_, highest) = rlimit::getrlimit(rlimit::Resource::DATA)?;
    let hard = bytes.saturating_add(reserve).min(highest);
    let soft = bytes.min(hard.saturating_sub(reserve));
    rlimit::setrlimit(rlimit::Resource::DATA, soft, hard)
}

/// Lifts the defaults of a laptop that are too tight for servers and their tests, as far as the
/// system allows. A terminal of macOS starts with 256 open files.
pub fn lift_default_limits() {
    let _ = rlimit::increase_nofile_limit(OPEN_FILES);
}

#[test]
fn the_peak_counts_memory_that_was_used() {
    drop(std::hint::black_box(vec![1_u8; 64 << 20]));
    let peak = peak_bytes().expect("every system reports it");
    assert!((64 << 20..64 << 30).contains(&peak), "{peak}");
}
