//! Trials put together: repeats of one cell, and the names that tell cells apart.

use crate::collect::distinct;
use crate::metric::Metric;
use crate::number;
use crate::record::{Aliases, BACKEND_LABEL, Cell, Mode, OperationResult, Trial, deciding};
use std::collections::BTreeMap;

/// The repeats of one cell that count, in the order of execution.
pub(crate) struct Group<'a> {
    pub cell: &'a Cell,
    /// The calm ones; only where there is none, the disturbed ones.
    pub trials: Vec<&'a Trial>,
    /// The disturbed ones, too: a broken promise counts wherever it was seen.
    pub all: Vec<&'a Trial>,
    /// Disturbed trials, whether they count or not.
    pub disturbed: usize,
}

/// Groups by everything but the repeat, in the order of first appearance.
pub(crate) fn groups(trials: &[Trial]) -> Vec<Group<'_>> {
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
pub(crate) fn is_disturbed(trials: &[&Trial]) -> bool {
    deciding(trials).iter().any(|trial| trial.is_disturbed())
}

/// How many trials were disturbed, and by what the first few were.
pub(crate) fn disturbances(trials: &[Trial]) -> Option<String> {
    let all = Vec::from_iter(trials.iter().filter(|it| it.is_disturbed()));
    let first =
        all.iter().take(3).map(|it| format!(". Trial {}: {}", it.id, it.disturbances().join("; ")));
    let rule = "without `--all-trials` they count only in cells that have no others, for \
                violated guarantees, and for what follows from the placement";
    (!all.is_empty())
        .then(|| format!("{} of the trials; {rule}{}", all.len(), String::from_iter(first)))
}

/// `SATURATED` or `FAILING` for the trials of a cell, with a count unless it holds for all.
pub(crate) fn troubles(trials: &[&Trial]) -> Vec<String> {
    let each = Vec::from_iter(deciding(trials).into_iter().map(|it| it.trouble()));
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
pub(crate) fn same_line(a: &Cell, b: &Cell) -> bool {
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

    /// A metric in each repeat that has it.
    pub fn values(&self, metric: &Metric) -> Vec<f64> {
        self.trials.iter().filter_map(|trial| metric.value(trial)).collect()
    }

    /// The same of a latency, in the whole microseconds that histograms hold.
    pub fn microseconds(&self, metric: &Metric) -> Vec<f64> {
        self.values(metric).into_iter().map(|ms| (ms * 1e3).round()).collect()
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

/// Names of cells within a run: only what differs is said.
pub(crate) struct Names {
    several_n: bool,
    several_workloads: bool,
    /// Labels that take more than one value.
    varying: Vec<String>,
    aliases: Aliases,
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
            aliases: Aliases::of(trials),
        }
    }

    /// For the names of files, which a figure's `rename` does not change.
    pub fn without_aliases(self) -> Self {
        Self { aliases: Aliases::default(), ..self }
    }

    /// `R=1 W=3`, with N and with labels where they vary.
    pub fn line(&self, cell: &Cell) -> String {
        let n = if self.several_n { format!("N={} ", cell.n) } else { String::new() };
        let labels = self.labels(cell);
        let gap = if labels.is_empty() { "" } else { " " };
        match cell.labels.get(crate::record::LEVEL_LABEL) {
            // With one known copy, R and W say nothing.
            Some(_) if cell.n == 1 && !labels.is_empty() => labels,
            Some(level) if cell.n == 1 => level.clone(),
            _ => n + &self.aliases.name(&format!("R={} W={}", cell.r, cell.w)) + gap + &labels,
        }
    }

    /// The offered load, with the workload where that varies.
    pub fn load(&self, cell: &Cell) -> String {
        let load = load_name(cell.mode);
        if self.several_workloads {
            format!("{} {load}", self.aliases.name(&cell.workload))
        } else {
            load
        }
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
        values.map(|it| self.aliases.name(&it)).collect::<Vec<_>>().join(", ")
    }
}

/// Their values are names that the user chose.
pub(super) const NAMED_AXES: [&str; 3] = ["faults", "binary", "cluster"];

/// A value that says nothing by itself comes with the last part of its name: `loss 0.05`,
/// `delay 2ms`.
pub(crate) fn labelled(label: &str, value: &str) -> String {
    let name = label.rsplit('.').next().unwrap_or(label);
    let is_number = value.parse::<f64>().is_ok() || value.parse::<bool>().is_ok();
    let words = ["none", "all", "needed", "always", "never", "interval"];
    let is_distribution =
        value.ends_with(')') && value.split_once('(').is_some_and(|it| !it.0.contains(' '));
    let is_word = (words.contains(&value) || is_distribution || super::amount(value).is_some())
        && !NAMED_AXES.contains(&label);
    match (name, value) {
        ("linearizable", "[]") => "plain keys".to_string(),
        ("faults", "none") => "no faults".to_string(),
        _ if is_number || is_word || value.starts_with('[') => format!("{name} {value}"),
        _ => value.to_string(),
    }
}

/// The workload of a cell, with all that may change which keys it asks for.
pub(crate) fn keys_name(cell: &Cell) -> String {
    let labels = cell.labels.iter().filter(|(name, _)| {
        let parts = ["distribution", "record_count", "popular_for_s", "later", "proportions"];
        *name == "records" || parts.iter().any(|part| name.contains(part))
    });
    labels.fold(cell.workload.clone(), |all, (name, it)| format!("{all}, {}", labelled(name, it)))
}

/// The offered load: `2,000/s offered` or `closed, 64 outstanding`.
pub(crate) fn load_name(mode: Mode) -> String {
    match mode {
        Mode::Open { rate } => format!("{}/s offered", number::count(rate)),
        Mode::Closed { outstanding } => format!("closed, {outstanding} outstanding"),
        Mode::Idle => "without load".to_string(),
    }
}

pub(crate) fn workloads<'a>(groups: &[Group<'a>]) -> Vec<&'a str> {
    distinct(groups.iter().map(|group| group.cell.workload.as_str()))
}
