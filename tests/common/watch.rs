//! Waits that fail at once, with the node's log, if a node of the test has exited.

use rustix::process::{Pid, WaitId, WaitIdOptions, waitid};
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::io::{Read, Seek};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

/// Nothing that a test waits for takes that long, unless it hangs.
const UNTIL_LIMIT: Duration = Duration::from_secs(60);
/// Longer than any timeout that a test passes to a command.
const COMMAND_LIMIT: Duration = Duration::from_secs(180);
const LOG_LINES: usize = 40;

thread_local! {
    /// The nodes that must be running, by their logs. Each test has a thread of its own.
    static WATCHED: RefCell<BTreeMap<PathBuf, Pid>> = const { RefCell::new(BTreeMap::new()) };
}

pub(super) fn watch(log: PathBuf, node: &Child) {
    WATCHED.with_borrow_mut(|it| it.insert(log, Pid::from_child(node)));
}

pub(super) fn unwatch(log: &Path) {
    WATCHED.with_borrow_mut(|it| it.remove(log));
}

/// Describes a node that has exited although it must be running.
pub(super) fn unexpected_exit() -> Option<String> {
    let peek = WaitIdOptions::EXITED | WaitIdOptions::NOHANG | WaitIdOptions::NOWAIT;
    let describe = |(log, pid): (&PathBuf, &Pid)| {
        let status = waitid(WaitId::Pid(*pid), peek).unwrap()?;
        let how = match status.terminating_signal() {
            Some(signal) => format!("signal {signal}"),
            None => format!("code {}", status.exit_status()?),
        };
        Some(format!("a node exited with {how}\n{}", log_tail(log)))
    };
    WATCHED.with_borrow(|it| it.iter().find_map(describe))
}

#[track_caller]
pub fn assert_nodes_run() {
    if let Some(exit) = unexpected_exit() {
        panic!("{exit}");
    }
}

/// The name and the last lines of a log.
pub fn log_tail(log: &Path) -> String {
    let text = std::fs::read_to_string(log).unwrap_or_default();
    let lines = Vec::from_iter(text.lines());
    let last = lines[lines.len().saturating_sub(LOG_LINES)..].join("\n");
    format!("--- {}\n{last}\n", log.display())
}

/// Waits until something holds.
#[track_caller]
pub fn until(what: &str, mut holds: impl FnMut() -> bool) {
    until_some(what, || holds().then_some(()));
}

#[track_caller]
pub fn until_some<T>(what: &str, find: impl FnMut() -> Option<T>) -> T {
    poll(what, UNTIL_LIMIT, find)
}

#[track_caller]
fn poll<T>(what: &str, limit: Duration, mut find: impl FnMut() -> Option<T>) -> T {
    let started = Instant::now();
    loop {
        if let Some(found) = find() {
            return found;
        }
        assert_nodes_run();
        assert!(started.elapsed() < limit, "not after {limit:?}: {what}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

struct Killed(Child);

impl Drop for Killed {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

/// Like [`Command::output`], for commands that would wait for a missing node.
#[track_caller]
pub fn output(command: &mut Command) -> Output {
    output_with(command, Stdio::null())
}

#[track_caller]
pub fn output_with(command: &mut Command, input: impl Into<Stdio>) -> Output {
    let files = [(); 2].map(|()| tempfile::tempfile().unwrap());
    let [stdout, stderr] = files.each_ref().map(|it| it.try_clone().unwrap());
    let mut child = Killed(command.stdin(input).stdout(stdout).stderr(stderr).spawn().unwrap());
    let status = poll(&format!("{command:?} ends"), COMMAND_LIMIT, || child.0.try_wait().unwrap());
    let [stdout, stderr] = files.map(|mut file| {
        let mut bytes = Vec::new();
        file.rewind().and_then(|()| file.read_to_end(&mut bytes)).unwrap();
        bytes
    });
    Output { status, stdout, stderr }
}

#[test]
#[should_panic(expected = "`cluster.replication.n` is 2")]
fn a_command_that_waits_for_an_exited_node_fails_with_its_log() {
    let mut cluster = super::Cluster::prepare(1, "replication: {n: 2}");
    cluster.spawn(1);
    let seed = format!("--cluster={}", cluster.grpc(1));
    output(Command::new(super::experiment::PROGRAM).args(["cluster", "wait", &seed]));
}
