//! What holds for a specification. Limits of single fields come from its schema; here is what fits
//! together.

mod answer;
mod doubts;
pub mod faults;
mod inputs;
mod refusal;
mod repairs;

pub use self::answer::{choices, has_kind, kinds};
pub use self::doubts::Doubts;
pub use self::refusal::Refusal;
pub use self::repairs::repairs;

use super::Planned;
use crate::common::error::SpecError;
use crate::settings::axes::Matrix;
use crate::settings::faults::Fault;
use crate::settings::faults::node::Node;
use crate::settings::parse::{Source, unknown};
use crate::settings::spec::{Backend, Experiment, Load, LoadMode, MeasureKind, RouteSpec};
use crate::settings::target::Targets;
use crate::settings::{centers, hosts};
use quorate_config::ReadFanout;
use quorate_report::record::{ALL_KINDS, BACKEND_LABEL, SIMULATION, TARGET_LABEL};
use quorate_schema::{OutOfRange, check};
use quorate_simulator::DiskSpeed;
use quorate_strategies::Family;
use quorate_workloads::values::STAMP_BYTES;
use quorate_workloads::{Distribution, Kind, Workload};

/// What holds for the experiment as a whole.
pub fn whole(source: &Source, spec: &Experiment) -> Result<(), SpecError> {
    let named = !spec.name.is_empty()
        && spec.name.len() <= 64
        && spec
            .name
            .chars()
            .all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || "-_".contains(c));
    let letters = "1 to 64 lower-case letters, digits, `-` and `_`: it names a folder";
    require(source, "name", &format!("{:?}", spec.name), named, letters)?;
    hosts::check(source, spec)?;
    // Cells are made by way of JSON, which has no word for a length that is no number.
    check(&spec.phases)
        .map_err(|refused| refuse(source, &Matrix::default(), refused.within("phases")))?;
    for (index, target) in spec.targets.iter().enumerate() {
        if !ALL_KINDS.contains(&target.kind.as_str()) {
            let message = unknown("kind", &target.kind, ALL_KINDS);
            return Err(source.error(&format!("targets[{index}].kind"), message));
        }
    }
    Ok(())
}

/// What holds for one cell of the matrix.
pub fn cell(
    source: &Source,
    spec: &Experiment,
    workload: &Workload,
    axes: &Matrix,
    doubts: &mut Doubts,
) -> Result<(), Refusal> {
    for setting in spec.cluster.config().warnings(spec.cluster.nodes.into()) {
        doubts.note(Err(refuse(source, axes, setting)))?;
    }
    compaction(source, spec, axes)?;
    inputs::check(spec, workload).map_err(|it| source.error(&axes.place("workload"), it))?;
    target(source, spec, workload, axes)?;
    spec.target.build().check(spec, workload).map_err(|it| refuse(source, axes, it))?;
    followed(source, spec, axes)?;
    world(source, spec, axes)?;
    doubts.note(simulated_engines(source, spec, axes))?;
    load(source, spec, axes)?;
    let place = axes.place("workload");
    if workload.share(|it| it.scan) > 0.0 && !spec.target.build().scans() {
        let found = format!("{} has scans, which `{}` lacks", workload.name, spec.target.name());
        let message = format!("{found}; allowed: workloads without scans");
        return Err(source.error(&place, message).into());
    }
    let limit = spec.cluster.limits.value_bytes;
    let size = workload.record_bytes();
    let allowed = format!("records of at most cluster.limits.value_bytes, {limit}");
    require(source, &place, &format!("{size} bytes a record"), size <= limit, &allowed)?;
    self::faults::check_with(source, spec, doubts)?;
    for index in 0..spec.measure.len() {
        check_measure(source, index, spec, workload)?;
    }
    doubts.note(answer::target_samples(source, spec, workload))?;
    answer::check(source, spec, workload)
}

fn require(
    source: &Source,
    field: &str,
    found: &dyn std::fmt::Display,
    holds: bool,
    allowed: &str,
) -> Result<(), SpecError> {
    if holds {
        return Ok(());
    }
    Err(source.error(field, format!("found {found}; allowed: {allowed}")))
}

