//! Trials put together: repeats of one cell, and the names that tell cells apart.

pub(super) use super::selection::deciding;
use super::trial::{BACKEND_LABEL, Cell, Latencies, Mode, OperationResult, Trial};
use super::{number, verdict};
use std::collections::BTreeMap;

/// The repeats of one cell that count, in the order of execution.
pub(super) struct Group<'a> {
    pub cell: &'a Cell,
    /// The calm ones; only where there is none, the disturbed ones.
    pub trials: Vec<&'a Trial>,
    /// The disturbed ones, too: a broken promise counts wherever it was seen.
    pub all: Vec<&'a Trial>,
    /// Disturbed trials, whether they count or not.
    pub disturbed: usize,
}

/// Groups by everything but the repeat, in the order of first appearance.
pub(super) fn groups(trials: &[Trial]) -> Vec<Group<'_>> {
    let mut groups: Vec<Group<'_>> = Vec::new();
    for trial in trials {
        match groups.iter_mut().find(|group| same_cell(group.cell, &trial.cell)) {
            Some(group) => group.trials.push(trial),
            None => {
                groups.push(Group {
                    cell: &trial.cell,
                    trials: vec![trial],
                    all: Vec::new(),
                    disturbed: 0,
                });
            }
        }
    }
    for group in &mut groups {
        group.disturbed = group.trials.iter().filter(|it| it.is_disturbed()).count();
        group.all = group.trials.clone();
        group.trials = deciding(&group.trials);
    }
    groups
}

/// Whether the trials that decide are disturbed ones.
pub(super) fn is_disturbed(trials: &[&Trial]) -> bool {
    deciding(trials).iter().any(|trial| trial.is_disturbed())
}

/// How many trials were disturbed, and by what the first few were.
pub(super) fn disturbances(trials: &[Trial]) -> Option<String> {
    let all = Vec::from_iter(trials.iter().filter(|it| it.is_disturbed()));
    let first =
        all.iter().take(3).map(|it| format!(". Trial {}: {}", it.id, it.disturbances().join("; ")));
    let rule = "without `--all-trials` they count only in cells that have no others, for \
                violated guarantees, and for what follows from the placement";
    (!all.is_empty())
        .then(|| format!("{} of the trials; {rule}{}", all.len(), String::from_iter(first)))
}

/// `SATURATED` or `FAILING` for the trials of a cell, with a count unless it holds for all.
pub(super) fn troubles(trials: &[&Trial]) -> Vec<String> {
    let each = Vec::from_iter(deciding(trials).into_iter().map(Trial::trouble));
    let counted = |word: &str| match each.iter().filter(|it| **it == Some(word)).count() {
        count if count < each.len() => format!("{word} in {count} of {}", each.len()),
        _ => word.to_string(),
    };
    distinct(each.iter().flatten().copied()).into_iter().map(counted).collect()
}

fn same_cell(a: &Cell, b: &Cell) -> bool {
    same_line(a, b) && a.workload == b.workload && a.mode == b.mode
}

/// The same store under a different load: one line of a plot.
pub(super) fn same_line(a: &Cell, b: &Cell) -> bool {
    (a.n, a.r, a.w) == (b.n, b.r, b.w) && a.labels == b.labels
}

impl<'a> Group<'a> {
    /// Kinds of operation in the order of first appearance.
    pub fn kinds(&self) -> Vec<&'a str> {
        let operations = self.trials.iter().flat_map(|trial| &trial.operations);
        distinct(operations.map(|operation| operation.kind.as_str()))
    }

    /// The results of one kind, one per repeat that has it.
    pub fn operations(&self, kind: &str) -> Vec<&'a OperationResult> {
        self.trials
            .iter()
            .flat_map(|trial| &trial.operations)
            .filter(|operation| operation.kind == kind)
            .collect()
    }

    /// One number per repeat.
    pub fn each(&self, measure: impl Fn(&Trial) -> f64) -> Vec<f64> {
        self.trials.iter().map(|trial| measure(trial)).collect()
    }

    /// Whether disturbed trials count, because none was calm.
    pub fn is_disturbed(&self) -> bool {
        is_disturbed(&self.trials)
    }

    /// Whether few calm trials stand against more disturbed ones. They may be the lucky ones.
    pub fn has_too_few_calm(&self) -> bool {
        self.is_disturbed() || self.trials.len() < self.disturbed.min(3)
    }

    /// What stands before its count of lost writes.
    pub fn lost_at_least(&self) -> &'static str {
        if self.all.iter().any(|trial| trial.judged.hidden.is_some()) { "≥ " } else { "" }
    }

    pub fn saturated(&self) -> usize {
        self.trials.iter().filter(|trial| trial.saturated).count()
    }

    pub fn failing(&self) -> usize {
        self.trials.iter().filter(|trial| trial.is_failing()).count()
    }

    pub fn cut(&self) -> usize {
        self.trials.iter().filter(|trial| trial.cut).count()
    }
}

