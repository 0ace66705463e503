//! Failure detectors: detection time against mistake rate.
//!
//! A detector that reacts sooner makes more mistakes. The better detector is nearer to the lower
//! left corner (Chen, Toueg and Aguilera, "On the Quality of Service of Failure Detectors", 2002).

use super::axis::Axis;
use super::figure::{Figure, lines_legend};
use super::measures::axis_name;
use super::panel::{DataPoint, Limit, Panel, Series};
use super::style;
use super::sweep::{Sweep, line_names};
use crate::answer::{self, Condition};
use crate::group::{self, Group};
use crate::measure::{DETECTION_TIME_S, MISTAKES_PER_PEER_HOUR};
use crate::measured;
use crate::reader::Run;

/// The figure, where some cells have both measures.
pub(super) fn figures(run: &Run) -> Vec<Figure> {
    let mut groups = group::groups(&run.trials);
    let both = [DETECTION_TIME_S, MISTAKES_PER_PEER_HOUR];
    let notes = both.iter().filter_map(|it| measured::drop_cut_off(&mut groups, it.name)).collect();
    groups.retain(|group| measures(group).is_some());
    let sweeps = Sweep::all(groups.iter());
    if sweeps.is_empty() {
        Vec::new()
    } else {
        vec![Figure { notes, ..figure(run, &groups, &sweeps) }]
    }
}

/// Detection time and mistake rate of a cell.
fn measures(group: &Group<'_>) -> Option<(f64, f64)> {
    let value = |name| measured::of(group, name).map(|found| found.value);
    Some((value(DETECTION_TIME_S.name)?, value(MISTAKES_PER_PEER_HOUR.name)?))
}

fn figure(run: &Run, groups: &[Group<'_>], sweeps: &[Sweep<'_, '_>]) -> Figure {
    let mut names = line_names(sweeps);
    let (times, rates): (Vec<f64>, Vec<f64>) = groups.iter().filter_map(measures).unzip();
    let limits = limits(run);
    let y = rate_axis(&rates.into_iter().chain(limits.iter().map(|it| it.y)).collect::<Vec<_>>());
    let point = |setting, group: &Group<'_>| {
        let (time, rate) = measures(group)?;
        let at = DataPoint { setting, ..DataPoint::at(time, rate.max(y.from)) };
        Some(DataPoint { marker: true, disturbed: group.has_too_few_calm(), ..at })
    };
    let mut series = Vec::new();
    for sweep in sweeps {
        for line in sweep.lines() {
            let points = sweep.points(&line, |setting, group| point(Some(setting), group));
            series.push(Series::new(style::line(sweep.number(&line, &names)), points, 1.8));
        }
    }
    for group in groups.iter().filter(|group| !sweeps.iter().any(|it| it.has(group))) {
        series.push(Series::new(style::line(names.len()), Vec::from_iter(point(None, group)), 1.8));
        let name = group::Names::of(&run.trials).labels(group.cell);
        names.push(if names.contains(&name) { format!("{name}, defaults") } else { name });
    }
    let x = Axis::fitting(&axis_name(&DETECTION_TIME_S.of(0.0, 0)), &times);
    let settings = group::distinct(sweeps.iter().map(|it| it.x.as_str())).join(" or ");
    let heading = format!("to the lower left is better; labels: {settings}");
    let panel = Panel { y, limits, ..Panel::new(heading, x, series) };
    let name = "detection-time-by-mistakes".to_string();
    let figure = Figure::new(&run.info, name, "Detection time against mistake rate", vec![panel]);
    Figure { legend: lines_legend(&names), ..figure }
}

/// What the answer allows of mistakes.
fn limits(run: &Run) -> Vec<Limit> {
    let mistakes = answer::Figure::Measure(MISTAKES_PER_PEER_HOUR);
    let line = |condition| match condition {
        Condition::Limit(it) if it.figure == mistakes && it.value > 0.0 => {
            let label = format!("limit {}", mistakes.show(it.value));
            Some(Limit { y: it.value, x: None, label })
        }
        _ => None,
    };
    let goal = run.info.answer.as_ref().and_then(|wanted| wanted.goal().ok());
    goal.into_iter().flat_map(|goal| goal.conditions).filter_map(line).collect()
}

/// Logarithmic, with a floor below all rates for the cells that made no mistake.
fn rate_axis(rates: &[f64]) -> Axis {
    let name = format!("{}, log scale", axis_name(&MISTAKES_PER_PEER_HOUR.of(0.0, 0)));
    let mut axis = Axis::log(&name, rates);
    if rates.iter().any(|rate| *rate <= 0.0) {
        axis.from /= 2.5;
        axis.ticks.push((axis.from, "none seen".to_string()));
    }
    axis
}
