//! The columns that say how a trial was set up: the matrix axes, their pieces, and what follows
//! from them.

use super::cells::{NAMED_AXES, labelled, load_name};
use super::label::{self, amount};
use super::spec::{self, Fields};
use super::{Header, digits};
use crate::collect::distinct;
use crate::metric::Unit;
use crate::record::{Cell, LEVEL_LABEL, Mode};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet, HashMap};

/// What is known of a trial before it runs.
pub(crate) struct Place<'a> {
    pub run: usize,
    pub id: &'a str,
    pub cell: &'a Cell,
    /// 0 if unknown.
    pub records: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    /// The axes together identify a cell.
    Axis,
    /// A part of an axis' value, such as the name of a strategy or one of its settings.
    Piece,
    /// Follows from an axis, such as the read share of a workload.
    Detail,
    /// Differs between the repeats of a cell.
    Repeat,
}

/// The value of a setting in one row.
#[derive(Clone, Debug)]
pub(crate) struct Level {
    pub text: String,
    /// As a legend shows it, such as `nodes 3`.
    pub label: String,
    pub number: Option<f64>,
    /// Its position among the values of the column: by number, as the matrix lists them, or else by
    /// first appearance.
    pub rank: usize,
}

impl Level {
    /// By its text, by its label, or as `--only` spells a quorum or a YCSB workload.
    pub fn is_called(&self, name: &str) -> bool {
        let quorum = name.split_once(',').map(|(r, w)| format!("R={} W={}", r.trim(), w.trim()));
        self.text == name
            || self.label == name
            || self.text.strip_prefix("ycsb_") == Some(name)
            || quorum.as_ref() == Some(&self.text)
    }
}

#[derive(Debug)]
pub(crate) struct Setting {
    pub name: String,
    /// The axis that it belongs to, which may be itself.
    pub axis: String,
    pub role: Role,
    pub is_numeric: bool,
    pub unit: Unit,
    title: String,
    /// For each row. None where the trial has no such setting.
    pub levels: Vec<Option<Level>>,
}

pub(crate) struct Settings(pub Vec<Setting>);

/// The ends of the names of settings, and their units.
const UNITS: [(&str, &str); 9] = [
    ("_kib_per_s", "KiB/s"),
    ("_mib_per_s", "MiB/s"),
    ("_per_s", "1/s"),
    ("_ms", "ms"),
    ("_us", "µs"),
    ("_s", "s"),
    ("_kib", "KiB"),
    ("_mib", "MiB"),
    ("_bytes", "B"),
];
const SHARED: &str = "setting";
const SIZES: [&str; 5] =
    ["field_length", "min_field_length", "key_size", "value_size", "field_size"];

impl Setting {
    fn new(name: &str, axis: &str, role: Role, texts: Vec<Option<String>>) -> Self {
        let amounts: Option<Vec<_>> = texts.iter().flatten().map(|it| amount(it)).collect();
        let forms = distinct(amounts.iter().flatten().map(|it| (it.unit, it.distribution)));
        let last = name.rsplit('.').next().unwrap_or(name);
        let suffixed = UNITS.iter().find_map(|it| Some((last.strip_suffix(it.0)?, it.1)));
        let (bare, unit) = suffixed.unwrap_or((last, if SIZES.contains(&last) { "B" } else { "" }));
        let (unit, title) = match forms[..] {
            [("", "")] => (unit, bare.to_string()),
            [(unit, "")] => (unit, last.to_string()),
            [(unit, distribution)] => (unit, format!("{distribution} {last}")),
            _ => ("", last.to_string()),
        };
        let is_numeric = forms.len() == 1;
        let level = |text: &String| {
            let number = amount(text).map(|it| it.value).filter(|_| is_numeric);
            Level { text: text.clone(), label: labelled(name, text), number, rank: 0 }
        };
        let levels = texts.iter().map(|it| it.as_ref().map(level)).collect();
        let (name, axis, title) = (name.into(), axis.into(), title.replace('_', " "));
        Self { name, axis, role, is_numeric, unit: Unit::of(unit), title, levels }.ranked()
    }

