//! Two connected sides in one process: both call, handlers block, and one side ends.

use super::*;
use labrt::time::Instant;

/// Doubles the text that it receives, and sleeps if the text is empty. Only receiver 7 answers.
struct Doubles(Sender<String>);

impl RequestHandler for Doubles {
    fn answer(&self, to: u32, request: Request) -> Option<Answer> {
        if request.bytes.is_empty() {
            // Not every test listens.
            let _ = self.0.send("sleeps".to_owned());
            thread::sleep(Duration::from_secs(60));
        }
        assert!(request.bytes != [13], "thirteen");
        let reply = request.bytes.repeat(2);
        (to == 7).then_some(Answer { reply, fact: request.fact })
    }

    fn take_note(&self, name: &str, body: Vec<u8>) {
        self.0.send(format!("{name} {body:?}")).unwrap();
    }

    fn ended(&self, why: &str) {
        self.0.send(why.to_owned()).unwrap();
    }
}

fn connected() -> ([Connection; 2], [Receiver<String>; 2]) {
    let (one, other) = UnixStream::pair().unwrap();
    let ((told_one, one_hears), (told_other, other_hears)) = (bounded(9), bounded(9));
    let one = Connection::begin(one, Doubles(told_one)).unwrap();
    let other = Connection::begin(other, Doubles(told_other)).unwrap();
    ([one, other], [one_hears, other_hears])
}

#[test]
fn both_sides_call_and_answer() {
    let (connections, _) = connected();
    let fact = Fact::Vote { term: 3, granted: true };
    for connection in &connections {
        let answer = connection.to(7, None).call("A.B", &[1, 2], Some(&fact));
        assert_eq!(answer, Some(Answer { reply: vec![1, 2, 1, 2], fact: Some(fact.clone()) }));
        assert_eq!(connection.to(8, None).call("A.B", &[1], None), None);
    }
}

#[test]
fn a_blocked_handler_holds_nobody_up_and_a_caller_gives_up() {
    let ([one, _other], _) = connected();
    let began = Instant::now();
    let patient = one.to(7, Some(Duration::from_millis(50)));
    assert_eq!(patient.call("A.B", &[], None), None);
    assert!(began.elapsed() >= Duration::from_millis(50));
    // The blocked handler sleeps for twice as long.
    assert!(one.to(7, Some(Duration::from_secs(30))).call("A.B", &[1], None).is_some());
}

#[test]
fn a_handler_that_panics_answers_nobody_and_its_caller_learns_it() {
    let ([one, _other], _) = connected();
    assert_eq!(one.to(7, None).call("A.B", &[13], None), None);
}

#[test]
fn notes_arrive_in_order() {
    let ([one, _other], [_, other_hears]) = connected();
    one.note("saved", &[1]);
    one.note("saved", &[2]);
    assert_eq!(other_hears.recv().unwrap(), "saved [1]");
    assert_eq!(other_hears.recv().unwrap(), "saved [2]");
}

#[test]
fn whoever_waits_learns_that_the_connection_has_ended() {
    let ([one, other], [one_hears, other_hears]) = connected();
    let waits = one.to(7, None);
    let waiting = thread::spawn(move || waits.call("A.B", &[], None));
    assert_eq!(other_hears.recv().unwrap(), "sleeps");
    drop(other);
    assert_eq!(waiting.join().unwrap(), None);
    assert_eq!(one_hears.recv().unwrap(), "the connection was closed");
    assert!(!one.is_open());
    assert_eq!(one.to(7, None).call("A.B", &[1], None), None);
}

#[test]
fn a_message_that_is_too_long_is_not_sent_and_ends_nobody() {
    let ([one, _other], _) = connected();
    let peer = one.to(7, Some(Duration::from_millis(50)));
    assert_eq!(peer.call("A.B", &vec![0; MAX_FRAME_BYTES], None), None);
    // The answer is twice as long as the request, which is too long for a frame.
    let patient = one.to(7, None);
    assert_eq!(patient.call("A.B", &vec![0; MAX_FRAME_BYTES / 2], None), None);
    assert!(patient.call("A.B", &[1], None).is_some());
}