impl Trial {
    /// Whether more than one operation in ten was not acknowledged, or nearly all of one kind,
    /// unless a backlog alone explains that.
    pub fn is_failing(&self) -> bool {
        let outcomes = || self.operations.iter().map(|operation| &operation.outcomes);
        let errors: u64 = outcomes().map(|it| it.failed + it.unknown).sum();
        // What waits in vain for its deadline looks like a backlog, although all else is quick.
        let is_quick = |it: &super::trial::OperationResult| {
            it.response.value_at_quantile(0.9) < super::answer::STALL_US.into()
        };
        if self.saturated && self.operations.iter().all(is_quick) {
            return 99 * errors > acknowledged(self);
        }
        let lacks_a_kind = outcomes().any(|it| it.failed + it.unknown > 4 * it.acknowledged + 4);
        (!self.saturated || !self.faults.is_empty())
            && (9 * errors > acknowledged(self) || lacks_a_kind)
    }

    /// The word for a trial that did not serve its load.
    pub fn trouble(&self) -> Option<&'static str> {
        if self.is_failing() { Some("FAILING") } else { self.saturated.then_some("SATURATED") }
    }
}

/// Names of cells within a run: only what differs is said.
pub(super) struct Names {
    several_n: bool,
    several_workloads: bool,
    /// Labels that take more than one value.
    varying: Vec<String>,
}

impl Names {
    pub fn of(trials: &[Trial]) -> Self {
        let mut values: BTreeMap<&str, Vec<Option<&String>>> = BTreeMap::new();
        let keys = trials.iter().flat_map(|trial| trial.cell.labels.keys());
        for key in keys.collect::<std::collections::BTreeSet<_>>() {
            let mut seen: Vec<_> = trials.iter().map(|t| t.cell.labels.get(key)).collect();
            seen.sort();
            seen.dedup();
            values.insert(key, seen);
        }
        let varying =
            values.iter().filter(|(key, seen)| seen.len() > 1 && !key.ends_with("replication.n"));
        Self {
            several_n: trials.windows(2).any(|pair| pair[0].cell.n != pair[1].cell.n),
            several_workloads: trials.iter().any(|it| it.cell.workload != trials[0].cell.workload),
            varying: varying.map(|(key, _)| key.to_string()).collect(),
        }
    }

    /// `R=1 W=3`, with N and with labels where they vary.
    pub fn line(&self, cell: &Cell) -> String {
        let n = if self.several_n { format!("N={} ", cell.n) } else { String::new() };
        let labels = self.labels(cell);
        let gap = if labels.is_empty() { "" } else { " " };
        match cell.labels.get(crate::trial::LEVEL_LABEL) {
            // With one known copy, R and W say nothing.
            Some(_) if cell.n == 1 && !labels.is_empty() => labels,
            Some(level) if cell.n == 1 => level.clone(),
            _ => format!("{n}R={} W={}{gap}{labels}", cell.r, cell.w),
        }
    }

    /// The offered load, with the workload where that varies.
    pub fn load(&self, cell: &Cell) -> String {
        let load = load_name(cell.mode);
        if self.several_workloads { format!("{} {load}", cell.workload) } else { load }
    }

    /// `1,3` or `N=3 1,3` for the table's narrow column.
    pub fn levels(&self, cell: &Cell) -> String {
        let n = if self.several_n { format!("N={} ", cell.n) } else { String::new() };
        format!("{n}{},{}", cell.r, cell.w)
    }

    /// Values of the labels that vary, such as `lww leveled`.
    pub fn labels(&self, cell: &Cell) -> String {
        self.join(cell, self.varying.iter())
    }

    /// The same for a cell on whatever backend.
    pub fn labels_without_backend(&self, cell: &Cell) -> String {
        self.join(cell, self.varying.iter().filter(|key| *key != BACKEND_LABEL))
    }

    fn join<'a>(&self, cell: &Cell, keys: impl Iterator<Item = &'a String>) -> String {
        let values = keys.filter_map(|key| Some(labelled(key, cell.labels.get(key)?)));
        values.collect::<Vec<_>>().join(" ")
    }
}

/// A value that says nothing by itself comes with the last part of its name: `loss 0.05`.
pub(super) fn labelled(label: &str, value: &str) -> String {
    let name = label.rsplit('.').next().unwrap_or(label);
    let is_bare = value.parse::<f64>().is_ok() || value.parse::<bool>().is_ok();
    let words = ["none", "all", "needed", "always", "never", "interval"];
    let is_bare = is_bare || words.contains(&value) || value.starts_with('[');
    let is_bare = is_bare || ["faults", "cluster"].contains(&name) && !value.contains(' ');
    if (name, value) == ("linearizable", "[]") {
        return "plain keys".to_string();
    }
    if is_bare { format!("{name} {value}") } else { value.to_string() }
}

