//! All lines have the same format, and `LOG` filters the topics.

use super::*;
use ::log::Level;
use std::sync::Arc;

/// A writer whose text the test can read while the log owns it.
#[derive(Clone, Default)]
struct Page(Arc<Mutex<Vec<u8>>>);

impl Write for Page {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.lock().unwrap().write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn logged(filter: &str, level: Level, topic: &'static str, message: &'static str) -> String {
    let page = Page::default();
    let log = TestLog {
        filter: filter.parse().unwrap(),
        file: Mutex::new(Capped::new(page.clone(), 1000)),
    };
    let write = move || {
        let mut record = Record::builder();
        log.log(&record.level(level).target(topic).args(format_args!("{message}")).build());
    };
    thread::Builder::new().name("ticker").server("S3").spawn(write).unwrap().join().unwrap();
    String::from_utf8(page.0.lock().unwrap().clone()).unwrap()
}

#[test]
fn an_event_is_one_line_with_time_server_topic_message_and_thread() {
    let line = logged("raft=debug", Level::Debug, "raft::election", "became candidate");
    assert_eq!(line, "  0.000000 S3 raft::election     became candidate  [ticker]\n");
    let line = logged("trace", Level::Warn, "raft", "two\nlines");
    assert_eq!(line, "  0.000000 S3 raft               warning: two | lines  [ticker]\n");
    let hidden = logged("raft=info", Level::Debug, "raft::election", "hidden");
    assert_eq!(hidden, "", "nobody asked for this topic");
}

#[test]
fn a_log_ends_with_a_line_that_says_so() {
    let mut log = Capped::new(Vec::new(), 10);
    (0..3).for_each(|_| log.write("123456\n").unwrap());
    let text = String::from_utf8(log.to).unwrap();
    assert_eq!(text, "123456\n123\n[the log ends here, after 10 bytes]\n");
}

#[test]
fn the_longest_rule_that_covers_a_topic_counts() {
    let filter: LogFilter = "warn, raft=info, raft::election=trace".parse().unwrap();
    assert_eq!(filter.level_for("raft::election"), LevelFilter::Trace);
    assert_eq!(filter.level_for("raft::election::ticker"), LevelFilter::Trace);
    assert_eq!(filter.level_for("raft::log"), LevelFilter::Info);
    assert_eq!(filter.level_for("raft_tests"), LevelFilter::Warn);
    assert_eq!(filter.most_verbose(), LevelFilter::Trace);
}

#[test]
fn no_filter_shows_the_steps_of_the_test() {
    assert_eq!("".parse(), Ok(LogFilter::default()));
    assert_eq!(LogFilter::default().level_for("cluster"), LevelFilter::Info);
}

#[test]
fn a_bad_level_is_named_with_the_good_ones() {
    let error = "raft=loud".parse::<LogFilter>().unwrap_err();
    assert!(
        error.starts_with("LOG=raft=loud: \"loud\" is not a level. Levels are off,"),
        "{error}"
    );
}
