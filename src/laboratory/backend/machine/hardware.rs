//! Describes this machine.

use quorate_experiment::common::build::unknown;
use quorate_platform::{cpu_model, file_system, memory_bytes};
use quorate_report::store::hosts::Hardware;
use std::path::Path;

pub(crate) fn hardware(data: &Path) -> Hardware {
    let (uname, mut it) = (rustix::system::uname(), Hardware::default());
    let kernel = [uname.sysname(), uname.release(), uname.machine()];
    it.kernel = kernel.map(|part| part.to_string_lossy()).join(" ");
    it.cpu = cpu_model().unwrap_or_else(unknown);
    it.cores = std::thread::available_parallelism().map_or(1, |cores| cores.get() as u32);
    it.memory_gib = memory_gib().unwrap_or_default();
    it.file_system = file_system(data).unwrap_or_else(unknown);
    it
}

fn memory_gib() -> Option<f64> {
    Some((memory_bytes()? as f64 / f64::from(1 << 30) * 10.0).round() / 10.0)
}
