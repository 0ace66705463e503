//! How soon writes were seen, over what a model predicts.

use super::{Chart, Dot, HEIGHT, Panel, Row, path, title};
use crate::group::deciding;
use crate::number;
use crate::page::scale::{Scale, Tick, round};
use crate::page::tables::{Column, Columns};
use crate::trial::{Trial, Visibility};

/// Nothing of trials that did not measure it.
pub fn chart<'a>(columns: &Columns<'a>, workload: &str) -> Option<Chart> {
    let trials = |column: &Column<'a>| {
        let mut trials = deciding(&column.of(workload));
        trials.retain(|trial| !trial.visibility.is_empty());
        trials
    };
    let shown: Vec<Vec<&Trial>> = columns.shown.iter().map(trials).collect();
    let times = || shown.iter().flatten().flat_map(|it| &it.visibility).map(|it| it.after_ms);
    times().next()?;
    // Like a height that lies on its side.
    let across = Scale::log(times(), 100.0);
    let x = |ms: f64| round(100.0 - across.y(ms));
    let up = Scale::linear(std::iter::once(100.0), HEIGHT);
    let line = |trial: &Trial, share: fn(&Visibility) -> f64| {
        let points =
            trial.visibility.iter().map(|point| (x(point.after_ms), up.y(100.0 * share(point))));
        path(&points.collect::<Vec<_>>())
    };
    let dot = |point: &Visibility| Dot {
        x: x(point.after_ms),
        y: up.y(100.0 * point.fresh),
        text: format!(
            "{} ms after: {:.1} % of {} reads, predicted {:.1} %",
            number::significant(point.after_ms),
            100.0 * point.fresh,
            number::count(point.reads as f64),
            100.0 * point.expected
        ),
        is_missed: false,
        is_faint: false,
    };
    let panel = |trials: &Vec<&Trial>| Panel {
        reference: trials.iter().map(|trial| line(trial, |point| point.expected)).collect(),
        dots: trials.iter().flat_map(|trial| &trial.visibility).map(dot).collect(),
        ..Panel::of(trials, |trial| line(trial, |point| point.fresh))
    };
    let panels = shown.iter().map(panel).collect();
    let tick = |tick: Tick| {
        let text = match tick.text.strip_suffix(",000") {
            Some(seconds) => format!("{seconds} s"),
            None => format!("{} ms", tick.text),
        };
        Tick { at: round(100.0 - tick.at), text }
    };
    Some(Chart {
        title: title(columns, "How soon a write is seen", workload),
        lead:
            "Time since the acknowledgement of the last write to the right; upward, the share of \
               reads that see it. The thin line was measured. The broad, pale line is \
               what the model of PBS predicts from the delays that the messages had."
                .to_string(),
        rows: vec![Row { label: "fresh".into(), unit: "%", height: HEIGHT, y: up.ticks(), panels }],
        x: across.ticks().into_iter().map(tick).collect(),
    })
}
