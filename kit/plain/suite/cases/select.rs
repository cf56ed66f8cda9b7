//! `crossbeam_channel::select!` and `Select`.

use std::sync::Mutex;
use std::thread;
use std::time::{Duration, Instant};

use crossbeam_channel::{
    Receiver, Select, TryRecvError, after, bounded, never, select, select_biased, unbounded,
};

const MOMENT: Duration = Duration::from_millis(20);
const LONG: Duration = Duration::from_secs(60);

cases! {
    fn the_channel_that_is_ready_is_taken() {
        let ((send, numbers), (full, _keep)) = (unbounded(), bounded(0));
        send.send(7).unwrap();
        let got = select! {
            recv(numbers) -> number => number.unwrap(),
            send(full, "a word") -> _ => 0,
        };
        assert_eq!(got, 7);
    }

    fn a_message_is_made_only_when_it_is_sent() {
        let (send, receive) = bounded(1);
        crossbeam_channel::select! {
            recv(never::<u8>()) -> _ => unreachable!(),
            send(send, 1 + 1) -> sent => sent.unwrap(),
        }
        let make = || unreachable!("the channel is full");
        select! {
            send(send, make()) -> _ => unreachable!(),
            default => {}
        }
        assert_eq!(receive.recv(), Ok(2));
        drop(receive);
        let refused = select! { send(send, 3) -> sent => sent.unwrap_err().0 };
        assert_eq!(refused, 3);
    }

    fn a_select_gives_up_after_some_time() {
        let (began, nothing) = (Instant::now(), never::<u8>());
        select! {
            recv(nothing) -> _ => unreachable!(),
            default(MOMENT) => assert!(began.elapsed() >= MOMENT),
        }
        select! { default(MOMENT) => assert!(began.elapsed() >= MOMENT * 2) }
        let empty = select! {
            default() => { true }
            recv(nothing) -> _ => false,
        };
        assert!(empty);
    }

    fn a_channel_may_be_left_out() {
        let (_send, numbers) = unbounded::<u8>();
        for perhaps in [None, Some(&numbers)] {
            select! {
                recv(perhaps.unwrap_or(&never())) -> _ => unreachable!(),
                default => {}
            }
        }
    }

    fn a_biased_select_takes_the_first_that_is_ready() {
        let ((one, ones), (two, twos)) = (unbounded(), unbounded());
        for _ in 0..10 {
            one.send(1).unwrap();
            two.send(2).unwrap();
            let got = select_biased! {
                recv(ones) -> number => number,
                recv(twos) -> number => number,
            };
            assert_eq!(got, Ok(1));
        }
    }

    /// The chance of a false alarm is 2 * 2^-100.
    fn of_several_that_are_ready_each_has_its_turn() {
        let ((one, ones), (two, twos)) = (unbounded(), unbounded());
        let mut turns = (0, 0);
        for _ in 0..100 {
            one.send(1).unwrap();
            two.send(2).unwrap();
            select! {
                recv(ones) -> _ => turns.0 += 1,
                recv(twos) -> _ => turns.1 += 1,
            }
        }
        assert!(turns.0 > 0 && turns.1 > 0, "{turns:?}");
    }

    /// An arm is not a closure: it can break, return and borrow like any other code.
    fn an_arm_may_leave_the_loop_and_the_function() {
        fn first_even(numbers: &Receiver<u32>) -> Option<u32> {
            let mut odd = 0;
            loop {
                select! {
                    recv(numbers) -> number => match number {
                        Ok(even) if even % 2 == 0 => return Some(even + odd),
                        Ok(_) => odd += 1,
                        Err(_) => break,
                    },
                    recv(after(LONG)) -> _ => unreachable!("a message has arrived"),
                }
            }
            None
        }
        let (send, numbers) = unbounded();
        for number in [1, 3, 10, 12] {
            send.send(number).unwrap();
        }
        assert_eq!((first_even(&numbers), numbers.len()), (Some(12), 1));
        drop((send, numbers.recv()));
        assert_eq!(first_even(&numbers), None);
    }

    fn an_operation_is_selected_by_hand() {
        let ((send, numbers), (full, _keep)) = (unbounded(), bounded(0));
        let mut select = Select::new();
        let (sends, receives) = (select.send(&full), select.recv(&numbers));
        let began = Instant::now();
        assert!(select.try_select().is_err() && select.select_timeout(MOMENT).is_err());
        assert!(select.select_deadline(began + MOMENT * 2).is_err());
        assert!(began.elapsed() >= MOMENT * 2);
        assert!(select.select_timeout(Duration::ZERO).is_err());
        send.send(7).unwrap();
        let selected = select.select();
        assert_eq!((sends, receives, selected.index()), (0, 1, 1));
        assert_eq!(selected.recv(&numbers), Ok(7));
        send.send(8).unwrap();
        assert_eq!(select.clone().select().recv(&numbers), Ok(8));
        full.try_send("a word").unwrap_err();
    }

    fn a_removed_operation_is_not_selected() {
        let ((send, numbers), (full, _keep)) = (unbounded(), bounded::<u8>(0));
        let mut select = Select::new();
        let (sends, receives) = (select.send(&full), select.recv(&numbers));
        send.send(7).unwrap();
        select.remove(receives);
        assert!(select.select_timeout(MOMENT).is_err());
        assert_eq!(select.recv(&numbers), 2, "indices are not used again");
        select.remove(sends);
        let selected = select.select();
        assert_eq!((selected.index(), selected.recv(&numbers)), (2, Ok(7)));
    }

    fn who_waits_until_a_channel_is_ready_takes_nothing() {
        let (send, numbers) = bounded(0);
        let mut select = Select::new_biased();
        select.recv(&numbers);
        assert!(select.try_ready().is_err() && select.ready_timeout(MOMENT).is_err());
        thread::scope(|scope| {
            scope.spawn(|| send.send(7).unwrap());
            assert_eq!(select.ready(), 0);
            assert_eq!(numbers.try_recv(), Ok(7));
        });
        assert_eq!(numbers.try_recv(), Err(TryRecvError::Empty));
    }

    /// Each select sends or receives: once one has chosen a partner, no other can take that
    /// partner.
    fn selects_find_their_partners() {
        let (send, receive) = &bounded(0);
        let made = &Mutex::new(0);
        thread::scope(|scope| {
            for number in 0..6 {
                scope.spawn(move || {
                    let make = || {
                        *made.lock().unwrap() += 1;
                        number
                    };
                    select! {
                        send(send, make()) -> sent => sent.unwrap(),
                        recv(receive) -> other => assert_ne!(other, Ok(number)),
                    }
                });
            }
        });
        assert_eq!(*made.lock().unwrap(), 3);
        let mut alone = Select::new();
        alone.send(send);
        alone.recv(receive);
        assert!(alone.select_timeout(MOMENT).is_err(), "a select is not its own partner");
    }

    fn a_select_sends_to_who_only_looks() {
        let (send, receive) = &bounded(0);
        thread::scope(|scope| {
            scope.spawn(move || select! { send(send, 7) -> sent => sent.unwrap() });
            while receive.try_recv() != Ok(7) {
                thread::yield_now();
            }
        });
    }

    fn every_part_of_a_select_may_change_the_owner_of_the_channels() {
        use crossbeam_channel::{Receiver, Sender, after, bounded};
        struct Server {
            inbox: Receiver<u64>,
            outbox: Sender<u64>,
            term: u64,
        }
        impl Server {
            fn step(&mut self) -> u64 {
                self.term += 1;
                self.term
            }
        }
        let (outbox, inbox) = bounded(1);
        let mut server = Server { inbox, outbox, term: 0 };
        let term = select! {
            recv(server.inbox) -> _ => server.step() + 100,
            default(Duration::from_millis(1)) => server.step(),
        };
        assert_eq!(term, 1);
        select! {
            recv(server.inbox) -> _ => unreachable!(),
            recv(after(Duration::from_secs(server.step() * 1000))) -> _ => unreachable!(),
            send(server.outbox, server.step()) -> sent => sent.unwrap(),
            default(Duration::from_secs(server.step())) => unreachable!(),
        }
        assert_eq!(server.inbox.try_recv(), Ok(4));
    }

    fn an_arm_can_disconnect_a_channel_and_keep_an_unsent_message() {
        let (sender, receiver) = crossbeam_channel::bounded(0);
        let message = String::from("kept");
        select! {
            send(sender, message) -> _ => unreachable!(),
            recv(receiver) -> _ => unreachable!(),
            default => {
                drop(receiver);
                assert_eq!(sender.send(message).unwrap_err().0, "kept");
            }
        }
    }
}