/// Says where the value comes from. An axis that sets several fields does not name this one.
fn refuse(source: &Source, axes: &Matrix, refused: OutOfRange) -> SpecError {
    let OutOfRange { field, found, allowed } = refused;
    let place = axes.place(&field);
    let name = field.rsplit('.').next().unwrap_or_default();
    let name = if place.ends_with(name) { String::new() } else { format!("{name} = ") };
    source.error(&place, format!("found {name}{found}; allowed: {allowed}"))
}

/// Each field within its limits, and nothing that a node would refuse to start with.
pub fn fields(source: &Source, spec: &Experiment, axes: &Matrix) -> Result<(), SpecError> {
    let nodes = spec.cluster.nodes;
    let most = spec.most_nodes();
    if !(1..=most).contains(&nodes) {
        let more = match spec.backend {
            Backend::Processes if !spec.uses_hosts() => {
                format!("; `backend: {SIMULATION}` takes more")
            }
            _ => String::new(),
        };
        let refused = OutOfRange::new("cluster.nodes", nodes, format!("1 to {most}{more}"));
        return Err(refuse(source, axes, refused));
    }
    let data_centers = spec.cluster.data_centers;
    if data_centers > nodes {
        let allowed = format!("at most one for each node, {nodes}");
        let refused = OutOfRange::new("cluster.data_centers", data_centers, allowed);
        return Err(refuse(source, axes, refused));
    }
    check(spec).and_then(|()| centers::check(spec)).map_err(|refused| refuse(source, axes, refused))
}

/// Returns a note on the pairs of data centres that may lack a link, and do.
pub fn links(
    source: &Source,
    spec: &Experiment,
    axes: &Matrix,
) -> Result<Option<String>, SpecError> {
    centers::check_pairs(spec, source.is_of_a_run()).map_err(|it| refuse(source, axes, it))
}

/// Only sorted tables are compacted. A strategy that stands beside an axis of engines is for the
/// cells that have them; where it is what tells cells apart, those without tables would be twins.
fn compaction(source: &Source, spec: &Experiment, axes: &Matrix) -> Result<(), SpecError> {
    let Experiment { cluster, .. } = spec;
    let chosen = cluster.strategies.compaction != Default::default();
    if !chosen || matches!(cluster.engine, quorate_config::EngineConfig::Lsm(_)) {
        return Ok(());
    }
    let bare = |axis: &str| axis.strip_prefix("cluster.").unwrap_or(axis).to_string();
    let names = || axes.0.iter().map(|(axis, _)| (axis, bare(axis)));
    let varies = |(_, name): &(&String, String)| {
        name == "strategies" || name.starts_with("strategies.compaction")
    };
    let place = match names().find(varies) {
        Some((axis, _)) => format!("matrix.{axis}"),
        None if names().any(|(_, name)| name.split('.').next() == Some("engine")) => return Ok(()),
        None => "cluster.strategies.compaction".to_string(),
    };
    let (name, engine) = (cluster.strategies.compaction.name(), cluster.engine.name());
    let message = format!(
        "found `{name}`, but the engine `{engine}` has no tables to compact; allowed: with `lsm`"
    );
    Err(source.error(&place, message))
}