    fn ranked(mut self) -> Self {
        let mut levels = Vec::from_iter(self.levels.iter_mut().flatten());
        levels.sort_by(|a, b| a.number.unwrap_or(0.0).total_cmp(&b.number.unwrap_or(0.0)));
        let mut ranks = HashMap::new();
        for level in levels {
            let number = level.number.filter(|_| self.is_numeric);
            let key = number.map_or_else(|| level.text.clone(), |it| it.to_string());
            let next = ranks.len();
            level.rank = *ranks.entry(key).or_insert(next);
        }
        self
    }

    /// Follows these names, if each value begins with one. The values of one name keep their order.
    fn in_order_of(mut self, names: &[&str]) -> Self {
        let place = |level: &Level| {
            let word = level.text.split(' ').next();
            let whole = names.iter().position(|it| *it == level.text);
            Some((whole.or_else(|| names.iter().position(|it| Some(*it) == word))?, level.rank))
        };
        let places: Option<BTreeSet<_>> = self.levels.iter().flatten().map(place).collect();
        let Some(places) = places.filter(|_| !self.is_numeric) else { return self };
        let ranks = HashMap::<_, _>::from_iter(places.into_iter().map(|it| it.1).zip(0..));
        self.levels.iter_mut().flatten().for_each(|it| it.rank = ranks[&it.rank]);
        self
    }

    fn titled(self, title: &str, unit: &str) -> Self {
        Self { title: title.into(), unit: Unit::of(unit), ..self }
    }

    fn edited(mut self, edit: impl Fn(usize, &mut Level)) -> Self {
        for (row, level) in self.levels.iter_mut().enumerate() {
            level.iter_mut().for_each(|it| edit(row, it));
        }
        self.ranked()
    }

    pub fn header(&self) -> Header {
        Header::new(&self.name, &self.title, self.unit.clone())
    }

    pub fn at(&self, row: usize) -> Option<&Level> {
        self.levels[row].as_ref()
    }

    /// Equal for rows that agree in all these columns, and ordered like their values.
    pub fn key(columns: &[&Self], row: usize) -> Vec<Option<usize>> {
        columns.iter().map(|it| it.at(row).map(|level| level.rank)).collect()
    }

    /// How many combinations of these columns the rows have.
    pub fn count(columns: &[&Self], rows: &[usize]) -> usize {
        BTreeSet::from_iter(rows.iter().map(|row| Self::key(columns, *row))).len()
    }

    /// Whether it puts the numbers of several strategies on one scale.
    pub fn is_shared(&self) -> bool {
        self.role == Role::Piece && self.name == format!("{}.{SHARED}", self.axis)
    }

    fn varies(&self) -> bool {
        self.levels.iter().any(|it| it.as_ref().is_none_or(|it| it.rank > 0))
    }
}

