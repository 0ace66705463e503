//! The trials of a run as a table: a row for each choice, a column for each load.

use super::cells::labelled;
use crate::collect::distinct;
use crate::metric::Metric;
use crate::number;
use crate::record::{
    Aliases, BACKEND_LABEL, Cell, LEVEL_LABEL, Mode, TARGET_LABEL, TWIN_LABEL, Trial, deciding,
};
use quorate_checks::statistics::{compare, slope};
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

/// Labels that say what the world is like, not what was decided. Also as `network.loss`.
const WORLD: [&str; 18] = [
    BACKEND_LABEL,
    "operations",
    "workload",
    "load",
    "records",
    "nodes",
    "data_centers",
    "locations",
    "links",
    "network",
    "disk",
    "faults",
    "arrival",
    "shape",
    "think",
    "keys_per_read",
    "missing_share",
    "groups",
];

/// What a client decides, though it is a part of `load` or `workload`.
const CLIENT: [&str; 5] = ["connections", "route", "context", "levels", "update"];
/// The same of what each group of clients may also decide for itself.
const PATIENCE: [&str; 4] = ["timeout_ms", "propagate_timeout", "retry", "retry_unknown"];

/// A difference that chance makes at most so often is enough to leave processor time as it is.
const SUSPECT: f64 = 0.2;

/// What a choice has to cope with.
#[derive(Clone, Debug, PartialEq)]
pub struct Load<'a> {
    pub workload: &'a str,
    pub mode: Mode,
    world: BTreeMap<&'a str, &'a str>,
}

/// What the experimenter decides.
#[derive(Clone, Debug, PartialEq)]
struct Decision<'a> {
    quorum: (u32, u32, u32),
    labels: BTreeMap<&'a str, &'a str>,
}

/// One choice, with its trials at each load of the table.
pub struct Choice<'a> {
    pub name: String,
    pub at: Vec<Vec<&'a Trial>>,
    /// Whether the failures of the others are held against its own.
    pub contends: bool,
}

pub struct Grid<'a> {
    /// Only those at which every choice was measured, unless the table is [`Grid::whole`].
    pub loads: Vec<Load<'a>>,
    pub choices: Vec<Choice<'a>>,
    /// The same as the first choice of the file, run beside it to see what chance does.
    pub twin: Option<Choice<'a>>,
    /// How much the processor time per operation follows what a round trip costs on this machine,
    /// and the usual logarithm of that.
    steadying: OnceCell<Option<(f64, f64)>>,
    aliases: Aliases,
}

impl<'a> Load<'a> {
    /// The load apart from how much of it is offered.
    pub(crate) fn without_rate(&self) -> (&'a str, &BTreeMap<&'a str, &'a str>) {
        (self.workload, &self.world)
    }
}

/// Whether the setting with this path belongs to the load, and not to the choice.
pub fn is_world(label: &str) -> bool {
    WORLD.contains(&label.split('.').next().unwrap_or(label))
        && !label.split('.').take(2).any(|part| CLIENT.contains(&part))
        && !label.split('.').any(|part| PATIENCE.contains(&part))
}

fn labels(cell: &Cell, keep: impl Fn(&str) -> bool) -> BTreeMap<&str, &str> {
    let pairs = cell.labels.iter().filter(|(name, _)| keep(name));
    pairs.map(|(name, value)| (name.as_str(), value.as_str())).collect()
}

fn load(cell: &Cell) -> Load<'_> {
    Load { workload: &cell.workload, mode: cell.mode, world: labels(cell, is_world) }
}

fn decision(cell: &Cell) -> Decision<'_> {
    let decided =
        |label: &str| !is_world(label) && label != TWIN_LABEL && !label.ends_with("replication.n");
    Decision { quorum: (cell.n, cell.r, cell.w), labels: labels(cell, decided) }
}

/// What was decided for a cell, each decision by its name.
pub(crate) fn decisions(cell: &Cell) -> BTreeMap<String, String> {
    let Decision { quorum: (n, r, w), labels } = decision(cell);
    let quorum = [("N".to_string(), n.to_string()), ("R, W".to_string(), format!("{r}, {w}"))];
    let labels = labels.into_iter().map(|(name, value)| (name.to_string(), value.to_string()));
    quorum.into_iter().chain(labels).collect()
}

