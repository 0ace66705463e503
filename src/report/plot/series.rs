//! Turns marks into the lines, markers and bars of a panel, and names them in the legend.

use super::chart::{Chart, Dimension, Mark, REAL, Spacing};
use super::figure::{Entry, Sample};
use super::hatch::Fill;
use super::labels::Label;
use super::panel::{Bar, DataPoint, Panel, Series};
use super::style::{self, LineStyle};
use super::{Kind, palette};
use crate::collect::{distinct, grouped};
use crate::number;
use crate::tidy::TAIL_TICKS;
use crate::words::list;
use std::collections::HashMap;

const LINE: f64 = 1.7;
/// How much of its place a category fills.
const FILLED: f64 = 0.84;
/// The pixels across that a panel needs for each point, or their labels would hide the curves.
const PER_LABEL: f64 = 30.0;
const NO_BAR: &str = "n/a";

/// The points that have a label.
#[derive(Clone, Copy, PartialEq)]
enum Labelled {
    All,
    /// The first and the last of each line.
    Ends,
    None,
}

impl Labelled {
    /// As many as a panel of this width has room for.
    fn fitting(chart: &Chart, room: f64) -> Self {
        let labelled = chart.marks.iter().filter(|it| it.y.is_some() && it.label.is_some());
        let panel = |it: &&Mark| (it.panel.clone(), (!chart.overlays_metrics).then_some(it.metric));
        let panels = grouped(labelled, panel);
        let fits = |each: usize| {
            panels.iter().all(|marks| {
                let lines = grouped(marks, |it| it.series.clone());
                lines.iter().map(|it| it.len().min(each)).sum::<usize>() as f64 * PER_LABEL <= room
            })
        };
        match chart.kind {
            _ if panels.is_empty() => Self::None,
            _ if fits(usize::MAX) => Self::All,
            Kind::Line if fits(2) => Self::Ends,
            _ => Self::None,
        }
    }
}

pub(super) struct Painter<'a> {
    chart: &'a Chart,
    /// The series that have marks, in the order of the legend.
    series: Vec<&'a str>,
    /// Empty if x is a number.
    pub categories: Vec<&'a str>,
    pub has_rows: bool,
    labelled: Labelled,
    /// Crosses on most points would hide them and single out none, so the legend counts them.
    has_crosses: bool,
    places: HashMap<&'a str, usize>,
    styles: HashMap<&'a str, LineStyle>,
}

impl<'a> Painter<'a> {
    /// `room` is the width of a panel.
    pub fn new(chart: &'a Chart, room: f64) -> Self {
        let names = || chart.series.iter().map(|it| it.1.as_str());
        let plain = Vec::from_iter(chart.series.iter().map(|it| it.0.clone()));
        let styles = palette::by_family(&plain, &chart.families);
        let order = HashMap::<_, _>::from_iter(names().zip(0_usize..));
        let series = grouped(chart.marks.iter().map(|it| it.series.as_str()), |it| *it);
        let mut series = Vec::from_iter(series.iter().map(|it| it[0]));
        series.sort_by_key(|it| order.get(it));
        let has_categories = matches!(chart.spacing, Spacing::Categories | Spacing::Sequence);
        let mut alike =
            grouped(chart.marks.iter().filter(|_| has_categories), |it| it.point.clone());
        alike.sort_by(|a, b| a[0].rank.cmp(&b[0].rank));
        let categories = Vec::from_iter(alike.iter().map(|it| it[0].point.as_str()));
        let (places, styles) =
            (categories.iter().copied().zip(0..).collect(), names().zip(styles).collect());
        let drawn = || chart.marks.iter().filter(|it| it.y.is_some());
        let labelled = Labelled::fitting(chart, room);
        let has_crosses = 2 * drawn().filter(|it| it.is_disturbed).count() <= drawn().count();
        Self { chart, series, categories, has_rows: false, labelled, has_crosses, places, styles }
    }

    fn has_bars(&self) -> bool {
        matches!(self.chart.kind, Kind::Bars | Kind::Ledger)
    }

    /// How many marks stand side by side in a category.
    pub fn slots(&self) -> usize {
        if matches!(self.chart.kind, Kind::Bars | Kind::Points) { self.series.len() } else { 1 }
    }

    fn style(&self, name: &str) -> LineStyle {
        let style = self.styles.get(name).copied().unwrap_or(style::line(0));
        self.chart.colours.get(name).map_or(style, |&colour| LineStyle { colour, ..style })
    }

    /// Where a mark stands on the key axis.
    fn key(&self, mark: &Mark) -> Option<f64> {
        let Some(place) = self.places.get(mark.point.as_str()) else { return Some(mark.x?.value) };
        Some(self.middle(*place, self.series.iter().position(|it| *it == mark.series)?))
    }

    fn middle(&self, category: usize, series: usize) -> f64 {
        let slot = series % self.slots();
        category as f64 + FILLED * ((slot as f64 + 0.5) / self.slots() as f64 - 0.5)
    }

