//! One server of a cluster: the student's server on a real network and a real disk.

use crate::admin::{Admin, Status};
use crate::config::Config;
use crate::first_leader_filter::FirstLeaderFilter;
use crate::interceptor::intercept;
use crate::members::{self, MembershipGuard, StartConditions};
#[allow(unused_imports, reason = "a complete Raft does not need it")]
use crate::membership_fallback::MembershipFallback as _;
use crate::pre_vote::PreVoteGuard;
use crate::rejoin;
use crate::service::{self, Replica, Service, Setup};
use labdisk::{OpenError, Options, Persister, Sync};
use labrpc::{Answer, ClientEnd, Fact, Request, Rpc, Server, Transport, tcp};
use labrt::thread;
use labrt::time::Duration;
use log::{info, warn};
use raft::{Raft, ServerId};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// The file that [`labdisk::open`] creates in a new data directory.
const JOURNAL_FILE: &str = "journal";

/// Starts the server with this ID. It runs until the process ends. If another server remembers
/// different data, this server has lost its data, and ends the process with exit code 2.
///
/// `after_loss` confirms that the server's data is lost, so that the other servers accept the
/// server without it. docs/real-machines.md explains when this is safe.
///
/// # Errors
/// If the cluster has no such server, or if its disk or its address cannot be used.
pub fn run(config: &Config, id: usize, after_loss: bool) -> Result<tcp::TcpServer, String> {
    // The disk may come from an earlier release.
    labgob::read_renamed_types();
    let entry = config.server(id)?;
    let addresses = config.listening_addresses(id)?;
    let directory = config.data.join(format!("server-{id}"));
    let disk = Arc::new(open_disk(config, id, &directory)?);
    let members = Arc::new(open_members(config, id, &directory, &disk, after_loss)?);
    let rejoins = members.removed_in().is_some();
    if let Some(founders) = config.founders.filter(|_| disk.state_size() == 0) {
        // A server that joins later begins without members.
        let first = (0..founders).filter(|_| id < founders && !rejoins).map(ServerId);
        Raft::bootstrap(&disk, first.collect());
        if disk.state_size() == 0 {
            return Err(
                "founders is set, but your Raft lacks the part on changing the members".into()
            );
        }
    }
    // Without syncs, a power failure may take the journal back, and the operator has accepted that.
    if config.sync {
        watch_journal(disk.clone(), members.clone());
    }
    let me = config.identity(entry.name())?.member(members.clone());
    let filtered = |end| rejoin::filter_until_caught_up(end, members.clone());
    let ends = config.servers.iter().map(|to| match to.id == id {
        // A server does not send to itself.
        true => ClientEnd::over(NullTransport),
        false => filtered(tcp::end(&to.address, &me, to.name())),
    });
    let after_loss = (after_loss && config.founders.is_none()).then(FirstLeaderFilter::default);
    let doorman =
        build_server(config.service(), ends.collect(), id, disk, config.max_log_bytes, after_loss);
    let server = Server::elsewhere(filtered(ClientEnd::over(doorman)));
    let address = entry.listen.as_ref().unwrap_or(&entry.address);
    let listening = tcp::TcpServer::listen(&addresses[..], me, server)
        .map_err(|error| format!("cannot listen on {address}: {error}"))?;
    info!("{} of cluster {} is listening on {address}", entry.name(), config.name);
    Ok(listening)
}

fn open_disk(config: &Config, id: usize, directory: &Path) -> Result<Persister, String> {
    let service = config.service().name();
    refuse_other_service(directory, service)?;
    let prefix = if service == service::UNNAMED { String::new() } else { format!("{service} ") };
    let options = Options {
        owner: format!("{prefix}server {id} of cluster {}", config.name),
        sync: if config.sync { Sync::WhenAsked } else { Sync::Never },
    };
    if !directory.join(JOURNAL_FILE).exists() {
        members::delete_record(directory)?;
    }
    labdisk::open(directory, &options).map_err(|error| match &error {
        OpenError::Failed(failure) => members::exit_if_disk_full(&failure.error, error.to_string()),
        _ => error.to_string(),
    })
}

