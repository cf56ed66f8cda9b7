//! The server side of TCP: it accepts connections, refuses unknown peers and runs handlers.

use crate::connection::{Connection, Request, RequestHandler};
use crate::server::Server;
use crate::tcp::{HANDSHAKE_TIMEOUT, HEARTBEAT_RPC, Identity, Refusal, SILENCE_LIMIT, hello};
use crate::transport::Answer;
use labrt::sync::Mutex;
use labrt::sync::atomic::{AtomicBool, Ordering};
use labrt::thread::{self, JoinHandle};
use labrt::time::{Duration, Instant};
use log::{debug, warn};
use std::collections::BTreeMap;
use std::fmt;
use std::io;
use std::net::{SocketAddr, TcpListener, TcpStream, ToSocketAddrs};
use std::sync::Arc;

/// A listening server. Dropping it stops the server and frees its address immediately.
pub struct TcpServer {
    shared: Arc<Shared>,
    /// The thread that accepts connections. It owns the listening socket.
    accept_thread: Option<JoinHandle<()>>,
}

struct Shared {
    address: SocketAddr,
    identity: Identity,
    server: Server,
    /// The connected peers by name.
    callers: Mutex<BTreeMap<String, Caller>>,
    closed: AtomicBool,
}

struct Caller {
    process: String,
    connection: Connection,
    last_heartbeat: Arc<Mutex<Instant>>,
}

struct CallerHandler {
    shared: Arc<Shared>,
    caller: String,
    last_heartbeat: Arc<Mutex<Instant>>,
}

impl TcpServer {
    /// Listens on this address, such as `0.0.0.0:7001`. With port 0 the OS picks a free port.
    ///
    /// # Errors
    /// If the address is in use, or does not belong to this machine.
    pub fn listen(address: impl ToSocketAddrs, me: Identity, server: Server) -> io::Result<Self> {
        let listener = TcpListener::bind(address)?;
        let shared = Arc::new(Shared {
            address: listener.local_addr()?,
            identity: me,
            server,
            callers: Mutex::internal(Default::default()),
            closed: AtomicBool::new(false),
        });
        let all = shared.clone();
        let accepts = thread::Builder::new().name("accept");
        let accepts = Some(accepts.spawn(move || all.accept_all(&listener))?);
        Ok(TcpServer { shared, accept_thread: accepts })
    }

    /// Returns the address on which the server listens.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.shared.address
    }
}

impl Drop for TcpServer {
    fn drop(&mut self) {
        self.shared.closed.store(true, Ordering::SeqCst);
        self.shared.callers.lock().clear();
        // Wake the accepting thread.
        let woken = TcpStream::connect_timeout(&self.shared.address, HANDSHAKE_TIMEOUT);
        if let Some(accepts) = self.accept_thread.take().filter(|_| woken.is_ok()) {
            let _ = accepts.join();
        }
    }
}

impl Shared {
    fn accept_all(self: &Arc<Shared>, listener: &TcpListener) {
        for stream in listener.incoming() {
            if self.closed.load(Ordering::SeqCst) {
                return;
            }
            match stream {
                Ok(stream) => self.spawn_greeter(stream),
                // Usually, too many files are open. Give other connections time to close.
                Err(error) => {
                    warn!("cannot accept a connection: {error}");
                    thread::sleep(Duration::from_millis(100));
                }
            }
        }
    }

    /// Starts a thread for a new connection, because the peer may be slow.
    fn spawn_greeter(self: &Arc<Shared>, stream: TcpStream) {
        let shared = self.clone();
        let from = stream.peer_addr().map_or_else(|_| "?".to_owned(), |from| from.to_string());
        let greet = move || {
            if let Err(refusal) = shared.greet(stream) {
                warn!("{from} {refusal}");
            }
        };
        if let Err(error) = thread::Builder::new().name("greet").spawn(greet) {
            warn!("cannot handle a connection: {error}");
        }
    }

