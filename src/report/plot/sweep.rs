//! Finds the parameter that an experiment varies, which becomes the x axis of a plot.

use crate::answer::same_choice;
use crate::group::{Group, distinct};
use crate::trial::{Cell, Mode};
use crate::variant::{number, split_settings};
use std::collections::BTreeMap;

/// The values of one cell by name. A label whose settings vary, `phi_accrual threshold 8`, is
/// split: the strategy is `phi_accrual` and `threshold` is 8.
pub(super) type Coordinates = BTreeMap<String, String>;

/// Cells with their coordinates.
type Cells<'a, 'b> = Vec<(&'b Group<'a>, Coordinates)>;

/// Names of coordinates that every cell has; a label makes the better axis.
const COMMON: [&str; 5] = ["workload", "N", "R", "W", OUTSTANDING];
const OUTSTANDING: &str = "concurrent requests";

fn of(cell: &Cell, among: &[&Group<'_>]) -> Coordinates {
    let mut all = Coordinates::new();
    all.insert("workload".into(), cell.workload.clone());
    for (name, value) in [("N", cell.n), ("R", cell.r), ("W", cell.w)] {
        all.insert(name.into(), value.to_string());
    }
    match cell.mode {
        Mode::Open { rate } => {
            all.insert("offered rate (ops/s)".into(), rate.to_string());
        }
        Mode::Closed { outstanding } => {
            all.insert(OUTSTANDING.into(), outstanding.to_string());
        }
        Mode::Idle => {}
    }
    for (label, value) in &cell.labels {
        let last = label.rsplit('.').next().unwrap_or(label);
        let name = if all.contains_key(last) { label } else { last };
        let mut others = among.iter().filter_map(|group| group.cell.labels.get(label));
        let varies =
            others.any(|it| it != value && it.split(' ').next() == value.split(' ').next());
        let pairs = if varies { split_settings(name, value) } else { vec![(name, &value[..])] };
        for (name, value) in pairs {
            all.insert(name.to_string(), value.to_string());
        }
    }
    all
}

/// If the cells of each choice differ in just one number, which takes at least three values: its
/// name, and its value in each cell.
pub(super) fn load_axis(cells: &[&Cell]) -> Option<(String, Vec<f64>)> {
    let all: Vec<Coordinates> = cells.iter().map(|cell| of(cell, &[])).collect();
    let mut varying = Vec::new();
    for (cell, at) in cells.iter().zip(&all) {
        let first = &all[cells.iter().position(|other| same_choice(other, cell))?];
        varying.extend(at.keys().filter(|name| at.get(*name) != first.get(*name)));
    }
    let [name] = distinct(varying.into_iter())[..] else { return None };
    let values: Vec<f64> = all.iter().map(|at| number(at.get(name)?)).collect::<Option<_>>()?;
    (distinct(values.iter()).len() >= 3).then(|| (name.clone(), values))
}

/// Cells with the same names of coordinates, and the numeric one that varies most among them.
pub(super) struct Sweep<'a, 'b> {
    pub x: String,
    pub cells: Cells<'a, 'b>,
    /// The coordinates that tell the lines apart.
    others: Vec<String>,
}

impl<'a, 'b> Sweep<'a, 'b> {
    /// The sweeps of these cells. Cells among which no number varies are in none.
    pub fn all(groups: impl Iterator<Item = &'b Group<'a>>) -> Vec<Sweep<'a, 'b>>
    where
        'a: 'b,
    {
        let mut by_names: Vec<(Vec<String>, Cells<'a, 'b>)> = Vec::new();
        let groups: Vec<&Group<'_>> = groups.collect();
        for &group in &groups {
            let at = of(group.cell, &groups);
            let names: Vec<String> = at.keys().cloned().collect();
            match by_names.iter_mut().find(|(known, _)| *known == names) {
                Some((_, cells)) => cells.push((group, at)),
                None => by_names.push((names, vec![(group, at)])),
            }
        }
        let everywhere = by_names.iter().flat_map(|(_, cells)| cells.iter().map(|(_, at)| at));
        let everywhere: Vec<Coordinates> = everywhere.cloned().collect();
        let sweeps = by_names.into_iter();
        sweeps.filter_map(|(names, cells)| Sweep::new(&names, cells, &everywhere)).collect()
    }

    /// `everywhere`: the cells of all sweeps. What differs between sweeps tells lines apart, too.
    fn new(
        names: &[String],
        cells: Vec<(&'b Group<'a>, Coordinates)>,
        everywhere: &[Coordinates],
    ) -> Option<Sweep<'a, 'b>> {
        let values = |name: &String| distinct(cells.iter().map(|(_, at)| at[name].clone()));
        let differs = |name: &&String| {
            let known: Vec<_> = everywhere.iter().map(|at| at.get(*name)).collect();
            known.iter().all(Option::is_some) && distinct(known.into_iter()).len() > 1
        };
        let varying: Vec<&String> = names.iter().filter(|name| values(name).len() > 1).collect();
        let is_numeric = |name: &&String| values(name).iter().all(|it| number(it).is_some());
        let rank = |name: &String| (values(name).len(), !COMMON.contains(&name.as_str()));
        // Of equals the first by name.
        let x = varying.iter().rev().copied().filter(is_numeric).max_by_key(|name| rank(name))?;
        let tells = |name: &&String| **name != *x && (values(name).len() > 1 || differs(name));
        let others = names.iter().filter(tells).cloned();
        let (x, others) = (x.clone(), others.collect());
        Some(Sweep { x, cells, others })
    }

    pub fn has(&self, group: &Group<'_>) -> bool {
        self.cells.iter().any(|(it, _)| it.cell == group.cell)
    }

    pub fn x_of(&self, at: &Coordinates) -> Option<f64> {
        number(at.get(&self.x)?)
    }

    /// The line that a cell is on: what else varies, in words.
    pub fn line(&self, at: &Coordinates) -> String {
        let part = |name: &String| match at.get(name) {
            Some(value) if number(value).is_some() => format!("{name} {value}"),
            Some(value) => value.clone(),
            None => String::new(),
        };
        self.others.iter().map(part).collect::<Vec<_>>().join(", ")
    }

    pub fn lines(&self) -> Vec<String> {
        distinct(self.cells.iter().map(|(_, at)| self.line(at)))
    }

    /// What `point` makes of each cell of a line, from low to high along the axis.
    pub fn points<T>(&self, line: &str, point: impl Fn(f64, &'b Group<'a>) -> Option<T>) -> Vec<T> {
        let of_line = self.cells.iter().filter(|(_, at)| self.line(at) == line);
        let mut points: Vec<(f64, T)> = of_line
            .filter_map(|(group, at)| {
                let x = self.x_of(at)?;
                Some((x, point(x, group)?))
            })
            .collect();
        points.sort_by(|a, b| a.0.total_cmp(&b.0));
        points.into_iter().map(|(_, point)| point).collect()
    }

    /// The name of a line in the legend. The only one of a sweep is named after the axis.
    fn name(&self, line: &str) -> String {
        if line.is_empty() { format!("by {}", self.x) } else { line.to_string() }
    }

    /// The number of a line among all names of a figure, which decides its style.
    pub fn number(&self, line: &str, names: &[String]) -> usize {
        names.iter().position(|name| *name == self.name(line)).unwrap_or(0)
    }
}

/// The names of all lines of a figure, each once.
pub(super) fn line_names(sweeps: &[Sweep<'_, '_>]) -> Vec<String> {
    let names = |sweep: &Sweep<'_, '_>| -> Vec<String> {
        sweep.lines().iter().map(|line| sweep.name(line)).collect()
    };
    distinct(sweeps.iter().flat_map(names))
}

/// One cell of each line, in the order of [`line_names`].
pub(super) fn line_cells<'a>(sweeps: &[Sweep<'a, '_>]) -> Vec<&'a Cell> {
    let cell = |name: &String| {
        sweeps.iter().find_map(|sweep| {
            let found = sweep.cells.iter().find(|(_, at)| sweep.name(&sweep.line(at)) == *name);
            found.map(|(group, _)| group.cell)
        })
    };
    line_names(sweeps).iter().filter_map(cell).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cell(labels: &[(&str, &str)]) -> Cell {
        let labels = labels.iter().map(|(name, value)| (name.to_string(), value.to_string()));
        let mode = Mode::Open { rate: 100.0 };
        Cell { workload: "a".into(), n: 3, r: 2, w: 2, mode, repeat: 1, labels: labels.collect() }
    }

    fn sweeps(cells: &[Cell]) -> Vec<(String, Vec<String>)> {
        let groups: Vec<Group<'_>> = cells
            .iter()
            .map(|cell| Group { cell, trials: Vec::new(), all: Vec::new(), disturbed: 0 })
            .collect();
        Sweep::all(groups.iter()).iter().map(|sweep| (sweep.x.clone(), sweep.lines())).collect()
    }

    #[test]
    fn the_number_that_varies_most_is_the_axis_and_the_rest_tells_lines_apart() {
        let mut cells = Vec::new();
        for nodes in ["3", "10", "100"] {
            for loss in ["0", "0.05"] {
                cells.push(cell(&[("nodes", nodes), ("simulation.network.loss", loss)]));
            }
        }
        let lines = ["loss 0", "loss 0.05"].map(String::from).to_vec();
        assert_eq!(sweeps(&cells), [("nodes".to_string(), lines)]);
        assert_eq!(sweeps(&cells[..1]), []);
    }

    #[test]
    fn a_setting_that_does_not_vary_makes_no_sweep_of_its_own() {
        let conflicts = ["lww", "crdt type g_counter"];
        let at = |nodes| conflicts.map(|it| cell(&[("nodes", nodes), ("strategies.conflict", it)]));
        let lines = conflicts.map(String::from).to_vec();
        assert_eq!(sweeps(&[at("3"), at("5")].concat()), [("nodes".to_string(), lines)]);
    }

    #[test]
    fn strategies_with_settings_of_their_own_have_sweeps_of_their_own() {
        let detection = |value: &str| cell(&[("strategies.detection", value)]);
        let cells = [
            detection("phi_accrual threshold 3"),
            detection("phi_accrual threshold 8"),
            detection("heartbeat interval_ms 100, down_after_ms 300"),
            detection("heartbeat interval_ms 100, down_after_ms 600"),
        ];
        let found = sweeps(&cells);
        let names: Vec<&str> = found.iter().map(|(x, _)| x.as_str()).collect();
        assert_eq!(names, ["threshold", "down_after_ms"]);
        let lines: Vec<_> = found.iter().map(|(_, lines)| lines.join("|")).collect();
        assert_eq!(lines, ["phi_accrual", "heartbeat"]);
    }
}
