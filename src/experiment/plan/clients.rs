//! Fits what a cell says about its clients to its load and its workload, or refuses it.

use super::validate::Refusal;
use super::{carts, group_metrics, groups, operations, shared_count};
use crate::settings::axes::Matrix;
use crate::settings::centers;
use crate::settings::clients::ClientGroup;
use crate::settings::parse::Source;
use crate::settings::spec::{Experiment, Load, LoadMode, counts};
use quorate_workloads::Workload;

/// A field, and what is wrong with it.
type Problem = (String, String);

fn refuse(field: impl Into<String>, message: impl Into<String>) -> Result<(), Problem> {
    Err((field.into(), message.into()))
}

fn refusal(source: &Source, axes: &Matrix, (field, message): Problem) -> Refusal {
    source.error(&axes.place(&field), message).into()
}

/// Checks the sizes of the groups, and makes their sum the load.
pub fn settle_load(source: &Source, spec: &mut Experiment, axes: &Matrix) -> Result<(), Refusal> {
    for (name, group) in &spec.load.groups {
        check_size(spec, name, group).map_err(|it| refusal(source, axes, it))?;
        group_metrics::register_all(name);
    }
    groups::add_up(&mut spec.load);
    let clients: u32 = spec.load.groups.values().filter_map(|it| it.outstanding).sum();
    if clients > 0 && spec.load.outstanding != Some(clients) {
        let message = format!("the groups have {clients} clients; allowed: that, or no value");
        return Err(refusal(source, axes, ("load.outstanding".into(), message)));
    }
    Ok(())
}

fn check_size(spec: &Experiment, name: &str, group: &ClientGroup) -> Result<(), Problem> {
    let is_plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_';
    if !(1..=24).contains(&name.len()) || !name.chars().all(is_plain) {
        let allowed = "1 to 24 lower-case letters, digits and `_`: it names metrics";
        return refuse("load.groups", format!("found the name {name:?}; allowed: {allowed}"));
    }
    quorate_schema::check(group).or_else(|it| {
        let message = format!("found {}; allowed: {}", it.found, it.allowed);
        refuse(format!("load.groups.{name}.{}", it.field), message)
    })?;
    let message = match (spec.load.mode, group.rate.is_some(), group.outstanding.is_some()) {
        (LoadMode::Open, true, false) | (LoadMode::Closed, false, true) => return Ok(()),
        (LoadMode::Open, ..) => {
            "in an open loop a group needs a `rate`; `outstanding` needs `load.mode: closed`"
        }
        (LoadMode::Closed, ..) => "in a closed loop a group needs `outstanding`, and no `rate`",
        (LoadMode::Idle, ..) => "there is no load; allowed: with `load.mode: open` or `closed`",
    };
    refuse(format!("load.groups.{name}"), message)
}

/// Checks each group against the workload, and gives that the mix of all of them.
pub fn settle_workload(
    source: &Source,
    spec: &Experiment,
    workload: &mut Workload,
    axes: &Matrix,
) -> Result<(), Refusal> {
    let checked = match spec.load.groups.is_empty() {
        true => {
            check_habits(spec, &spec.load, workload).map_err(|it| (format!("load.{}", it.0), it.1))
        }
        false => settle_groups(spec, workload, axes),
    };
    checked.map_err(|it| refusal(source, axes, it))
}

fn settle_groups(spec: &Experiment, workload: &mut Workload, axes: &Matrix) -> Result<(), Problem> {
    let has_axis = |name: &str| axes.0.iter().any(|(axis, _)| axis.split('.').next() == Some(name));
    let with_workload = spec.load.groups.values().filter(|it| it.workload.is_some()).count();
    for (is_there, what) in [
        (workload.trace.is_some(), "a trace"),
        (workload.client.is_some(), "a YCSB file"),
        (has_axis(operations::AXIS), "the axis `operations`"),
        (with_workload > 0 && !workload.later.is_empty(), "`workload.later`"),
    ] {
        if is_there {
            return refuse("load.groups", format!("found groups and {what}; allowed: one of them"));
        }
    }
    if ![0, spec.load.groups.len()].contains(&with_workload) {
        return refuse("load.groups", "only some have a `workload`; allowed: all, or none");
    }
    let each = spec.load.groups.iter().map(|(name, it)| check_group(spec, workload, name, it));
    let own = each.collect::<Result<Vec<_>, _>>()?;
    if with_workload > 0 {
        groups::blend(workload, &own, &spec.load);
        if !has_axis("workload") {
            workload.name = Vec::from_iter(spec.load.groups.keys().cloned()).join("+");
        }
    }
    Ok(())
}