/// Checks that the directory has no data of another service, without writing to it.
fn refuse_other_service(directory: &Path, service: &str) -> Result<(), String> {
    let owner = labdisk::owner_of(directory).unwrap_or_default();
    let found = match owner.split_once("server ") {
        Some(("", _)) => service::UNNAMED,
        Some((prefix, _)) => prefix.trim_end(),
        None => return Ok(()),
    };
    if found == service {
        return Ok(());
    }
    Err(format!(
        "`{}` contains data of {found}, the service of another edition, but this server runs \
         {service}: use that edition, or another data directory",
        directory.display()
    ))
}

/// Opens the server's record of its cluster, unless running on this disk could lose writes.
fn open_members(
    config: &Config,
    id: usize,
    directory: &Path,
    disk: &Persister,
    replaces: bool,
) -> Result<MembershipGuard, String> {
    let (servers, journal_fingerprint, shown) =
        (config.servers.len(), journal_fingerprint(disk), directory.display());
    if let Some(founders) = config.founders.filter(|founders| *founders < servers)
        && journal_fingerprint.is_some()
        && !members::has_record(directory)
        && counts_all_servers(config.service(), disk, id, servers)
    {
        return Err(format!(
            "`{shown}` comes from a cluster without spare servers, but the cluster's file lists \
             {servers} servers with founders = {founders}: list the same servers as before the \
             upgrade, and no spare ones"
        ));
    }
    let removed_in = match (replaces && config.founders.is_some(), journal_fingerprint) {
        (true, None) => Some(rejoin::confirm_removal(config, id)?),
        (true, Some(_)) if !members::is_replacement(directory)? => {
            return Err(format!(
                "--data-is-lost needs an empty disk, but `{shown}` contains data: if the server \
                 has lost its real data, move this directory away first"
            ));
        }
        _ => None,
    };
    let founders = config.founders;
    let conditions = StartConditions { replaces, removed_in, journal_fingerprint, founders };
    MembershipGuard::open(directory, id, servers, &conditions)
}

/// Whether a Raft on this disk takes all listed servers for members. The disk stays unchanged.
fn counts_all_servers(service: &dyn Service, disk: &Persister, id: usize, servers: usize) -> bool {
    let peers = (0..servers).map(|_| ClientEnd::over(NullTransport)).collect();
    let setup = Setup { peers, me: ServerId(id), disk: Arc::new(disk.copy()), max_log_bytes: None };
    let trial = service.start(setup, &mut Server::new());
    let members = trial.raft.members().len();
    (trial.kill)();
    members == servers
}

/// Returns a hash (FNV-1a) of the saved state, or `None` if nothing was saved. It covers only the
/// sizes and both ends of the state and the snapshot, so that a long log does not delay the start.
fn journal_fingerprint(disk: &Persister) -> Option<u64> {
    let (state, snapshot) = (disk.state(), disk.snapshot());
    let sample = |bytes: &[u8]| {
        let (size, end) = (bytes.len(), bytes.len().min(4096));
        [&(size as u64).to_le_bytes(), &bytes[..end], &bytes[size - end..]].concat()
    };
    let bytes = sample(&state).into_iter().chain(sample(&snapshot));
    let mix = |hash: u64, byte| (hash ^ u64::from(byte)).wrapping_mul(0x100_0000_01b3);
    (!state.is_empty()).then(|| bytes.fold(0xcbf2_9ce4_8422_2325, mix))
}

/// Waits in a thread until the server has saved more than it started with. From then on, a copy of
/// the journal from before this start is refused.
fn watch_journal(disk: Arc<Persister>, members: Arc<MembershipGuard>) {
    let (Some(journal), sizes) = (journal_fingerprint(&disk), disk.sizes()) else { return };
    thread::spawn(move || {
        while disk.sizes() == sizes {
            thread::sleep(Duration::from_millis(20));
        }
        disk.sync();
        members.record_outgrown_journal(journal);
    });
}

