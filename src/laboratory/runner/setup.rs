//! What all trials of a run have in common, for the report.

use super::provenance;
use crate::backend::hosts::Fleet;
use crate::runner::promises::promises;
use quorate_experiment::common::build::Build;
use quorate_experiment::plan::effective::{effective, leaves, settings};
use quorate_experiment::plan::validate::has_kind;
use quorate_experiment::plan::{Plan, Planned};
use quorate_experiment::settings::axes;
use quorate_experiment::settings::faults::{Fault, Partition, Shape};
use quorate_experiment::settings::python::Paths;
use quorate_experiment::settings::spec::{Backend, ClusterSpec, Experiment, Load};
use quorate_faults::Delay;
use quorate_measurement::simulation::ONE_WAY_US;
use quorate_report::number;
use quorate_report::record::{FORMAT, Mode, RunInfo, Target};
use quorate_workloads::Workload;
use serde_json::json;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

/// What the tables say, or the line in words.
const SAID: [&str; 7] = [
    "nodes",
    "replication.n",
    "replication.r",
    "replication.w",
    "load.mode",
    "load.rate",
    "load.outstanding",
];

/// Without those for workloads that `--only` has left out, unless no other is left.
pub(super) fn targets(plan: &Plan) -> Vec<Target> {
    let mut left = plan.spec.targets.clone();
    left.retain(|of| plan.trials.iter().any(|it| has_kind(&it.workload, &it.load, &of.kind)));
    if left.is_empty() { plan.spec.targets.clone() } else { left }
}

/// `5 nodes, N=3, 1,000 records, …`, and then each setting that is not the default. What
/// only some workloads or lists of faults have follows under their names.
pub(super) fn describe(plan: &Plan) -> String {
    // The seed of a drawn ring is no setting.
    let mut trials = plan.trials.clone();
    trials.iter_mut().for_each(quorate_experiment::plan::rings::keep_default);
    let some_sync = trials.iter().any(Planned::syncs_always);
    let of = |workload: Option<&String>| {
        let own = trials.iter().filter(|it| workload.is_none_or(|name| it.cell.workload == *name));
        common(own.map(|it| facts(it, some_sync)))
    };
    let mut shared = of(None);
    // A type that all trials share is among those facts already.
    let types = |it| Vec::from_iter(effective(it).into_iter().filter(|it| it.0.ends_with(".type")));
    if common(trials.iter().map(types)).is_empty() {
        shared.extend(trials.iter().find_map(unnamed_type));
    }
    let mut text = shared.join(", ");
    for name in BTreeSet::from_iter(trials.iter().map(|it| &it.cell.workload)) {
        let own = Vec::from_iter(of(Some(name)).into_iter().filter(|it| !shared.contains(it)));
        text.extend((!own.is_empty()).then(|| format!("; {name}: {}", own.join(", "))));
    }
    let lists = trials.iter().filter_map(|it| Some((it.cell.labels.get("faults")?, it)));
    for name in BTreeSet::from_iter(lists.clone().map(|it| it.0)) {
        let mut own = common(lists.clone().filter(|it| it.0 == name).map(|it| of_faults(it.1)));
        own.retain(|it| !shared.contains(it));
        text.extend((!own.is_empty()).then(|| format!("; faults {name}: {}", own.join(", "))));
    }
    text
}

/// What all lists have.
fn common<T: PartialEq>(mut each: impl Iterator<Item = Vec<T>>) -> Vec<T> {
    let mut shared = each.next().unwrap_or_default();
    each.for_each(|other| shared.retain(|fact| other.contains(fact)));
    shared
}

/// The settings of choices that their names do not tell.
pub(super) fn tuned(plan: &Plan) -> std::collections::BTreeMap<String, String> {
    let is_chosen = |axis: &str| axis == "target" || axes::path(axis).starts_with("cluster.");
    let axes = plan.spec.matrix.0.iter().filter(|(axis, _)| is_chosen(axis) && axis != "cluster");
    axes.flat_map(|(_, values)| axes::untold(values)).collect()
}

