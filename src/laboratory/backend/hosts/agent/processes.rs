//! The child processes of an agent.

use super::Agent;
use crate::backend::machine::resources::{Usage, forget_peak};
use crate::backend::machine::throttle::Throttle;
use quorate_experiment::common::error::Error;
use quorate_experiment::common::program;
use quorate_experiment::settings::target::TargetChoice;
use quorate_experiment::stores::cassandra::installation::Installation;
use quorate_experiment::stores::programs::{find, installed_version};
use rustix::process::{Pid, Signal, kill_process};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::File;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::{Child, Stdio};
use std::time::Duration;

/// Detection and moving times are read from the logs, whatever else the user leaves out.
const DETECTIONS: &str = ",quorate_server::driver=info,quorate_server::node::shared=info";
/// The signals of faults whose numbers differ between systems. They travel by name.
const NAMED: [(Signal, &str); 2] = [(Signal::STOP, "STOP"), (Signal::CONT, "CONT")];

pub fn signal_name(signal: Signal) -> String {
    let named = NAMED.iter().find(|it| it.0 == signal);
    named.map_or_else(|| signal.as_raw().to_string(), |it| it.1.to_string())
}

/// A start of this program.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Launch {
    pub arguments: Vec<OsString>,
    /// Its output is appended here.
    pub log: PathBuf,
    /// Added to its environment.
    pub variables: Vec<(String, String)>,
    /// The runner's `QUORATE_LOG`.
    filter: Option<String>,
}

impl Launch {
    pub fn new(arguments: Vec<OsString>, log: PathBuf) -> Launch {
        let filter = std::env::var("QUORATE_LOG").ok().map(|it| it + DETECTIONS);
        Launch { arguments, log, variables: Vec::new(), filter }
    }

    pub fn start(&self) -> Result<Child, Error> {
        let out = File::options().create(true).append(true).open(&self.log);
        let both = out.and_then(|it| Ok((it.try_clone()?, it)));
        let (out, errors) = both.map_err(Error::io("open", &self.log))?;
        let mut command = program::command();
        // These would change the allocator of Redis and the settings of etcd.
        let is_foreign =
            |it: &OsString| it == "MALLOC_CONF" || it.as_encoded_bytes().starts_with(b"ETCD_");
        for name in std::env::vars_os().map(|it| it.0).filter(is_foreign) {
            command.env_remove(name);
        }
        command
            .args(&self.arguments)
            .envs(self.variables.iter().cloned())
            .envs(self.filter.iter().map(|it| ("QUORATE_LOG", it)))
            .stdin(Stdio::null())
            .stdout(out)
            .stderr(errors)
            .process_group(0)
            .spawn()
            .map_err(Error::io("start", &program::file()))
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Exit {
    pub is_success: bool,
    pub status: String,
}

/// Children by a number that, unlike a process id, is never reused.
#[derive(Default)]
pub struct Table {
    started: u64,
    children: BTreeMap<u64, Owned>,
}

struct Owned {
    child: Child,
    /// By the index of their fault.
    throttles: BTreeMap<usize, Throttle>,
}

impl Drop for Owned {
    fn drop(&mut self) {
        self.throttles.clear();
        // They fail only if the process is gone already.
        let _ = (self.child.kill(), self.child.wait());
    }
}

impl Table {
    /// Kills all children and waits for them.
    pub fn clear(&mut self) {
        self.children.clear();
    }

    /// None once it has exited.
    fn pid(&mut self, process: u64) -> Option<Pid> {
        let child = &mut self.children.get_mut(&process)?.child;
        matches!(child.try_wait(), Ok(None)).then(|| Pid::from_child(child))
    }
}

impl Agent {
    pub(super) fn find_program(&self, name: String) -> Result<Option<PathBuf>, Error> {
        Ok(find(&name))
    }

    pub(super) fn find_cassandra(&self, home: String) -> Result<Option<Installation>, Error> {
        Installation::find(&home)
    }

    pub(super) fn installed_version(&self, of: TargetChoice) -> Result<Option<String>, Error> {
        Ok(installed_version(&of))
    }

    /// Returns the child's number.
    pub(super) fn spawn(&self, launch: Launch) -> Result<u64, Error> {
        let (child, mut table) = (launch.start()?, self.processes.lock());
        table.started += 1;
        let number = table.started;
        table.children.insert(number, Owned { child, throttles: BTreeMap::new() });
        Ok(number)
    }

    /// False if the process has exited.
    pub(super) fn signal(&self, process: u64, signal: String) -> Result<bool, Error> {
        let named = NAMED.iter().find(|it| it.1 == signal).map(|it| it.0);
        let signal = named.or_else(|| Signal::from_named_raw(signal.parse().ok()?));
        let mut table = self.processes.lock();
        Ok(table.pid(process).zip(signal).is_some_and(|(pid, it)| kill_process(pid, it).is_ok()))
    }

    /// Limits a process to a share of the time, or lifts that limit. False if it has exited.
    pub(super) fn throttle(
        &self,
        process: u64,
        fault: usize,
        share: Option<f64>,
    ) -> Result<bool, Error> {
        let mut table = self.processes.lock();
        let pid = table.pid(process);
        if let Some(Owned { throttles, .. }) = table.children.get_mut(&process) {
            throttles.remove(&fault);
            throttles.extend(pid.zip(share).map(|(pid, it)| (fault, Throttle::start(pid, it))));
        }
        Ok(pid.is_some())
    }

    pub(super) fn usage(&self, process: u64) -> Result<Option<Usage>, Error> {
        let pid = self.processes.lock().pid(process);
        Ok(pid.and_then(|it| Usage::of(it.as_raw_pid().cast_unsigned())))
    }

    pub(super) fn forget_peaks(&self) -> Result<(), Error> {
        self.processes.lock().children.values().for_each(|it| forget_peak(it.child.id()));
        Ok(())
    }

    pub(super) fn exits(&self) -> Result<BTreeMap<u64, Exit>, Error> {
        let exit = |(number, it): (&u64, &mut Owned)| {
            let status = it.child.try_wait().ok()??;
            Some((*number, Exit { is_success: status.success(), status: status.to_string() }))
        };
        Ok(self.processes.lock().children.iter_mut().filter_map(exit).collect())
    }

    pub(super) fn wait(&self, process: u64) -> Result<(), Error> {
        while self.processes.lock().pid(process).is_some() {
            std::thread::sleep(Duration::from_millis(1));
        }
        Ok(())
    }

    /// Kills a process, waits for it and forgets it.
    pub(super) fn release(&self, process: u64) -> Result<(), Error> {
        self.processes.lock().children.remove(&process);
        Ok(())
    }
}
