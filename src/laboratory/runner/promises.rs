//! What the answers of each store mean, for the report.

use quorate_experiment::common::build::unknown;
use quorate_experiment::plan::names::store_name;
use quorate_experiment::plan::{Plan, Planned};
use quorate_experiment::settings::target::TargetChoice;
use quorate_experiment::stores::programs::installed_version;
use quorate_experiment::stores::quorate::durability;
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