/// The workload of a cell, with all that may change which keys it asks for.
pub(super) fn keys_name(cell: &Cell) -> String {
    let labels = cell.labels.iter().filter(|(name, _)| {
        let parts = ["distribution", "record_count", "popular_for_s", "later", "proportions"];
        *name == "records" || parts.iter().any(|part| name.contains(part))
    });
    labels.fold(cell.workload.clone(), |all, (name, it)| format!("{all}, {}", labelled(name, it)))
}

/// The offered load: `2,000/s offered` or `closed, 64 outstanding`.
pub(super) fn load_name(mode: Mode) -> String {
    match mode {
        Mode::Open { rate } => format!("{}/s offered", number::count(rate)),
        Mode::Closed { outstanding } => format!("closed, {outstanding} outstanding"),
        Mode::Idle => "without load".to_string(),
    }
}

impl Mode {
    pub fn is_closed(self) -> bool {
        matches!(self, Mode::Closed { .. })
    }
}

/// Acknowledged operations of all kinds.
pub(super) fn acknowledged(trial: &Trial) -> u64 {
    trial.operations.iter().map(|operation| operation.outcomes.acknowledged).sum()
}

/// What was served during the measured phase. A run of an older version counts what was asked in
/// it.
fn served(trial: &Trial) -> u64 {
    trial.served.unwrap_or_else(|| acknowledged(trial))
}

/// Acknowledgements of all kinds per second of the measured phase.
pub(super) fn achieved(trial: &Trial) -> f64 {
    per_second(served(trial), trial)
}

pub(super) fn per_second(operations: u64, trial: &Trial) -> f64 {
    if trial.measured_s > 0.0 { operations as f64 / trial.measured_s } else { 0.0 }
}

/// The process that offers the load; every other one is a node.
pub(super) const LOAD: &str = "load";

/// CPU seconds of all nodes, user and system.
pub(super) fn server_cpu_s(trial: &Trial) -> f64 {
    let nodes = trial.processes.iter().filter(|process| process.name != LOAD);
    nodes.map(|process| process.cpu_user_s + process.cpu_system_s).sum()
}

/// CPU microseconds of all nodes per operation served meanwhile; not a number without any, and
/// where the nodes' processes are not known.
pub(super) fn server_cpu_per_operation_us(trial: &Trial) -> f64 {
    match served(trial) {
        0 => f64::NAN,
        _ if trial.processes.iter().all(|process| process.name == LOAD) => f64::NAN,
        operations => server_cpu_s(trial) * 1e6 / operations as f64,
    }
}

/// CPU seconds of the process that offers the load.
pub(super) fn load_cpu_s(trial: &Trial) -> f64 {
    let load = trial.processes.iter().filter(|process| process.name == LOAD);
    load.map(|process| process.cpu_user_s + process.cpu_system_s).sum()
}

/// The same in microseconds per operation served; not a number without any.
pub(super) fn load_cpu_per_operation_us(trial: &Trial) -> f64 {
    match served(trial) {
        0 => f64::NAN,
        operations => load_cpu_s(trial) * 1e6 / operations as f64,
    }
}

/// Peak resident memory of all nodes together, were the peaks at the same time.
pub(super) fn server_memory_mib(trial: &Trial) -> f64 {
    let nodes = trial.processes.iter().filter(|process| process.name != LOAD);
    nodes.map(|process| process.resident_peak_mib).sum()
}

/// A percentile of each repeat, in microseconds; repeats without data are left out.
pub(super) fn each_at(
    operations: &[&OperationResult],
    pick: impl Fn(&OperationResult) -> &Latencies,
    percentile: f64,
) -> Vec<f64> {
    let values = operations.iter().map(|operation| verdict::at(pick(operation), percentile));
    values.filter(|value| value.is_finite()).collect()
}

/// The kinds of operation of these trials, in the order of first appearance.
pub(super) fn kinds_of(trials: &[&Trial]) -> Vec<String> {
    let operations = trials.iter().flat_map(|trial| &trial.operations);
    distinct(operations.map(|operation| operation.kind.clone()))
}

pub(super) fn workloads<'a>(groups: &[Group<'a>]) -> Vec<&'a str> {
    distinct(groups.iter().map(|group| group.cell.workload.as_str()))
}

pub(super) fn distinct<T: PartialEq>(items: impl Iterator<Item = T>) -> Vec<T> {
    let mut seen = Vec::new();
    for item in items {
        if !seen.contains(&item) {
            seen.push(item);
        }
    }
    seen
}