/// What only our own nodes can do, or have done to them.
fn target(
    source: &Source,
    spec: &Experiment,
    workload: &Workload,
    axes: &Matrix,
) -> Result<(), SpecError> {
    let (name, target) = (spec.target.name(), spec.target.build());
    let refuse = |field: &str, message: String| Err(source.error(field, message));
    let is_other = target.is_other();
    if name != Targets::DEFAULT && spec.backend == Backend::Simulation {
        let message = format!("found `{name}`, but only `quorate` can be simulated");
        return refuse(&axes.place(TARGET_LABEL), message);
    }
    if target.is_external() && spec.backend == Backend::Simulation {
        return refuse("backend", "`servers` cannot be simulated; allowed: `processes`".into());
    }
    if target.is_external() && target.running().is_empty() && spec.load.route == RouteSpec::Any {
        let message = format!("found `any`, but `{name}` names no servers; allowed: `replica`");
        return refuse("load.route", message);
    }
    if target.is_external() && !spec.faults.is_empty() {
        let message = format!("`{name}` runs already; allowed: faults of servers that are started");
        return refuse("faults", message);
    }
    if let (true, Some(at)) = (is_other, spec.faults.iter().position(Fault::needs_orders)) {
        let kind = spec.faults[at].kind();
        let message = format!(
            "`{name}` does not support this fault; allowed: `kill`, `stop`, `pause` and `cpu`"
        );
        return refuse(&format!("faults[{at}].{kind}"), message);
    }
    if let (true, Some(at)) = (is_other, spec.faults.iter().position(Fault::moves_data)) {
        let message = format!("`{name}` moves no data for it; allowed: another kind of fault");
        return refuse(&format!("faults[{at}].{}", spec.faults[at].kind()), message);
    }
    let has_role = |fault: &Fault| fault.nodes().iter().any(|it| matches!(it.1, Node::Role(_)));
    if let (true, Some(at)) = (is_other, spec.faults.iter().position(has_role)) {
        let kind = spec.faults[at].kind();
        let message = format!("`{name}` does not report key ownership; allowed: a number");
        return refuse(&format!("faults[{at}].{kind}"), message);
    }
    let moves = workload.popular_for_s.is_some()
        || workload.inserts() && workload.request_distribution == Distribution::Latest
        || workload.later.iter().any(|it| it.request_distribution.is_some());
    if let (true, Some(at)) = (moves, spec.faults.iter().position(has_role)) {
        let message = "the most popular key changes, by `popular_for_s`, `later` or `latest`; \
                       allowed: a number";
        return refuse(&format!("faults[{at}].{}", spec.faults[at].kind()), message.to_string());
    }
    if workload.ttl_s.is_some() && !target.expires() {
        let message = format!("`{name}` does not support TTLs; allowed: workloads without `ttl_s`");
        return refuse(&axes.place("workload"), message);
    }
    let ours = |kind: &MeasureKind| {
        !kind.judges_reads() && (*kind != MeasureKind::Storage || target.is_external())
    };
    match spec.measure.iter().position(ours) {
        Some(index) if is_other => {
            let message = format!("`{name}` does not report this; allowed: staleness and promises");
            refuse(&format!("measure[{index}]"), message)
        }
        _ => Ok(()),
    }
}

/// A trial must not be named after a setting that its store does not have.
fn followed(source: &Source, spec: &Experiment, axes: &Matrix) -> Result<(), SpecError> {
    let target = spec.target.build();
    let has_its_nodes = !target.is_external() && spec.servers() == spec.cluster.nodes;
    let is_ignored =
        |field: &str| !target.follows(field) || field == "cluster.nodes" && !has_its_nodes;
    let Some((axis, field)) = axes.named_fields().into_iter().find(|it| is_ignored(&it.1)) else {
        return Ok(());
    };
    let message = format!(
        "`{}`{} does not follow `{field}`, but its trials would be named after it; allowed: axes \
         that every `target` follows",
        spec.target.name(),
        if target.running().is_empty() { "" } else { " with `servers`" }
    );
    Err(source.error(&format!("matrix.{axis}"), message))
}

/// The network and the disks of a simulation. Where some cells run in processes, those go without.
fn world(source: &Source, spec: &Experiment, axes: &Matrix) -> Result<(), SpecError> {
    if spec.binary.is_some() && spec.backend == Backend::Simulation {
        let message = "this program simulates the nodes itself; allowed: on real processes";
        return Err(source.error(&axes.place("binary"), message));
    }
    let simulates = |value: &serde_json::Value| value.as_str() == Some(SIMULATION);
    let mut values = axes.0.iter().filter(|(axis, _)| axis == BACKEND_LABEL);
    let simulated = spec.backend == Backend::Simulation
        || values.any(|(_, values)| values.iter().any(simulates));
    for (field, given) in [("network", spec.network.is_some()), ("disk", spec.disk.is_some())] {
        if given && !simulated {
            let under = |axis: &str| axis == field || axis.starts_with(&format!("{field}."));
            let axis = axes.0.iter().find(|(axis, _)| under(axis));
            let place = axis.map_or(field.to_string(), |(axis, _)| format!("matrix.{axis}"));
            let message = "real processes have the network and the disks of their machine; \
                           allowed: with `backend: simulation`";
            return Err(source.error(&place, message));
        }
    }
    Ok(())
}

