//! The file that describes a cluster. All servers and clients read the same file.

use crate::service::{self, Service};
use labrpc::tcp::Identity;
use serde::Deserialize;
use std::collections::BTreeSet;
use std::fs;
use std::net::{IpAddr, SocketAddr, ToSocketAddrs};
use std::path::{Path, PathBuf};

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Config {
    /// The name of the cluster. Servers of different clusters never talk to each other.
    pub name: String,
    /// The student's crate that the servers run.
    #[serde(default = "first_service")]
    service: String,
    /// The directory that contains the servers' data directories, relative to this file.
    #[serde(default = "data")]
    pub data: PathBuf,
    /// Whether saved data survives a power failure, and not just the end of the process.
    #[serde(default = "yes")]
    pub sync: bool,
    /// The size in bytes of the saved log at which a snapshot replaces it.
    #[serde(default = "max_log_bytes")]
    pub max_log_bytes: usize,
    /// How many servers, from the first on, are the members of a new cluster (default: all).
    pub founders: Option<usize>,
    /// The files for encrypted connections. Without them, nothing is encrypted.
    pub tls: Option<TlsFiles>,
    /// Whether a server without TLS may listen on an address that other machines can reach.
    #[serde(default)]
    trusted_network: bool,
    #[serde(rename = "server")]
    pub servers: Vec<ServerEntry>,
}

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ServerEntry {
    /// The number of the server. Numbers are consecutive from 0, as in the labs.
    pub id: usize,
    /// The address at which the other servers reach this one: `host:port`.
    pub address: String,
    /// The address on which the server listens, if it is a different one, such as `0.0.0.0:7001`.
    pub listen: Option<String>,
}

/// The files for TLS, in PEM format. Paths are relative to the cluster's file.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TlsFiles {
    /// The program's own certificate. A server's certificate contains its host name or address.
    pub certificate: PathBuf,
    /// The private key of the certificate.
    pub key: PathBuf,
    /// The certificate of the authority that signs all other certificates of the cluster.
    pub authority: PathBuf,
}

/// The maximum length of a cluster's name, in bytes. Every first message and every disk contain the
/// name.
const MAX_NAME_BYTES: usize = 100;

fn first_service() -> String {
    service::ALL[0].name().to_owned()
}

fn data() -> PathBuf {
    PathBuf::from("data")
}

fn yes() -> bool {
    true
}

fn max_log_bytes() -> usize {
    16 << 20
}

impl Config {
    /// Reads the file that describes a cluster.
    ///
    /// # Errors
    /// A description of the problem and its place in the file.
    pub fn read(path: &Path) -> Result<Config, String> {
        let shown = path.display();
        let bytes = fs::read(path).map_err(|error| format!("cannot read {shown}: {error}"))?;
        let text = String::from_utf8(bytes).map_err(|_| format!("{shown}: save it as UTF-8"))?;
        let mut config = Config::parse(&text).map_err(|problem| format!("{shown}: {problem}"))?;
        if let Some(doubt) = config.address_warning() {
            eprintln!("warning: {shown}: {doubt}");
        }
        let folder = path.parent().unwrap_or(Path::new(""));
        config.data = folder.join(&config.data);
        if let Some(TlsFiles { certificate, key, authority }) = &mut config.tls {
            [certificate, key, authority].into_iter().for_each(|it| *it = folder.join(&*it));
        }
        Ok(config)
    }

    fn parse(text: &str) -> Result<Config, String> {
        let config: Config = toml::from_str(text).map_err(|error| error.to_string())?;
        service::named(&config.service)?;
        if config.servers.is_empty() {
            return Err("no [[server]]: a cluster needs at least one".into());
        }
        if config.name.is_empty()
            || config.name.len() > MAX_NAME_BYTES
            || config.name.contains(char::is_control)
        {
            return Err(format!(
                "name is {:?}: it must be one line of 1 to {MAX_NAME_BYTES} bytes",
                config.name
            ));
        }
        if config.founders.is_some_and(|count| !(1..=config.servers.len()).contains(&count)) {
            return Err("founders must be from 1 to the number of servers".into());
        }
        let mut addresses = BTreeSet::new();
        for (place, ServerEntry { id, address, listen }) in config.servers.iter().enumerate() {
            if *id != place {
                return Err(format!(
                    "server {place} has id {id}: number the servers from 0, in order"
                ));
            }
            if !addresses.insert(address) {
                return Err(format!("two servers have address {address}"));
            }
            parse_host(address).map_err(|problem| {
                format!(
                    "address {address:?} of server {id} {problem}: give the host:port at which \
                     the other servers reach it, such as 10.0.0.1:7001"
                )
            })?;
            if let Some((listen, Err(problem))) = listen.as_deref().map(|it| (it, parse_host(it))) {
                return Err(format!(
                    "listen {listen:?} of server {id} {problem}: give host:port, such as \
                     0.0.0.0:7001"
                ));
            }
        }
        Ok(config)
    }

