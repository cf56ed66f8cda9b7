//! `Select` and `select!`, where other threads want the same channels.

use std::iter::from_fn;
use std::sync::atomic::{AtomicUsize, Ordering};

use labrt::channel::{Receiver, after, bounded, never, select, unbounded};
use labrt::thread;
use labrt::time::Instant;
use labrt::world::simulated;

use super::{SHORT, everywhere};

#[test]
fn a_select_takes_the_time_too() {
    everywhere(|| {
        let ((_keep, number), alarm) = (unbounded::<u32>(), after(SHORT));
        let told = select! {
            recv(number) -> it => panic!("{it:?}"),
            recv(alarm) -> told => told.unwrap(),
            recv(never::<u32>()) -> it => panic!("{it:?}"),
        };
        assert!(told <= Instant::now());
        select! {
            recv(number) -> it => panic!("{it:?}"),
            recv(alarm) -> it => panic!("it cycles once: {it:?}"),
            default(SHORT) => {}
        }
    });
}

#[test]
fn both_ends_of_a_rendezvous_may_select() {
    everywhere(|| {
        let (sender, receiver) = &bounded(0);
        let other = &never::<()>();
        let send = |message| {
            select! {
                recv(other) -> it => panic!("{it:?}"),
                send(sender, message) -> sent => sent.unwrap(),
            }
        };
        let take = |_| {
            select! {
                recv(receiver) -> message => message.unwrap(),
                recv(other) -> it => panic!("{it:?}"),
            }
        };
        thread::scope(|scope| {
            for me in 0..3 {
                scope.spawn(move || (0..3).for_each(|number| send(me * 10 + number)));
            }
            let receivers = [(); 3].map(|()| scope.spawn(move || [0, 1, 2].map(take)));
            let mut got = receivers.map(|receiver| receiver.join().unwrap()).concat();
            got.sort_unstable();
            assert_eq!(got, [0, 1, 2, 10, 11, 12, 20, 21, 22]);
        });
    });
}

#[test]
fn a_disconnected_channel_is_ready() {
    everywhere(|| {
        let ((sender, receiver), (full, full_end)) = (unbounded::<u32>(), bounded(0));
        let dropping = thread::spawn(move || {
            thread::sleep(SHORT);
            drop(sender);
            thread::sleep(SHORT);
            drop(full_end);
        });
        select! {
            recv(never::<u32>()) -> it => panic!("{it:?}"),
            recv(receiver) -> it => assert!(it.is_err()),
        }
        select! {
            recv(never::<u32>()) -> it => panic!("{it:?}"),
            send(full, 7) -> sent => assert_eq!(sent.unwrap_err().0, 7),
        }
        dropping.join().unwrap();
    });
}

/// A select that was woken for one channel but takes another must pass the wake-up on: otherwise a
/// thread that waits only for the first channel would wait forever.
#[test]
fn a_wake_up_is_passed_on() {
    everywhere(|| {
        let (ones, one) = unbounded();
        let (twos, two) = unbounded();
        thread::scope(|scope| {
            let both = scope.spawn(|| {
                select! {
                    recv(one) -> message => message.unwrap(),
                    recv(two) -> message => message.unwrap(),
                }
            });
            let first = scope.spawn(|| one.recv().unwrap());
            let second = scope.spawn(|| two.recv().unwrap());
            thread::sleep(SHORT);
            // Two messages for three threads. The thread that gets neither must take one of the
            // next two.
            ones.send(1).unwrap();
            twos.send(2).unwrap();
            let spare = thread::spawn(move || {
                thread::sleep(SHORT);
                ones.send(1).unwrap();
                twos.send(2).unwrap();
                (ones, twos)
            });
            both.join().unwrap();
            assert_eq!((first.join().unwrap(), second.join().unwrap()), (1, 2));
            drop(spare.join().unwrap());
        });
    });
}

/// Receives one more message, if any comes. On the OS, a sender may be late, so this waits until
/// the number of `senders` that are still sending is 0.
fn one_more(end: &Receiver<i32>, senders: &AtomicUsize) -> bool {
    loop {
        let is_last = simulated() || senders.load(Ordering::SeqCst) == 0;
        let received = end.recv_timeout(SHORT * 5).is_ok();
        if received || is_last {
            return received;
        }
    }
}

/// A select must also pass on a wake-up for room in a channel, or for a waiting receiver in a
/// rendezvous.
#[test]
fn room_is_passed_on() {
    everywhere(|| {
        for capacity in [0, 1] {
            let (here, here_end) = bounded(capacity);
            let (there, there_end) = bounded(capacity);
            for sender in [&here, &there] {
                (0..capacity).for_each(|_| sender.send(0).unwrap());
            }
            let senders = &AtomicUsize::new(3);
            let sent = |()| senders.fetch_sub(1, Ordering::SeqCst);
            thread::scope(|scope| {
                scope.spawn(|| {
                    select! {
                        send(here, 1) -> result => result.map(sent).unwrap(),
                        send(there, 1) -> result => result.map(sent).unwrap(),
                    }
                });
                scope.spawn(|| here.send(2).map(sent).unwrap());
                scope.spawn(|| there.send(3).map(sent).unwrap());
                let takers = [&here_end, &there_end].map(|end| {
                    scope.spawn(move || {
                        thread::sleep(SHORT);
                        // The earlier messages, the plain sender's, and perhaps the select's.
                        (0..=capacity).for_each(|_| assert!(end.recv().is_ok()));
                        capacity + 1 + usize::from(one_more(end, senders))
                    })
                });
                let taken = takers.map(|taker| taker.join().unwrap());
                assert_eq!(taken.iter().sum::<usize>(), 2 * capacity + 3, "{taken:?}");
            });
        }
    });
}

#[test]
fn several_selects_share_what_comes() {
    everywhere(|| {
        let (ones, one) = unbounded();
        let (twos, two) = unbounded();
        let next = || select! { recv(one) -> it => it.ok(), recv(two) -> it => it.ok() };
        thread::scope(|scope| {
            let takers = [(); 3].map(|()| scope.spawn(move || from_fn(next).collect::<Vec<_>>()));
            for number in 0..10 {
                if number % 2 == 0 { ones.send(number) } else { twos.send(number) }.unwrap();
            }
            thread::sleep(SHORT);
            // A taker stops at a disconnected channel, even if the other one holds messages.
            while !(simulated() || one.is_empty() && two.is_empty()) {
                thread::sleep(SHORT);
            }
            drop((ones, twos));
            let mut got = takers.map(|taker| taker.join().unwrap()).concat();
            got.sort_unstable();
            assert!(got.into_iter().eq(0..10));
        });
    });
}
