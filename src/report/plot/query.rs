//! Resolves the names of a description, and decides which settings separate the series.
//!
//! Different cells are never pooled: a setting that varies and has no other place splits the
//! series.

use super::filter::Filter;
use super::{Description, Kind, PlotError};
use crate::collect::{distinct, grouped};
use crate::metric::Metric;
use crate::record::MeasureKind;
use crate::tidy::{Column, Grain, Record, Role, Setting, Settings, Source, seconds};
use serde_json::{Value, json};

/// In `by`, it stands for the metrics of `y`.
pub(super) const METRIC: &str = "metric";
/// In `by` of a timeline, it stands for the nodes.
const NODE: &str = "node";

pub(super) enum X<'a> {
    /// A row for each cell.
    Cells,
    Setting(&'a Setting),
    Metric(Column),
    /// The key of the grain.
    Key,
}

pub(super) struct Query<'a> {
    pub kind: Kind,
    pub grain: Grain,
    pub x: X<'a>,
    pub y: Vec<Column>,
    pub overlays_metrics: bool,
    pub by_node: bool,
    pub by: Vec<&'a Setting>,
    /// How many of `by` the description names. The others had no place.
    pub asked_by: usize,
    pub panels: Vec<&'a Setting>,
    /// The settings that change from point to point of a series.
    pub along: Vec<&'a Setting>,
    /// The trials that pass the filters.
    pub rows: Vec<usize>,
    /// The filters on the key of the grain.
    pub key_filters: Vec<Filter<'a>>,
    /// The filters on `second` of a distribution.
    pub window: Vec<Filter<'a>>,
    /// Whether each rate search has only the rate that it found.
    pub has_found_rates: bool,
}

/// The columns that a description may name.
pub(super) struct Columns<'a> {
    pub settings: &'a Settings,
    /// Empty before the run.
    pub sources: &'a [Source<'a>],
    pub records: &'a [Record<'a>],
}

impl<'a> Columns<'a> {
    pub fn metrics(&self, grain: Grain) -> Vec<String> {
        let all = self.sources.iter().flat_map(|it| grain.metrics(&it.run.trials));
        distinct(all.chain(grain.metrics(&[])).map(|it| it.header.name))
    }