/// Whether two cells differ at most in their loads and their repeat.
pub fn same_choice(a: &Cell, b: &Cell) -> bool {
    decision(a) == decision(b)
}

pub fn same_load(a: &Cell, b: &Cell) -> bool {
    load(a) == load(b)
}

/// Whether some load is offered to all choices.
pub fn share_a_load<'a>(cells: impl Iterator<Item = &'a Cell>) -> bool {
    let pairs = distinct(cells.map(|cell| (decision(cell), load(cell))));
    let choices = distinct(pairs.iter().map(|pair| &pair.0)).len();
    pairs.iter().any(|one| pairs.iter().filter(|other| other.1 == one.1).count() == choices)
}

impl<'a> Grid<'a> {
    /// The trials of a choice at a load, and those of its twin.
    pub fn with_twins(&self, trials: &[&'a Trial], load: usize) -> Vec<&'a Trial> {
        let twins = self.twin.iter().flat_map(|twin| &twin.at[load]);
        let twins = twins.filter(|twin| trials.iter().any(|it| same_choice(&it.cell, &twin.cell)));
        trials.iter().chain(twins).copied().collect()
    }

    /// The twin, and the choice that it is the same as.
    pub fn twins(&self) -> Option<[&Choice<'a>; 2]> {
        let twin = self.twin.as_ref()?;
        let cell = &twin.at.iter().flatten().next()?.cell;
        let is_same =
            |it: &&Choice<'_>| it.at.iter().flatten().any(|it| same_choice(&it.cell, cell));
        Some([twin, self.choices.iter().find(is_same)?])
    }

    /// With `any_rate` a choice needs no trial at the rates of the others.
    pub fn of(trials: &'a [Trial], any_rate: bool) -> Grid<'a> {
        Grid::new(trials, Some(any_rate))
    }

    /// With all loads, also those that only some choices have. Not for comparisons.
    pub fn whole(trials: &'a [Trial]) -> Grid<'a> {
        Grid::new(trials, None)
    }

    fn new(trials: &'a [Trial], any_rate: Option<bool>) -> Grid<'a> {
        let aliases = Aliases::of(trials);
        let is_twin = |trial: &Trial| trial.cell.labels.contains_key(TWIN_LABEL);
        let (twins, trials): (Vec<&Trial>, Vec<&Trial>) = trials.iter().partition(|it| is_twin(it));
        let decisions = distinct(trials.iter().map(|trial| decision(&trial.cell)));
        let mut loads = distinct(trials.iter().chain(&twins).map(|trial| load(&trial.cell)));
        let loads_of = |choice: &Decision<'_>| -> Vec<Load<'_>> {
            let mine = trials.iter().filter(|trial| decision(&trial.cell) == *choice);
            mine.map(|trial| load(&trial.cell)).collect()
        };
        let of = |choice: &Decision<'_>, at: &Load<'_>| {
            let same = |it: &&&Trial| decision(&it.cell) == *choice && load(&it.cell) == *at;
            trials.iter().filter(same).copied().collect::<Vec<_>>()
        };
        let is_tried = |at: &Load<'_>, choice| match any_rate {
            None => true,
            Some(true) => loads_of(choice).iter().any(|it| it.without_rate() == at.without_rate()),
            Some(false) => !of(choice, at).is_empty(),
        };
        loads.retain(|at| decisions.iter().all(|choice| is_tried(at, choice)));
        let choice = |name: String, it: &Decision<'_>| Choice {
            name,
            at: loads.iter().map(|at| of(it, at)).collect(),
            contends: true,
        };
        let choices =
            decisions.iter().map(|it| choice(name(it, &decisions, &aliases), it)).collect();
        let twin_at = |at: &Load<'_>| {
            twins.iter().filter(|it| load(&it.cell) == *at).copied().collect::<Vec<_>>()
        };
        let twin = (!twins.is_empty()).then(|| Choice {
            name: String::new(),
            at: loads.iter().map(twin_at).collect(),
            contends: false,
        });
        Grid { loads, choices, twin, steadying: OnceCell::new(), aliases }
    }

    fn steadying(&self, metric: &Metric) -> Option<(f64, f64)> {
        (*metric == Metric::cpu()).then(|| *self.steadying.get_or_init(|| steadying(self)))?
    }

    /// What a trial had of a figure. Processor time is as it would be if the machine were as quick
    /// in every trial.
    pub fn value(&self, metric: &Metric, trial: &Trial) -> Option<f64> {
        let value = metric.of(trial)?;
        match (self.steadying(metric), round_trip(trial)) {
            (Some((slope, usual)), Some(cost)) => Some(value * (slope * (usual - cost)).exp()),
            _ => Some(value),
        }
    }

    /// The metric in those trials of a cell that count.
    pub fn values(&self, metric: &Metric, trials: &[&Trial]) -> Vec<f64> {
        metric.counted(trials).iter().filter_map(|trial| self.value(metric, trial)).collect()
    }

    pub fn is_open(&self) -> bool {
        self.loads.iter().all(|load| matches!(load.mode, Mode::Open { .. }))
    }

    pub fn are_open(&self, loads: &[usize]) -> bool {
        loads.iter().all(|load| matches!(self.loads[*load].mode, Mode::Open { .. }))
    }

    pub fn is_steadied(&self, metric: &Metric) -> bool {
        self.steadying(metric).is_some()
    }

    /// As [`Grid::load_name`], but the same on every backend.
    pub fn scenario_name(&self, load: &Load<'_>, names_rate: bool) -> String {
        let mut load = load.clone();
        load.world.remove(BACKEND_LABEL);
        // A list of faults has a name that speaks for itself, such as `jittery`.
        let varies = self.loads.iter().any(|it| it.world.get("faults") != load.world.get("faults"));
        let faults = match load.world.remove("faults").filter(|_| varies) {
            Some("none") => "no faults",
            name => name.unwrap_or_default(),
        };
        format!("{}, {}", self.aliases.name(faults), self.name_with(&load, names_rate))
            .trim_matches([',', ' '])
            .to_string()
    }

    /// A load in words, without what all loads share: `ycsb_a at 8,000/s`. Empty where there is
    /// only one.
    pub fn load_name(&self, load: &Load<'_>) -> String {
        self.name_with(load, true)
    }

    /// The name of a trial's load, whatever its rate.
    pub fn name_without_rate(&self, trial: &Trial) -> String {
        self.name_with(&load(&trial.cell), false)
    }

    /// The numeric axis of the loads that has the most values.
    pub fn swept_axis(&self) -> Option<&'a str> {
        let count = |axis: &'a str| {
            let all: Option<Vec<f64>> =
                self.loads.iter().map(|it| it.world.get(axis)?.parse().ok()).collect();
            Some((distinct(all?.into_iter()).len(), axis)).filter(|it| it.0 > 1)
        };
        self.loads.first()?.world.keys().filter_map(|it| count(it)).max().map(|it| it.1)
    }

