//! The lifetime of an adapter process: it ends with its connection, or with the runner.

use parking_lot::Mutex;
use rustix::process::{Pid, Signal, kill_process_group};
use std::io;
use std::os::unix::process::CommandExt;
use std::process::Command;
use std::process::{Child, Stdio};
use std::sync::mpsc;
use std::time::{Duration, Instant};
use tokio::process::{ChildStdin, ChildStdout};

/// Time to exit after the end of its input.
const EXIT_LIMIT: Duration = Duration::from_secs(1);
const POLL: Duration = Duration::from_millis(5);

static RUNNING: Mutex<Vec<u32>> = Mutex::new(Vec::new());

/// The adapters of this process. Like a client library, they count as part of the load generator.
pub fn adapter_processes() -> Vec<u32> {
    RUNNING.lock().clone()
}

/// Drop it after the pipes, so that the adapter can close its store first.
pub struct Process {
    child: Child,
    /// Keeps the spawning thread alive, because the kernel kills a tied child when that ends.
    _parent: mpsc::Sender<()>,
}

impl Process {
    pub fn start(mut command: Command) -> io::Result<(Process, ChildStdin, ChildStdout)> {
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).process_group(0);
        let ((parent, dropped), (spawned, child)) = (mpsc::channel(), mpsc::channel());
        std::thread::Builder::new().name("adapter".into()).spawn(move || {
            let _ = spawned.send(command.spawn());
            let _ = dropped.recv();
        })?;
        let mut child = child.recv().map_err(io::Error::other)??;
        let (input, output) = child.stdin.take().zip(child.stdout.take()).expect("both are piped");
        RUNNING.lock().push(child.id());
        let process = Process { child, _parent: parent };
        Ok((process, ChildStdin::from_std(input)?, ChildStdout::from_std(output)?))
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        RUNNING.lock().retain(|it| *it != self.child.id());
        let deadline = Instant::now() + EXIT_LIMIT;
        while matches!(self.child.try_wait(), Ok(None)) {
            if Instant::now() > deadline {
                // These fail only if it has just exited.
                let _ = kill_process_group(Pid::from_child(&self.child), Signal::KILL);
                let _ = self.child.kill();
            }
            std::thread::sleep(POLL);
        }
    }
}