    /// `others` are the further names that this field allows.
    fn setting(
        &self,
        field: &'static str,
        name: &str,
        others: impl FnOnce() -> Vec<String>,
    ) -> Result<&'a Setting, PlotError> {
        let message = match &self.settings.matching(name)[..] {
            [one] => return Ok(one),
            [] => {
                let others = others();
                let all = self.settings.0.iter().map(|it| &it.name).chain(&others);
                let all = Vec::from_iter(all.map(String::as_str));
                match self.known(Grain::Trial, name) {
                    Some(_) => {
                        format!("`{name}` is a metric; allowed: the settings {}", all.join(", "))
                    }
                    None => quorate_schema::unknown("column", name, &all),
                }
            }
            several => {
                let names = Vec::from_iter(several.iter().map(|it| it.name.as_str()));
                format!("`{name}` is ambiguous; allowed: {}", names.join(", "))
            }
        };
        Err(PlotError::unsuited(field, message))
    }

    /// Any name is valid for a counter, so some trial must list it.
    fn known(&self, grain: Grain, name: &str) -> Option<Column> {
        let metric = grain.metric(if name == "throughput" { "rate" } else { name })?;
        let mut trials = self.sources.iter().flat_map(|it| &it.run.trials);
        let is_unlisted =
            metric.metric.as_ref().is_some_and(|of| trials.all(|it| of.is_unlisted(it)));
        (self.sources.is_empty() || !is_unlisted).then_some(metric)
    }

    fn metric(&self, grain: Grain, name: &str) -> Result<Column, PlotError> {
        self.known(grain, name).ok_or_else(|| {
            let all = self.metrics(grain);
            let all = Vec::from_iter(all.iter().map(String::as_str));
            let general = Metric::parse(name).err().filter(|_| all.is_empty());
            let listing = || quorate_schema::unknown("column", name, &all);
            PlotError::invalid("y", general.unwrap_or_else(listing))
        })
    }

    fn x(&self, it: &Description) -> Result<(Grain, X<'a>), PlotError> {
        let seconds = Grain::Seconds(it.bin_s.unwrap_or(1));
        let keyed = [seconds, Grain::Node, Grain::NodeRank, Grain::Visibility];
        let name = match (it.kind, it.x.as_deref()) {
            (Some(Kind::Cdf), x) if x.is_none() || it.y.is_empty() => {
                return Ok((Grain::Cdf, X::Key));
            }
            (Some(Kind::Tail), None | Some("percentile")) => return Ok((Grain::Tail, X::Key)),
            (Some(Kind::Timeline), None | Some("second")) => return Ok((seconds, X::Key)),
            (Some(Kind::Cdf | Kind::Tail | Kind::Timeline | Kind::Ledger), Some(name)) => {
                let message = format!("found `{name}`, but this kind has its own x; allowed: none");
                return Err(PlotError::invalid("x", message));
            }
            (_, None) => return Ok((Grain::Trial, X::Cells)),
            (_, Some(name)) => name,
        };
        if let Some(grain) = keyed.into_iter().find(|it| it.key().name == name) {
            return Ok((grain, X::Key));
        }
        let others = || [keyed.map(|it| it.key().name).into(), self.metrics(Grain::Trial)].concat();
        match self.known(Grain::Trial, name).filter(|_| self.settings.get(name).is_none()) {
            Some(metric) => Ok((Grain::Trial, X::Metric(metric))),
            None => Ok((Grain::Trial, X::Setting(self.setting("x", name, others)?))),
        }
    }

    fn y(&self, it: &Description, grain: Grain) -> Result<Vec<Column>, PlotError> {
        let usual = match grain {
            _ if !it.y.is_empty() => {
                return distinct(it.y.iter()).iter().map(|name| self.metric(grain, name)).collect();
            }
            Grain::Trial if it.kind == Some(Kind::Ledger) => return Ok(Vec::new()),
            Grain::Trial => {
                let all = Some(self.metrics(grain).join(", ")).filter(|it| !it.is_empty());
                let allowed = all.unwrap_or_else(|| "a metric, such as `read.p99`".into());
                return Err(PlotError::invalid("y", format!("missing; allowed: {allowed}")));
            }
            Grain::Cdf => it.x.as_deref().unwrap_or("all"),
            Grain::Tail => "all",
            Grain::Node | Grain::NodeRank | Grain::Seconds(_) => "rate",
            Grain::Visibility => "fresh",
        };
        Ok(vec![self.metric(grain, usual)?])
    }

    fn filtered(&self, filters: Vec<Filter<'_>>) -> Result<Vec<usize>, PlotError> {
        let mut rows = Vec::from_iter(0..self.settings.0.first().map_or(0, |it| it.levels.len()));
        let resolved =
            filters.into_iter().map(|it| Ok((self.setting("where", it.column, Vec::new)?, it)));
        for own in grouped(resolved.collect::<Result<Vec<_>, PlotError>>()?, |it| it.0.name.clone())
        {
            let (column, filters) = (own[0].0, Vec::from_iter(own.into_iter().map(|it| it.1)));
            let before = rows.clone();
            rows.retain(|row| Filter::all_pass(&filters, column.at(*row), &column.unit));
            let is_idle =
                |it: &&Filter<'_>| !rows.iter().any(|row| it.passes(column.at(*row), &column.unit));
            if let Some(idle) = filters.iter().rfind(is_idle) {
                let values = before.iter().filter_map(|row| Some(&column.at(*row)?.text));
                let values = distinct(values.map(|it| format!("`{it}`"))).join(", ");
                let message =
                    format!("`{}` leaves no trial; `{}` has {values}", idle.text, column.name);
                return Err(PlotError::unsuited("where", message));
            }
        }
        Ok(rows)
    }

    pub fn resolve(&self, it: &'a Description) -> Result<Query<'a>, PlotError> {
        it.validate()?;
        let (grain, x) = self.x(it)?;
        let (kind, mut y) = (kind(it, grain, &x)?, self.y(it, grain)?);
        let by_node = matches!(grain, Grain::Seconds(_)) && it.by.iter().any(|it| it == NODE);
        if let Some(other) = y.iter().find(|it| by_node && !seconds::is_of_nodes(&it.header.name)) {
            let allowed = "allowed by node: `rate`, or a latency such as `all.p99`";
            return Err(PlotError::invalid(
                "y",
                format!("found `{}`; {allowed}", other.header.name),
            ));
        }
        // That of a node is no total.
        for rate in y.iter_mut().filter(|it| by_node && it.header.unit == *Metric::rate().unit()) {
            rate.header = Column::of(Metric::rate()).header;
        }
        let settings = |field, names: &[String]| -> Result<Vec<_>, PlotError> {
            let is_setting =
                |it: &&String| *it != METRIC && !(by_node && field == "by" && *it == NODE);
            let names = distinct(names.iter().filter(is_setting)).into_iter();
            names.map(|name| self.setting(field, name, || vec![METRIC.into()])).collect()
        };
        let filters = it.filters.iter().map(|it| Filter::parse(it));
        let filters = filters.collect::<Result<Vec<_>, _>>()?.into_iter();
        let (key_filters, filters): (_, Vec<_>) =
            filters.partition(|it| it.column == grain.key().name);
        let is_of_time = |it: &Filter<'_>| it.column == Grain::Seconds(1).key().name;
        let (window, filters): (_, Vec<_>) = filters
            .into_iter()
            .partition(|it| matches!(grain, Grain::Cdf | Grain::Tail) && is_of_time(it));
        let names = it.x.iter().chain(&it.by).chain(&it.panels).map(String::as_str);
        let mut named = names
            .chain(filters.iter().map(|it| it.column))
            .flat_map(|it| self.settings.matching(it));
        let has_all_rates =
            matches!(x, X::Metric(_)) || named.any(|it| it.axis == "load" || it.name == "trial");
        let mut query = Query {
            kind,
            grain,
            x,
            y,
            overlays_metrics: it.by.iter().any(|it| it == METRIC),
            by: settings("by", &it.by)?,
            asked_by: 0,
            panels: settings("panels", &it.panels)?,
            along: Vec::new(),
            rows: self.filtered(filters)?,
            key_filters,
            window,
            by_node,
            has_found_rates: !has_all_rates && self.sources.iter().any(|it| it.run.info.searched),
        };
        if query.has_found_rates {
            // The throughput at the rate that a search found is known only within its bounds.
            let capacity = Metric::capacity();
            let has_capacity =
                |it: &Source<'_>| it.run.trials.iter().any(|trial| capacity.is_recorded(trial));
            for column in query.y.iter_mut().filter(|_| self.sources.iter().all(has_capacity)) {
                if column.metric == Some(Metric::rate()) {
                    *column = Column::of(capacity.clone());
                }
            }
            query.rows.retain(|row| !self.records[*row].is_probe);
            if query.rows.is_empty() {
                let message = "it leaves no trial at a rate that a search found";
                return Err(PlotError::unsuited("where", message));
            }
        }
        query.separate(self);
        Ok(query)
    }
}