/// What a conflict strategy on an axis merges, where its name does not say so.
fn unnamed_type(planned: &Planned) -> Option<String> {
    let conflict = &planned.cluster.strategies.conflict;
    let (name, kind) = (conflict.name(), conflict.settings().get("type")?.as_str()?);
    let is_named = planned.cell.labels.values().any(|label| label.contains(kind));
    (!is_named).then(|| format!("{name} of type {kind}"))
}

/// The experiment as `spec.yaml` has it. The values of an axis stay as they were written, since
/// they name the trials; comments spell them out.
pub(super) fn spelled_out(plan: &Plan) -> String {
    let experiment = json!(Experiment { python: Paths::saved(), ..plan.spec.clone() });
    let mut text = serde_yaml::to_string(&experiment).expect("a specification is YAML");
    for (axis, values) in &plan.spec.matrix.0 {
        let pointer = format!("/{}", axes::path(axis).replace('.', "/"));
        for Planned { cluster, target, network, disk, .. } in &plan.trials {
            let all =
                json!({"cluster": cluster, "target": target, "network": network, "disk": disk});
            let whole = all.pointer(&pointer).filter(|it| it.is_object() && !values.contains(it));
            let line = whole.map(|it| format!("# matrix.{axis} with its defaults: {it}\n"));
            text.extend(line.filter(|line| !text.contains(line)));
        }
    }
    text
}

fn facts(planned: &Planned, some_sync: bool) -> Vec<String> {
    let cluster = &planned.cluster;
    let mut facts = Vec::new();
    if planned.is_started() {
        let nodes = planned.target.build().servers(cluster.nodes);
        facts.push(format!("{nodes} node{}", if nodes > 1 { "s" } else { "" }));
        facts.push(format!("N={}", planned.cell.n));
    }
    if planned.cell.mode != Mode::Idle {
        facts.push(format!("{} records", number::grouped(planned.records as f64)));
        let bytes = number::grouped(planned.workload.record_bytes() as f64);
        facts.push(match planned.counts() {
            true => "counters, to which each write adds 1".to_string(),
            false => format!("values of up to {bytes} bytes"),
        });
        if planned.workload.shrinks_records() && !planned.counts() {
            facts.push("which an update replaces by one field".to_string());
        }
        let Workload { trace, hot_ranges, ttl_s, .. } = &planned.workload;
        facts.extend(trace.as_ref().map(|it| {
            format!("a trace of {} requests in format {}", it.requests(), it.format_name())
        }));
        facts.extend(planned.threads().map(|it| format!("at most {it} in flight")));
        facts.extend(hot_ranges.map(|it| format!("{} key ranges of unequal popularity", it.count)));
        facts.extend(ttl_s.filter(|_| trace.is_none()).map(|it| format!("ttl_s {it}")));
        facts.extend(planned.workload.popular_for_s.map(|it| format!("popular_for_s {it}")));
        let later = planned.workload.later.iter();
        facts.extend(later.map(|it| format!("the workload changes at {} s", it.from_s)));
        let keys = planned.workload.request_distribution;
        let built_in = Workload::named(&planned.workload.name).or_else(|_| Workload::named("a"));
        let is_used = trace.is_none() && hot_ranges.is_none();
        if is_used && !built_in.is_ok_and(|it| it.request_distribution == keys) {
            let all = leaves("request_distribution", &json!(keys));
            facts.extend(all.iter().map(|(name, value)| format!("{name} {value}")));
        }
    }
    facts.extend(of_faults(planned));
    let is_virtual = planned.backend == Backend::Simulation;
    if ["quorate", "http", "resp"].contains(&planned.target.name()) {
        let engine = cluster.engine.name();
        let has_engine = !is_virtual || engine == "memory";
        facts.extend(has_engine.then(|| format!("engine {engine}")));
        facts.push(format!("conflict {}", cluster.strategies.conflict.name()));
    }
    if planned.target.name() == "http" && !planned.target.build().running().is_empty() {
        facts.push("other settings of the nodes as the file says (not checked)".to_string());
    }
    if is_virtual && planned.cell.mode != Mode::Idle {
        facts.push(format!("clients {ONE_WAY_US} µs from every node"));
    }
    let (network, disk) = Default::default();
    let usual = settings(&ClusterSpec::default(), &network, &disk, &Load::default());
    let tells = |setting: &(String, String)| match setting.0.as_str() {
        "network.delay" => is_virtual,
        "network.ordered" => is_virtual && !matches!(planned.network.delay, Delay::Constant { .. }),
        "disk.commit" => is_virtual && some_sync,
        "engine" | "strategies.conflict" => false,
        name => !SAID.contains(&name) && !usual.contains(setting),
    };
    let own = effective(planned).into_iter().filter(tells);
    facts.extend(own.map(|(name, value)| match (&name[..], &value[..]) {
        ("network.ordered", "true") => "a slow packet holds up those behind it".to_string(),
        (_, list) if name.ends_with(".splits") => {
            let splits = quorate_schema::json::read::<Vec<String>>(list).unwrap_or_default();
            format!("{} key ranges", splits.len() + 1)
        }
        ("network.loss", _) => format!("{name} {value} (messages lost for good, above TCP)"),
        _ => format!("{name} {value}"),
    }));
    facts
}

