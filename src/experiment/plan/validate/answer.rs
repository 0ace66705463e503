//! Whether a run could tell what its file asks for.

use super::{Refusal, require};
use crate::common::error::SpecError;
use crate::plan::planned::{changes_members, reports_balance};
use crate::plan::{Plan, Planned, pace, shared_count, sites};
use crate::settings::faults::Fault;
use crate::settings::offer::has_linearizable;
use crate::settings::parse::{NOTHING_EXPECTED, Source};
use crate::settings::spec::{Backend, Experiment, Load, LoadMode, MeasureKind, RouteSpec, counts};
use quorate_config::EngineConfig;
use quorate_report::metric::recorded::{
    BALANCE, DIVERGED_KEYS, LASTING_MISTAKES, LOSS_CHANCE, LOST_UPDATES, LOST_UPDATES_SHARE,
    LOST_WRITES, MISTAKE_DURATION_S, MISTAKEN_OBSERVERS, MISTAKES_PER_PEER_HOUR, MOVED_SHARE,
    MOVING_MAX_MS, MOVING_P99_MS, MOVING_TIME_S, OPERATIONS_LEFT, STALE_READS_SHARE, STREAMED_MIB,
    UNENDED_MISTAKES, UNENDED_MOVES,
};
use quorate_report::metric::{LEAST_FLUSHES, LeastSample, Metric};
use quorate_report::record::{Mode, Quantity, Span, Target};
use quorate_report::tidy::{same_choice, share_a_load};
use quorate_report::verdict::{Condition, Goal, metrics_named};
use quorate_workloads::shape::Part;
use quorate_workloads::{Kind, Workload};

/// The metrics that every trial has in which data moves.
const OF_MOVES: [Quantity; 5] =
    [MOVING_TIME_S, UNENDED_MOVES, MOVING_P99_MS, MOVING_MAX_MS, STREAMED_MIB];

/// The metrics of failure detection for which no node has to die.
const OF_MISTAKES: [Quantity; 5] = [
    MISTAKES_PER_PEER_HOUR,
    MISTAKE_DURATION_S,
    UNENDED_MISTAKES,
    LASTING_MISTAKES,
    MISTAKEN_OBSERVERS,
];

/// A trial must have enough operations for the percentile of each target.
pub fn target_samples(
    source: &Source,
    spec: &Experiment,
    workload: &Workload,
) -> Result<(), SpecError> {
    for (index, Target { kind, percentile, .. }) in spec.targets.iter().enumerate() {
        let field = format!("targets[{index}].percentile");
        has_samples(source, spec, workload, (&field, None), (kind, *percentile))?;
    }
    Ok(())
}

pub fn check(source: &Source, spec: &Experiment, workload: &Workload) -> Result<(), Refusal> {
    comes_in_time(source, spec, workload)?;
    if let Some(wanted) = &spec.answer {
        let place = |field: &str| format!("answer.{field}");
        let goal = Goal::of(wanted);
        let goal = goal.map_err(|refused| source.error(&place(refused.field), refused.message))?;
        freshness(source, spec, &place("where"), &goal.conditions)?;
        rare_mistakes(source, spec, &place("where"), &goal.conditions)?;
        let found = "a count of broken promises in a closed loop, where a slow choice breaks fewer";
        let is_fair = !goal.metric.counts_violations() || spec.load.mode != LoadMode::Closed;
        require(
            source,
            "answer",
            &found,
            is_fair,
            "in an open loop, or as a condition in `where`",
        )?;
        let ranked = goal.against.iter().chain([&goal.metric]).map(|it| (goal.field(), it));
        for (field, figure) in ranked.chain(metrics_named(&goal.conditions).map(|it| ("where", it)))
        {
            has_its_faults(source, spec, (&place(field), figure))?;
            is_measured(source, spec, workload, (&place(field), figure))?;
        }
    }
    if let Some(expected) = &spec.expect {
        let conditions =
            Condition::all(expected).map_err(|message| source.error("expect", message))?;
        if conditions.is_empty() {
            return Err(source.error("expect", NOTHING_EXPECTED).into());
        }
        freshness(source, spec, "expect", &conditions)?;
        rare_mistakes(source, spec, "expect", &conditions)?;
        let has_targets = !conditions.contains(&Condition::Targets) || !spec.targets.is_empty();
        require(source, "expect", &"`targets`", has_targets, "where the file has `targets`")?;
        for figure in metrics_named(&conditions) {
            has_its_faults(source, spec, ("expect", figure))?;
            is_measured(source, spec, workload, ("expect", figure))?;
        }
    }
    Ok(())
}