fn kind(it: &Description, grain: Grain, x: &X<'_>) -> Result<Kind, PlotError> {
    let kind = match (it.kind, grain, x) {
        (None | Some(Kind::Line), Grain::Seconds(_), _) => Kind::Timeline,
        (Some(kind), ..) => kind,
        (_, Grain::Node | Grain::NodeRank, _) => Kind::Bars,
        (_, _, X::Cells | X::Setting(Setting { is_numeric: false, .. })) => Kind::Points,
        _ => Kind::Line,
    };
    let is_metric = matches!(x, X::Metric(_));
    let is_measured = is_metric || grain == Grain::Visibility;
    let (field, message) = match kind {
        Kind::Tradeoff if !is_metric || it.y.len() != 1 => {
            ("kind", "`tradeoff` needs one metric for x and one for y")
        }
        Kind::Bars if is_measured => ("x", "bars cannot stand on a metric; allowed: a setting"),
        Kind::Ledger if !it.y.is_empty() || !it.by.is_empty() => {
            ("kind", "`ledger` has its own y and series; allowed: `panels` and `where`")
        }
        _ if it.bin_s.is_some() && !matches!(grain, Grain::Seconds(_)) => {
            ("bin_s", "this figure has no intervals; allowed: with the kind `timeline`")
        }
        _ => return Ok(kind),
    };
    Err(PlotError::invalid(field, message))
}

