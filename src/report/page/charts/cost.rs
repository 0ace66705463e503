//! Processor time against offered rate, where the experiment asks for it.

use super::{
    Chart, Dot, HEIGHT, Panel, Row, log_places, middle, path, rate, rate_ticks, rates, title,
};
use crate::answer::Figure;
use crate::group::{deciding, server_cpu_per_operation_us as cpu_us};
use crate::page::scale::Scale;
use crate::page::tables::{Column, Columns};
use crate::trial::Trial;

pub fn chart<'a>(columns: &Columns<'a>, workload: &str) -> Option<Chart> {
    let goal = columns.run.info.answer.clone().unwrap_or_default().goal().ok()?;
    let all = columns.trials(workload);
    let is_asked = goal.figure == Figure::Cpu && all.iter().any(|trial| cpu_us(trial) > 0.0);
    let rates = rates(columns, workload).filter(|_| is_asked)?;
    let (x, scale) = (log_places(&rates), Scale::linear(all.into_iter().map(cpu_us), HEIGHT));
    let by_rate = |column: &Column<'a>| -> Vec<(f64, Vec<&'a Trial>)> {
        let at = |wanted: &f64| {
            let trials = column.of(workload).into_iter();
            trials.filter(|it| rate(it) == Some(*wanted) && cpu_us(it) > 0.0).collect()
        };
        x.iter().copied().zip(rates.iter().map(at)).collect()
    };
    let line = |column: &Column<'a>| {
        let point = |(x, trials): (f64, Vec<_>)| (x, scale.y(middle(&deciding(&trials), cpu_us)));
        vec![path(&by_rate(column).into_iter().map(point).collect::<Vec<_>>())]
    };
    let dot = |x, trial: &Trial| Dot {
        x,
        y: scale.y(cpu_us(trial)),
        text: format!("trial {}: {:.0} µs", trial.id, cpu_us(trial)),
        is_missed: false,
        is_faint: super::is_faint(trial),
    };
    let panel = |column: &Column<'a>| {
        let trials = by_rate(column).into_iter();
        let dots = trials.flat_map(|(x, trials)| trials.into_iter().map(move |it| dot(x, it)));
        let reference = columns.reference(column).map(line).unwrap_or_default();
        Panel { reference, lines: line(column), dots: dots.collect(), ..Panel::default() }
    };
    let panels = columns.shown.iter().map(panel).collect();
    Some(Chart {
        title: title(columns, "CPU against offered rate", workload),
        lead: format!(
            "Operations a second to the right on a log scale, processor time of all nodes per \
             operation upward. A dot is a trial, a line joins the medians.{}",
            columns.legend()
        ),
        rows: vec![Row {
            label: "CPU".into(),
            unit: "µs",
            height: HEIGHT,
            y: scale.ticks(),
            panels,
        }],
        x: rate_ticks(&x, &rates, columns.shown.len()),
    })
}