impl Plan {
    /// What seems a slip, if that is known before the run begins.
    pub fn warning(&self) -> Option<String> {
        let mut notes = pace::notes(self);
        notes.extend(sites::note(&self.trials));
        notes.extend(self.trials.iter().find_map(Planned::unmodelled_zeros));
        notes.extend(Planned::idle_interval(&self.trials).or_else(|| self.cannot_choose()));
        (!notes.is_empty()).then(|| notes.join("\n"))
    }

    fn cannot_choose(&self) -> Option<String> {
        let figure = Goal::of(self.spec.answer.as_ref()?).ok()?.metric;
        let mut cells = self.trials.iter().map(|it| &it.cell);
        let first = cells.next()?;
        let is_fixed = matches!(first.mode, Mode::Open { .. })
            && cells.clone().all(|cell| cell.mode == first.mode);
        let is_sought = self.spec.answer.as_ref()?.seeks_rate();
        if is_sought && is_fixed && !self.spec.searches_rate() {
            let note = "note: only one rate is offered, so the highest one stays unknown: list \
                        several, or leave `rate` out to search for it";
            return Some(note.to_string());
        }
        if !is_sought && !share_a_load(self.trials.iter().map(|it| &it.cell)) {
            return Some("note: no load is offered to all choices, so none can win".to_string());
        }
        if cells.all(|cell| same_choice(cell, first)) {
            let note = "note: there is one choice, and nothing to compare it with: the other axes \
                        are loads, at each of which it must do what is asked";
            return self.spec.matrix.0.iter().any(|it| it.1.len() > 1).then(|| note.to_string());
        }
        let hides = |it: &Planned| it.cell.mode.is_closed() && !it.faults.is_empty();
        if figure.whole().percentile().is_some() && self.trials.iter().any(hides) {
            let note = "note: a closed loop hides what faults do to a latency, so none is ranked: \
                        offer a `rate`, or ask for `highest: rate`";
            return Some(note.to_string());
        }
        let flushes = self.trials.iter().filter_map(|it| most_flushes(it, &self.spec));
        let is_of_tables = figure.least_sample() == LeastSample::Compactions;
        if let Some(few) = flushes.reduce(f64::min).filter(|it| is_of_tables && *it < LEAST_FLUSHES)
        {
            return Some(format!(
                "note: a node flushes at most {few:.0} times in a trial, and a verdict takes \
                 {LEAST_FLUSHES}: lower `engine.lsm.memtable_mib`, or write more"
            ));
        }
        let least = figure.least_trials();
        ((self.spec.repeats as usize) < least).then(|| {
            format!("note: a comparison of latencies gives no verdict with `repeats` below {least}")
        })
    }
}

/// Of a node in an open loop, if each write has a key of its own.
fn most_flushes(trial: &Planned, spec: &Experiment) -> Option<f64> {
    /// More than a key, its version and its place in a memtable usually take.
    const OVERHEAD_BYTES: usize = 256;
    let (Mode::Open { rate }, EngineConfig::Lsm(lsm)) =
        (trial.cell.mode, trial.cluster.config().sized_engine())
    else {
        return None;
    };
    let copies = trial.cluster.replication.n as f64 / f64::from(trial.cluster.nodes);
    let writes = rate * spec.phases.measure_s * share(&trial.workload, "write") * copies;
    let bytes = writes * (trial.workload.record_bytes() + OVERHEAD_BYTES) as f64;
    Some((bytes / (lsm.memtable_mib << 20) as f64).ceil())
}

