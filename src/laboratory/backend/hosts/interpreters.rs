//! Agents on this machine for simulations with Python strategies. Threads would all wait for the
//! lock of one interpreter.

use super::link::Link;
use super::{Fleet, Host, Reach};
use quorate_experiment::common::error::Error;
use quorate_experiment::common::interrupt::Interrupt;
use quorate_experiment::common::program;
use quorate_experiment::common::threads::at_once;
use std::path::Path;
use std::sync::Arc;

/// How long the imports of the Python files may take.
const START_LIMIT_S: u32 = 600;

/// Starts so many agents, with their folders in `scratch`.
pub fn start(count: usize, scratch: &Path, interrupt: &Interrupt) -> Result<Fleet, Error> {
    let one = |number: usize| {
        let (name, mut command) = (format!("interpreter {number}"), program::command());
        command.args(["agent", "--dir"]).arg(scratch.join("interpreters"));
        // Together they use all cores.
        command.env("RAYON_NUM_THREADS", "1");
        let (link, inbox) = Link::start(&name, command, true)?;
        if let Err(why) = inbox.receive(START_LIMIT_S, &|| interrupt.is_set()) {
            interrupt.check()?;
            return Err(link.error(&format!("it did not start: {why}")));
        }
        link.listen(inbox);
        Ok(Arc::new(Host::new(&name, Reach::Remote(link))))
    };
    at_once::<_, _, Result<_, Error>>(1..=count, one).map(Fleet::alike)
}
