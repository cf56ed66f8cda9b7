//! Each round moves one shard that has to move, to the group with the fewest. The groups are in a
//! sorted map, so all servers break ties in the same way.

// ---- shardctrler/src/rebalance.rs, from the reference: rebalance
