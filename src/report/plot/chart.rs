//! The numbers of a figure, before they have a place on the page.

use super::panel::{Moment, Span};
use super::{Kind, Whiskers};
use crate::collect::grouped;
use crate::metric::Estimate;
use crate::tidy::{Header, digits, encode};
use quorate_formats::Colour;
use std::collections::BTreeMap;

/// A value in the unit of its axis.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Reading {
    pub value: f64,
    pub whisker: Option<(f64, f64)>,
}

impl Reading {
    pub fn exact(value: f64) -> Self {
        Self { value, whisker: None }
    }

    pub fn of(estimate: &Estimate, whiskers: Whiskers, scale: f64) -> Self {
        let ends = match whiskers {
            Whiskers::Range => Some(estimate.range).filter(|_| estimate.trials > 1),
            Whiskers::Ci => estimate.interval,
            Whiskers::None => None,
        };
        let ends = ends.or(estimate.bounds).filter(|it| it.0.is_finite() && it.1.is_finite());
        Self { value: estimate.value * scale, whisker: ends.map(|it| (it.0 * scale, it.1 * scale)) }
    }

    /// Everything that an axis must hold.
    pub fn extent(self) -> [f64; 3] {
        let (low, high) = self.whisker.unwrap_or((self.value, self.value));
        [low, self.value, high]
    }
}

/// One point or bar.
#[derive(Clone, Debug, Default)]
pub(super) struct Mark {
    /// One of its trials, as a row of the tidy table.
    pub row: usize,
    pub panel: String,
    pub series: String,
    /// An index into [`Chart::y`].
    pub metric: usize,
    /// Its category, or its setting if x is a metric.
    pub point: String,
    /// What may stand beside its marker.
    pub label: Option<String>,
    /// Orders the categories.
    pub rank: Vec<Option<usize>>,
    pub x: Option<Reading>,
    /// None leaves a gap.
    pub y: Option<Reading>,
    /// The value as the text tables round it.
    pub shown: String,
    pub predicted: Option<f64>,
    pub trials: usize,
    /// Why its trials call for care.
    pub hollow: Option<&'static str>,
    /// It is from real processes, beside a simulated curve.
    pub is_real: bool,
    pub is_disturbed: bool,
    /// It is a percentile that no operation lies beyond in most of its trials.
    pub exceeds_sample: bool,
    /// Its trials ended before the event that it times, or missed no rate.
    pub is_lower_bound: bool,
    /// The line of its series passes it by.
    pub is_off_line: bool,
}

impl Mark {
    /// Why its marker is hollow, if it is.
    pub fn caveats(&self) -> impl Iterator<Item = &'static str> {
        let flags =
            [(self.is_lower_bound, "lower bound"), (self.exceeds_sample, "too few operations")];
        self.hollow.into_iter().chain(flags.into_iter().filter(|it| it.0).map(|it| it.1))
    }
}

