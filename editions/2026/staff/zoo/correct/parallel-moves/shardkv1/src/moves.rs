//! Moves shards in three phases: freeze all, install all, delete all. Each phase has one thread
//! for each shard.

use std::thread;

use kvsrv1::Table;
use labrpc::Rpc;
use rsm::Servers;
use shardcfg::{Config, SHARDS};

use crate::message::{Delete, Freeze, Install, Stale};
use crate::store::Store;
use crate::{MakeEnd, PAUSE, connect};

/// Returns `Stale` if another controller has finished this change.
pub fn move_shards(
    old: &Config,
    new: &Config,
    store: &Store,
    make_end: &MakeEnd,
) -> Result<(), Stale> {
    let group = |config: &Config, shard| Group {
        servers: connect(make_end, config.servers_of(shard)),
        store: store.clone(),
        number: new.number,
    };
    let mut moves: Vec<Move> = (0..SHARDS)
        .filter(|&shard| old.shards[shard] != new.shards[shard])
        .map(|shard| Move { shard, from: group(old, shard), to: group(new, shard), keys: None })
        .collect();
    in_parallel(&mut moves, Move::freeze)?;
    // A shard without keys has already moved.
    moves.retain(|it| it.keys.is_some());
    in_parallel(&mut moves, Move::install)?;
    in_parallel(&mut moves, Move::delete)
}

fn in_parallel(moves: &mut [Move], step: fn(&mut Move) -> Result<(), Stale>) -> Result<(), Stale> {
    thread::scope(|scope| {
        let threads: Vec<_> = moves.iter_mut().map(|it| scope.spawn(move || step(it))).collect();
        threads.into_iter().try_for_each(|thread| thread.join().expect("a move has panicked"))
    })
}

struct Move {
    shard: usize,
    from: Group,
    to: Group,
    keys: Option<Table>,
}

impl Move {
    fn freeze(&mut self) -> Result<(), Stale> {
        self.keys = self.from.insist(&Freeze { shard: self.shard, number: self.from.number })?;
        Ok(())
    }

    fn install(&mut self) -> Result<(), Stale> {
        let keys = self.keys.take().expect("the shard is frozen");
        self.to.insist(&Install { shard: self.shard, number: self.to.number, keys })
    }

    fn delete(&mut self) -> Result<(), Stale> {
        self.from.insist(&Delete { shard: self.shard, number: self.from.number })
    }
}

/// A group, as the change to configuration `number` sees it.
struct Group {
    servers: Servers,
    store: Store,
    number: u64,
}

impl Group {
    /// Repeats the request until the group answers, or the change is published.
    fn insist<T>(
        &mut self,
        request: &impl Rpc<Reply = Option<Result<T, Stale>>>,
    ) -> Result<T, Stale> {
        loop {
            if let Some(answer) = self.servers.ask(request, |reply| reply) {
                return answer;
            }
            if self.store.read().current.number >= self.number {
                return Err(Stale);
            }
            thread::sleep(PAUSE);
        }
    }
}