/// Builds the student's server with the additions for a real cluster. `ends` may belong to any
/// network.
pub(crate) fn build_server(
    service: &dyn Service,
    ends: Vec<ClientEnd>,
    id: usize,
    disk: Arc<Persister>,
    max_log_bytes: usize,
    first_leader_filter: Option<FirstLeaderFilter>,
) -> impl Transport + use<> {
    let is_disconnected = Arc::new(AtomicBool::new(false));
    let guarded = |end| {
        let (disk, is_disconnected) = (disk.clone(), is_disconnected.clone());
        intercept(end, move |_, call| {
            let passes = || !is_disconnected.load(Ordering::SeqCst);
            // Everything that the message may mention must be on the disk before the message is
            // sent. This also writes what other threads have saved, so they need not wait for the
            // disk again.
            disk.sync();
            let answer = passes().then(call)?;
            // Drop the answer if the server has been disconnected in the meantime.
            answer.filter(|_| passes())
        })
    };
    let ends: Vec<ClientEnd> = ends.into_iter().map(guarded).collect();
    let setup = Setup {
        peers: ends.clone(),
        me: ServerId(id),
        disk: disk.clone(),
        max_log_bytes: Some(max_log_bytes),
    };
    let mut student_handlers = Server::new();
    let replica = service.start(setup, &mut student_handlers);
    let pre_vote = PreVoteGuard::new(replica.raft.clone(), ends.len(), &mut student_handlers);
    let student_handlers = Arc::new(student_handlers);
    pre_vote.spawn_threads(
        ends.into_iter().enumerate().filter(|(to, _)| *to != id).collect(),
        &student_handlers,
    );
    let admin = admin_handlers(replica.raft.clone(), disk.clone(), is_disconnected.clone());
    RequestRouter {
        first_leader_filter,
        student_handlers,
        pre_vote,
        admin,
        disk,
        is_disconnected,
        _replica: replica,
    }
}

fn admin_handlers(raft: Raft, disk: Arc<Persister>, cut: Arc<AtomicBool>) -> Server {
    let mut admin = Server::new();
    admin.on(move |request: Admin| match request {
        Admin::Status => {
            let (term, leads) = raft.state();
            let (log_bytes, snapshot_bytes) = disk.sizes();
            let cut = cut.load(Ordering::SeqCst);
            let members = raft.members();
            Some(Status { term: term.0, leads, log_bytes, snapshot_bytes, cut, members })
        }
        Admin::Cut(now) => {
            info!("{}", if now { "disconnected" } else { "reconnected" });
            cut.store(now, Ordering::SeqCst);
            None
        }
        Admin::ChangeMembers(members) => {
            let _ = raft.change_members(members);
            None
        }
    });
    admin
}

/// Receives all requests. Requests from the cluster's operator always pass. All others pass only
/// while the server is connected.
struct RequestRouter {
    first_leader_filter: Option<FirstLeaderFilter>,
    student_handlers: Arc<Server>,
    pre_vote: Arc<PreVoteGuard>,
    admin: Server,
    disk: Arc<Persister>,
    is_disconnected: Arc<AtomicBool>,
    _replica: Replica,
}

impl Transport for RequestRouter {
    fn call(&self, rpc: &'static str, request: &[u8], fact: Option<&Fact>) -> Option<Answer> {
        let is_ignored = |filter: &FirstLeaderFilter| {
            fact.is_some_and(|sent| filter.observe_and_should_drop(sent))
        };
        if self.first_leader_filter.as_ref().is_some_and(is_ignored) {
            return None;
        }
        let bytes = request;
        let request = Request { rpc: rpc.to_owned(), bytes: bytes.to_vec(), fact: fact.cloned() };
        if rpc == Admin::NAME {
            return answer_or_warn(&self.admin, request);
        }
        let passes = || !self.is_disconnected.load(Ordering::SeqCst);
        let answer = passes().then(|| answer_or_warn(&self.student_handlers, request))?;
        self.pre_vote.record_leader_request((rpc, bytes, fact), answer.as_ref());
        self.disk.sync();
        answer.filter(|_| passes())
    }
}

/// Answers a request. Returns `None` for an unknown request, because a client built from different
/// sources must not be able to crash the server.
fn answer_or_warn(server: &Server, request: Request) -> Option<Answer> {
    server.answer(request).unwrap_or_else(|problem| {
        warn!("refused a call: {problem}; all programs must be built from the same sources");
        None
    })
}

struct NullTransport;

impl Transport for NullTransport {
    fn call(&self, _rpc: &'static str, _request: &[u8], _fact: Option<&Fact>) -> Option<Answer> {
        None
    }
}
