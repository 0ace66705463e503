//! The threads that compute slow programs. They start with the first one.
//!
//! A program first gets a few milliseconds. If it needs more, it is computed again on a thread for
//! such programs, so that endless loops do not delay ordinary scripts.

use crate::inbox::{Inbound, Sender};
use parking_lot::Mutex;
use quorate_api::atomic::program::Held;
use quorate_redis::{Patience, Program, STACK_BYTES};
use std::io;
use std::sync::{Arc, mpsc};
use std::time::{Duration, Instant};

const QUICK_THREADS: usize = 2;
/// Work that has waited so long is given up.
const STALE: Duration = Duration::from_secs(2);

/// Each belongs to an open request, and those are limited.
struct Work {
    held: Held,
    /// Each sees what the one before has left. Only the first is needed.
    programs: Vec<Arc<Program>>,
    /// Tells the driver that it has ended.
    done: Inbound,
    begun: Instant,
}

#[derive(Default)]
pub struct Workers {
    queue: Option<mpsc::Sender<Work>>,
}

impl Workers {
    /// Returns `done` if no thread can take the work.
    pub fn submit(
        &mut self,
        inbox: &Sender,
        (held, programs): (Held, Vec<Arc<Program>>),
        done: Inbound,
    ) -> Option<Inbound> {
        if self.queue.is_none() {
            let started =
                start(inbox).inspect_err(|it| tracing::warn!("no thread for scripts: {it}"));
            self.queue = started.ok();
        }
        let Some(queue) = &self.queue else { return Some(done) };
        queue.send(Work { held, programs, done, begun: Instant::now() }).err().map(|it| it.0.done)
    }
}

fn start(inbox: &Sender) -> io::Result<mpsc::Sender<Work>> {
    let patient = spawn(1, inbox, None)?;
    spawn(QUICK_THREADS, inbox, Some(&patient))
}

/// The threads end when their queue is dropped.
fn spawn(
    threads: usize,
    inbox: &Sender,
    patient: Option<&mpsc::Sender<Work>>,
) -> io::Result<mpsc::Sender<Work>> {
    let (sender, receiver) = mpsc::channel::<Work>();
    let receiver = Arc::new(Mutex::new(receiver));
    for _ in 0..threads {
        let (receiver, inbox, patient) = (Arc::clone(&receiver), inbox.clone(), patient.cloned());
        let patience = if patient.is_some() { Patience::Quick } else { Patience::Full };
        let run = move || {
            for work in std::iter::from_fn(|| receiver.lock().recv().ok()) {
                // A send fails only if the node is stopping.
                match (work.run(patience), &patient) {
                    (false, Some(patient)) => drop(patient.send(work)),
                    _ => drop(inbox.blocking_send(work.done)),
                }
            }
        };
        std::thread::Builder::new().name("scripts".into()).stack_size(STACK_BYTES).spawn(run)?;
    }
    Ok(sender)
}

impl Work {
    /// Returns whether it has ended.
    fn run(&self, patience: Patience) -> bool {
        let (mut held, begun) = (self.held.clone(), Instant::now());
        let Some((first, others)) =
            self.programs.split_first().filter(|_| begun < self.begun + STALE)
        else {
            return true;
        };
        // The longer a round is held, the more likely another node overtakes it.
        let has_time = |_: &&Arc<Program>| begun.elapsed() < Duration::from_millis(2);
        let has_ended = first.prepare(&mut held, patience);
        for other in others.iter().take_while(|it| has_ended && has_time(it)) {
            if !other.prepare(&mut held, Patience::Quick) {
                break;
            }
        }
        has_ended
    }
}
