//! The steps of the language. A new step gets its own words, and is never a second meaning of other
//! words.

use crate::argument::{
    Action, Bytes, Client, Commands, CrashPoint, GroupName, KeyOperation, List, Message, Number,
    Outage, Party, Percent, Role, Selection, Servers, Span, Times,
};
use crate::table::steps;

steps! {
    Start { servers: Servers } "start {servers}";
    /// The spares are not members at first. They have the last letters.
    StartWithSpares { servers: Servers, spares: Number }
        "start {servers} and {spares} spare" Members;
    StartWithSnapshots { servers: Servers, size: Bytes }
        "start {servers} with snapshots at {size}" ServiceSnapshots;

    /// Loses the requests of all other servers until this one leads.
    Elect { server: Role } "elect {server}";
    Wait { span: Span } "wait {span}";
    WaitForElection {} "wait for an election";
    WaitForNewLeader {} "wait for a new leader";
    /// Waits until every fault for "the next" message has found one.
    WaitForMessage {} "wait for the message";

    Isolate { server: Role } "isolate {server}";
    Cut { one: Role, other: Role } "cut {one} from {other}";
    Intercept { action: Action, selection: Selection, message: Message, from: Party, to: Party }
        "{action} {selection} {message} from {from} to {to}";
    Delay { selection: Selection, message: Message, from: Party, to: Party, span: Span }
        "delay {selection} {message} from {from} to {to} by {span}";
    /// Gives each message a delay of its own, so that messages overtake each other.
    Scatter { message: Message, from: Party, to: Party, span: Span }
        "delay every {message} from {from} to {to} by up to {span}";
    Release { from: Party, to: Party } "release the messages from {from} to {to}";
    MakeUnreliable {} "make the network unreliable";
    /// Stops all threads of the server, as a long garbage collection would.
    Pause { server: Role, span: Span } "pause {server} for {span}";
    /// Delays single threads at random, above all between two uses of a lock.
    Stall { server: Role, span: Span } "stall threads of {server} by up to {span}";
    /// Ends the faults of the network and the stalls, and restarts the servers that have crashed.
    /// Held messages and late threads keep waiting.
    Heal {} "heal";
    /// Ends all faults, releases all messages, and requires progress.
    Settle {} "settle";
    SettleWithout { server: Role } "settle without {server}";

    Give { server: Role, commands: Commands } "give {server} {commands}" Commands;
    GiveAtOnce { server: Role, commands: Commands } "give {server} {commands} at once" Commands;
    GiveLarge { server: Role, commands: Commands, size: Bytes }
        "give {server} {commands} of {size}" RawCommands;

    Crash { outage: Outage, server: Role } "{outage} {server}" Crashes;
    CrashAt { outage: Outage, server: Role, point: CrashPoint }
        "{outage} {server} at its next {point}" Crashes;
    SlowDisk { server: Role } "restart {server} with a slow disk" Crashes;

    Snapshot { server: Role, interval: Commands }
        "snapshot {server} every {interval}" TestSnapshots;
    SlowService { server: Role, span: Span }
        "slow down the service of {server} by up to {span}" TestSnapshots;

    Add { server: Role, members: List<Role> } "ask {server} to add {members}" Members;
    Remove { server: Role, members: List<Role> } "ask {server} to remove {members}" Members;

    /// A client works through its operations in order, while the scenario goes on.
    UseKey { client: Client, operation: KeyOperation, key: Number, times: Times }
        "client {client} {operation} key {key} {times}" Keys;
    Join { client: Client, groups: List<GroupName> }
        "client {client} adds group {groups}" Configurations;
    Leave { client: Client, groups: List<GroupName> }
        "client {client} removes group {groups}" Configurations;
    Move { client: Client, shard: Number, group: GroupName }
        "client {client} moves shard {shard} to group {group}" Configurations;
    Query { client: Client } "client {client} queries the configuration" Configurations;
    QueryNumber { client: Client, number: Number }
        "client {client} queries configuration {number}" Configurations;
    /// Loses the client's requests to the other servers of the group.
    Confine { client: Client, server: Role } "let client {client} reach only {server}";
    WaitForClients {} "wait for the clients";

    /// From now on, roles mean the servers of this group. At first, they are those of group 100.
    TurnToGroup { group: GroupName } "turn to group {group}" Groups;
    TurnToControllers {} "turn to the controllers" Groups;

    /// Kills the controller that is at work, so that a new one recovers.
    KillController {} "kill the controller" Deaths;
    /// From now on, this share of the servers' requests arrives a second time, except during a
    /// step that settles. This replaces an earlier `repeat`, and spares a request that another
    /// fault affects.
    Repeat { share: Percent, span: Span } "repeat {share} of the requests within {span}";
    /// For the whole run, the clients' wall clock advances only in ticks.
    CoarseClock {} "give the clients a coarse wall clock";
    /// For the whole run, the clients write the values "a", "b" and so on.
    Letters {} "use letters as values" Keys;
    /// Until the next step that settles, the threads of all servers pause in some of their gaps.
    PauseInGaps { span: Span } "pause threads in their gaps by up to {span}";
}

#[cfg(test)]
thread_local! {
    /// The number of calls of `entry_count`. It measures the work of checking a scenario's limits.
    pub(crate) static ENTRY_COUNTS: std::cell::Cell<usize> = const { std::cell::Cell::new(0) };
}

impl Step {
    pub(crate) fn starts_servers(&self) -> bool {
        matches!(
            self,
            Step::Start { .. } | Step::StartWithSpares { .. } | Step::StartWithSnapshots { .. }
        )
    }

    /// Whether the step waits for something. If that never happens, the time has still passed.
    pub fn waits_for_event(&self) -> bool {
        matches!(
            self,
            Step::Elect { .. }
                | Step::WaitForElection {}
                | Step::WaitForNewLeader {}
                | Step::WaitForMessage {}
                | Step::WaitForClients {}
        )
    }

    /// About how many log entries the step asks for.
    pub fn entry_count(&self) -> u32 {
        #[cfg(test)]
        ENTRY_COUNTS.set(ENTRY_COUNTS.get() + 1);
        match self {
            Step::Give { commands, .. }
            | Step::GiveAtOnce { commands, .. }
            | Step::GiveLarge { commands, .. } => commands.0,
            Step::UseKey { times, .. } => times.0,
            // Each group polls for the configuration, logs it, and then moves its shards.
            Step::Join { .. } | Step::Leave { .. } | Step::Move { .. } => 5,
            Step::Query { .. }
            | Step::KillController {}
            | Step::QueryNumber { .. }
            | Step::Add { .. }
            | Step::Remove { .. } => 1,
            _ => 0,
        }
    }

    /// The groups that the step names.
    pub(crate) fn groups(&self) -> Vec<GroupName> {
        let group_of = |party| if let Party::Group(group) = party { Some(group) } else { None };
        match self {
            Step::Join { groups, .. } | Step::Leave { groups, .. } => groups.0.clone(),
            Step::Move { group, .. } | Step::TurnToGroup { group } => vec![*group],
            _ => self.parties().into_iter().filter_map(group_of).collect(),
        }
    }

    /// The senders and receivers that the step names.
    pub(crate) fn parties(&self) -> Vec<Party> {
        match *self {
            Step::Intercept { from, to, .. }
            | Step::Delay { from, to, .. }
            | Step::Scatter { from, to, .. }
            | Step::Release { from, to } => vec![from, to],
            _ => Vec::new(),
        }
    }
}