    fn greet(self: &Arc<Shared>, socket: TcpStream) -> Result<(), Refusal> {
        socket.set_read_timeout(Some(HANDSHAKE_TIMEOUT))?;
        socket.set_write_timeout(Some(HANDSHAKE_TIMEOUT))?;
        socket.set_nodelay(true)?;
        let mut stream = self.identity.accept(socket.try_clone()?)?;
        let [version, cluster, settings, to, name, process, told] = hello::read(&mut stream)?;
        let doubt = self.mismatch([&version, &cluster, &settings], &to);
        let doubt = doubt.or_else(|| self.name_conflict(&name, &process));
        // This check comes last because it remembers the caller, and a caller refused above is not
        // a member.
        let members = self.identity.membership.as_ref().filter(|_| !told.is_empty());
        let doubt = doubt.or_else(|| members?.doubt(&name, &told));
        hello::write(&mut stream, &[doubt.as_deref().unwrap_or_default()])?;
        if let Some(doubt) = doubt {
            warn!("refused {name:?}: {doubt}");
            return Ok(());
        }
        socket.set_read_timeout(Some(2 * SILENCE_LIMIT))?;
        debug!("{name} is connected");
        let heard = Arc::new(Mutex::internal(Instant::now()));
        let answers = CallerHandler {
            shared: self.clone(),
            caller: name.clone(),
            last_heartbeat: heard.clone(),
        };
        // Lock first, so that a caller that has received an answer is always listed.
        let mut callers = self.callers.lock();
        if self.closed.load(Ordering::SeqCst) {
            // The server was dropped during the greeting, and nobody would end this connection.
            return Ok(());
        }
        let connection = Connection::begin(stream, answers)?;
        callers.retain(|_, caller| caller.connection.is_open());
        let previous = callers.insert(name, Caller { process, connection, last_heartbeat: heard });
        drop(callers);
        drop(previous);
        Ok(())
    }

    /// Returns the reason to refuse a peer that wants to reach `to`. Without encryption, the
    /// cluster's name is all that a caller needs, so a stranger learns neither it nor the settings.
    fn mismatch(&self, [version, cluster, settings]: [&str; 3], to: &str) -> Option<String> {
        let Identity { settings: ours, name, .. } = &self.identity;
        let short = |text: &str| text.chars().take(200).collect::<String>();
        if version != hello::KIT_VERSION {
            let theirs = short(version);
            return Some(format!(
                "this is version {} of the kit, and you have {theirs}: all servers and clients \
                 need the same version",
                hello::KIT_VERSION
            ));
        }
        if cluster != self.identity.cluster {
            return Some(format!("this is not cluster {:?}", short(cluster)));
        }
        if settings != ours {
            return Some(format!(
                "this server has {ours}, but the caller has {}: all servers and clients need the \
                 same settings",
                short(settings)
            ));
        }
        (to != name).then(|| format!("this is {name}, not {}: check the addresses", short(to)))
    }

    /// Returns the reason to refuse a second process with the name of a connected one.
    fn name_conflict(&self, name: &str, process: &str) -> Option<String> {
        let is_me = name == self.identity.name && process != self.identity.process;
        let callers = self.callers.lock();
        let other = callers.get(name).filter(|caller| caller.process != process);
        let lives = other.is_some_and(|caller| {
            caller.connection.is_open() && caller.last_heartbeat.lock().elapsed() < SILENCE_LIMIT
        });
        (is_me || lives).then(|| {
            format!(
                "another process is already connected as {name}: give each process its own name"
            )
        })
    }
}

impl RequestHandler for CallerHandler {
    fn answer(&self, _to: u32, request: Request) -> Option<Answer> {
        if request.rpc == HEARTBEAT_RPC {
            *self.last_heartbeat.lock() = Instant::now();
            return Some(Answer { reply: Vec::new(), fact: None });
        }
        self.shared.server.answer(request).unwrap_or_else(|problem| {
            warn!("refused a call from {}: {problem}", self.caller);
            None
        })
    }

    fn ended(&self, why: &str) {
        debug!("{} is disconnected: {why}", self.caller);
    }
}

impl fmt::Debug for TcpServer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "TcpServer({:?} at {})", self.shared.identity, self.shared.address)
    }
}
