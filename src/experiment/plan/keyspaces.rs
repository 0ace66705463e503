//! A trial takes the settings of its workload's keyspace, so that the load, the checkers and the
//! report all see the strategy and the levels that apply to its keys.

use crate::common::error::SpecError;
use crate::settings::axes::Matrix;
use crate::settings::parse::Source;
use crate::settings::spec::Experiment;
use quorate_api::keyspace::Keyspace;
use quorate_workloads::Workload;

pub fn apply(
    source: &Source,
    spec: &mut Experiment,
    workload: &mut Workload,
    axes: &Matrix,
) -> Result<(), SpecError> {
    let (cluster, keys) = (&mut spec.cluster, &workload.key_prefix);
    if cluster.keyspaces.is_empty() {
        return Ok(());
    }
    let refused = |message: String| source.error(&axes.place("cluster.keyspaces"), message);
    cluster.config().check_keyspaces().map_err(|invalid| refused(invalid.to_string()))?;
    let splits = |it: &&Keyspace| {
        let rest = it.prefix.strip_prefix(keys.as_str()).unwrap_or_default();
        !rest.is_empty()
            && (workload.trace.is_some() || rest.bytes().all(|byte| byte.is_ascii_digit()))
    };
    if let Some(Keyspace { name, .. }) = cluster.keyspaces.iter().find(splits) {
        return Err(refused(format!(
            "`{name}` holds only some keys of the workload; allowed: the prefix `{keys}`, or a \
             shorter one"
        )));
    }
    let Some(own) = Keyspace::of(keys.as_bytes(), &cluster.keyspaces).cloned() else {
        return Ok(());
    };
    let is_overridden = |part: &str| match part {
        "conflict" => own.conflict.is_some(),
        "r" => own.r.is_some(),
        "w" => own.w.is_some(),
        "quorum" => own.r.or(own.w).is_some(),
        _ => false,
    };
    if let Some((axis, _)) = axes.0.iter().find(|(axis, _)| axis.split('.').any(is_overridden)) {
        let name = own.name;
        return Err(refused(format!("`{name}` overrides the axis `{axis}`; allowed: one of them")));
    }
    for other in cluster.keyspaces.iter_mut().filter(|it| !it.linearizable) {
        other.conflict.get_or_insert_with(|| cluster.strategies.conflict.clone());
    }
    let replication = &mut cluster.replication;
    (replication.r, replication.w) =
        (own.r.unwrap_or(replication.r), own.w.unwrap_or(replication.w));
    workload.ttl_s = workload.ttl_s.or(own.ttl_ms.map(|ms| ms as f64 / 1e3));
    if own.linearizable {
        cluster.keyspaces.retain(|it| *it != own);
        replication.linearizable.push(own.prefix);
    } else if let Some(conflict) = own.conflict {
        cluster.strategies.conflict = conflict;
    }
    Ok(())
}