/// What targets, conditions and measures are about must happen in some cell.
pub fn kinds(source: &Source, spec: &Experiment, cells: &[Planned]) -> Result<(), SpecError> {
    let goal = spec.answer.as_ref().and_then(|it| Goal::of(it).ok()).map(|it| it.conditions);
    let expected = spec.expect.as_ref().and_then(|it| Condition::all(it).ok());
    let targets = spec.targets.iter().enumerate();
    let mut asked: Vec<_> =
        targets.map(|(at, it)| (format!("targets[{at}].kind"), &it.kind[..])).collect();
    for (field, conditions) in [("answer.where", &goal), ("expect", &expected)] {
        for figure in conditions.iter().flat_map(|it| metrics_named(it)) {
            if let Some(kind) = figure.kind() {
                asked.push((field.to_string(), kind));
            }
        }
    }
    for (field, kind) in asked {
        if !cells.iter().any(|it| has_kind(&it.workload, &it.load, kind)) {
            return Err(
                source.error(&field, format!("no workload has operations of the kind `{kind}`"))
            );
        }
    }
    // Mistakes need no death.
    let sought = spec.answer.as_ref().and_then(|it| Goal::of(it).ok()).map(|it| it.metric);
    let all = goal.iter().chain(&expected).flat_map(|it| metrics_named(it)).chain(&sought);
    let all = Vec::from_iter(all);
    for (metric, is_there, needs) in [
        (BALANCE, cells.iter().all(reports_balance), "an axis `strategies.partitioning`"),
        (LOSS_CHANCE, cells.iter().all(reports_balance), "an axis `strategies.partitioning`"),
        (OPERATIONS_LEFT, cells.iter().all(|it| it.operations().is_some()), "an axis `operations`"),
    ] {
        let holds = is_there || !all.iter().any(|it| **it == metric);
        require(source, "matrix", &format!("no axis for `{}`", metric.name), holds, needs)?;
    }
    let of_detection =
        all.into_iter().filter(|it| it.recorded_by() == Some(MeasureKind::Detection));
    let is_of_mistakes =
        of_detection.map(|it| OF_MISTAKES.iter().any(|of| it == of)).min() == Some(true);
    let can_tell =
        |it: &Planned| (is_of_mistakes || ends_a_node(&it.faults)) && it.cluster.nodes > 1;
    let is_idle = !cells.iter().any(can_tell);
    let detection = spec.measure.iter().position(|it| *it == MeasureKind::Detection && is_idle);
    let message = "nobody dies whom the others could notice; allowed: with a `kill` under \
                   `faults` or a question of mistakes alone, in a cluster of 2 nodes and more";
    detection.map_or(Ok(()), |at| Err(source.error(&format!("measure[{at}]"), message)))
}

