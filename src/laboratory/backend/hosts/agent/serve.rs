//! The main loop of `quorate agent`.

use super::calls::Call;
use super::wire::{Inbox, MARK, SILENCE_S, decode, encode, frame, outbox, unframe};
use super::{Agent, Job};
use quorate_experiment::common::error::Error;
use quorate_experiment::common::interrupt::Interrupt;
use quorate_experiment::common::python;
use quorate_experiment::common::scratch::Scratch;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::sync::Arc;
use std::sync::mpsc::{Sender, channel};

/// Answers a runner on standard input and output, with its files in a new folder in `dir`. Returns
/// when the input ends or on SIGTERM; the process must then exit.
///
/// # Errors
/// If the folder cannot be created.
pub fn serve(dir: &Path, job: Job) -> Result<(), Error> {
    let scratch = Scratch::create(dir)?;
    let terminated = Interrupt::install(|| {})?;
    terminated.will_remove(scratch.path());
    let agent = Arc::new(Agent { dir: scratch.path().into(), job: Some(job), ..Agent::default() });
    let (inbox, replies) = (Inbox::new(std::io::stdin(), |_| {}), outbox(std::io::stdout()));
    let _ = replies.send(format!("{MARK}ready\n").into_bytes());
    let (rest, idle) = channel();
    // A runner that has passed on its Python files is the parent. If it is silent, it is suspended.
    let limit_s = if python::inherited().is_empty() { SILENCE_S } else { u32::MAX };
    while let Ok(line) = inbox.receive(limit_s, &|| terminated.is_set()) {
        let Some(call) = unframe(&line).filter(|_| !terminated.is_set()) else { break };
        let start = |_| worker(Arc::clone(&agent), replies.clone(), rest.clone());
        let _ = idle.try_recv().unwrap_or_else(start).send(call);
    }
    agent.processes.lock().clear();
    Ok(())
}

type Worker = Sender<(u64, Vec<u8>)>;

/// A thread that answers one call at a time. It never ends, because the kernel would then kill the
/// nodes that it has started.
fn worker(agent: Arc<Agent>, replies: Sender<Vec<u8>>, rest: Sender<Worker>) -> Worker {
    let (worker, calls): (Worker, _) = channel();
    let own = worker.clone();
    std::thread::spawn(move || {
        for (number, call) in calls {
            let reply = decode(&call).and_then(|call: Call| {
                catch_unwind(AssertUnwindSafe(|| call.answer(&agent))).map_err(|panic| {
                    let text = panic.downcast_ref::<String>().map(String::as_str);
                    let text = text.or(panic.downcast_ref::<&str>().copied());
                    format!("the agent panicked: {}", text.unwrap_or_default())
                })
            });
            let reply = reply.unwrap_or_else(|why| encode(&Err::<(), _>(why)));
            let _ = (rest.send(own.clone()), replies.send(frame(number, &reply)));
        }
    });
    worker
}