/// Of an engine the simulation takes only when it syncs.
fn simulated_engines(source: &Source, spec: &Experiment, axes: &Matrix) -> Result<(), SpecError> {
    let is_of_engines = |axis: &&String| {
        let name = axis.strip_prefix("cluster.").unwrap_or(axis);
        name.starts_with("strategies.compaction")
            || (name == "strategies" && spec.cluster.strategies.compaction != Default::default())
            || (name == "engine" && !["lsm", "memory"].contains(&spec.cluster.engine.name()))
            || (name.starts_with("engine.") && !name.contains(".sync"))
    };
    let engines = axes.0.iter().map(|(axis, _)| axis).find(is_of_engines);
    if let Some(axis) = engines.filter(|_| spec.backend == Backend::Simulation) {
        let message = "simulated nodes run no storage engine; allowed: with `backend: processes`";
        return Err(source.error(&format!("matrix.{axis}"), message));
    }
    Ok(())
}

/// A time for commits must have an effect in some cell. Beside those, others may go without.
pub fn commits(source: &Source, cells: &[Planned], axes: &Matrix) -> Result<(), SpecError> {
    let mut simulated = cells.iter().filter(|it| it.backend == Backend::Simulation);
    let is_set = simulated.clone().any(|it| it.disk.commit != DiskSpeed::default().commit);
    if !is_set || simulated.any(Planned::syncs_always) {
        return Ok(());
    }
    let message = "only `sync: always` waits for a commit, and no trial has it; allowed: with such \
                   an engine";
    Err(source.error(&axes.place("disk.commit"), message))
}

/// A linearizable prefix must be that of some keys, and their trials must not seem to skip fsyncs.
pub fn prefixes(source: &Source, cells: &[Planned], axes: &Matrix) -> Result<(), SpecError> {
    let loaded = || cells.iter().filter(|it| it.load.mode != LoadMode::Idle);
    let has_paxos = |it: &&Planned| {
        !it.cluster.replication.linearizable.is_empty()
            || it.cluster.keyspaces.iter().any(|it| it.linearizable)
    };
    if cells
        .iter()
        .filter(has_paxos)
        .any(|it| it.cluster.engine.sync().is_some() && !it.syncs_always())
    {
        let message = "`sync` has no effect on linearizable keys, which are always fsynced; \
                       allowed: `sync: always` in their trials";
        return Err(source.error(&axes.place("cluster.replication.linearizable"), message));
    }
    let is_used = |prefix: &&String| {
        let mut keys = loaded().map(|it| &it.workload.key_prefix);
        keys.any(|keys| keys.starts_with(*prefix) || prefix.starts_with(keys))
    };
    let mut prefixes = loaded().flat_map(|it| &it.cluster.replication.linearizable);
    if let Some(prefix) = prefixes.find(|prefix| !is_used(prefix)) {
        let message = format!(
            "no key of the load begins with `{prefix}`; allowed: the `key_prefix` of a workload, \
             or \"\" for all keys"
        );
        return Err(source.error(&axes.place("cluster.replication.linearizable"), message));
    }
    Ok(())
}

fn load(source: &Source, spec: &Experiment, axes: &Matrix) -> Result<(), SpecError> {
    let Load { mode, rate, outstanding, shape, levels, .. } = &spec.load;
    for (index, part) in shape.iter().enumerate() {
        let block = format!("load.shape[{index}]");
        part.check().map_err(|refused| refuse(source, axes, refused.within(&block)))?;
    }
    if !shape.is_empty() && *mode != LoadMode::Open {
        let message = "only an open loop has a rate; allowed: with `mode: open`";
        return Err(source.error(&axes.place("load.shape"), message));
    }
    let n = spec.cluster.replication.n;
    for kind in Kind::ALL {
        let level = levels.of(kind).filter(|level| level.needed(n) > n);
        if let Some(level) = level {
            let place = axes.place(&format!("load.levels.{}", kind.name()));
            let message = format!("found {level}; allowed: up to the copies of a key, {n}");
            return Err(source.error(&place, message));
        }
    }
    let seeks_rate = spec.answer.as_ref().is_some_and(|it| it.seeks_rate());
    let (field, what) = match mode {
        LoadMode::Open if rate.is_none() && outstanding.is_some() => {
            ("load.mode", "`outstanding` needs `mode: closed`, and an open loop a `rate`")
        }
        LoadMode::Open if rate.is_none() && seeks_rate && spec.backend == Backend::Simulation => (
            "load.rate",
            "simulated nodes need no CPU time, so a search for the highest rate would not end; \
             allowed: a list of rates, or a cost such as `cluster.cpu_us_per_message: 20`",
        ),
        LoadMode::Open if rate.is_none() => {
            ("load.rate", "an open loop needs a rate: operations per second, above 0")
        }
        LoadMode::Closed if outstanding.is_none() => {
            ("load.outstanding", "a closed loop needs a number of outstanding operations")
        }
        _ => return Ok(()),
    };
    Err(source.error(&axes.place(field), format!("missing; {what}")))
}