/// What an axis shows.
#[derive(Clone, Debug, Default)]
pub(super) struct Dimension {
    pub header: Header,
    /// Each limit, with the x at which it holds if that is not everywhere.
    pub targets: Vec<(f64, Option<f64>)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Spacing {
    /// Names, each of which must be readable.
    Categories,
    /// Categories in a known order, so that labels may be skipped.
    Sequence,
    /// Numbers that the experiment chose.
    Settings,
    #[default]
    Measured,
}

#[derive(Default)]
pub(super) struct Chart {
    pub kind: Kind,
    pub title: String,
    /// Whether all its values come from simulation, which every title must say.
    pub is_simulated: bool,
    pub x: Dimension,
    pub spacing: Spacing,
    pub y: Vec<Dimension>,
    pub overlays_metrics: bool,
    /// By panel, then by series, then along the line.
    pub marks: Vec<Mark>,
    /// The series before filtering and renaming, each with its final name. It decides their styles.
    pub series: Vec<(String, String)>,
    /// For each of `series`, a name that it shares with the others of its colour. Empty if each has
    /// its own.
    pub families: Vec<String>,
    /// What the labels of the marks are, if they do not say it themselves.
    pub labelled_by: Option<String>,
    /// The series whose colour has a meaning.
    pub colours: BTreeMap<String, Colour>,
    /// The faults of each panel, and what followed them.
    pub events: BTreeMap<String, (Vec<Span>, Vec<Moment>)>,
    /// Each axis of the matrix on which the marks differ, with its value by [`Mark::row`].
    pub settings: Vec<(String, BTreeMap<usize, String>)>,
    /// They stand below the legend.
    pub remarks: Vec<String>,
    /// The sentences of the caption.
    pub notes: Vec<String>,
    pub warnings: Vec<String>,
}

pub(super) const REAL: &str = "real processes";

pub(super) const CSV_HEADER: &str = "panel,series,point,x_column,x_unit,x,x_low,x_high,\
                                     y_column,y_unit,y,y_low,y_high,predicted,trials,note";

impl Chart {
    /// Whether its series are dense curves, which have bands instead of markers and whiskers.
    pub fn is_dense(&self) -> bool {
        matches!(self.kind, Kind::Cdf | Kind::Timeline)
    }

    /// A title with its note on simulation. An empty one stays empty.
    pub fn titled(&self, title: &str) -> String {
        const NOTE: &str = " (simulated)";
        match self.is_simulated && !title.is_empty() {
            true => format!("{}{NOTE}", title.trim_end_matches(NOTE)),
            false => title.into(),
        }
    }

    /// Whether each metric has one value throughout, so that the figure shows nothing.
    pub fn is_flat(&self) -> bool {
        let drawn = self.marks.iter().filter(|it| it.y.is_some());
        grouped(drawn, |it| it.metric).iter().all(|marks| {
            let is_same = |it: &&Mark| {
                let [own, first] = [*it, marks[0]].map(|it| {
                    let x = it.x.filter(|_| self.kind == Kind::Tradeoff);
                    [it.y, x].map(|it| it.map(|it| it.value))
                });
                own == first && it.predicted.is_none_or(|it| Some(it) == own[0])
            };
            // Among values of 0, a whisker is the finding.
            let has_outlier =
                |it: &&Mark| it.y.is_some_and(|y| y.value == 0.0 && y.extent()[2] > 0.0);
            marks.iter().all(is_same) && !marks.iter().any(has_outlier)
        })
    }

    /// The plotted numbers, and then the settings that differ between them.
    pub fn csv(&self) -> Vec<u8> {
        let number = |it: Option<f64>| it.map(digits).unwrap_or_default();
        let axis = |of: &Dimension, at: Option<Reading>| {
            let (low, high) = at.and_then(|it| it.whisker).unzip();
            let names = [of.header.name.clone(), of.header.unit.shown()];
            Vec::from_iter(names.into_iter().chain([at.map(|it| it.value), low, high].map(number)))
        };
        let rows = self.marks.iter().map(|it| {
            let (x, y) = (axis(&self.x, it.x), axis(&self.y[it.metric], it.y));
            let (x, y) = if self.kind == Kind::Cdf { (y, x) } else { (x, y) };
            let flags = [it.is_real.then_some(REAL), it.is_disturbed.then_some("disturbed")];
            let notes = it.caveats().chain(flags.into_iter().flatten());
            let names = vec![it.panel.clone(), it.series.clone(), it.point.clone()];
            let notes = Vec::from_iter(notes).join(", ");
            let settings = self.settings.iter().map(|of| of.1[&it.row].clone()).collect();
            let rest = vec![number(it.predicted), it.trials.to_string(), notes];
            [names, x, y, rest, settings].concat()
        });
        let header = CSV_HEADER.split(',').chain(self.settings.iter().map(|it| it.0.as_str()));
        encode([header.map(String::from).collect()].into_iter().chain(rows))
    }
}