/// Choices must not differ in what cannot act.
pub fn choices(source: &Source, spec: &Experiment, cells: &[Planned]) -> Result<(), SpecError> {
    let refuse = |field, message: &str| Err(source.error(&spec.matrix.place(field), message));
    let has_others = |it: &Planned| {
        usize::from(it.cluster.nodes) > it.cluster.replication.n
            || it.faults.iter().any(|fault| matches!(fault, Fault::Join(_)))
    };
    let differs = |has: fn(&Planned) -> bool| cells.iter().any(has) && !cells.iter().all(has);
    let has_any_route = cells.iter().any(|it| it.load.route == RouteSpec::Any);
    let all_own =
        "each node owns every key, so this changes nothing; allowed: with more nodes than N";
    for (field, is_axis) in [
        ("cluster.replication.sloppy", differs(|it| it.cluster.replication.sloppy)),
        ("load.route", differs(|it| it.load.route == RouteSpec::NonReplica) && !has_any_route),
    ] {
        if is_axis && !cells.iter().any(has_others) {
            return refuse(field, all_own);
        }
    }
    let has_rebalance =
        |it: &&Planned| it.faults.iter().any(|it| matches!(it, Fault::Rebalance(_)));
    let places_by_load = |it: &Planned| it.cluster.strategies.partitioning.build().rebalances();
    if cells.iter().filter(has_rebalance).map(places_by_load).max() == Some(false) {
        let message = "a `rebalance` changes nothing; allowed: with a partitioning strategy that \
                       places by load, such as `ranges` or `bounded_load`";
        return refuse("faults", message);
    }
    let may_remove =
        |it: &Planned| (it.cluster.timing.failed_after_ms as f64) < 1e3 * spec.phases.measure_s;
    if differs(|it| it.cluster.replication.remove_failed) && !cells.iter().any(may_remove) {
        let message = "no node is removed within a trial; allowed: with `timing.failed_after_ms` \
                       below `phases.measure_s`";
        return refuse("cluster.replication.remove_failed", message);
    }
    let acting = |it: &Planned| {
        let happens =
            |kind: &Kind| cells.iter().any(|it| has_kind(&it.workload, &it.load, kind.name()));
        Kind::ALL.map(|kind| it.load.levels.of(kind).filter(|_| happens(&kind)))
    };
    let Some(first) = cells.first() else { return Ok(()) };
    let mut others = cells.iter().filter(|it| it.load.levels != first.load.levels).peekable();
    if others.peek().is_some() && others.all(|it| acting(it) == acting(first)) {
        let message = "they differ only for operations that no workload has; allowed: other levels";
        return refuse("load.levels", message);
    }
    Ok(())
}

fn ends_a_node(faults: &[Fault]) -> bool {
    faults.iter().any(|fault| matches!(fault, Fault::Kill(_) | Fault::Stop(_)))
}

/// A burst or a mix that begins after the trial tests nothing.
fn comes_in_time(source: &Source, spec: &Experiment, workload: &Workload) -> Result<(), SpecError> {
    let measure_s = spec.phases.measure_s;
    let shapes = spec.load.shape.iter().filter_map(|part| {
        let (what, at_s) = match part {
            Part::Burst(burst) if burst.every_s >= measure_s => {
                return Some(("load.shape", "a first burst", burst.every_s));
            }
            Part::Burst(burst) => ("the end of the first burst", burst.every_s + burst.for_s),
            Part::Line(points) => ("the end of a line", points.last()?.0),
            Part::Sine(sine) => ("the first crest", sine.period_s / 4.0),
        };
        (at_s as f32 > measure_s as f32).then_some(("load.shape", what, at_s))
    });
    let mixes = workload.later.iter().map(|later| ("workload", "a later mix", later.from_s));
    let moves = workload.popular_for_s.map(|at_s| ("workload", "other popular keys", at_s));
    shapes.chain(mixes).chain(moves).try_for_each(|(field, what, at_s)| {
        let found = format!("{what} at {at_s} s, only after the trial");
        let allowed = format!("before `phases.measure_s`, {measure_s}");
        require(source, field, &found, at_s < measure_s, &allowed)
    })
}

/// R + W > N says that reads are fresh only while nothing goes wrong.
fn freshness(
    source: &Source,
    spec: &Experiment,
    field: &str,
    conditions: &[Condition],
) -> Result<(), SpecError> {
    let has_levels = Kind::ALL.iter().any(|kind| spec.load.levels.of(*kind).is_some());
    let follows = spec.faults.is_empty() && !spec.cluster.replication.sloppy && !has_levels;
    let is_other = spec.target.build().is_other();
    let is_known = follows && !is_other || spec.measure.iter().any(|kind| kind.judges_reads());
    let holds = is_known || !conditions.contains(&Condition::Fresh);
    let found = match is_other {
        true => "`fresh` of another store, of which R + W > N says nothing",
        false => "`fresh` beside faults, `sloppy` or `load.levels`, where R + W > N is no proof",
    };
    require(source, field, &found, holds, "with `measure: [staleness]`")
}

