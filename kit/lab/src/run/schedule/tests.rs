//! Checks the order of jobs, how workers take them, and that finished runs are not repeated.

use super::{
    Job, JobEvent, JobQueue, POINTS_PER_CHUNK, chunk_sizes, default_jobs, run_in_parallel,
};
use crate::run::profile::Profile;
use crate::run::ranges::Ranges;
use crate::run::select::SelectedTest;
use crate::sample;
use course::Mode;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Barrier, Mutex, mpsc};
use std::thread::sleep;
use std::time::Duration;

fn jobs(count: usize) -> impl Iterator<Item = Job> {
    (0..count).map(|test| job(test, 1, 1))
}

#[test]
fn the_longest_come_first_and_equals_in_course_order() {
    let course = sample::course();
    let tests = sample::all(&course);
    let order = chunk_sizes(&tests, Mode::Os, Profile::Optimized, 1, 1);
    let names: Vec<&str> = order.iter().map(|(test, _)| tests[*test].test.name.as_str()).collect();
    assert_eq!(names, ["clients_3a", "many_2a", "rejoin_2b", "initial_2a", "agree_2b"]);
}

/// Returns the chunks for the sample's tests if they have these numbers of scheduling points. Each
/// chunk is a test, its first run and the number of runs.
fn simulated(points: &[u64], runs: u32, workers: usize) -> Vec<(usize, u32, u32)> {
    let mut course = sample::course();
    let tests = course.parts.iter_mut().flat_map(|part| &mut part.tests);
    tests.zip(points).for_each(|(test, points)| test.scheduling_points = *points);
    let chunks = chunk_sizes(
        &sample::all(&course)[..points.len()],
        Mode::Sim,
        Profile::Optimized,
        runs,
        workers,
    );
    let nothing = Ranges::default();
    let jobs = chunks.into_iter().map(|(test, chunk)| (test, chunk, &nothing));
    let jobs = JobQueue::remaining(&(0..runs.into()), jobs);
    jobs.map(|job| (job.test, job.first, job.count)).collect()
}

#[test]
fn chunks_are_about_equal_work_and_the_heaviest_first() {
    let found = simulated(&[POINTS_PER_CHUNK / 10, POINTS_PER_CHUNK / 2], 1000, 2);
    assert_eq!(found[..3], [(1, 1, 2), (0, 1, 10), (1, 3, 2)]);
}

#[test]
fn after_one_seed_of_each_test_the_jobs_of_a_search_grow_slowly() {
    let nothing = Ranges::default();
    let sizes = |is_search| {
        let jobs = JobQueue::remaining(&(0..12), [(0, 5, &nothing), (1, 8, &nothing)].into_iter());
        Vec::from_iter(jobs.one_seed_first(is_search).map(|job| job.count))
    };
    assert_eq!(sizes(true), [1, 1, 2, 2, 4, 4, 5, 5]);
    assert_eq!(sizes(false), [1, 1, 9, 11, 2]);
}

#[test]
fn the_slower_build_gets_smaller_chunks() {
    let mut course = sample::course();
    course.parts[0].tests[0].scheduling_points = POINTS_PER_CHUNK / 32;
    let size = |profile| chunk_sizes(&sample::all(&course)[..1], Mode::Sim, profile, 1000, 1)[0].1;
    assert_eq!([Profile::Optimized, Profile::Unoptimized].map(size), [32, 2]);
}

#[test]
fn every_seed_is_in_one_chunk() {
    for (points, runs, workers) in [(7, 1, 1), (100_000, 23, 2), (1_000_000, 1000, 64), (0, 5, 3)] {
        let found = simulated(&[points, 100_000, u64::MAX], runs, workers);
        for test in 0..3 {
            let of_test = found.iter().filter(|(which, ..)| *which == test);
            let mut next = 1;
            for (_, first, count) in of_test {
                assert_eq!(*first, next);
                next += count;
            }
            assert_eq!(next, runs + 1);
        }
    }
}

#[test]
fn where_there_is_little_to_do_every_worker_has_some() {
    assert_eq!(simulated(&[100_000], 32, 2).len(), 16);
    assert_eq!(simulated(&[100_000], 2, 8), [(0, 1, 1), (0, 2, 1)]);
}