/// Returns the workload of the group.
fn check_group(
    spec: &Experiment,
    all: &Workload,
    name: &str,
    group: &ClientGroup,
) -> Result<Workload, Problem> {
    let within = |field: &str| format!("load.groups.{name}.{field}");
    let own = groups::workload_on(group, all).map_err(|it| (within("workload"), it))?;
    if let Some(problem) = shared_count::problem(spec, &own).or(carts::problem(spec, &own)) {
        refuse(within("workload"), problem)?;
    }
    if let Some(center) = &group.data_center {
        let mut located = spec.clone();
        if located.load.data_center.replace(center.clone()).is_some() {
            refuse(within("data_center"), "`load.data_center` is set, too; allowed: one of them")?;
        }
        let fits = centers::check(&located);
        fits.and_then(|()| located.target.build().check(&located, &own)).map_err(|it| {
            (within("data_center"), format!("found {}; allowed: {}", it.found, it.allowed))
        })?;
    }
    let mut habits = spec.load.of_group(group);
    // What the load says about reads is for those groups that have some.
    if own.share(|it| it.read) == 0.0 {
        (habits.keys_per_read, habits.missing_share) = (group.keys_per_read, group.missing_share);
    }
    check_habits(spec, &habits, &own).map_err(|(field, message)| {
        match serde_json::json!(group).get(&field) {
            Some(_) => (within(&field), message),
            None => (format!("load.{field}"), format!("for the group `{name}`, {message}")),
        }
    })?;
    Ok(own)
}

/// A problem names a field of `load`.
fn check_habits(spec: &Experiment, habits: &Load, workload: &Workload) -> Result<(), Problem> {
    let has_counts = counts(&spec.cluster.strategies) || shared_count::is_used_by(workload);
    let adds = workload.share(|it| it.update + it.insert + it.read_modify_write) > 0.0;
    if has_counts && adds && habits.retries() && habits.retry_unknown.is_none() {
        return refuse(
            "retry",
            "a retry could repeat an increment that has taken effect; allowed: with \
             `load.retry_unknown: false`, which repeats only what was certainly not done, or \
             `true`, which lets increments count twice",
        );
    }
    if habits.think.is_some() && spec.load.mode != LoadMode::Closed {
        return refuse("think", "only a closed loop has think time; allowed: with `mode: closed`");
    }
    if habits.think.is_some_and(|it| it.tells_kinds_apart() || it.mean_us().is_none()) {
        return refuse("think", "allowed: a distribution with a mean, such as `exponential(10ms)`");
    }
    let grace_ms = spec.cluster.timing.grace_ms();
    if let Some(ms) = habits.propagated_ms().filter(|ms| *ms > grace_ms) {
        let allowed = format!("up to the grace period of tombstones, {grace_ms}");
        return refuse("timeout_ms", format!("found {ms}; allowed: {allowed}"));
    }
    let keys = habits.keys_per_read.unwrap_or(1);
    let changes =
        [("keys_per_read", keys > 1), ("missing_share", habits.missing_share > Some(0.0))];
    let Some((field, _)) = changes.into_iter().find(|it| it.1) else { return Ok(()) };
    if workload.trace.is_some() || spec.load.read_back.is_some() {
        refuse(field, "a trace or `read_back` chooses the keys; allowed: without them")
    } else if workload.share(|it| it.read) == 0.0 {
        refuse(field, "the workload has no reads; allowed: workloads with `read`")
    } else if u64::from(keys) > workload.record_count {
        let records = workload.record_count;
        refuse("keys_per_read", format!("found {keys}; allowed: up to the records, {records}"))
    } else {
        Ok(())
    }
}