/// One fact for each fault, unless there are many.
fn of_faults(planned: &Planned) -> Vec<String> {
    if planned.faults.len() > 4 {
        return vec!["faults as spec.yaml has them".to_string()];
    }
    let is_set = |(name, value): &(String, String)| match &name[..] {
        "ordered" => value == "false",
        "at_s" => true,
        _ => !["null", "false", "0", "0.0", "[]", "constant(0ms)"].contains(&&value[..]),
    };
    let said = |fault: &Fault| {
        let fields = leaves("", &json!(fault)[fault.kind()]).into_iter().filter(is_set);
        let has_node = !matches!(
            fault,
            Fault::Partition(Partition { shape: Shape::Halves | Shape::MajorityRing, .. })
        );
        let fields = fields.filter(|it| has_node || it.0 != "node");
        let fields = Vec::from_iter(fields.map(|(name, value)| format!("{name} {value}")));
        format!("{} ({})", fault.kind(), fields.join(", "))
    };
    planned.faults.iter().map(said).collect()
}

/// The backend of all trials, or both in words.
pub fn backends(plan: &Plan) -> String {
    let mut names: Vec<&str> = plan.trials.iter().map(|planned| planned.backend.name()).collect();
    names.sort_unstable();
    names.dedup();
    names.join(" and ")
}

