//! A host's hardware, and its resource use during a measured phase.

use super::Agent;
use crate::backend::hosts::clock::Reading;
use crate::backend::machine::hardware::hardware;
use crate::backend::machine::reference::Reference;
use crate::backend::machine::resources::{Usage, Usages, forget_peak, used};
use crate::backend::machine::watch::Watch;
use quorate_experiment::common::error::Error;
use quorate_report::record::{MachineUse, ProcessUse};
use quorate_report::store::hosts::Hardware;
use serde::{Deserialize, Serialize};
use std::ffi::OsString;
use std::path::PathBuf;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Description {
    pub pid: u32,
    /// The words that start it.
    pub program: Vec<OsString>,
    pub dir: PathBuf,
    pub hardware: Hardware,
}

impl Description {
    /// Of this process, without a folder or hardware.
    pub fn own() -> Description {
        let (pid, program) = (std::process::id(), quorate_experiment::common::program::words());
        Description { pid, program, ..Description::default() }
    }
}

pub struct Sampling {
    watch: Watch,
    own: Usages,
    reference: Reference,
}

/// Each is None where the platform does not measure it.
#[derive(Default, Serialize, Deserialize)]
pub struct Sample {
    /// The agent's process, which generates the load.
    pub own: Option<ProcessUse>,
    pub machine: Option<MachineUse>,
    /// See [`Watch::utilisation`].
    pub utilisation: Option<(f64, f64)>,
}

fn own_usage() -> Usages {
    Usages::from_iter(Usage::of_load().map(|it| ("load".to_string(), it)))
}

impl Agent {
    pub(super) fn describe(&self) -> Result<Description, Error> {
        let (dir, hardware) = (self.dir.clone(), hardware(&self.dir));
        Ok(Description { dir, hardware, ..Description::own() })
    }

    pub(super) fn read_clocks(&self) -> Result<Reading, Error> {
        Ok(Reading::now())
    }

    /// `servers`: processes under load that the agent has not started.
    pub(super) fn begin_sample(&self, servers: Vec<u32>) -> Result<(), Error> {
        forget_peak(std::process::id());
        let watch = Watch::begin(servers.into_iter());
        let sampling = Sampling { watch, own: own_usage(), reference: Reference::begin() };
        *self.sample.lock() = Some(sampling);
        Ok(())
    }

    pub(super) fn end_sample(&self, nodes_cpu_s: f64) -> Result<Sample, Error> {
        let Some(Sampling { watch, own, reference }) = self.sample.lock().take() else {
            return Ok(Sample::default());
        };
        let (mut own, costs) = (used(&own, own_usage()).pop(), reference.end());
        let own_s = own.as_ref().map_or(0.0, |it| it.cpu_user_s + it.cpu_system_s);
        let machine = watch.clone().end(nodes_cpu_s + own_s, costs.map(|it| it.round_trip_us));
        if let (Some(costs), Some(own)) = (costs, &mut own) {
            own.cpu_system_s = (own.cpu_system_s - costs.all_s).max(0.0);
        }
        Ok(Sample { own, machine, utilisation: watch.utilisation() })
    }
}