impl Settings {
    /// `runs` has the name and the experiment file of each run.
    pub fn of(runs: &[(String, &Value)], places: &[Place<'_>]) -> Self {
        let fixed = Vec::from_iter(runs.iter().map(|it| spec::fixed(it.1)));
        let overrides = Vec::from_iter(runs.iter().map(|it| spec::overrides(it.1)));
        let workloads = Vec::from_iter(runs.iter().enumerate().map(|(run, it)| {
            spec::workloads(it.1, places.iter().filter(|it| it.run == run).map(|it| it.cell))
        }));
        let field = |name: &str| {
            each(places, |it| {
                let of_workload = || workloads[it.run].get(&it.cell.workload)?.get(name);
                let of_cluster =
                    || overrides[it.run].get(it.cell.labels.get("cluster")?)?.get(name);
                let own = it.cell.labels.get(name).or_else(of_cluster);
                own.or(fixed[it.run].get(name)).or_else(of_workload).cloned()
            })
        };
        let mut all = vec![
            Setting::new("trial", "trial", Role::Repeat, each(places, |it| Some(it.id))),
            Setting::new("repeat", "trial", Role::Repeat, each(places, |it| Some(it.cell.repeat))),
        ];
        for name in BTreeSet::from_iter(places.iter().flat_map(|it| it.cell.labels.keys())) {
            let axis = Setting::new(name, name, Role::Axis, field(name));
            let pieces = pieces(&axis);
            let listed = Vec::from_iter(runs.iter().flat_map(|it| spec::listed(it.1, name)));
            all.extend([axis].into_iter().chain(pieces).map(|it| it.in_order_of(&listed)));
        }
        all.push(read_share(&all, field(spec::READS)));
        all.extend(coordinates(places));
        all.push(Setting::new("run", "run", Role::Axis, each(places, |it| Some(&runs[it.run].0))));
        all.push(Setting::new("nodes", "run", Role::Detail, field("nodes")));
        let of_workloads = Vec::from_iter(workloads.iter().flat_map(BTreeMap::values));
        for (axis, fields) in [("workload", of_workloads), ("run", Vec::from_iter(&fixed))] {
            let names = differing(&fields).into_iter();
            all.extend(names.map(|name| Setting::new(name, axis, Role::Detail, field(name))));
        }
        let mut names = BTreeSet::new();
        all.retain(|it| it.levels.iter().any(Option::is_some) && names.insert(it.name.clone()));
        Self(all)
    }

    pub fn axes(&self) -> impl Iterator<Item = &Setting> {
        self.0.iter().filter(|it| it.role == Role::Axis)
    }

    /// The settings whose values differ from run to run, without those that follow from another.
    pub fn between_runs(&self, rows: &[usize]) -> Vec<&Setting> {
        let run = Vec::from_iter(self.get("run"));
        let runs = super::grouped(rows.iter().copied(), |row| Setting::key(&run, *row));
        let differs = |it: &Setting| {
            let values = |rows: &[usize]| {
                BTreeSet::from_iter(rows.iter().map(|row| Setting::key(&[it], *row)))
            };
            it.name != "run" && runs.windows(2).any(|pair| values(&pair[0]) != values(&pair[1]))
        };
        let is_own = |it: &Setting| {
            it.role == Role::Axis
                || it.role == Role::Detail && !self.get(&it.axis).is_some_and(differs)
        };
        self.0.iter().filter(|it| is_own(it) && differs(it)).collect()
    }

    pub fn get(&self, name: &str) -> Option<&Setting> {
        self.0.iter().find(|it| it.name == name)
    }

    /// The column of this name, or else all whose path ends with it. As a setting, `rate` is the
    /// offered one.
    pub fn matching(&self, name: &str) -> Vec<&Setting> {
        let name = name.strip_prefix("cluster.").unwrap_or(name);
        let exact = self.get(if name == "rate" { "offered_per_s" } else { name });
        let end = format!(".{name}");
        exact.map_or_else(
            || self.0.iter().filter(|it| it.name.ends_with(&end)).collect(),
            |it| vec![it],
        )
    }
}

fn each<'a, T: ToString>(
    places: &[Place<'a>],
    value: impl Fn(&Place<'a>) -> Option<T>,
) -> Vec<Option<String>> {
    places.iter().map(|it| value(it).map(|it| it.to_string())).collect()
}

fn differing<'a>(all: &[&'a Fields]) -> BTreeSet<&'a String> {
    let mut names = BTreeSet::from_iter(all.iter().flat_map(|it| it.keys()));
    names.retain(|name| all.iter().any(|it| it.get(*name) != all[0].get(*name)));
    names
}

