//! The lock, the threads, the disk and the network around the machine.

use std::sync::Arc;
use std::thread;
use std::time::Duration;

use bytes::Bytes;
use crossbeam_channel::Sender;
use labdisk::Persister;
use labrpc::{ClientEnd, view};
use parking_lot::{Condvar, Mutex};

use crate::machine::{Machine, Msg};
use crate::switch;
use crate::types::ApplyMsg;

const TICK: Duration = Duration::from_millis(20);

pub struct Driver {
    pub machine: Mutex<Machine>,
    can_apply: Condvar,
    peers: Vec<ClientEnd>,
    storage: Arc<Persister>,
}

impl Driver {
    pub fn launch(
        peers: Vec<ClientEnd>,
        id: usize,
        storage: Arc<Persister>,
        apply: Sender<ApplyMsg>,
    ) -> Arc<Driver> {
        let mut m = Machine::new(id, peers.len());
        if storage.state_size() > 0 {
            m.recover(&storage.state(), storage.snapshot());
        }
        let driver =
            Arc::new(Driver { machine: Mutex::new(m), can_apply: Condvar::new(), peers, storage });
        view::watch(&driver, |driver| driver.machine.lock().view());
        let (ticker, applier) = (driver.clone(), driver.clone());
        thread::spawn(move || ticker.tick_loop());
        thread::spawn(move || applier.apply_loop(apply));
        driver
    }

    /// Gives the machine one input, and saves what has changed.
    pub fn step<T>(&self, input: impl FnOnce(&mut Machine) -> T) -> T {
        let mut m = self.machine.lock();
        let (term, vote, snap_index) = (m.term, m.vote, m.log.snap_index);
        let output = input(&mut m);
        if m.stopped || m.log.applied < m.log.committed {
            self.can_apply.notify_one();
        }
        let must_sync = std::mem::take(&mut m.log.unstable)
            || m.vote != vote
            || (m.term != term && !switch::on("term-alone-not-synced"));
        if must_sync {
            let state = m.encode();
            let mut snap = m.log.snap.clone();
            if m.log.snap_index == snap_index {
                snap = switch::pick("sync-omits-snapshot", snap, Bytes::new());
            }
            if switch::on("sync-after-unlock") {
                drop(m);
            }
            self.storage.save(state, snap);
        }
        output
    }

    /// Starts a thread for each message.
    pub fn dispatch(self: &Arc<Self>, msgs: Vec<Msg>) {
        for msg in msgs {
            let driver = self.clone();
            thread::spawn(move || {
                if let Some(more) = driver.exchange(msg) {
                    driver.dispatch(more);
                }
            });
        }
    }

    fn exchange(&self, msg: Msg) -> Option<Vec<Msg>> {
        match msg {
            Msg::Vote(to, req) => {
                let resp = self.peers[to].call(&req)?;
                Some(self.step(|m| m.step_vote_resp(to, &req, &resp)))
            }
            Msg::Append(to, req) => {
                let resp = self.peers[to].call(&req)?;
                Some(self.step(|m| m.step_append_resp(to, &req, &resp)))
            }
            Msg::Snap(to, req) => {
                let resp = self.peers[to].call(&req)?;
                Some(self.step(|m| m.step_snap_resp(to, &req, &resp)))
            }
        }
    }

    fn is_stopped(&self) -> bool {
        self.machine.lock().stopped
    }

    fn tick_loop(self: Arc<Self>) {
        // Servers that start together should not tick together.
        thread::sleep(TICK.mul_f64(rand::random()));
        while !self.is_stopped() {
            self.dispatch(self.step(Machine::tick));
            thread::sleep(TICK);
        }
    }

    fn apply_loop(&self, apply: Sender<ApplyMsg>) {
        loop {
            let mut m = self.machine.lock();
            while !m.stopped && m.log.applied >= m.log.committed {
                self.can_apply.wait(&mut m);
            }
            if m.stopped {
                return;
            }
            let batch = m.log.take_committed();
            drop(m);
            if switch::on("thread-per-batch") {
                let apply = apply.clone();
                thread::spawn(move || hand_over(&apply, batch));
            } else {
                hand_over(&apply, batch);
            }
        }
    }
}

fn hand_over(apply: &Sender<ApplyMsg>, batch: Vec<ApplyMsg>) {
    for msg in batch {
        let _ = apply.send(msg);
    }
}