/// A percentile of the far tail is unknown while a trial has no operation beyond it.
fn has_samples(
    source: &Source,
    spec: &Experiment,
    workload: &Workload,
    (field, window): (&str, Option<Span>),
    (kind, percentile): (&str, f64),
) -> Result<(), SpecError> {
    let seeks_rate = spec.answer.as_ref().is_some_and(|it| it.seeks_rate());
    let measure_s = spec.phases.measure_s;
    let (Mode::Open { rate }, false) = (spec.load.offered(measure_s), seeks_rate) else {
        return Ok(());
    };
    let (length_s, part, cure) = match window {
        None => (measure_s, "a trial", "raise `phases.measure_s`"),
        Some(it) => (it.length_s(), "a window", "widen the window"),
    };
    let found = (rate * length_s * share(workload, kind)).round();
    let is_tested = share(workload, kind) == 0.0 || found >= 3.0;
    let none = format!("hardly any operation of the kind `{kind}` in {part}");
    require(source, field, &none, is_tested, &format!("more of them; {cure}"))?;
    let needed = (100.0 / (100.0 - percentile)).round();
    let is_too_few = percentile > 99.0 && needed.is_finite() && found > 0.0 && found < needed;
    let found = format!("p{percentile} of about {found} operations in {part}");
    let allowed = format!("of {needed} or more; {cure}");
    require(source, field, &found, !is_too_few, &allowed)
}

/// A run without a mistake shows a limit only if it had time for three (the rule of three).
fn rare_mistakes(
    source: &Source,
    spec: &Experiment,
    field: &str,
    conditions: &[Condition],
) -> Result<(), SpecError> {
    let nodes = f64::from(spec.cluster.nodes);
    let peer_hours_per_s = f64::from(spec.repeats) * nodes * (nodes - 1.0) / 3_600.0;
    for condition in conditions {
        let Condition::Limit(limit) = condition else { continue };
        if limit.metric == MISTAKES_PER_PEER_HOUR && limit.value > 0.0 {
            let needed_s = (3.0 / (limit.value * peer_hours_per_s)).ceil();
            let found = "trials that are too short to show so rare mistakes";
            let allowed = format!("`phases.measure_s` of {needed_s} or more, or more `repeats`");
            require(source, field, &found, spec.phases.measure_s >= needed_s, &allowed)?;
        }
    }
    Ok(())
}

/// An objective needs its kind of operation in every workload, and a condition only in some.
fn has_operations(
    source: &Source,
    spec: &Experiment,
    workload: &Workload,
    (field, figure): (&str, &Metric),
) -> Result<(), SpecError> {
    let is_condition = matches!(field, "expect" | "answer.where");
    let lacking = figure.kind().filter(|it| !is_condition && !has_kind(workload, &spec.load, it));
    let (Some(kind), name) = (lacking, &workload.name) else { return Ok(()) };
    let message = format!("{name}, as it is set here, has no `{kind}`; allowed: workloads with it");
    Err(source.error(field, message))
}

/// The metrics of moving data need a fault that moves some.
fn has_its_faults(
    source: &Source,
    spec: &Experiment,
    (field, figure): (&str, &Metric),
) -> Result<(), Refusal> {
    let missing = match figure.quantity() {
        Some(MOVED_SHARE) if !changes_members(&spec.faults) => {
            "the members do not change; allowed: with `join` or `leave` under `faults`"
        }
        Some(it) if OF_MOVES.contains(&it) && !spec.faults.iter().any(Fault::moves_data) => {
            "no data moves; allowed: with `join`, `leave` or a `kill` that `loses_disk` under \
             `faults`, or a `rebalance`"
        }
        _ => return Ok(()),
    };
    Err(Refusal::due_to_faults(source.error(field, missing)))
}