    /// The edges of the bar at this key.
    fn edges(&self, key: f64) -> (f64, f64) {
        let half = FILLED / self.slots() as f64 / 2.0;
        (key - half, key + half)
    }

    fn fill(&self, style: LineStyle) -> Fill {
        if self.slots() > 1 { Fill::hatched(style) } else { Fill::plain(style.colour) }
    }

    /// Tells a bar of zero from a missing one, also where its cell has no trial.
    fn label_bars(&self, panel: &mut Panel, marks: &[&Mark], metrics: &[usize]) {
        let marks = marks.iter().filter(|it| it.y.is_some());
        let marks = HashMap::<_, _>::from_iter(marks.map(|it| ((&*it.series, &*it.point), *it)));
        for (slot, series) in self.series.iter().enumerate() {
            if !self
                .chart
                .marks
                .iter()
                .any(|it| it.series == *series && metrics.contains(&it.metric))
            {
                continue;
            }
            for (place, category) in self.categories.iter().enumerate() {
                let key = self.middle(place, slot);
                match (marks.get(&(*series, *category)), self.has_rows) {
                    (mark, true) => {
                        panel.values.push((key, mark.map_or(NO_BAR, |it| &it.shown).into()))
                    }
                    (None, _) => panel.stubs.push((self.edges(key), NO_BAR)),
                    (Some(Mark { y: Some(y), .. }), _) if y.value == 0.0 => {
                        panel.stubs.push((self.edges(key), "0"))
                    }
                    _ => {}
                }
            }
        }
    }

    fn point(&self, mark: &Mark) -> Option<DataPoint> {
        let (x, y) = (self.key(mark)?, mark.y?);
        let is_marked = self.chart.kind != Kind::Tail || TAIL_TICKS.contains(&x);
        let is_shown = |it: &(f64, f64)| is_marked && it.0 < it.1;
        Some(DataPoint {
            spread: y.whisker.filter(is_shown),
            x_spread: mark.x.and_then(|it| it.whisker).filter(is_shown),
            marker: is_marked && !self.chart.is_dense() && !self.has_bars(),
            hollow: mark.caveats().next().is_some(),
            boxed: mark.is_real,
            disturbed: mark.is_disturbed && self.has_crosses,
            ..DataPoint::at(x, y.value)
        })
    }

    pub fn paint(&self, panel: &mut Panel, marks: Vec<&Mark>, metrics: &[usize]) {
        let kind = self.chart.kind;
        panel.groups_rows = self.has_rows && self.slots() > 1;
        if kind == Kind::Bars {
            self.label_bars(panel, &marks, metrics);
        } else if self.has_rows && kind == Kind::Points {
            let shown = |it: &Mark| it.y.map_or(number::NONE.into(), |_| it.shown.clone());
            panel.values = marks.iter().filter_map(|it| Some((self.key(it)?, shown(it)))).collect();
        }
        // Without series, each category has the style that it has as a series of other figures.
        let by_category =
            self.series == [""] && self.chart.spacing == Spacing::Categories && kind != Kind::Line;
        let name = |it: &Mark| if by_category { it.point.clone() } else { it.series.clone() };
        let mut lines = grouped(marks, |it| (name(it), it.metric));
        lines.sort_by_key(|line| self.series.iter().position(|it| *it == line[0].series));
        for line in lines {
            let style = self.style(&name(line[0]));
            panel.labels.extend(self.labels(&line, style));
            match self.has_bars() {
                true => self.bars(panel, &line, style),
                false => self.line(panel, &line, style),
            }
            let predicted = line.iter().filter_map(|it| {
                Some(DataPoint { marker: true, ..DataPoint::at(self.key(it)?, it.predicted?) })
            });
            let width = if kind == Kind::Line { 1.4 } else { 0.0 };
            panel
                .series
                .push(Series { expected: true, ..Series::new(style, predicted.collect(), width) });
        }
        panel.series.retain(|it| !it.points.is_empty());
    }

    fn labels(&self, line: &[&Mark], LineStyle { colour, .. }: LineStyle) -> Vec<Label> {
        let label = |it: &&Mark| {
            Some(Label { at: (it.x?.value, it.y?.value), text: it.label.clone()?, colour })
        };
        let mut all = Vec::from_iter(line.iter().filter_map(label));
        match self.labelled {
            Labelled::Ends if all.len() > 2 => drop(all.drain(1..all.len() - 1)),
            Labelled::None => all.clear(),
            _ => {}
        }
        all
    }

    fn line(&self, panel: &mut Panel, marks: &[&Mark], style: LineStyle) {
        let width = if self.chart.kind == Kind::Points { 0.0 } else { LINE };
        let (apart, joined): (Vec<&Mark>, Vec<&Mark>) = marks.iter().partition(|it| it.is_off_line);
        let points = |marks: &[&Mark]| Vec::from_iter(marks.iter().filter_map(|it| self.point(it)));
        for part in joined.split(|it| it.y.is_none()) {
            let mut series = Series::new(style, points(part), width);
            match &mut series.points[..] {
                // A single point makes no line.
                [only] => only.marker = true,
                _ => series.banded = self.chart.is_dense(),
            }
            panel.series.push(series);
        }
        panel.series.push(Series::new(style, points(&apart), 0.0));
    }

