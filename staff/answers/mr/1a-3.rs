//! The application gets each key once, with the values from all map tasks. The intermediate files
//! stay, because this task may have to run again.

// ---- mr/src/worker.rs, from the reference: reduce
