//! The main table as a figure: a panel for each metric, with the targets.
//!
//! If the loads differ in one number, such as the offered rate, it is the x axis and each choice is
//! a line. Otherwise each row of the table is a row of the panels, with its value beside it.

use super::axis::Axis;
use super::figure::{Entry, Figure, MEDIANS, Sample};
use super::palette::Palette;
use super::panel::{DataPoint, Limit, Panel, Series, share_y};
use super::sentence_case;
use super::style::LineStyle;
use super::sweep;
use crate::answer::{Condition, Figure as Metric};
use crate::group::{deciding, distinct, is_disturbed};
use crate::number;
use crate::overview::Overview;
use crate::reader::Run;
use crate::trial::Cell;

/// More rows are better read in the table.
const MOST_ROWS: usize = 60;
/// The most pixels that the label of a row takes before it wraps.
const LABEL_WIDTH: f64 = 125.0;

/// A row of the main table.
struct Row<'a> {
    choice: &'a str,
    load: &'a str,
    cell: &'a Cell,
    style: LineStyle,
    /// For each metric, the value as y, and its text in the table.
    marks: Vec<Option<(DataPoint, String)>>,
}

/// None if the table has no numbers, or too many rows.
pub(super) fn figure(run: &Run, overview: &Overview<'_>, name: &str) -> Option<Figure> {
    let is_drawn = |column: &usize| {
        overview.metrics[*column] != Metric::Overlap
            && overview.rows.iter().any(|row| row.values[*column].is_some())
    };
    let drawn: Vec<usize> = (0..overview.metrics.len()).filter(is_drawn).collect();
    let metrics: Vec<Metric> = drawn.iter().map(|it| overview.metrics[*it].clone()).collect();
    let rows = rows(run, overview, &drawn);
    if metrics.is_empty() || rows.is_empty() {
        return None;
    }
    let columns = metrics.len().min(2);
    let mut figure = Figure::new(&run.info, name.into(), &title(run, &metrics), Vec::new());
    (figure.columns, figure.notes) = (columns, vec![middles(&metrics)]);
    match sweep::load_axis(&rows.iter().map(|row| row.cell).collect::<Vec<_>>()) {
        Some(axis) => as_lines(&mut figure, run, &metrics, &rows, axis),
        None if rows.len() > MOST_ROWS => return None,
        None => as_rows(&mut figure, run, &metrics, &rows),
    }
    figure.legend.extend(target_entry(run, &metrics));
    if rows.iter().flat_map(|row| &row.marks).flatten().any(|(mark, _)| mark.hollow) {
        figure.legend.push(("saturated or failing".into(), Sample::Hollow));
    }
    Some(figure)
}

fn rows<'a>(run: &'a Run, overview: &'a Overview<'_>, columns: &[usize]) -> Vec<Row<'a>> {
    let choices = distinct(overview.rows.iter().map(|row| &row.choice));
    let first = |name: &&String| overview.rows.iter().find(|row| row.choice == **name);
    let cells = choices.iter().filter_map(first).map(|row| &row.trials[0].cell);
    let styles = Palette::of(&run.trials).lines(cells);
    let rows = overview.rows.iter().filter_map(|row| {
        let (choice, trials) = (choices.iter().position(|it| **it == row.choice)?, &row.trials);
        let mark = |column: &usize| {
            let (metric, value) = (&overview.metrics[*column], row.values[*column]?);
            let counted = metric.counted(trials);
            if counted.iter().any(|trial| metric.left_out(trial).is_some()) {
                return None;
            }
            let values: Vec<f64> = counted.iter().filter_map(|trial| metric.of(trial)).collect();
            let spread = number::spread(&values).filter(|it| it.0 < it.1);
            let mark = DataPoint {
                spread: spread.map(|(low, high)| (metric.in_unit(low), metric.in_unit(high))),
                marker: true,
                hollow: deciding(trials).iter().any(|trial| trial.trouble().is_some()),
                disturbed: is_disturbed(trials),
                ..DataPoint::at(0.0, metric.in_unit(value))
            };
            Some((mark, metric.number(value)))
        };
        let (cell, marks) = (&trials.first()?.cell, columns.iter().map(mark).collect());
        Some(Row { choice: &row.choice, load: &row.load, cell, style: styles[choice], marks })
    });
    rows.collect()
}

