//! `leader` stays at the server that answers, so the next request goes there first. A lost message
//! and a refusal both mean: try the next server.

// ---- rsm/src/servers.rs, from the reference: Servers::ask
