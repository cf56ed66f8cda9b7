//! `crossbeam_channel`.

use std::thread;
use std::time::{Duration, Instant};

use crossbeam_channel::{
    Receiver, RecvError, RecvTimeoutError, SendError, SendTimeoutError, TryRecvError, TrySendError,
    after, at, bounded, never, tick, unbounded,
};

const MOMENT: Duration = Duration::from_millis(20);
const LONG: Duration = Duration::from_secs(60);

cases! {
    fn each_message_goes_to_one_receiver() {
        for capacity in [None, Some(0), Some(1), Some(3)] {
            let (send, receive) = capacity.map_or_else(unbounded, bounded);
            let senders = [0, 1, 2].map(|me| {
                let send = send.clone();
                thread::spawn(move || (0..5).for_each(|number| send.send((me, number)).unwrap()))
            });
            drop(send);
            let receivers = [(); 3].map(|()| {
                let receive = receive.clone();
                thread::spawn(move || receive.iter().collect::<Vec<_>>())
            });
            senders.into_iter().for_each(|thread| thread.join().unwrap());
            let received = receivers.map(|thread| thread.join().unwrap());
            for (list, me) in received.iter().flat_map(|list| [0, 1, 2].map(|me| (list, me))) {
                assert!(list.iter().filter(|(sender, _)| *sender == me).is_sorted(), "{list:?}");
            }
            let mut all = received.concat();
            all.sort_unstable();
            assert!(all.into_iter().eq((0..3).flat_map(|me| (0..5).map(move |n| (me, n)))));
        }
    }

    fn a_channel_holds_what_fits() {
        let (began, (send, receive)) = (Instant::now(), bounded(2));
        assert!(send.is_empty() && receive.is_empty());
        send.send(1).unwrap();
        send.try_send(2).unwrap();
        assert!(send.is_full() && receive.is_full());
        assert_eq!((send.len(), receive.len()), (2, 2));
        assert_eq!((send.capacity(), receive.capacity()), (Some(2), Some(2)));
        assert_eq!(send.try_send(3), Err(TrySendError::Full(3)));
        assert_eq!(send.send_timeout(3, MOMENT), Err(SendTimeoutError::Timeout(3)));
        let late = send.send_deadline(3, Instant::now() + MOMENT).unwrap_err();
        assert!(late.is_timeout() && late.into_inner() == 3);
        assert!(began.elapsed() >= MOMENT * 2);
        assert_eq!(receive.try_iter().collect::<Vec<_>>(), [1, 2]);
        send.send_deadline(4, began).expect("there is room, however late it is");
        assert_eq!(receive.recv_deadline(began), Ok(4));
    }

    fn a_channel_may_hold_any_number() {
        let (send, receive) = unbounded();
        assert_eq!((send.capacity(), receive.capacity()), (None, None));
        (0..3).for_each(|number| send.try_send(number).unwrap());
        assert_eq!((send.len(), receive.len(), send.is_full()), (3, 3, false));
        assert_eq!(receive.try_recv(), Ok(0));
        assert!(receive.try_iter().eq(1..3) && receive.is_empty());
    }

    fn a_rendezvous_hands_a_message_over() {
        let (send, receive) = bounded(0);
        assert_eq!((send.capacity(), send.is_full(), send.is_empty()), (Some(0), true, true));
        assert_eq!(send.try_send(1), Err(TrySendError::Full(1)));
        assert_eq!(send.send_timeout(1, MOMENT), Err(SendTimeoutError::Timeout(1)));
        let sender = thread::spawn(move || {
            send.send(2).unwrap();
            Instant::now()
        });
        thread::sleep(MOMENT);
        assert!(receive.is_empty(), "an offered message is not in the channel");
        let taken = Instant::now();
        assert_eq!(receive.recv(), Ok(2));
        assert!(sender.join().unwrap() >= taken, "the send returns once the message is taken");
    }

    fn a_side_learns_that_the_other_is_gone() {
        let (send, receive) = unbounded::<u8>();
        drop(send);
        assert_eq!(receive.recv(), Err(RecvError));
        assert_eq!(receive.try_recv(), Err(TryRecvError::Disconnected));
        assert_eq!(receive.recv_timeout(MOMENT), Err(RecvTimeoutError::Disconnected));
        assert_eq!(receive.into_iter().count(), 0);
        let (send, _) = bounded(1);
        assert_eq!(send.send(1), Err(SendError(1)));
        assert_eq!(send.try_send(2), Err(TrySendError::Disconnected(2)));
        assert_eq!(send.try_send(3).unwrap_err().into_inner(), 3);
    }

    fn a_receive_waits_as_long_as_it_says() {
        let (send, receive) = unbounded();
        let began = Instant::now();
        assert_eq!(receive.recv_timeout(MOMENT), Err(RecvTimeoutError::Timeout));
        assert_eq!(receive.recv_deadline(began + MOMENT * 2), Err(RecvTimeoutError::Timeout));
        assert!(began.elapsed() >= MOMENT * 2);
        assert_eq!(receive.try_recv(), Err(TryRecvError::Empty));
        let sender = thread::spawn(move || {
            thread::sleep(MOMENT);
            send.send(1).unwrap();
        });
        assert_eq!(receive.recv_timeout(LONG), Ok(1));
        sender.join().unwrap();
        assert!(began.elapsed() < LONG);
    }

    fn a_message_comes_once_when_its_time_has_come() {
        let began = Instant::now();
        let (distant, late, soon) = (after(LONG), after(MOMENT * 20), after(MOMENT));
        let told = soon.recv().unwrap();
        assert!(told >= began + MOMENT && told <= Instant::now());
        assert_eq!(soon.recv_timeout(MOMENT), Err(RecvTimeoutError::Timeout));
        assert_eq!(distant.try_recv(), Err(TryRecvError::Empty));
        let clone = late.clone();
        assert!(late.recv().unwrap() >= began + MOMENT * 20);
        assert!(clone.try_recv().is_err(), "clones share the one message");
        assert!(at(began + MOMENT * 22).recv().unwrap() >= began + MOMENT * 22);
        assert_eq!(after(Duration::MAX).try_recv(), Err(TryRecvError::Empty));
    }

    /// On the OS, this thread may be so late that the next tick is due.
    fn a_tick_comes_again_and_is_missed_if_it_comes_too_late() {
        let (began, ticks) = (Instant::now(), tick(MOMENT));
        assert!(ticks.try_recv().is_err() || began.elapsed() >= MOMENT);
        let [first, second] = [(); 2].map(|()| ticks.recv().unwrap());
        assert!(first >= began + MOMENT && second >= first + MOMENT && second <= Instant::now());
        thread::sleep(MOMENT * 5);
        assert_eq!(ticks.len(), 1);
        let taken = Instant::now();
        ticks.try_recv().unwrap();
        assert!(ticks.is_empty() || taken.elapsed() >= MOMENT, "it holds at most one");
        ticks.recv().unwrap();
        assert!(ticks.recv_timeout(Duration::ZERO).is_err() || taken.elapsed() >= MOMENT * 2);
    }

    fn nothing_ever_comes_from_never() {
        let nothing: Receiver<u8> = never();
        assert_eq!(nothing.recv_timeout(MOMENT), Err(RecvTimeoutError::Timeout));
        assert_eq!((nothing.len(), nothing.capacity()), (0, Some(0)));
        assert_eq!(nothing.clone().try_recv(), Err(TryRecvError::Empty));
    }

    fn a_channel_knows_its_sides() {
        let ((send, receive), (other, another)) = (unbounded::<u8>(), unbounded());
        assert!(send.same_channel(&send.clone()) && receive.same_channel(&receive.clone()));
        assert!(!send.same_channel(&other) && !receive.same_channel(&another));
    }

    fn never_is_one_channel_for_all() {
        use crossbeam_channel::{Receiver, never, select};
        static NEVER: Receiver<u8> = never();
        assert!(NEVER.same_channel(&never()) && NEVER.same_channel(&NEVER.clone()));
        assert!(!NEVER.same_channel(&crossbeam_channel::bounded(0).1));
        assert!(NEVER.is_empty() && NEVER.is_full());
        assert!(NEVER.try_recv().unwrap_err().is_empty());
        assert!(NEVER.recv_timeout(Duration::from_millis(1)).unwrap_err().is_timeout());
        let is_silent = select! {
            recv(NEVER) -> _ => false,
            recv(never::<u8>()) -> _ => false,
            default(Duration::from_millis(1)) => true,
        };
        assert!(is_silent);
    }

    fn an_iterator_is_printed_without_its_messages() {
        struct Secret;
        let receiver = crossbeam_channel::never::<Secret>();
        let printed = format!("{:?} {:?}", receiver.iter(), receiver.try_iter());
        assert_eq!(printed, "Iter { .. } TryIter { .. }");
        assert_eq!(format!("{:?}", receiver.into_iter()), "IntoIter { .. }");
    }

    fn a_message_whose_drop_panics_leaks_the_others() {
        struct Bomb;
        impl Drop for Bomb {
            fn drop(&mut self) {
                panic!("dropped");
            }
        }
        let (sender, receiver) = crossbeam_channel::bounded(2);
        assert!(sender.send(Bomb).is_ok() && sender.send(Bomb).is_ok());
        drop(sender);
        assert!(std::panic::catch_unwind(move || drop(receiver)).is_err());
    }
}