    /// The name of a load apart from `axis`, and its place on that axis.
    pub fn along(&self, axis: &str, load: usize, names_rate: bool) -> Option<(String, f64)> {
        let mut load = self.loads[load].clone();
        let place = load.world.remove(axis)?.parse().ok()?;
        Some((self.name_with(&load, names_rate), place))
    }

    pub fn name_with(&self, load: &Load<'_>, names_rate: bool) -> String {
        let differs = |same: &dyn Fn(&Load<'_>) -> bool| !self.loads.iter().all(same);
        let mut parts = Vec::new();
        if differs(&|other| other.workload == load.workload) {
            parts.push(self.aliases.name(load.workload));
        }
        if names_rate && differs(&|other| other.mode == load.mode) {
            parts.push(match load.mode {
                Mode::Open { rate } => format!("at {}/s", number::count(rate)),
                Mode::Closed { outstanding } => format!("with {outstanding} in flight"),
                Mode::Idle => "without load".to_string(),
            });
        }
        parts = Vec::from_iter((!parts.is_empty()).then(|| parts.join(" ")));
        for (label, value) in &load.world {
            if differs(&|other| other.world.get(label) == Some(value)) {
                parts.push(self.aliases.name(&labelled(label, value)));
            }
        }
        parts.join(", ")
    }
}

/// The logarithm of what a round trip cost during a trial.
fn round_trip(trial: &Trial) -> Option<f64> {
    Some(trial.machine?.round_trip_us?.ln()).filter(|cost| cost.is_finite())
}

/// Whether round trips may be dearer under one choice than under another. Then their cost says
/// something of the choice, and must not be taken out.
fn follows_the_choice(table: &Grid<'_>) -> bool {
    let costs = |choice: &Choice<'_>| -> Vec<Vec<f64>> {
        let cost = |trial: &&Trial| trial.machine?.round_trip_us;
        choice.at.iter().map(|trials| trials.iter().filter_map(cost).collect()).collect()
    };
    let all: Vec<_> = table.choices.iter().map(costs).collect();
    all.iter().skip(1).any(|other| compare(&all[0], other).is_none_or(|it| it.p() <= SUSPECT))
}