/// Only what is measured can be asked for.
fn is_measured(
    source: &Source,
    spec: &Experiment,
    workload: &Workload,
    (field, figure): (&str, &Metric),
) -> Result<(), SpecError> {
    has_operations(source, spec, workload, (field, figure))?;
    let (window, measure_s) = (figure.window(), spec.phases.measure_s);
    let allowed = format!("within `phases.measure_s`, {measure_s}");
    let fits = window.is_none_or(|it| it.fits(measure_s));
    require(source, field, &format!("`{}`", figure.name()), fits, &allowed)?;
    let figure = figure.whole();
    let has_counts = counts(&spec.cluster.strategies) || shared_count::is_used_by(workload);
    if let Some(latency) = figure.percentile() {
        return has_samples(source, spec, workload, (field, window), latency);
    }
    let is_of_sessions = figure.least_sample() == LeastSample::SessionReads;
    let missing = match figure.quantity() {
        _ if is_of_sessions && spec.load.mode == LoadMode::Open => {
            "clients of an open loop do not come back, so nothing puts a promise to them to the \
             test; allowed: with `load: {mode: closed, outstanding: 8}`"
                .to_string()
        }
        _ if is_of_sessions && has_counts => {
            "promises to a client are not judged of counters; allowed: with another `conflict`"
                .to_string()
        }
        Some(LOST_UPDATES | LOST_WRITES | STALE_READS_SHARE)
            if has_counts && has_kind(workload, &spec.load, "delete") =>
        {
            "a counter that is deleted cannot be judged; allowed: workloads without deletes".into()
        }
        Some(LOST_UPDATES | LOST_UPDATES_SHARE)
            if !has_kind(workload, &spec.load, "read_modify_write") =>
        {
            let name = &workload.name;
            format!("{name} has no read-modify-writes to lose; use e.g. `workload: f`")
        }
        Some(LOST_UPDATES)
            if spec.load.outstanding == Some(1) && spec.load.mode == LoadMode::Closed =>
        {
            "a single client loses no update to another one; allowed: `outstanding` of 2 or more"
                .into()
        }
        Some(DIVERGED_KEYS)
            if has_linearizable(&spec.cluster.replication, &workload.key_prefix) =>
        {
            "the copies of a linearizable key cannot be read one by one; allowed: without \
             `replication.linearizable`"
                .into()
        }
        _ if [Metric::rate(), Metric::failed()].contains(figure)
            && spec.load.mode == LoadMode::Idle =>
        {
            "there is no load; allowed: figures of what is measured besides".to_string()
        }
        _ if [Metric::cpu(), Metric::memory()].contains(figure)
            && spec.backend == Backend::Simulation =>
        {
            "simulated nodes cost no processor time and no memory; allowed: other figures".into()
        }
        _ => return is_asked_for(source, spec, field, figure),
    };
    Err(source.error(field, missing))
}

fn is_asked_for(
    source: &Source,
    spec: &Experiment,
    field: &str,
    metric: &Metric,
) -> Result<(), SpecError> {
    let Some(kind) = metric.recorded_by() else { return Ok(()) };
    let tells =
        |it: &MeasureKind| *it == kind || (kind == MeasureKind::Staleness && it.judges_reads());
    if spec.measure.iter().any(tells) {
        return Ok(());
    }
    let kind = serde_json::to_value(kind).unwrap_or_default();
    let (name, kind) = (metric.name(), kind.as_str().unwrap_or_default());
    Err(source.error(field, format!("`{name}` is not measured; allowed: with `measure: [{kind}]`")))
}

pub fn has_kind(workload: &Workload, load: &Load, kind: &str) -> bool {
    load.mode != LoadMode::Idle && share(workload, kind) > 0.0
}

fn share(workload: &Workload, kind: &str) -> f64 {
    workload.share(|all| match kind {
        "read" => all.read,
        "update" => all.update,
        "insert" => all.insert,
        "read_modify_write" => all.read_modify_write,
        "delete" => all.delete,
        "scan" => all.scan,
        "all" => 1.0,
        _ => all.update + all.insert + all.read_modify_write + all.delete,
    })
}
