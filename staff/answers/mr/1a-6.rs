//! A task is reported only when its files are in place. If a report is lost, the task runs again
//! after its timeout. A worker that has to wait stays, because it may have to take over a task.

// ---- mr/src/worker.rs, from the reference: worker
