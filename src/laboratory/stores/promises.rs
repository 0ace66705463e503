//! What the answers of each store mean, for the report.

use super::programs::installed_version;
use crate::common::build::unknown;
use crate::plan::names::store_name;
use crate::plan::{Plan, Planned};
use crate::settings::target::TargetChoice;
use quorate_config::SyncPolicy;
use quorate_report::record::Promise;
use std::collections::BTreeSet;

/// What the stores of a plan promise. Nothing where our own cluster is alone.
pub fn promises(plan: &Plan) -> Vec<Promise> {
    if plan.trials.iter().all(|planned| planned.target == TargetChoice::default()) {
        return Vec::new();
    }
    let mut stores: Vec<Vec<&Planned>> = Vec::new();
    for planned in &plan.trials {
        match stores.iter_mut().find(|trials| store_name(trials[0]) == store_name(planned)) {
            Some(trials) => trials.push(planned),
            None => stores.push(vec![planned]),
        }
    }
    stores.iter().map(|trials| of_store(trials)).collect()
}

/// Where the trials of a store differ, it names what each of them has.
fn of_store(trials: &[&Planned]) -> Promise {
    let each: Vec<Promise> = trials.iter().copied().map(promise).collect();
    let all = |part: fn(&Promise) -> &str| {
        Vec::from_iter(each.iter().map(part).collect::<BTreeSet<_>>()).join(" or ")
    };
    let target = trials[0].target.build();
    let version = match (target.program(), target.is_external()) {
        (None, false) => env!("CARGO_PKG_VERSION").to_string(),
        (Some(_), false) => installed_version(&trials[0].target).unwrap_or_default(),
        _ => "unknown".to_string(),
    };
    let mut promise = Promise {
        store: store_name(trials[0]),
        version,
        write: all(|it| &it.write),
        read: all(|it| &it.read),
        memory: all(|it| &it.memory),
        payload: all(|it| &it.payload),
        asks: all(|it| &it.asks),
        waits: target.waits().to_string(),
    };
    target.inspect(&mut promise, trials[0].workload.record_bytes());
    promise
}

fn promise(planned: &Planned) -> Promise {
    let target = planned.target.build();
    let asks = target.asks(planned.load.route).to_string();
    let (workload, bytes) = (&planned.workload, planned.workload.record_bytes());
    let payload = match workload.update_bytes() {
        _ if workload.least_bytes() < bytes => format!("up to {bytes} B"),
        update if update < bytes => format!("{bytes} B, updates {update} B"),
        _ => format!("{bytes} B"),
    };
    match target.is_external() {
        true => Promise { payload, asks, ..target.external_promise(&planned.cluster) },
        false => Promise { payload, asks, ..target.promise(&planned.cluster) },
    }
}

/// What an acknowledged write means on one node.
pub fn durability(engine: &quorate_config::EngineConfig) -> String {
    let Some((sync, interval_ms)) = engine.sync() else {
        return "memory: nothing outlives the process".to_string();
    };
    let policy = match sync {
        SyncPolicy::Always => return "always".to_string(),
        SyncPolicy::Interval => format!("interval {interval_ms} ms"),
        SyncPolicy::Never => "never".to_string(),
    };
    match engine {
        quorate_config::EngineConfig::Btree(_) => {
            format!(
                "{policy} with btree: what is not yet synchronised does not outlive the process"
            )
        }
        _ => policy,
    }
}

/// The same of the store of a trial.
pub fn durability_of(planned: &Planned) -> String {
    if !planned.is_started() {
        return unknown();
    }
    let target = planned.target.build();
    let has_own = target.program().filter(|_| !target.follows("cluster.engine.lsm.sync"));
    let syncs = has_own.map(|_| target.syncs().to_string());
    syncs.unwrap_or_else(|| durability(&planned.cluster.engine))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durability_says_what_a_process_takes_with_it() {
        let btree =
            |sync| quorate_config::BtreeConfig { sync, ..quorate_config::BtreeConfig::default() };
        let of = |sync| durability(&quorate_config::EngineConfig::Btree(btree(sync)));
        assert_eq!(of(SyncPolicy::Always), "always");
        assert!(of(SyncPolicy::Interval).starts_with("interval 100 ms with btree: what is not"));
        let hash = quorate_config::HashConfig {
            sync: SyncPolicy::Never,
            ..quorate_config::HashConfig::default()
        };
        assert_eq!(durability(&quorate_config::EngineConfig::Hash(hash)), "never");
    }
}