fn as_lines(
    figure: &mut Figure,
    run: &Run,
    metrics: &[Metric],
    rows: &[Row<'_>],
    (name, xs): (String, Vec<f64>),
) {
    let choices = distinct(rows.iter().map(|row| (row.choice, row.style)));
    for (index, metric) in metrics.iter().enumerate() {
        let x = Axis::at(&name, &xs);
        let line = |(place, (choice, style)): (usize, &(&str, LineStyle))| {
            // Side by side, or a choice would hide another with the same values.
            let shift = ((place as f64 + 0.5) / choices.len() as f64 - 0.5) * 0.1;
            let own = rows.iter().zip(&xs).filter(|(row, _)| row.choice == *choice);
            let marks = own.filter_map(|(row, at)| {
                Some(DataPoint { x: x.shifted(*at, shift), ..row.marks[index].as_ref()?.0 })
            });
            let mut points: Vec<DataPoint> = marks.collect();
            points.sort_by(|a, b| a.x.total_cmp(&b.x));
            Series::new(*style, points, 1.6)
        };
        let series = choices.iter().enumerate().map(line).collect();
        let mut panel = Panel::new(sentence_case(&metric.heading()), x, series);
        let limit = |y| Limit { y, x: None, label: String::new() };
        panel.limits = limits(run, metric).into_iter().map(limit).collect();
        share_y(std::slice::from_mut(&mut panel), |values| Axis::with_zero("", values));
        figure.panels.push(panel);
    }
    figure.legend = choices.iter().map(|it| (it.0.to_string(), Sample::Line(it.1))).collect();
    figure.panel_height = if metrics.len() > 1 { 105.0 } else { 200.0 };
    figure.notes.push("Markers at the same load are drawn slightly apart.".into());
}

fn as_rows(figure: &mut Figure, run: &Run, metrics: &[Metric], rows: &[Row<'_>]) {
    // The name of each load stands above its choices.
    let (mut labels, mut headings, mut placed) = (Vec::new(), Vec::new(), Vec::new());
    for load in distinct(rows.iter().map(|row| row.load)) {
        if !load.is_empty() {
            headings.push(labels.len() as f64);
            labels.push(load.to_string());
        }
        for row in rows.iter().filter(|row| row.load == load) {
            placed.push((labels.len() as f64, row));
            labels.push(row.choice.to_string());
        }
    }
    let y = Axis::rows(labels, LABEL_WIDTH * 2.0 / figure.columns as f64);
    let extent = |index: usize| {
        let marks = rows.iter().filter_map(move |row| Some(row.marks[index].as_ref()?.0));
        let ends = marks.flat_map(|it| <[f64; 2]>::from(it.spread.unwrap_or((it.y, it.y))));
        ends.chain(limits(run, &metrics[index]))
    };
    for (index, metric) in metrics.iter().enumerate() {
        let values: Vec<f64> = extent(index).collect();
        // These panels are narrow: on a linear axis, one slow trial would squeeze all the others.
        let is_wide = number::spread(&values).is_some_and(|it| it.0 > 0.0 && it.1 > 10.0 * it.0);
        let x =
            if is_wide { Axis::log("log scale", &values) } else { Axis::with_zero("", &values) };
        let mut panel = Panel {
            y: y.clone(),
            x_limits: limits(run, metric),
            row_headings: headings.clone(),
            show_y: index % figure.columns == 0,
            ..Panel::new(sentence_case(&metric.heading()), x, Vec::new())
        };
        for &(y, row) in &placed {
            let Some((mark, text)) = row.marks[index].clone() else {
                panel.values.push((y, number::NONE.to_string()));
                continue;
            };
            let point = DataPoint { x: mark.y, y, x_spread: mark.spread, spread: None, ..mark };
            panel.series.push(Series::new(row.style, vec![point], 0.0));
            panel.values.push((y, text));
        }
        figure.panels.push(panel);
    }
    figure.panel_height = y.height();
}

fn title(run: &Run, metrics: &[Metric]) -> String {
    let subject = |metric: &Metric| match metric {
        Metric::Latency { .. } => "latency".to_string(),
        other => other.title(),
    };
    sentence_case(&match distinct(metrics.iter().map(subject)).as_slice() {
        [one] => format!("{}: {one}", run.info.experiment),
        [one, other] => format!("{}: {one} and {other}", run.info.experiment),
        _ => format!("{}: main results", run.info.experiment),
    })
}

/// The targets and conditions on a metric, in the unit of its axis. A limit of 0 needs no line.
pub(super) fn limits(run: &Run, metric: &Metric) -> Vec<f64> {
    let conditions = run.info.answer.iter().map(|it| &it.conditions).chain(&run.info.expect);
    let conditions = conditions.flat_map(|it| it.parse()).flatten().chain([Condition::Targets]);
    let limits = conditions.flat_map(|it| it.limits(&run.info.targets));
    let own = limits.filter(|it| it.figure == *metric && it.value > 0.0);
    distinct(own.map(|it| metric.in_unit(it.value)))
}

fn target_entry(run: &Run, metrics: &[Metric]) -> Option<Entry> {
    let all = metrics.iter().flat_map(|metric| {
        let text = |value| format!("{} {}", number::significant(value), metric.unit());
        limits(run, metric).into_iter().map(text)
    });
    let all = distinct(all).join(", ");
    (!all.is_empty()).then(|| (format!("target ({})", all.trim()), Sample::Limit))
}

/// Says what the markers and whiskers of these metrics are.
pub(super) fn middles(metrics: &[Metric]) -> String {
    let means: Vec<String> =
        metrics.iter().filter(|it| it.is_averaged()).map(Metric::title).collect();
    match means.is_empty() {
        true => MEDIANS.to_string(),
        false => format!("{MEDIANS} For {}, markers are means.", means.join(" and ")),
    }
}