/// What `run.json` says before the first trial. `scratch` is where the nodes keep their data.
pub fn run_info(plan: &Plan, build: &Build, fleet: &Fleet, scratch: &Path) -> RunInfo {
    let spec = &plan.spec;
    let mut info = RunInfo {
        format: FORMAT,
        experiment: spec.name.clone(),
        question: spec.question.clone(),
        backend: backends(plan),
        setup: describe(plan),
        tuned: tuned(plan),
        draws_rings: plan.draws_rings,
        targets: targets(plan),
        answer: spec.answer.clone(),
        expect: spec.expect.clone(),
        stores: promises(plan),
        skipped: BTreeMap::new(),
        interrupted: true,
        searched: spec.searches_rate(),
        shaped: plan.trials.iter().any(Planned::rate_varies),
        provenance: provenance::collect(
            build,
            spec.seed,
            plan.trials.iter().map(crate::runner::promises::durability_of),
            scratch,
        ),
        builds: BTreeMap::new(),
        made_with: BTreeMap::new(),
        resumed_utc: Vec::new(),
        targets_window: spec.targets_window,
        strategies: Vec::new(),
    };
    info.made_with = provenance::made_with(&info.provenance, &plan.trials);
    if fleet.is_remote() {
        provenance::describe_hosts(&mut info, fleet, &plan.trials);
    }
    if plan.trials.iter().all(|it| it.backend == Backend::Simulation) {
        info.provenance.file_system = "simulated disks".to_string();
    }
    info.provenance.command = provenance::command(&plan.trials);
    info
}
#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_experiment::settings::parse::Source;

    #[test]
    fn the_defaults_of_a_strategy_on_an_axis_are_told() {
        let text =
            "{name: x, question: y, load: {rate: 9}, matrix: {strategies.conflict: [lww, crdt]}}";
        let source = Source { file: "x.yaml".to_string(), text: text.to_string() };
        let plan = quorate_experiment::plan::of_file(&source);
        assert!(describe(&plan).contains("crdt of type lww_register"));
        assert_eq!(spelled_out(&plan).matches(r#"{"crdt":{"type":"lww_register""#).count(), 1);
    }

    #[test]
    fn a_seed_gives_all_repeats_one_ring() {
        for (seed, are_drawn) in [(0, true), (1, false)] {
            let text = format!(
                "{{name: x, question: y, load: {{rate: 9}}, repeats: 2, matrix: \
                 {{strategies.partitioning: [hash_slots, {{vnodes: {{seed: {seed}}}}}]}}}}"
            );
            let source = Source { file: "x.yaml".to_string(), text };
            let plan = quorate_experiment::plan::of_file(&source);
            assert_eq!(plan.draws_rings, Some(are_drawn));
            let rings = plan.trials.iter().map(|it| &it.cluster.strategies.partitioning);
            let rings: BTreeSet<_> = rings.map(|it| json!(it).to_string()).collect();
            assert_eq!(rings.len(), if are_drawn { 4 } else { 2 });
        }
    }

    #[test]
    fn faults_that_were_drawn_are_never_refused() {
        for seed in 0..40 {
            let text = format!(
                "{{name: x, question: y, load: {{rate: 9}}, phases: {{measure_s: 60}}, \
                 faults: [random: {{seed: {seed}, mean_gap_s: 2}}]}}"
            );
            let source = Source { file: "x.yaml".to_string(), text };
            quorate_experiment::plan::of_file(&source);
        }
    }

    #[test]
    fn only_the_choices_of_one_repeat_and_load_share_a_drawn_ring() {
        let text = "{name: x, question: y, repeats: 2, draw_rings: true, \
                    matrix: {rate: [8, 9], quorum: [[1, 3], [2, 2]]}}";
        let source = Source { file: "x.yaml".to_string(), text: text.to_string() };
        let plan = quorate_experiment::plan::of_file(&source);
        let rings = plan.trials.iter().map(|it| json!(it.cluster.strategies).to_string());
        assert_eq!(rings.collect::<BTreeSet<_>>().len(), 4);
    }

    #[test]
    fn a_fault_of_some_nodes_meets_one_ring_unless_rings_are_drawn() {
        let of = |more: &str| {
            let text = format!("{{name: x, question: y, load: {{rate: 9}}, {more}}}");
            let source = Source { file: "x.yaml".to_string(), text };
            quorate_experiment::plan::of_file(&source).draws_rings
        };
        let fault = "faults: [{disk: {node: 1, full: true, at_s: 0}}]";
        assert_eq!(of("cluster: {nodes: 5}"), None);
        assert_eq!(of("backend: simulation"), Some(true));
        assert_eq!(of(&format!("backend: simulation, {fault}, draw_rings: false")), Some(false));
        assert_eq!(of(&format!("cluster: {{nodes: 3}}, {fault}")), Some(false));
        assert_eq!(of(&format!("cluster: {{nodes: 5}}, {fault}")), Some(false));
        assert_eq!(of(&format!("cluster: {{nodes: 5}}, {fault}, draw_rings: true")), Some(true));
    }

    #[test]
    fn settings_that_no_name_tells_are_told() {
        let text = "{name: x, question: y, load: {rate: 9}, matrix: {engine: [\
            {lsm: {sync: never, cache_mib: 8, bloom_bits: 0}}, {btree: {cache_mib: 8}}]}}";
        let source = Source { file: "x.yaml".to_string(), text: text.to_string() };
        let plan = quorate_experiment::plan::of_file(&source);
        assert_eq!(tuned(&plan), [("lsm sync never".into(), "bloom_bits 0".into())].into());
    }

    #[test]
    fn all_delays_of_a_simulation_are_told() {
        let text = "{name: x, question: y, load: {rate: 9}, backend: simulation, \
                    matrix: {engine.lsm.sync: [always, never]}}";
        let source = Source { file: "x.yaml".to_string(), text: text.to_string() };
        let plan = quorate_experiment::plan::of_file(&source);
        let told = describe(&plan);
        assert!(told.contains("disk.commit") && told.contains("clients 50 µs"), "{told}");
    }
}