    fn bars(&self, panel: &mut Panel, marks: &[&Mark], style: LineStyle) {
        let points = Vec::from_iter(marks.iter().filter_map(|it| self.point(it)));
        for point in &points {
            let x = self.edges(point.x);
            let below = || panel.bars.iter().rfind(|it| it.x == x).map_or(0.0, |it| it.y.1);
            let base = if self.chart.kind == Kind::Ledger { below() } else { 0.0 };
            panel.bars.push(Bar { x, y: (base, base + point.y), fill: self.fill(style) });
        }
        // The whiskers, and a marker where the trials call for one.
        let tips =
            points.into_iter().map(|it| DataPoint { marker: it.hollow || it.disturbed, ..it });
        panel.series.push(Series::new(
            LineStyle { colour: style::INK, ..style::line(0) },
            tips.collect(),
            0.0,
        ));
    }

    pub fn legend(&self) -> Vec<Entry> {
        let chart = self.chart;
        let drawn = || chart.marks.iter().filter(|it| it.y.is_some());
        let entries = self.series.iter().map(|name| {
            let (style, mut label) = (self.style(name), name.to_string());
            let own = || drawn().filter(|it| it.series == *name);
            // A curve has no markers that could show these.
            let flags = [
                own().next().is_none().then_some("no data"),
                own().find_map(|it| it.hollow).filter(|_| chart.kind == Kind::Cdf),
                (chart.is_dense() && own().any(|it| it.is_disturbed)).then_some("disturbed"),
            ];
            label.extend(flags.into_iter().flatten().map(|it| format!(" ({it})")));
            let sample = match chart.kind {
                Kind::Bars | Kind::Ledger => Sample::Area(self.fill(style)),
                Kind::Cdf | Kind::Timeline => Sample::Plain(style, LINE),
                _ if chart.kind == Kind::Points || !has_line(own()) => Sample::Marker(style),
                _ => Sample::Line(style),
            };
            (label, sample)
        });
        let mut entries = Vec::from_iter(entries.filter(|it| !it.0.is_empty()));
        if drawn().any(|it| it.predicted.is_some()) {
            entries.push(("predicted".into(), Sample::Expected));
        }
        entries.extend(targets(chart).into_iter().map(|it| (it, Sample::Limit)));
        if !chart.is_dense() {
            entries.extend(self.keys());
        }
        entries.extend(chart.remarks.iter().map(|it| (it.clone(), Sample::None)));
        entries
    }

    /// What the forms of markers and their labels mean.
    fn keys(&self) -> impl Iterator<Item = Entry> {
        let drawn = || self.chart.marks.iter().filter(|it| it.y.is_some());
        let caveats = distinct(drawn().flat_map(Mark::caveats)).join(", or ");
        let (all, disturbed) = (drawn().count(), drawn().filter(|it| it.is_disturbed).count());
        let labels = self.chart.labelled_by.as_ref().filter(|_| self.labelled != Labelled::None);
        let keys = [
            drawn()
                .any(|it| it.is_real)
                .then(|| (format!("{REAL} (others: simulated)"), Sample::Boxed)),
            (!caveats.is_empty()).then_some((caveats, Sample::Hollow)),
            labels.map(|it| (format!("Labels: {it}."), Sample::None)),
            (disturbed > 0).then(|| match self.has_crosses {
                true => ("disturbed trials".into(), Sample::Crossed),
                false => {
                    (format!("Values with disturbed trials: {disturbed} of {all}."), Sample::None)
                }
            }),
        ];
        keys.into_iter().flatten()
    }
}

/// Whether some panel joins two of the marks of a series.
fn has_line<'a>(marks: impl Iterator<Item = &'a Mark>) -> bool {
    let joined = marks.filter(|it| !it.is_off_line);
    grouped(joined, |it| (it.panel.clone(), it.metric)).iter().any(|it| it.len() > 1)
}

/// One entry, unless the targets of one panel must be told apart.
fn targets(chart: &Chart) -> Vec<String> {
    let all = chart.y.iter().chain([&chart.x]).flat_map(|of| {
        of.targets.iter().map(move |(value, at)| {
            let value = format!("{} {}", number::significant(*value), of.header.unit.shown());
            let at = at.map(|it| format!(" at {}", number::percentile(it))).unwrap_or_default();
            (value.trim().to_string(), format!("{}{at}", of.header.title))
        })
    });
    let values = grouped(all, |it| it.0.clone());
    let is_single = |it: &Dimension| it.targets.len() <= 1;
    let has_one_each =
        !chart.overlays_metrics && chart.x.targets.is_empty() && chart.y.iter().all(is_single);
    if values.len() > 1 && has_one_each {
        return vec!["target".into()];
    }
    let entry = |it: &Vec<(String, String)>| match values.len() {
        1 => format!("target ({})", it[0].0),
        _ => format!("target for {} ({})", list(distinct(it.iter().map(|it| &it.1))), it[0].0),
    };
    values.iter().map(entry).collect()
}
