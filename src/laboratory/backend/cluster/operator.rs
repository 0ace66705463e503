//! Stands in for the operator who runs `cluster recover` when too many disks were lost. Otherwise
//! the rest of a trial would only measure a cluster that waits for him.

use super::node::{Process, metrics};
use crate::backend::hosts::Host;
use crate::backend::hosts::agent::http;
use crate::backend::hosts::agent::processes::Launch;
use quorate_experiment::settings::target::Member;
use quorate_measurement::injection::dispatch::CONSENT_INTERVAL;
use std::sync::{Arc, Mutex, PoisonError, Weak};

/// The gauges by which a node asks for the command.
const REQUESTS: [&str; 2] = ["quorate_awaits_admission", "quorate_possible_loss"];

/// A node that has lost its disk, and the command on its host.
#[derive(Clone, Debug)]
pub(super) struct Emptied {
    pub host: Arc<Host>,
    pub member: Member,
    pub command: Launch,
}

/// It works on a thread of its own, since a paused node does not answer. Dropping it ends that.
#[derive(Debug, Default)]
pub(super) struct Operator(Arc<Mutex<Vec<Emptied>>>);

impl Operator {
    pub fn watch(&self, node: Emptied) {
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if all.is_empty() {
            let watched = Arc::downgrade(&self.0);
            std::thread::spawn(move || attend(&watched));
        }
        all.push(node);
    }

    pub fn is_needed(&self) -> bool {
        snapshot(&self.0).iter().any(Emptied::asks)
    }
}

impl Emptied {
    fn asks(&self) -> bool {
        let gauges = http::gauges(&metrics(&self.host, self.member));
        REQUESTS.iter().any(|name| gauges.get(*name) > Some(&0.0))
    }
}

fn snapshot(watched: &Mutex<Vec<Emptied>>) -> Vec<Emptied> {
    watched.lock().unwrap_or_else(PoisonError::into_inner).clone()
}

/// The command is repeated for as long as a node asks, since it fails while a member is down.
fn attend(watched: &Weak<Mutex<Vec<Emptied>>>) {
    let mut command: Option<Process> = None;
    while let Some(all) = watched.upgrade().map(|it| snapshot(&it)) {
        if !command.as_ref().is_some_and(|it| matches!(it.exit(), Ok(None))) {
            let asking = all.into_iter().find(Emptied::asks);
            command = asking.and_then(|it| Process::start(&it.host, it.command).ok());
        }
        std::thread::sleep(CONSENT_INTERVAL);
    }
}
