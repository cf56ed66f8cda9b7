//! A put checks the version before it touches the map, so a refused put creates no key. A repeated
//! put finds a higher version, so the store needs no table of requests.

// ---- kvsrv1/src/store.rs, from the reference: Store::get, Store::put