impl<'a> Query<'a> {
    pub fn placed(&self) -> Vec<&'a Setting> {
        [&self.panels[..], &self.by, &self.along].concat()
    }

    /// Refuses a metric that takes a value of `measure` which this experiment lacks.
    pub fn check_measured(&self, spec: &Value) -> Result<(), PlotError> {
        let asked = quorate_schema::json::from_value::<Vec<MeasureKind>>(&spec["measure"])
            .unwrap_or_default();
        let x = if let X::Metric(x) = &self.x { Some(("x", x)) } else { None };
        for (field, metric) in x.into_iter().chain(self.y.iter().map(|it| ("y", it))) {
            let needed = match &metric.metric {
                Some(figure) => figure.recorded_by(),
                None => (self.grain == Grain::Visibility).then_some(MeasureKind::Prediction),
            };
            let Some(needed) = needed else { continue };
            if !asked
                .iter()
                .any(|it| *it == needed || needed == MeasureKind::Staleness && it.judges_reads())
            {
                let (name, needed) = (&metric.header.name, json!(needed));
                let needed = needed.as_str().unwrap_or_default();
                let message =
                    format!("`{name}` is not measured; allowed: with `measure: [{needed}]`");
                return Err(PlotError::unsuited(field, message));
            }
        }
        Ok(())
    }

    /// Gives every setting that varies a place.
    fn separate(&mut self, &Columns { settings, sources, records }: &Columns<'a>) {
        let has_found_rates = self.has_found_rates;
        self.asked_by = self.by.len();
        let splits = |known: &[&Setting], it: &Setting, rows: &[usize]| {
            let mut rows = rows.to_vec();
            if has_found_rates && it.axis == "load" {
                // The rate that a search found is a result, and no setting.
                rows.retain(|row| !sources[records[*row].source].run.info.searched);
            }
            Setting::count(&[known, &[it]].concat(), &rows) > Setting::count(known, &rows)
        };
        let along = match self.x {
            X::Setting(setting) => Some(setting),
            X::Metric(_) => {
                let is_free = |it: &&Setting| splits(&self.placed(), it, &self.rows);
                let swept = || sweeps(settings, &self.rows).into_iter().find(is_free);
                settings.get("load").filter(is_free).or_else(swept)
            }
            X::Cells | X::Key => None,
        };
        let mut rows = self.rows.clone();
        rows.retain(|row| along.is_none_or(|it| it.at(*row).is_some()));
        let is_related = |it: &&Setting| along.is_some_and(|along| along.axis == it.axis);
        // A series joins neither unlike runs nor two strategies, even if they share no x.
        let runs = match sources.windows(2).all(|it| it[0].is_like(&it[1])) {
            true => settings.between_runs(&rows),
            false => Vec::from_iter(settings.get("run")),
        };
        let spans_runs = along.is_some_and(|it| it.role == Role::Detail || it.name == "run");
        let is_swept = along.is_some_and(|it| it.is_numeric || matches!(self.x, X::Metric(_)));
        let words =
            settings.0.iter().filter(|it| is_swept && it.role == Role::Piece && !it.is_numeric);
        for it in runs
            .into_iter()
            .filter(|it| !spans_runs && !is_related(it))
            .chain(words.filter(is_related))
        {
            if splits(&self.placed(), it, &rows) {
                self.by.push(it);
            }
        }
        self.along.extend(along);
        let is_begun = |it: &Setting| self.placed().iter().any(|placed| placed.axis == it.axis);
        let is_part = |it: &&Setting| matches!(it.role, Role::Piece | Role::Detail) && is_begun(it);
        let parts = Vec::from_iter(settings.0.iter().filter(is_part));
        for it in parts.into_iter().chain(settings.axes()) {
            if splits(&self.placed(), it, &rows) {
                if matches!(self.x, X::Cells) { &mut self.along } else { &mut self.by }.push(it);
            }
        }
        if matches!(self.x, X::Cells) && self.placed().is_empty() {
            // A single cell needs a name, too.
            let store = settings.axes().find(|it| it.name == crate::record::TARGET_LABEL);
            self.along.extend(store.or(settings.get("quorum")));
        }
    }
}

/// The numeric settings that these trials sweep, the longest sweep first.
pub(super) fn sweeps<'a>(settings: &'a Settings, rows: &[usize]) -> Vec<&'a Setting> {
    let length = |it: &Setting| {
        let is_word =
            |of: &&Setting| of.axis == it.axis && of.role == Role::Piece && !of.is_numeric;
        let words = Vec::from_iter(settings.0.iter().filter(is_word));
        let lines = grouped(rows.iter().copied(), |row| Setting::key(&words, *row));
        let longest = lines.iter().map(|line| Setting::count(&[it], line)).max().unwrap_or(0);
        // Strategies with two settings each are a list of choices.
        if longest > lines.len().min(2) { longest } else { 0 }
    };
    let mut all = Vec::from_iter(settings.0.iter().filter(|it| {
        // Other stores bring their own N.
        let follows_store = it.name == "n" && settings.get(crate::record::TARGET_LABEL).is_some();
        it.is_numeric
            && matches!(it.role, Role::Axis | Role::Piece)
            && !follows_store
            && rows.iter().all(|row| it.at(*row).is_some())
            && length(it) > 0
    }));
    all.sort_by_cached_key(|it| std::cmp::Reverse(length(it)));
    all
}