/// What a measure needs of the rest of the specification.
fn check_measure(
    source: &Source,
    index: usize,
    spec: &Experiment,
    workload: &Workload,
) -> Result<(), Refusal> {
    let field = format!("measure[{index}]");
    let wanted = spec.measure[index];
    if spec.measure[..index].contains(&wanted) {
        return Err(source.error(&field, "is listed twice; allowed: each measure once").into());
    }
    let fits = match wanted {
        MeasureKind::Messages | MeasureKind::Detection => Ok(()),
        MeasureKind::Gossip => {
            let starts = |fault: &Fault| match fault {
                Fault::Kill(kill) | Fault::Stop(kill) => kill.restart_after_s.is_some(),
                _ => false,
            };
            let has_news = spec.faults.iter().any(starts) && spec.cluster.nodes > 1;
            let message = match (has_news, spec.backend) {
                (true, Backend::Simulation) => return Ok(()),
                (true, Backend::Processes) => {
                    "real nodes do not report gossip arrival times; allowed: with `backend: \
                     simulation`"
                }
                (false, _) => {
                    "there is no event to gossip about; allowed: with a `kill` with \
                     `restart_after_s` under `faults`, in a cluster of at least 2 nodes"
                }
            };
            return Err(Refusal {
                error: source.error(&field, message),
                is_due_to_faults: !has_news,
            });
        }
        MeasureKind::Storage if spec.backend == Backend::Simulation => {
            let message = "simulated nodes have no tables; allowed: on real processes";
            Err(source.error(&field, message))
        }
        MeasureKind::Repair => match spec.backend {
            Backend::Processes => Ok(()),
            Backend::Simulation => {
                let message = "simulated nodes do not count it; allowed: on real processes";
                Err(source.error(&field, message))
            }
        },
        MeasureKind::Storage => match &spec.cluster.engine {
            quorate_config::EngineConfig::Lsm(_) => Ok(()),
            other => {
                let name = other.name();
                let message = format!("the engine `{name}` has no tables; allowed: with `lsm`");
                Err(source.error(&field, message))
            }
        },
        MeasureKind::Staleness | MeasureKind::Promises | MeasureKind::Prediction => {
            let fits = history_fits(spec, workload, wanted);
            fits.map_err(|message| source.error(&field, message))
        }
    };
    Ok(fits?)
}

/// What those measures need that judge the history of a trial.
fn history_fits(spec: &Experiment, workload: &Workload, wanted: MeasureKind) -> Result<(), String> {
    if workload.ttl_s.is_some() {
        let message = "a value that has expired looks like a lost one; allowed: workloads without \
                       `ttl_s`";
        return Err(message.to_string());
    }
    let updates = workload.share(|it| it.update + it.read_modify_write) > 0.0;
    let is_field = updates && workload.shrinks_records();
    let (parts, what) = if is_field { (workload.field_count, "fields") } else { (1, "records") };
    let bytes = workload.least_bytes() / parts as usize;
    if bytes < STAMP_BYTES {
        let or = if is_field { ", or `workload.update: record`" } else { "" };
        return Err(format!(
            "values of {bytes} bytes cannot name their writer; allowed: {what} of at least \
             {STAMP_BYTES} bytes{or}"
        ));
    }
    let asks_all = spec.cluster.replication.read_fanout == ReadFanout::All;
    if wanted == MeasureKind::Prediction && !asks_all {
        let message = "the model's reads ask every replica; allowed: with \
                       `cluster.replication.read_fanout: all`";
        return Err(message.to_string());
    }
    if wanted == MeasureKind::Prediction && spec.load.read_back.is_none() {
        let message = "few reads would come soon after a write; allowed: with `load.read_back`";
        return Err(message.to_string());
    }
    Ok(())
}