#[test]
fn the_most_demanding_part_sets_how_many_run_at_a_time() {
    let course = sample::course();
    let tests: Vec<SelectedTest> = sample::all(&course);
    assert_eq!(default_jobs(&tests[..4], 2), 8);
    assert_eq!(default_jobs(&tests, 2), 2);
    assert_eq!(default_jobs(&[], 2), 2);
}

#[test]
fn as_many_run_at_a_time_as_there_are_workers() {
    let (running, most) = (AtomicUsize::new(0), AtomicUsize::new(0));
    let three = Barrier::new(3);
    let work = |job: Job| {
        most.fetch_max(running.fetch_add(1, Ordering::SeqCst) + 1, Ordering::SeqCst);
        three.wait();
        // A fourth worker would have time to begin.
        sleep(Duration::from_millis(20));
        running.fetch_sub(1, Ordering::SeqCst);
        Some(job.test)
    };
    let mut done = Vec::new();
    run_in_parallel(jobs(9), 3, work, |event| {
        if let JobEvent::Done(job, result) = event {
            assert_eq!(job.test, result);
            done.push(result);
        }
    });
    done.sort_unstable();
    assert_eq!(done, (0..9).collect::<Vec<_>>());
    assert_eq!(most.into_inner(), 3);
}

#[test]
fn no_result_ends_the_worker() {
    let mut started = 0;
    run_in_parallel(
        jobs(9),
        1,
        |job| (job.test < 2).then_some(()),
        |event| {
            started += usize::from(matches!(event, JobEvent::Started(_)));
        },
    );
    assert_eq!(started, 3);
}

#[test]
fn the_listener_hears_time_go_by() {
    let (ticks, heard) = mpsc::channel();
    let heard = Mutex::new(heard);
    let work = |_| Some(heard.lock().expect("no panic").recv_timeout(Duration::from_secs(60)));
    let mut results = Vec::new();
    run_in_parallel(jobs(1), 1, work, |event| match event {
        JobEvent::Tick => ticks.send(()).expect("the receiver is alive"),
        JobEvent::Done(_, result) => results.push(result),
        JobEvent::Started(_) => {}
    });
    assert_eq!(results, [Ok(())]);
}

fn job(test: usize, first: u32, count: u32) -> Job {
    Job { test, first, count }
}

#[test]
fn tests_take_turns_until_nothing_is_left() {
    let nothing = Ranges::default();
    let mut some = Ranges::default();
    some.add(1..4);
    let jobs = JobQueue::remaining(&(0..5), [(1, 2, &nothing), (0, 10, &some)].into_iter());
    let expected = [job(1, 1, 2), job(0, 1, 1), job(1, 3, 2), job(0, 5, 1), job(1, 5, 1)];
    assert_eq!(jobs.collect::<Vec<_>>(), expected);
}

#[test]
fn a_test_that_is_left_out_ends() {
    let nothing = Ranges::default();
    let endless = 0..u64::from(u32::MAX);
    let mut jobs = JobQueue::remaining(&endless, [(0, 1, &nothing), (1, 1, &nothing)].into_iter());
    assert_eq!(jobs.by_ref().take(2).collect::<Vec<_>>(), [job(0, 1, 1), job(1, 1, 1)]);
    jobs.skip_tests(|test| test == 0);
    assert_eq!(jobs.next(), Some(job(1, 2, 1)));
    jobs.skip_tests(|_| true);
    assert_eq!(jobs.next(), None);
}

#[test]
fn what_a_process_left_is_run_next() {
    let nothing = Ranges::default();
    let mut jobs = JobQueue::remaining(&(0..8), [(0, 4, &nothing)].into_iter());
    let first = jobs.next().expect("a job is left");
    jobs.requeue_rest(first, 1);
    assert_eq!(jobs.by_ref().collect::<Vec<_>>(), [job(0, 2, 3), job(0, 5, 4)]);
    jobs.requeue_rest(first, 0);
    jobs.requeue_rest(first, 4);
    assert!(jobs.is_empty(), "there is nothing to put back");
}
