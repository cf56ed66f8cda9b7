//! Watches the network of a job. It makes each call a step of its worker, and notes the messages.

use crate::job::Job;
use crate::journal::{Act, Entry, Site};
use crate::machine::{Machine, Step};
use labrt::thread::ThreadId;
use labrt::{observer, thread};
use std::collections::BTreeMap;
use std::sync::Weak;
use trace::{Event, EventKind, Party, Reaction, Watcher};

pub struct CallWatcher {
    job: Weak<Job>,
    /// A failed call stays, because its request may still arrive.
    open: BTreeMap<u64, OpenCall>,
}

struct OpenCall {
    request: String,
    reply: Option<String>,
    thread: ThreadId,
    site: Option<Site>,
}

impl CallWatcher {
    pub fn new(job: Weak<Job>) -> CallWatcher {
        CallWatcher { job, open: BTreeMap::new() }
    }

    /// A reaction runs on the thread of its event, and may block.
    fn react(&self, worker: usize, action: impl FnOnce(&Machine) + Send + 'static) -> Reaction {
        let job = self.job.clone();
        Box::new(move || {
            if let Some(machine) = job.upgrade().and_then(|job| job.worker(worker)) {
                action(&machine);
            }
        })
    }
}

impl Watcher for CallWatcher {
    fn see(&mut self, event: &Event) -> Option<Reaction> {
        let call = event.what.call()?;
        let Party::Client(worker) = call.from? else { return None };
        let contents = event.what.contents().unwrap_or("..");
        let open = self.open.entry(call.number).or_insert_with(|| OpenCall {
            request: request_text(&call.rpc, contents),
            reply: None,
            thread: thread::current().id(),
            site: observer::operation_site(),
        });
        let OpenCall { thread, site, .. } = *open;
        let act = match event.what {
            EventKind::Sent { .. } => {
                return Some(self.react(worker, move |machine| machine.before(Step::Call, site)));
            }
            EventKind::Delivered { .. } => {
                self.open.remove(&call.number);
                return Some(self.react(worker, Machine::after_call));
            }
            EventKind::Arrived { .. } => Act::Sends { request: open.request.clone() },
            EventKind::Answered { .. } => {
                Act::Gets { reply: open.reply.insert(contents.to_owned()).clone() }
            }
            EventKind::Failed { .. } => {
                Act::Loses { request: open.request.clone(), reply: open.reply.clone() }
            }
            _ => return None,
        };
        Some(self.react(worker, move |machine| {
            if let Act::Loses { .. } = act {
                machine.member.job.has_had_fault.set(true);
            }
            machine.member.note_with(act, |entry| Entry { thread, site, ..entry });
        }))
    }
}

/// Puts the name of the RPC before contents that do not begin with it, as those of an enum.
fn request_text(rpc: &str, contents: &str) -> String {
    let name = rpc.rsplit('.').next().unwrap_or(rpc);
    if contents.starts_with(name) { contents.to_owned() } else { format!("{name}: {contents}") }
}