    /// Returns a warning if the configuration works only with all servers and clients on one
    /// machine.
    fn address_warning(&self) -> Option<String> {
        let is_any = |entry: &&ServerEntry| parse_host(&entry.address).is_ok_and(is_wildcard);
        let ServerEntry { id, address, .. } = self.servers.iter().find(is_any)?;
        (self.servers.len() > 1).then(|| {
            format!(
                "address {address:?} of server {id} always means the local machine. If the servers \
                 are on several machines, set address to one that the others can reach, such \
                 as \"10.0.0.1:7001\", and add listen = {address:?}"
            )
        })
    }

    /// Returns the service that the servers run.
    #[must_use]
    pub fn service(&self) -> &'static dyn Service {
        service::named(&self.service).expect("`parse` has checked the name")
    }

    /// Returns the identity of the server or client `name`, with its encryption.
    ///
    /// # Errors
    /// If a file for TLS cannot be used.
    pub(crate) fn identity(&self, name: impl Into<String>) -> Result<Identity, String> {
        // The services share their Raft, which would accept the other one's log entries.
        let cluster = match self.service.as_str() {
            service::UNNAMED => self.name.clone(),
            service => format!("{} ({service})", self.name),
        };
        let identity = Identity::new(cluster, name).with_settings(self.shared_settings());
        match &self.tls {
            None => Ok(identity),
            #[cfg(feature = "tls")]
            Some(files) => Ok(identity.encrypted(crate::tls::load_encryption(files)?)),
            #[cfg(not(feature = "tls"))]
            Some(_) => Err(String::from(
                "the programs of `make cluster` lack TLS: remove [tls], or build them with \
                 `cargo build --release --package raftlab`",
            )),
        }
    }

    /// Describes the settings on which acknowledged writes depend. The first two say what a
    /// majority is, and `sync` says what its acknowledgement means.
    fn shared_settings(&self) -> String {
        let founders = self.founders.map_or("no founders".into(), |it| format!("founders = {it}"));
        format!("{} [[server]], {founders} and sync = {}", self.servers.len(), self.sync)
    }

    /// Returns the addresses on which a server listens.
    ///
    /// # Errors
    /// If other machines could connect without a certificate, and the file does not allow that.
    pub(crate) fn listening_addresses(&self, id: usize) -> Result<Vec<SocketAddr>, String> {
        let entry = self.server(id)?;
        let address = entry.listen.as_ref().unwrap_or(&entry.address);
        let found = address.to_socket_addrs();
        let found = found.map_err(|error| format!("cannot listen on {address}: {error}"))?;
        let found = Vec::from_iter(found);
        let is_local = found.iter().all(|it| it.ip().to_canonical().is_loopback());
        if is_local || self.tls.is_some() || self.trusted_network {
            return Ok(found);
        }
        Err(format!(
            "anyone who can reach {address} could read and change every key: add [tls] to the \
             cluster's file (docs/real-machines.md#encryption). If you trust every machine and \
             user on that network, put `trusted_network = true` in its first line instead"
        ))
    }

    /// Checks that the members of the cluster may change.
    ///
    /// # Errors
    /// If `founders` is not set. Only with it do servers refuse to return without their data.
    pub fn require_founders(&self) -> Result<(), &'static str> {
        let missing = "first set `founders` in all configuration files, and restart the servers";
        self.founders.map(drop).ok_or(missing)
    }

    /// Returns the ID of the server that a user names as `2` or `S2`.
    ///
    /// # Errors
    /// If the server is unknown.
    pub fn server_named(&self, name: &str) -> Result<usize, String> {
        let id = name.trim_start_matches('S').parse();
        let id = id.map_err(|_| format!("{name:?} is not a server's number, such as 0"))?;
        Ok(self.server(id)?.id)
    }

    /// Returns the server with this ID.
    ///
    /// # Errors
    /// If the server is unknown. The message lists the existing servers.
    pub fn server(&self, id: usize) -> Result<&ServerEntry, String> {
        self.servers.get(id).ok_or_else(|| {
            let last = self.servers.len() - 1;
            format!("cluster {} has no server {id}: its servers are 0 to {last}", self.name)
        })
    }
}

/// Returns the host in `host:port`, or the reason why the address is invalid.
fn parse_host(address: &str) -> Result<&str, &'static str> {
    if address.contains('/') {
        return Err("is a URL");
    }
    let (host, port) = address.rsplit_once(':').ok_or("has no port")?;
    match port.parse::<u16>() {
        Err(_) => Err("has no port"),
        Ok(0) => Err("has port 0"),
        Ok(_) if host.is_empty() => Err("has no host"),
        Ok(_) => Ok(host),
    }
}

/// Whether this address stands for all addresses of a machine: `0.0.0.0` or `[::]`.
fn is_wildcard(host: &str) -> bool {
    let host = host.trim_start_matches('[').trim_end_matches(']');
    host.parse().is_ok_and(|address: IpAddr| address.is_unspecified())
}

impl ServerEntry {
    /// Returns the server's name on the network.
    #[must_use]
    pub fn name(&self) -> String {
        format!("S{}", self.id)
    }
}

#[cfg(test)]
mod tests;
