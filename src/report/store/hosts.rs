//! Hardware and utilisation of each host, for trials that ran on several machines.

use super::files;
use crate::error::ReportError;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::path::{Path, PathBuf};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Hardware {
    pub cpu: String,
    /// Those that the agent may use.
    pub cores: u32,
    pub memory_gib: f64,
    pub kernel: String,
    /// Of the nodes' data.
    pub file_system: String,
}

impl fmt::Display for Hardware {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Hardware { cpu, cores, memory_gib, kernel, file_system } = self;
        write!(f, "{cpu}, {cores} cores, {memory_gib:.1} GiB, {kernel}, {file_system}")
    }
}

/// One host during the measured phase of one trial. None: its platform does not measure that.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct HostUse {
    pub host: String,
    pub hardware: Hardware,
    pub nodes: Vec<String>,
    pub generates_load: bool,
    /// The share of its CPU time that any program used.
    pub cpu_share: Option<f64>,
    /// The share that programs outside the experiment used.
    pub others_cpu_share: Option<f64>,
    /// The sum of the peaks of its nodes and its agent.
    pub resident_peak_mib: Option<f64>,
    /// Read and written by its nodes and its agent.
    pub disk_mib_per_s: Option<f64>,
    /// Its wall clock minus the runner's.
    pub clock_offset_ms: f64,
    pub clock_uncertainty_ms: f64,
}

fn path(run: &Path, trial: &str) -> PathBuf {
    run.join(files::TRIALS).join(trial).join("hosts.json")
}

/// Adds the hosts, if there are any, to a recorded trial of the run in this folder.
pub fn write(run: &Path, trial: &str, hosts: &[HostUse]) -> Result<(), ReportError> {
    if hosts.is_empty() { Ok(()) } else { files::write_json(&path(run, trial), &hosts) }
}

/// The hosts of a trial. Empty if it was simulated or ran without hosts.
pub fn read(run: &Path, trial: &str) -> Result<Vec<HostUse>, ReportError> {
    let path = path(run, trial);
    if !path.exists() {
        return Ok(Vec::new());
    }
    let hosts = quorate_schema::json::read(&files::read(&path)?).map_err(std::io::Error::from);
    hosts.map_err(ReportError::io("read", &path))
}
