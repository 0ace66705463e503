//! One server of a cluster, controlled through the agent of its host.

use crate::backend::hosts::Host;
use crate::backend::hosts::agent::http;
use crate::backend::hosts::agent::http::PROBE_LIMIT;
use crate::backend::hosts::agent::processes::{Exit, Launch, signal_name};
use crate::backend::machine::resources::Usage;
use quorate_experiment::common::error::Error;
use quorate_experiment::settings::target::Member;
use rustix::process::Signal;
use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The counter of a node that is a JVM.
pub(crate) const GC_PAUSES: &str = "jvm_gc_pause_seconds_total";

/// As many lines of a dead node's log go into the error message.
const LOG_LINES: usize = 12;
/// They are looked for in this many bytes at its end.
const LOG_BYTES: u64 = 64 << 10;

/// Keeps a node from delaying its start by up to a second, which would count as recovery time.
const AT_ONCE: &str = "--at-once";

/// Whether a restart cannot repeat the incarnation of a process that had started so long ago.
fn may_start_at_once(keeps_disk: bool, ago: Option<Duration>) -> bool {
    keeps_disk || ago.is_some_and(|it| it >= Duration::from_secs(1))
}

/// A process on some host. Dropping it kills it and waits for its end.
#[derive(Debug)]
pub(crate) struct Process {
    pub host: Arc<Host>,
    pub launch: Launch,
    pub number: u64,
}

impl Process {
    pub fn start(host: &Arc<Host>, launch: Launch) -> Result<Process, Error> {
        let number = host.spawn(launch.clone())?;
        Ok(Process { host: Arc::clone(host), launch, number })
    }

    pub fn exit(&self) -> Result<Option<Exit>, Error> {
        Ok(self.host.exits()?.remove(&self.number))
    }

    /// False if it does not run.
    pub fn signal(&self, signal: Signal) -> bool {
        self.host.signal(self.number, signal_name(signal)).unwrap_or(false)
    }

    /// Waits for its end, and starts it again with the same log.
    pub fn restart(&mut self) -> Result<(), Error> {
        self.host.wait(self.number)?;
        *self = Process::start(&self.host, self.launch.clone())?;
        Ok(())
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // The agent of a lost host does this itself.
        let _ = self.host.release(self.number);
    }
}

#[derive(Debug)]
pub(super) struct Node {
    pub member: Member,
    pub process: Process,
    /// On the runner. That of a remote node is there once it has been fetched.
    pub log: PathBuf,
    /// A node of this program, which serves health and metrics.
    pub is_ours: bool,
    /// None until it is known to have exited.
    pub ended: Option<Exit>,
    /// We killed it.
    pub killed: bool,
    /// It is no member any more, and is not started again.
    pub has_left: bool,
    /// Counters of its earlier incarnations when they were killed.
    pub earlier: BTreeMap<String, f64>,
    /// Counters and usage of this one, if it is about to end.
    pub last: Option<(BTreeMap<String, f64>, Usage)>,
    /// What processes of this node that were killed had used.
    pub spent: Usage,
    /// When its latest process was first known to be past its start.
    pub started_by: Option<Instant>,
    /// On its host, if it is a JVM.
    pub gc_log: Option<PathBuf>,
}

impl Node {
    pub fn new(member: Member, process: Process, log: PathBuf, is_ours: bool) -> Node {
        let (earlier, spent) = (BTreeMap::new(), Usage::default());
        let (ended, killed, has_left, last) = (None, false, false, None);
        Node {
            member,
            process,
            log,
            is_ours,
            ended,
            killed,
            has_left,
            earlier,
            last,
            spent,
            started_by: None,
            gc_log: None,
        }
    }

    pub fn host(&self) -> &Arc<Host> {
        &self.process.host
    }

    pub fn runs(&self) -> bool {
        self.ended.is_none() && !self.killed
    }

    pub fn readiness(&self) -> Option<(u16, String)> {
        self.host().http_get(self.member.http, "/health/ready".into(), PROBE_LIMIT).ok()
    }

    pub fn is_ready(&self) -> bool {
        match self.is_ours {
            true => matches!(self.readiness(), Some((200, _))),
            false => self.host().probe(self.member.grpc, PROBE_LIMIT).is_ok(),
        }
    }

    pub fn restart(&mut self, keeps_disk: bool) -> Result<(), Error> {
        let ago = self.started_by.take().map(|it| it.elapsed());
        if self.is_ours {
            let arguments = &mut self.process.launch.arguments;
            arguments.retain(|it| it != AT_ONCE);
            arguments.extend(may_start_at_once(keeps_disk, ago).then(|| AT_ONCE.into()));
        }
        self.process.restart()?;
        (self.ended, self.killed) = (None, false);
        Ok(())
    }

    pub fn usage(&self) -> Usage {
        let now = self.runs().then(|| self.host().usage(self.process.number).ok()?).flatten();
        self.spent.and(now.unwrap_or_default())
    }

    /// Its counters; none if it does not answer.
    pub fn counters(&self) -> BTreeMap<String, f64> {
        let mut all = http::counters(&self.metrics());
        let log = self.gc_log.clone().filter(|_| self.runs());
        let paused_s = log.and_then(|it| self.host().gc_paused_s(it).ok());
        all.extend(paused_s.map(|it| (GC_PAUSES.to_string(), it)));
        all
    }

    pub fn metrics(&self) -> String {
        match self.is_ours && self.runs() {
            true => metrics(self.host(), self.member),
            false => String::new(),
        }
    }

    pub fn error(&self, mut what: String) -> Error {
        let (host, log) = (self.host(), &self.process.launch.log);
        let from = host.file_length(log.clone()).unwrap_or(0).saturating_sub(LOG_BYTES);
        let bytes = host.read_file(log.clone(), from).unwrap_or_default();
        let text = String::from_utf8_lossy(&bytes);
        let lines: Vec<&str> = text.lines().collect();
        let last = lines[lines.len().saturating_sub(LOG_LINES)..].join("\n");
        what.extend(host.is_remote().then(|| format!(" on host {}", host.name)));
        Error::Node { node: self.member.id, what, log: last }
    }
}

/// A node's page of metrics; empty if it does not answer.
pub(super) fn metrics(host: &Host, member: Member) -> String {
    match host.http_get(member.http, "/metrics".into(), PROBE_LIMIT) {
        Ok((200, page)) => page,
        _ => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_disk_that_is_lost_right_after_a_start_delays_the_restart() {
        let ages = [None, Some(999), Some(1_000)].map(|ms| ms.map(Duration::from_millis));
        assert_eq!(ages.map(|ago| may_start_at_once(true, ago)), [true; 3]);
        assert_eq!(ages.map(|ago| may_start_at_once(false, ago)), [false, false, true]);
    }
}