/// The columns that every cell has.
fn coordinates(places: &[Place<'_>]) -> Vec<Setting> {
    use Role::{Axis, Detail, Piece};
    let copies = |name: &str, axis, role, of: fn(&Cell) -> u32| {
        let capital = name.to_uppercase();
        let column = Setting::new(name, axis, role, each(places, |it| Some(of(it.cell))));
        column.titled(&capital, "").edited(|_, it| it.label = format!("{capital}={}", it.text))
    };
    let quorum = each(places, |Place { cell, .. }| {
        let level = cell.labels.get(LEVEL_LABEL).cloned();
        Some(level.unwrap_or_else(|| format!("R={} W={}", cell.r, cell.w)))
    });
    let load = |it: &Place<'_>| match it.cell.mode {
        Mode::Open { rate } => ("open", rate),
        Mode::Closed { outstanding } => ("closed", outstanding.into()),
        Mode::Idle => ("none", 0.0),
    };
    let name_load = |row: usize, it: &mut Level| {
        (it.label, it.number) = (load_name(places[row].cell.mode), Some(load(&places[row]).1));
    };
    let size = |name, mode| {
        let sizes = each(places, |it| Some(load(it)).filter(|it| it.0 == mode).map(|it| it.1));
        Setting::new(name, "load", Piece, sizes).edited(name_load)
    };
    let loads = each(places, |it| Some(format!("{} {}", load(it).0, load(it).1)));
    let records = each(places, |it| Some(it.records).filter(|it| *it > 0));
    vec![
        Setting::new("workload", "workload", Axis, each(places, |it| Some(&it.cell.workload))),
        Setting::new("records", "workload", Detail, records),
        copies("n", "n", Axis, |it| it.n),
        Setting::new("quorum", "quorum", Axis, quorum),
        copies("r", "quorum", Detail, |it| it.r),
        copies("w", "quorum", Detail, |it| it.w),
        Setting::new("load", "load", Axis, loads).edited(name_load),
        Setting::new("mode", "load", Piece, each(places, |it| Some(load(it).0))),
        size("offered_per_s", "open").titled("offered rate", "op/s"),
        size("outstanding", "closed").titled("concurrent requests", ""),
    ]
}

/// From an axis of proportions, or else from the workloads.
fn read_share(columns: &[Setting], mut shares: Vec<Option<String>>) -> Setting {
    let mix = columns.iter().find(|it| it.name == "workload.proportions");
    for (row, share) in shares.iter_mut().enumerate() {
        let Some(level) = mix.and_then(|it| it.at(row)) else { continue };
        let parts = label::pieces(&level.text);
        let weight = |it: &(String, &str)| amount(it.1).map_or(0.0, |it| it.value);
        let read = parts.iter().find(|it| it.0 == "read").map_or(0.0, weight);
        *share = Some(digits(read / parts.iter().map(weight).sum::<f64>()));
    }
    Setting::new("read_share", mix.map_or("workload", |it| &it.name), Role::Detail, shares)
}

/// A column for each piece of an axis whose values are maps. If each value has one number, under
/// different names, `AXIS.setting` puts them on one scale.
fn pieces(axis: &Setting) -> Vec<Setting> {
    let split = axis.levels.iter().map(|it| it.as_ref().map(|it| label::pieces(&it.text)));
    let split = Vec::from_iter(split.map(Option::unwrap_or_default));
    let names = distinct(split.iter().flatten().map(|it| it.0.as_str()));
    if names == [label::NAME] || NAMED_AXES.contains(&axis.name.as_str()) {
        return Vec::new();
    }
    let column = |name: &str, texts| {
        Setting::new(&format!("{}.{name}", axis.name), &axis.name, Role::Piece, texts)
    };
    let mut all = Vec::from_iter(names.iter().map(|name| {
        let texts = split.iter().map(|all| Some(all.iter().find(|it| it.0 == *name)?.1.into()));
        column(name, texts.collect())
    }));
    let numeric = Vec::from_iter(all.iter().filter(|it| it.is_numeric && it.varies()));
    let only = |row| match Vec::from_iter(numeric.iter().filter_map(|it| it.at(row)))[..] {
        [level] => Some(level),
        _ => None,
    };
    let levels: Option<Vec<&Level>> = (0..split.len()).map(only).collect();
    let shared = levels.filter(|_| numeric.len() > 1).map(|levels| {
        let names = Vec::from_iter(numeric.iter().map(|it| &it.name[axis.name.len() + 1..]));
        column(SHARED, levels.iter().map(|it| Some(it.text.clone())).collect())
            .titled(&names.join(" or "), "")
            .edited(|row, it| it.label.clone_from(&levels[row].label))
    });
    all.extend(shared);
    all
}
