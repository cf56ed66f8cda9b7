//! `std::sync::mpsc`.

use std::sync::mpsc::{
    RecvError, RecvTimeoutError, SendError, TryRecvError, TrySendError, channel, sync_channel,
};
use std::thread;
use std::time::Duration;

const MOMENT: Duration = Duration::from_millis(20);

cases! {
    fn messages_come_in_the_order_of_their_sender() {
        let (send, receive) = channel();
        let sender = thread::spawn(move || (0..100).for_each(|number| send.send(number).unwrap()));
        assert_eq!(receive.iter().collect::<Vec<_>>(), (0..100).collect::<Vec<_>>());
        sender.join().unwrap();
    }

    fn all_senders_reach_the_receiver() {
        let (send, receive) = channel();
        for number in 1..=3 {
            let send = send.clone();
            thread::spawn(move || send.send(number).unwrap());
        }
        drop(send);
        assert_eq!(receive.into_iter().sum::<i32>(), 6);
    }

    fn a_receive_fails_when_all_senders_are_gone() {
        let (send, receive) = channel();
        send.send(7).unwrap();
        drop(send);
        assert_eq!(receive.recv(), Ok(7));
        assert_eq!(receive.recv(), Err(RecvError));
        assert_eq!(receive.try_recv(), Err(TryRecvError::Disconnected));
        assert_eq!(receive.recv_timeout(MOMENT), Err(RecvTimeoutError::Disconnected));
    }

    fn a_receive_that_does_not_wait_takes_what_is_there() {
        let (send, receive) = channel();
        assert_eq!(receive.try_recv(), Err(TryRecvError::Empty));
        send.send(1).unwrap();
        send.send(2).unwrap();
        assert_eq!(receive.try_iter().collect::<Vec<_>>(), [1, 2]);
        assert_eq!(receive.recv_timeout(MOMENT), Err(RecvTimeoutError::Timeout));
    }

    fn a_send_fails_when_the_receiver_is_gone() {
        let (send, _) = channel();
        assert_eq!(send.send(7), Err(SendError(7)));
        let (send, _) = sync_channel(1);
        assert_eq!(send.send(7), Err(SendError(7)));
        assert_eq!(send.try_send(7), Err(TrySendError::Disconnected(7)));
    }

    fn a_full_channel_makes_its_senders_wait() {
        let (send, receive) = sync_channel(2);
        send.send(1).unwrap();
        send.try_send(2).unwrap();
        assert_eq!(send.try_send(3), Err(TrySendError::Full(3)));
        let sender = thread::spawn(move || send.send(3));
        assert_eq!(Vec::from_iter(&receive), [1, 2, 3]);
        sender.join().unwrap().unwrap();
    }

    fn a_sender_that_waits_for_room_learns_that_the_receiver_is_gone() {
        let (send, receive) = sync_channel(1);
        send.send(1).unwrap();
        let sender = thread::spawn(move || send.send(2));
        thread::sleep(MOMENT);
        drop(receive);
        assert_eq!(sender.join().unwrap(), Err(SendError(2)));
    }

    fn a_rendezvous_hands_a_message_over() {
        let (send, receive) = sync_channel(0);
        assert_eq!(send.try_send(1), Err(TrySendError::Full(1)));
        let sender = thread::spawn(move || send.send(2));
        assert_eq!(receive.recv(), Ok(2));
        assert_eq!(sender.join().unwrap(), Ok(()));
    }

    /// A thread that waits for a reply through a channel learns that there will be none.
    fn messages_go_with_the_receiver() {
        let (ask, asked) = sync_channel(1);
        let (answer, answered) = channel::<u32>();
        ask.send(answer).unwrap();
        drop(asked);
        assert_eq!(answered.recv(), Err(RecvError));
        drop(ask);
    }

    fn a_message_may_be_awaited_where_panics_are_caught() {
        let (sender, receiver) = channel();
        sender.send(1).unwrap();
        assert_eq!(std::panic::catch_unwind(|| receiver.recv()).unwrap(), Ok(1));
    }

    fn a_full_channel_has_a_message() {
        let (sender, receiver) = std::sync::mpsc::sync_channel(1);
        let other = sender.clone();
        let producer = thread::spawn(move || other.try_send(1).is_ok());
        let is_sent = sender.try_send(2).is_ok();
        assert_eq!(receiver.try_recv(), Ok(if is_sent { 2 } else { 1 }));
        assert!(producer.join().unwrap() || is_sent);
    }

    fn a_message_is_dropped_or_returned_if_the_receiver_goes_meanwhile() {
        let (sender, receiver) = std::sync::mpsc::sync_channel(1);
        let message = std::sync::Arc::new(());
        thread::scope(|scope| {
            scope.spawn(|| drop(sender.send(message.clone())));
            scope.spawn(|| drop(sender.send(message.clone())));
            drop(receiver);
        });
        assert_eq!(std::sync::Arc::strong_count(&message), 1);
    }
}
