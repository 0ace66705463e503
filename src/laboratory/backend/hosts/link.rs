//! The runner's end of a launcher's standard streams. Calls may overlap.

use super::agent::calls::Call;
use super::agent::wire::{Inbox, SILENCE_S, decode, encode, frame, outbox, unframe};
use super::failure;
use parking_lot::Mutex;
use quorate_experiment::common::error::Error;
use serde::de::DeserializeOwned;
use std::collections::{BTreeMap, VecDeque};
use std::io::{BufRead, BufReader, Write};
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::sync::mpsc::{Sender, channel};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// This many lines of a launcher's output go into an error.
const LINES: usize = 6;
/// A launcher is killed if it outlives its input by this long.
const EXIT_LIMIT: Duration = Duration::from_secs(10);

pub struct Link {
    host: String,
    launcher: Child,
    outbox: Sender<Vec<u8>>,
    state: Arc<Mutex<State>>,
    stderr: JoinHandle<()>,
}

#[derive(Default)]
struct State {
    calls: u64,
    waiting: BTreeMap<u64, Sender<Vec<u8>>>,
    /// Why no more replies will come.
    lost: Option<String>,
    output: VecDeque<String>,
}

impl State {
    fn note(&mut self, line: &str) {
        let line: String = line.trim().chars().filter(|c| !c.is_control()).take(300).collect();
        self.output.extend(Some(line).filter(|it| !it.is_empty()));
        self.output.drain(..self.output.len().saturating_sub(LINES));
    }
}

impl Link {
    pub fn open(host: &str, command: &[String]) -> Result<(Link, Inbox), Error> {
        let mut launcher = Command::new(&command[0]);
        // The host's own values tell its address.
        launcher.args(&command[1..]).env_remove("SSH_CONNECTION").env_remove("POD_IP");
        Link::start(host, launcher, false)
    }

    /// `echoes`: its standard error also goes to ours.
    pub fn start(host: &str, mut command: Command, echoes: bool) -> Result<(Link, Inbox), Error> {
        let program = command.get_program().display().to_string();
        let mut launcher = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            // Ctrl-C reaches only the runner, which then ends the trial in order.
            .process_group(0)
            .spawn()
            .map_err(|error| failure(host, format!("cannot start `{program}`: {error}")))?;
        let streams = launcher.stdin.take().zip(launcher.stdout.take()).zip(launcher.stderr.take());
        let ((stdin, stdout), stderr) = streams.expect("all three are piped");
        let state = Arc::<Mutex<State>>::default();
        let shared = Arc::clone(&state);
        let note = move |line: &str| shared.lock().note(line);
        let inbox = Inbox::new(stdout, note.clone());
        let stderr = std::thread::spawn(move || {
            let lines = BufReader::new(stderr).split(b'\n').map_while(Result::ok);
            for line in lines {
                let line = String::from_utf8_lossy(&line);
                let _ = echoes.then(|| writeln!(std::io::stderr(), "{line}"));
                note(&line);
            }
        });
        Ok((Link { host: host.to_string(), launcher, outbox: outbox(stdin), state, stderr }, inbox))
    }

    /// A closed stream shows when the reply is awaited.
    pub fn send(&self, bytes: Vec<u8>) {
        let _ = self.outbox.send(bytes);
    }

    /// Starts to pass replies to their callers.
    pub fn listen(&self, inbox: Inbox) {
        let state = Arc::clone(&self.state);
        std::thread::spawn(move || {
            let why = loop {
                match inbox.receive(SILENCE_S, &|| false).map(|line| unframe(&line)) {
                    Ok(Some((number, reply))) => {
                        let caller = state.lock().waiting.remove(&number);
                        let _ = caller.map(|it| it.send(reply));
                    }
                    Ok(None) => break "the launcher garbled a message".to_string(),
                    Err(why) => break why,
                }
            };
            let mut state = state.lock();
            state.lost = Some(why);
            state.waiting.clear();
        });
    }

    pub fn call<T: DeserializeOwned>(&self, call: &Call) -> Result<T, Error> {
        let (caller, reply) = channel();
        let mut state = self.state.lock();
        state.calls += 1;
        let (number, is_open) = (state.calls, state.lost.is_none());
        state.waiting.extend(is_open.then_some((number, caller)));
        drop(state);
        self.send(frame(number, &encode(call)));
        let Ok(reply) = reply.recv() else {
            let why = self.state.lock().lost.clone().unwrap_or_default();
            return Err(self.error(&why));
        };
        decode::<Result<T, String>>(&reply).flatten().map_err(|why| failure(&self.host, why))
    }

    pub fn is_lost(&self) -> bool {
        self.state.lock().lost.is_some()
    }

    /// Closes the link, and adds the launcher's last output to the reason.
    pub fn error(&self, why: &str) -> Error {
        self.close();
        poll(Duration::from_millis(500), || self.stderr.is_finished());
        let said = String::from_iter(self.state.lock().output.iter().map(|it| format!("\n  {it}")));
        let heading = if said.is_empty() { "" } else { "; its last output:" };
        failure(&self.host, format!("{why}{heading}{said}"))
    }

    /// Makes the agent clean up and exit.
    pub fn close(&self) {
        self.send(Vec::new());
    }
}

impl Drop for Link {
    fn drop(&mut self) {
        self.close();
        poll(EXIT_LIMIT, || !matches!(self.launcher.try_wait(), Ok(None)));
        let _ = (self.launcher.kill(), self.launcher.wait());
    }
}

fn poll(limit: Duration, mut is_done: impl FnMut() -> bool) {
    let begin = Instant::now();
    while !is_done() && begin.elapsed() < limit {
        std::thread::sleep(Duration::from_millis(5));
    }
}
