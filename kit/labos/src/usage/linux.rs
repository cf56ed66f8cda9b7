//! The CPU usage of this process and of all others, as Linux reports it. macOS lacks these files.

use super::CpuUsage;
use std::fs;
use std::ops::Range;

/// The positions of fields in the file `stat` of a process, after its name.
const PARENT: Range<usize> = 1..2;
const OWN_THREADS: Range<usize> = 11..13;
const ENDED_CHILDREN: Range<usize> = 13..15;

impl CpuUsage {
    /// The times up to now, or `None` if the system does not report them.
    pub fn now() -> Option<CpuUsage> {
        let read = |path| fs::read_to_string(path).ok();
        let [stat, status, own] = ["/proc/stat", "/proc/self/status", "/proc/self/stat"].map(read);
        CpuUsage::of(&stat?, &status?, &own?)
    }

    /// Also counts the children of this process as its own. That reads a file of every process.
    pub fn with_children() -> Option<CpuUsage> {
        let usage = CpuUsage::now()?;
        let me = u64::from(std::process::id());
        let ended = sum_of_fields(&fs::read_to_string("/proc/self/stat").ok()?, ENDED_CHILDREN)?;
        let of_child = |entry: fs::DirEntry| {
            let stat = fs::read_to_string(entry.path().join("stat")).ok()?;
            own_time(&stat).filter(|_| sum_of_fields(&stat, PARENT) == Some(me))
        };
        let running: u64 = fs::read_dir("/proc").ok()?.flatten().filter_map(of_child).sum();
        Some(CpuUsage { own: usage.own + ended + running, ..usage })
    }

    fn of(stat: &str, status: &str, own: &str) -> Option<CpuUsage> {
        let allowed = status.lines().find_map(|line| line.strip_prefix("Cpus_allowed_list:"))?;
        let mut cores = CpuUsage { own: own_time(own)?, ..CpuUsage::default() };
        for line in stat.lines() {
            let mut words = line.split_whitespace();
            let number = words.next().and_then(|name| name.strip_prefix("cpu")?.parse().ok());
            if number.is_some_and(|number| is_listed(allowed, number)) {
                // user, nice, system, idle, iowait, irq, softirq, steal; these include the time of
                // guests.
                let times: Option<Vec<u64>> = words.take(8).map(|word| word.parse().ok()).collect();
                let times = times.filter(|times| times.len() == 8)?;
                let total: u64 = times.iter().sum();
                cores.total += total;
                cores.busy += total - times[3] - times[4];
            }
        }
        (cores.total > 0).then_some(cores)
    }
}

/// User and system time of all threads.
fn own_time(stat: &str) -> Option<u64> {
    sum_of_fields(stat, OWN_THREADS)
}

/// The process name before the fields may contain spaces and brackets.
fn sum_of_fields(stat: &str, fields: Range<usize>) -> Option<u64> {
    let (_, after_name) = stat.rsplit_once(')')?;
    let words = Vec::from_iter(after_name.split_whitespace());
    words.get(fields)?.iter().map(|word| word.parse::<u64>().ok()).sum()
}

/// Whether a list such as `0-3,8` contains this number.
fn is_listed(list: &str, number: u32) -> bool {
    list.trim().split(',').any(|range| {
        let (first, last) = range.split_once('-').unwrap_or((range, range));
        let [first, last] = [first, last].map(|bound| bound.parse().ok());
        first.zip(last).is_some_and(|(first, last): (u32, u32)| (first..=last).contains(&number))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const STAT: &str = "cpu  9 9 9 9 9 9 9 9 0 0\n\
                        cpu0 10 20 30 400 5 1 2 3 0 0\n\
                        cpu1 1000 0 0 1000 0 0 0 0 0 0\n\
                        intr 7\n";

    const OWN: &str = "42 (a ) b) S 1 1 1 0 -1 4194304 100 0 0 0 12 4 0 0 20 0 1 0";

    #[test]
    fn cores_that_the_process_may_not_use_do_not_count() {
        let one = CpuUsage::of(STAT, "Name:\tx\nCpus_allowed_list:\t0\n", OWN).unwrap();
        assert_eq!(one, CpuUsage { total: 471, busy: 66, own: 16 });
        assert_eq!(one.others_share(), Some(50.0 / 471.0));
        let both = CpuUsage::of(STAT, "Cpus_allowed_list:\t0-1\n", OWN).unwrap();
        assert_eq!(both, CpuUsage { total: 2471, busy: 1066, own: 16 });
    }

    #[test]
    fn what_cannot_be_read_is_not_known() {
        assert_eq!(CpuUsage::of("", "Cpus_allowed_list:\t0\n", OWN), None);
        assert_eq!(CpuUsage::of(STAT, "", OWN), None);
        assert_eq!(CpuUsage::of(STAT, "Cpus_allowed_list:\t0\n", "42 (x"), None);
        assert_eq!(CpuUsage::default().others_share(), None);
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn this_system_tells() {
        let cores = CpuUsage::now().unwrap();
        assert!(cores.total >= cores.busy, "{cores:?}");
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn a_child_counts_as_own_while_it_runs_and_after_its_end() {
        let of_children = || {
            let with = CpuUsage::with_children().unwrap().own;
            with.saturating_sub(CpuUsage::now().unwrap().own)
        };
        let mut spinning = std::process::Command::new("sh");
        let mut child = spinning.args(["-c", "while :; do :; done"]).spawn().unwrap();
        while of_children() < 20 {
            std::thread::sleep(std::time::Duration::from_millis(20));
        }
        child.kill().unwrap();
        child.wait().unwrap();
        let stat = fs::read_to_string("/proc/self/stat").unwrap();
        assert!(sum_of_fields(&stat, ENDED_CHILDREN) >= Some(20));
    }

    #[test]
    fn lists_of_cores_are_read() {
        assert!(is_listed("\t0-3,8\n", 2) && is_listed("0-3,8", 8) && is_listed("5", 5));
        assert!(!is_listed("0-3,8", 4) && !is_listed("", 0));
    }
}
