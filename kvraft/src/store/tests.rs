use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

fn write(client: u64, sequence: u64, action: Action, key: &str, value: &str) -> Command {
    let request = RequestId { client: ClientId(client), sequence: Sequence(sequence) };
    Command::PutAppend(PutAppend { request, action, key: key.into(), value: value.into() })
}

fn store_after(commands: &[Command]) -> Store {
    let mut store = Store::default();
    commands.iter().for_each(|command| drop(store.apply(command.clone())));
    store
}

fn restored(snapshot: &[u8]) -> Result<Store, DecodeError> {
    let mut store = Store::default();
    store.restore(snapshot).map(|()| store)
}

#[test]
fn bytes_that_are_no_snapshot_are_refused() {
    let snapshot = store_after(&[write(1, 1, Action::Put, "k", "a")]).snapshot();
    assert!(restored(&snapshot[..snapshot.len() - 1]).is_err());
    assert!(restored(b"no snapshot").is_err());
}

fn commands() -> impl Strategy<Value = Vec<Command>> {
    let action = prop_oneof![Just(Action::Put), Just(Action::Append)];
    let command = (0u64..3, 1u64..6, action, "[ab]", "[xyz]{0,3}", any::<bool>()).prop_map(
        |(client, sequence, action, key, value, reads)| {
            let request = RequestId { client: ClientId(client), sequence: Sequence(sequence) };
            match reads {
                true => Command::Get(Get { request, key }),
                false => Command::PutAppend(PutAppend { request, action, key, value }),
            }
        },
    );
    prop::collection::vec(command, 0..40)
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..Default::default() })]

    /// A server that starts from a snapshot ends up with the same store as a server that applied
    /// every command.
    #[test]
    fn a_snapshot_equals_the_commands_that_it_covers(commands in commands(), cut in 0usize..40) {
        let (before, after) = commands.split_at(cut.min(commands.len()));
        let mut restarted = restored(&store_after(before).snapshot()).unwrap();
        after.iter().for_each(|command| drop(restarted.apply(command.clone())));
        prop_assert_eq!(restarted, store_after(&commands));
    }

    /// A repeated command changes nothing, no matter how late it arrives, and no table grows beyond
    /// the number of clerks.
    #[test]
    fn repetitions_change_nothing(
        commands in commands(),
        again in prop::collection::vec(0usize..40, 0..20),
    ) {
        let mut store = store_after(&commands);
        let once = store.clone();
        for position in again.into_iter().filter(|position| *position < commands.len()) {
            store.apply(commands[position].clone());
        }
        prop_assert!(store.last_applied.len() <= 3);
        prop_assert_eq!(store, once);
    }
}
