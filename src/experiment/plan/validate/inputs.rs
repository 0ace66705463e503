//! Whether the keys and values of a workload suit its experiment.

use crate::settings::spec::Experiment;
use quorate_workloads::Workload;
use quorate_workloads::values::STAMP_BYTES;

/// For a trace, the message names the setting that adapts it.
pub fn check(spec: &Experiment, workload: &Workload) -> Result<(), String> {
    let (limits, keys) = (&spec.cluster.limits, workload.padded_key_bytes());
    let (least, most) = (workload.least_bytes(), workload.record_bytes());
    let is_judged = spec.measure.iter().any(|kind| kind.needs_history());
    let (found, allowed) = if keys > limits.key_bytes {
        let allowed = format!("up to `cluster.limits.key_bytes`, {}", limits.key_bytes);
        (format!("keys of {keys} bytes"), allowed)
    } else if workload.trace.is_none() {
        return Ok(());
    } else if most > limits.value_bytes {
        let allowed = format!("with `trace.max_value_size: {}`", limits.value_bytes);
        (format!("a value of {most} bytes, above `cluster.limits.value_bytes`"), allowed)
    } else if workload.ttl_s.is_some() && (is_judged || !spec.target.build().expires()) {
        let who = if is_judged { "the history checker" } else { spec.target.name() };
        (format!("TTLs, which {who} does not support"), "with `trace.ttl: false`".to_string())
    } else if is_judged && least < STAMP_BYTES {
        let allowed = format!("with `trace.min_value_size: {STAMP_BYTES}`");
        (format!("a value of {least} bytes, too short to identify its write"), allowed)
    } else {
        return Ok(());
    };
    Err(format!("found {found}; allowed: {allowed}"))
}
