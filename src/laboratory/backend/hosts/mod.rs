//! The hosts of a run, from the runner's side.
//!
//! ```text
//!   settings ─► launcher ─► `sh` on each host ─► bootstrap ─► `quorate agent` ◄─► link ◄─ Host
//! ```
//!
//! A run without `hosts` has one host, whose agent is in the runner's process.

pub mod agent;
mod bootstrap;
pub mod clock;
mod fleet;
pub mod interpreters;
mod launcher;
mod link;
mod spread;

pub(crate) use self::fleet::Fleet;
pub use self::spread::sweep;

use self::agent::Agent;
use self::agent::sample::Description;
use quorate_experiment::common::error::Error;
use std::io::Write;
use std::net::{IpAddr, Ipv4Addr};
use std::path::{Path, PathBuf};

/// One host. Its calls are listed in [`agent::calls`].
pub(crate) struct Host {
    pub name: String,
    /// Where its nodes listen.
    pub address: IpAddr,
    pub agent: Description,
    pub reach: Reach,
}

pub(crate) enum Reach {
    Local(Box<Agent>),
    Remote(link::Link),
}

impl std::fmt::Debug for Host {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&self.name)
    }
}

impl Host {
    fn new(name: &str, reach: Reach) -> Host {
        let address = Ipv4Addr::LOCALHOST.into();
        Host { name: name.to_string(), address, agent: Description::own(), reach }
    }

    pub fn is_remote(&self) -> bool {
        matches!(self.reach, Reach::Remote(_))
    }

    fn is_lost(&self) -> bool {
        matches!(&self.reach, Reach::Remote(link) if link.is_lost())
    }

    /// This host's counterpart of a cluster's folder on the runner.
    pub fn folder(&self, local: &Path) -> PathBuf {
        match local.file_name().filter(|_| self.is_remote()) {
            Some(name) => self.agent.dir.join(name),
            None => local.to_path_buf(),
        }
    }

    /// Copies a file from this host's counterpart of `dir` into `dir`.
    pub fn fetch(&self, dir: &Path, file: &Path) -> Result<(), Error> {
        if !self.is_remote() {
            return Ok(());
        }
        if !file.components().all(|it| matches!(it, std::path::Component::Normal(_))) {
            return Err(failure(&self.name, format!("{file:?} is outside of its folder")));
        }
        let (from, to) = (self.folder(dir).join(file), dir.join(file));
        let mut chunk = self.read_file(from.clone(), 0)?;
        let created = std::fs::create_dir_all(to.parent().unwrap_or(dir));
        let out = created.and_then(|()| std::fs::File::create(&to));
        let (mut out, mut offset) = (out.map_err(Error::io("create", &to))?, 0);
        while !chunk.is_empty() {
            out.write_all(&chunk).map_err(Error::io("write", &to))?;
            offset += chunk.len() as u64;
            chunk = self.read_file(from.clone(), offset)?;
        }
        Ok(())
    }
}

fn failure(host: &str, why: String) -> Error {
    Error::Io { doing: "use host", path: host.into(), source: std::io::Error::other(why) }
}