fn steadying(table: &Grid<'_>) -> Option<(f64, f64)> {
    let cells = table.choices.iter().chain(&table.twin).flat_map(|choice| &choice.at);
    let point = |trial: &&Trial| Some((round_trip(trial)?, Metric::cpu().of(trial)?.ln()));
    let cells: Vec<Vec<(f64, f64)>> =
        cells.map(|cell| deciding(cell).iter().filter_map(point).collect()).collect();
    let all = cells.iter().flatten();
    let usual = all.clone().map(|(cost, _)| cost).sum::<f64>() / all.count().max(1) as f64;
    Some((slope(&cells)?, usual)).filter(|_| !follows_the_choice(table))
}

/// Only what tells the choices apart: `R=2 W=2`, `lww`, `N=5 R=3 W=3 leveled + sync never`.
fn name(choice: &Decision<'_>, all: &[Decision<'_>], aliases: &Aliases) -> String {
    let mut parts = Vec::new();
    let (n, r, w) = choice.quorum;
    // The name of a store is enough, unless it runs with several quorums.
    let store = choice.labels.get(TARGET_LABEL);
    let alike = || all.iter().filter(|other| other.labels.get(TARGET_LABEL) == store);
    if alike().any(|other| other.quorum.0 != n) {
        parts.push(aliases.name(&format!("N={n}")));
    }
    // So is a name that the experiment has given.
    let is_named = |(label, value): (&&str, &&str)| {
        let mut same = all.iter().filter(|other| other.labels.get(label) == Some(value));
        aliases.get(&labelled(label, value)).is_some()
            && all.iter().any(|other| other.labels.get(label) != Some(value))
            && same.all(|other| other.quorum == choice.quorum)
    };
    if let Some(level) = choice.labels.get(LEVEL_LABEL) {
        parts.push(aliases.name(level));
    } else if (all.len() == 1 || alike().any(|other| other.quorum != choice.quorum))
        && !choice.labels.iter().any(is_named)
    {
        parts.push(aliases.name(&format!("R={r} W={w}")));
    }
    let names: BTreeSet<&str> = all.iter().flat_map(|it| it.labels.keys().copied()).collect();
    let telling = names.into_iter().filter(|it| *it != LEVEL_LABEL).filter_map(|label| {
        let value = choice.labels.get(label);
        // A strategy that is left alone must not be taken for another one of its axis.
        let is_strategy = label.contains("strategies.") || label == "load.retry";
        let differs =
            all.iter().any(|it| it.labels.get(label) != value) || all.len() == 1 && is_strategy;
        let is_said = |it: &str| {
            [("replication.r", r), ("replication.w", w)]
                .iter()
                .any(|(name, count)| label.ends_with(name) && it.parse() == Ok(*count))
        };
        let own = value.map(|it| labelled(label, it))?;
        let is_new = aliases.get(&own).is_some() || !is_said(value?);
        (differs && is_new).then(|| aliases.name(&own))
    });
    parts.extend(Some(telling.collect::<Vec<_>>().join(" + ")).filter(|it| !it.is_empty()));
    parts.join(" ")
}
