//! The descriptions of the figures that every run gets.

use super::marks::is_drawn;
use super::query::{METRIC, sweeps};
use super::{Description, Kind, Scale};
use crate::collect::{distinct, grouped};
use crate::metric::recorded::{DETECTION_TIME_S, MISTAKES_PER_PEER_HOUR};
use crate::metric::{self, Metric};
use crate::record::{BACKEND_LABEL, Run, Trial, deciding};
use crate::store::files::{self, file_name};
use crate::store::intervals;
use crate::summary::Summary;
use crate::tidy::cells::{self, Names};
use crate::tidy::choices::same_choice;
use crate::tidy::seconds::OFFERED;
use crate::tidy::{Role, Setting, Table};
use crate::verdict::Question;
use crate::verdict::capacity::offered;
use crate::words::sentence_case;

/// The most figures of one kind.
const MOST: usize = 12;

/// A figure for `plots/`.
pub(super) struct Wanted {
    pub description: Description,
    /// False if it gets only its files.
    pub on_page: bool,
}

struct Defaults<'a> {
    table: &'a Table<'a>,
    run: &'a Run,
    rows: Vec<usize>,
    /// The axes that vary and describe a load, as opposed to a choice.
    loads: Vec<&'a Setting>,
    has_choices: bool,
}

/// The figures that may answer the question, the best first, and all others.
pub(super) fn of(table: &Table<'_>, summary: &Summary) -> (Vec<Description>, Vec<Wanted>) {
    let (run, rows) = (summary.run(), Vec::from_iter(0..table.records.len()));
    let first = &run.trials[0].cell;
    let is_load = |axis: &&Setting| {
        let mut changed = first.clone();
        changed.labels.entry(axis.name.clone()).or_default().push('*');
        let is_choice = !same_choice(&changed, first) || axis.name.ends_with("replication.n");
        !is_choice && axis.name != crate::record::TWIN_LABEL && Setting::count(&[axis], &rows) > 1
    };
    let loads = table.settings.axes().filter(|it| is_load(it) && !is_searched(run, it)).collect();
    let has_choices = run.trials.iter().any(|it| !same_choice(&it.cell, first));
    let it = Defaults { table, run, rows, loads, has_choices };
    let kinds =
        [it.timeline(), it.by_load(), it.of_checks(), it.measures(), it.tails(), it.nodes()];
    let others = kinds.into_iter().flat_map(|all| all.into_iter().take(MOST));
    let others = others.map(|description| Wanted { description, on_page: true });
    (it.main(summary), others.chain(it.trial_timelines()).collect())
}

/// Whether a rate search chose its values.
fn is_searched(run: &Run, setting: &Setting) -> bool {
    run.info.searched && setting.axis == "load"
}

fn named<T: ToString>(name: &str, y: impl IntoIterator<Item = T>) -> Description {
    let y = y.into_iter().map(|it| it.to_string()).collect();
    Description { name: Some(file_name(name)), y, ..Description::default() }
}

fn names(settings: &[&Setting]) -> Vec<String> {
    settings.iter().map(|it| it.name.clone()).collect()
}

impl Defaults<'_> {
    fn name(&self, label: &str) -> String {
        self.run.trials[0].aliases.name(label)
    }

    fn has(&self, metric: &Metric) -> bool {
        self.run.trials.iter().any(|it| metric.value(it).is_some())
    }

    fn count(&self, name: &str, rows: &[usize]) -> usize {
        let levels = self.table.settings.get(name).into_iter();
        grouped(levels.flat_map(|it| rows.iter().filter_map(|row| it.at(*row))), |it| it.rank).len()
    }

    /// The loads other than these axes, if each is to hold several choices.
    fn loads_but(&self, axes: &[&str]) -> Vec<&Setting> {
        let loads = self.loads.iter().copied().filter(|_| self.has_choices);
        loads.filter(|it| !axes.contains(&it.name.as_str())).collect()
    }

    fn main(&self, summary: &Summary) -> Vec<Description> {
        let overview = summary.overview();
        let mut metrics = overview.metrics.clone();
        metrics.retain(|metric| {
            let mut estimates = overview.rows.iter().filter_map(|row| metric.estimate(&row.trials));
            *metric != Metric::overlap() && estimates.any(|it| is_drawn(&it))
        });
        // A count would only repeat its share.
        let names = Vec::from_iter(metrics.iter().map(|it| it.name().to_string()));
        metrics.retain(|it| !names.contains(&format!("{}_share", it.name())));
        // Of listed rates, only one has the capacity.
        metrics.retain(|it| *it != Metric::capacity() || self.run.info.searched);
        let mut all = Vec::new();
        if metrics.contains(&Metric::capacity()) {
            all.push(self.over_matrix(named("capacity", [Metric::capacity().name()])));
            all.push(self.latency_curve(&metrics));
        }
        if let Some(pair) = self.run.info.goal().and_then(|it| it.tradeoff()) {
            let kind = Some(Kind::Tradeoff);
            all.push(Description {
                kind,
                x: Some(pair[0].name().into()),
                ..named("tradeoff", [pair[1].name()])
            });
        }
        // A panel of equal values says no more than the table.
        let varies = |metric: &Metric| {
            let each = overview.rows.iter().map(|row| metric.estimate(&row.trials));
            distinct(each.map(|it| it.map(|it| it.range))).len() > 1
        };
        if metrics.iter().any(varies) {
            metrics.retain(varies);
        }
        all.push(self.over_matrix(named("metrics", metrics.iter().map(Metric::name))));
        all
    }

    /// The latencies that limit a capacity, or else the tails, at the rates that a search tried.
    fn latency_curve(&self, shown: &[Metric]) -> Description {
        let limited = self.run.info.stated_limits().into_iter().map(|it| it.metric);
        let mut y = distinct(limited.filter(|it| it.whole().timing().is_some()));
        if y.is_empty() {
            y.extend(shown.iter().filter(|it| matches!(it.percentile(), Some((_, 99.0)))).cloned());
        }
        let panels = names(&self.loads_but(&[]));
        Description {
            x: Some("offered_per_s".into()),
            filters: Vec::from_iter(
                self.saturating_rate().map(|it| format!("offered_per_s<={it}")),
            ),
            title: Some("Latency by offered rate".into()),
            // The rates crowd near a capacity, so they get the whole width.
            columns: panels.is_empty().then_some(1),
            panels,
            ..named("latency-curve", y.iter().map(Metric::name))
        }
    }

    /// The lowest rate by which every curve has had a saturated trial, if a higher one was tried.
    fn saturating_rate(&self) -> Option<f64> {
        let curve = |trial: &&Trial| {
            let cell = &trial.cell;
            (cell.workload.clone(), cell.labels.clone(), [cell.n, cell.r, cell.w])
        };
        let lowest = |trials: Vec<&Trial>| {
            let saturated = trials.into_iter().filter(|it| it.saturated);
            saturated.map(offered).fold(f64::INFINITY, f64::min)
        };
        let rate = grouped(&self.run.trials, curve).into_iter().map(lowest).fold(0.0, f64::max);
        self.run.trials.iter().any(|it| offered(it) > rate).then_some(rate)
    }

    /// Lines over the longest numeric sweep, or else a row for each choice.
    fn over_matrix(&self, plain: Description) -> Description {
        let is_given = |it: &&Setting| !is_searched(self.run, it);
        let mut swept = sweeps(&self.table.settings, &self.rows).into_iter().filter(is_given);
        let Some(x) = swept.find(|it| self.changes_alone(it)) else {
            let loads = self.loads_but(&[]);
            let by = if Setting::count(&loads, &self.rows) <= 6 { names(&loads) } else { vec![] };
            return Description { by, ..plain };
        };
        let loads = self.loads_but(&[&x.axis]);
        let axes = Vec::from_iter(self.table.settings.axes().filter(is_given));
        let is_crowded = Setting::count(&axes, &self.rows) > 6 * Setting::count(&[x], &self.rows);
        let fits = Setting::count(&loads, &self.rows) * plain.y.len() <= 2 * MOST;
        let panels = if is_crowded && fits { names(&loads) } else { vec![] };
        Description { x: Some(x.name.clone()), panels, ..plain }
    }

    /// Whether it changes somewhere while the rest of its axis' value stays the same. Otherwise, a
    /// line over it would claim the effect of the others.
    fn changes_alone(&self, x: &Setting) -> bool {
        let pieces = self.table.settings.0.iter().filter(|it| {
            let is_part = it.is_shared() || it.name == x.name || x.is_shared() && it.is_numeric;
            it.axis == x.axis && it.role == Role::Piece && !is_part
        });
        let others = Vec::from_iter(pieces);
        let lines = grouped(self.rows.iter().copied(), |row| Setting::key(&others, *row));
        x.role == Role::Axis || lines.iter().any(|rows| Setting::count(&[x], rows) > 1)
    }

    /// The trials of each workload, with its name and its acknowledged kinds of operation.
    fn workloads(&self) -> Vec<(&str, Vec<&str>, Vec<usize>)> {
        let name = |row: &usize| self.table.records[*row].trial.cell.workload.as_str();
        let all = grouped(self.rows.iter().copied(), name).into_iter();
        all.map(|rows| (name(&rows[0]), served_kinds(&self.table.trials(&rows)), rows)).collect()
    }

    fn by_load(&self) -> Vec<Description> {
        let mut all = Vec::new();
        let goal = self.run.info.goal_or_default();
        if goal.is_some_and(|it| it.metric == Metric::cpu())
            && self.count("offered_per_s", &self.rows) > 1
        {
            let (x, panels) = (Some("offered_per_s".into()), vec!["workload".into()]);
            all.push(Description { x, panels, ..named("cpu-by-rate", [Metric::cpu().name()]) });
        }
        for (workload, kinds, rows) in self.workloads() {
            let [open, closed] =
                ["offered_per_s", "outstanding"].map(|it| self.count(it, &rows) > 1);
            for (name, x, words, is_swept) in [
                ("throughput", "rate", "against throughput", open || closed),
                ("rate", "offered_per_s", "by offered rate", open),
            ] {
                let y =
                    kinds.iter().flat_map(|kind| ["p50", "p99"].map(|it| format!("{kind}.{it}")));
                all.extend(is_swept.then(|| Description {
                    x: Some(x.into()),
                    filters: vec![format!("workload={workload}")],
                    title: Some(format!("Latency {words}, {}", self.name(workload))),
                    ..named(&format!("latency-by-{name}-{workload}"), y)
                }));
            }
        }
        all
    }

    fn of_checks(&self) -> Vec<Description> {
        let mut backends = names(&self.loads);
        backends.retain(|it| it == BACKEND_LABEL);
        let mut all = vec![
            Description { kind: Some(Kind::Ledger), ..named("ledger", [""; 0]) },
            Description {
                x: Some("after_ms".into()),
                x_scale: Some(Scale::Log),
                panels: backends,
                title: Some("Write visibility".into()),
                ..named("visibility", ["fresh"])
            },
        ];
        let mistakes = Metric::from(MISTAKES_PER_PEER_HOUR);
        let errs = self.run.trials.iter().any(|it| mistakes.value(it) > Some(0.0));
        let asked = self.run.info.goal().and_then(|it| it.tradeoff());
        all.extend((errs && asked.is_none() && self.has_several_cells()).then(|| Description {
            kind: Some(Kind::Tradeoff),
            x: Some(mistakes.name().into()),
            ..named("detection-time-by-mistakes", [DETECTION_TIME_S.name])
        }));
        all
    }

    fn has_several_cells(&self) -> bool {
        self.table.records.iter().any(|it| it.cell > 0)
    }

    fn measures(&self) -> Vec<Description> {
        let all = self.run.trials.iter().flat_map(|it| &it.measures);
        let telling = all.filter(|it| it.value != 0.0 || it.expected.is_some());
        let measured = metric::measured(&Vec::from_iter(&self.run.trials));
        let added = measured.iter().filter(|it| it.is_added()).map(Metric::name);
        let names = distinct(telling.map(|it| it.name.as_str()).chain(added))
            .into_iter()
            .filter(|_| self.has_several_cells());
        let figure = |name: &str| {
            let mut plain = named(&format!("measure-{name}"), [name]);
            if let Some(metric) = Metric::find(name) {
                plain.filters = self.having(&metric);
                plain.title = plain.filters.first().map(|_| sentence_case(&metric.title()));
            }
            self.over_matrix(plain)
        };
        names.map(figure).collect()
    }

    /// Filters that leave out the values of a setting with which a metric does not exist, such as
    /// the strategies other than the one that reports it.
    fn having(&self, metric: &Metric) -> Vec<String> {
        let has = |row: &usize| metric.is_recorded(self.table.records[*row].trial);
        let rows = Vec::from_iter(self.rows.iter().copied().filter(has));
        let axes = self.table.settings.axes().filter(|it| !is_searched(self.run, it));
        let of_axis = |axis: &Setting| {
            let is_partial = Setting::count(&[axis], &rows) < Setting::count(&[axis], &self.rows);
            let filter = |row: &usize| Some(format!("{}={}", axis.name, axis.at(*row)?.text));
            let each: Option<Vec<String>> = rows.iter().map(filter).collect();
            each.filter(|_| is_partial)
        };
        distinct(axes.filter_map(of_axis).flatten())
    }

    fn tails(&self) -> Vec<Description> {
        let mut all = Vec::new();
        for (workload, kinds, _) in self.workloads() {
            all.extend(kinds.iter().map(|kind| {
                let capital = sentence_case(&kind.replace('_', "-"));
                Description {
                    kind: Some(Kind::Tail),
                    panels: names(&self.loads_but(&["workload"])),
                    filters: vec![format!("workload={workload}")],
                    title: Some(format!(
                        "{capital} latency by percentile, {}",
                        self.name(workload)
                    )),
                    ..named(&format!("latency-percentiles-{workload}-{kind}"), [kind])
                }
            }));
        }
        all
    }

    /// Only where some nodes lack a key can the load be uneven.
    fn nodes(&self) -> Vec<Description> {
        let is_partitioned = self.run.trials.iter().any(|it| it.by_node.len() > it.cell.n as usize);
        let (kind, x) = (Some(Kind::Line), Some("node_rank".into()));
        let title = Some("Requests per node".into());
        let figure = Description { kind, x, title, ..named("nodes", ["relative_load"]) };
        Vec::from_iter(is_partitioned.then_some(figure))
    }

    fn changes_over_time(&self, trial: &Trial) -> bool {
        let spec = &self.table.sources[0].spec;
        let listed = spec["matrix"]["workload"].as_array().into_iter().flatten();
        let has_stages = listed.chain([&spec["workload"]]).any(|it| it["later"].get(0).is_some());
        !trial.series.is_empty() && (self.run.info.shaped || has_stages || !trial.faults.is_empty())
    }

    /// Old runs lack the histograms for percentiles near a fault.
    fn latencies_over_time(&self, trial: &Trial) -> &'static [&'static str] {
        let folder = self.table.sources[0].dir.join(files::TRIALS).join(&trial.id);
        if folder.join(intervals::FILES[0]).is_file() { &["p99", "p50"] } else { &["max"] }
    }

    /// All choices in one figure.
    fn timeline(&self) -> Vec<Description> {
        let trials = &self.run.trials;
        let Some(first) = trials.iter().find(|it| self.changes_over_time(it)) else {
            return vec![];
        };
        let mut y = vec!["rate".to_string()];
        y.extend(trials.iter().any(|it| !it.offered_per_s.is_empty()).then(|| OFFERED.into()));
        y.extend(trials.iter().any(|it| failed(it) > 0).then(|| "failed".into()));
        // Pooled, the latency would seem to improve while the slower kind fails.
        for kind in ["read", "scan", "write"] {
            let is_served = Metric::parse(&format!("{kind}.max")).is_ok_and(|it| self.has(&it));
            y.extend(is_served.then(|| format!("{kind}.{}", self.latencies_over_time(first)[0])));
        }
        let (kind, panels) = (Some(Kind::Timeline), names(&self.loads_but(&[])));
        vec![Description { kind, panels, ..named("timeline", y) }]
    }

    /// A figure for each trial, by kind of operation. The page shows one for each workload and
    /// choice: the median trial at the highest load.
    fn trial_timelines(&self) -> Vec<Wanted> {
        let (names, mut all) = (Names::of(&self.run.trials), Vec::new());
        let plain = Names::of(&self.run.trials).without_aliases();
        let trials = self.run.trials.iter().filter(|it| self.changes_over_time(it));
        for mut trials in grouped(trials, |it| (it.cell.workload.clone(), names.line(&it.cell))) {
            let median = median_trial(&trials);
            trials.sort_by_key(|trial| trial.id != median.id);
            all.extend(trials.into_iter().enumerate());
        }
        // If there are too many, further repeats go first.
        all.sort_by_key(|(part, _)| *part);
        let wanted = all.into_iter().take(2 * MOST).map(|(part, trial)| {
            let (line, workload) = (names.line(&trial.cell), &trial.cell.workload);
            let short = plain.line(&trial.cell).to_lowercase().replace('=', "").replace(' ', "-");
            let suffix = if part == 0 { String::new() } else { format!("-part-{}", part + 1) };
            let (kinds, mut y) = (served_kinds(&[trial]), vec!["rate".to_string()]);
            y.extend((!trial.offered_per_s.is_empty()).then(|| OFFERED.into()));
            y.extend(kinds.iter().filter(|_| kinds.len() > 1).map(|it| format!("{it}.rate")));
            y.extend((failed(trial) > 0).then(|| "failed_rate".into()));
            for statistic in self.latencies_over_time(trial) {
                y.extend(kinds.iter().map(|kind| format!("{kind}.{statistic}")));
            }
            let (load, id) = (cells::load_name(trial.cell.mode), &trial.id);
            let description = Description {
                kind: Some(Kind::Timeline),
                by: vec![METRIC.into()],
                filters: vec![format!("trial={id}")],
                title: Some(format!("Trial {id}: {line}, {}, {load}", self.name(workload))),
                ..named(&format!("timeline-{workload}-{short}{suffix}"), y)
            };
            Wanted { description, on_page: part == 0 }
        });
        wanted.collect()
    }
}

fn served_kinds<'a>(trials: &[&'a Trial]) -> Vec<&'a str> {
    let operations = trials.iter().flat_map(|it| &it.operations);
    distinct(operations.filter(|it| !it.response.is_empty()).map(|it| it.kind.as_str()))
}

/// At the last load, by failed operations and then by p99. Of two in the middle, the worse one.
fn median_trial<'a>(trials: &[&'a Trial]) -> &'a Trial {
    let mode = trials[trials.len() - 1].cell.mode;
    let at_load: Vec<&Trial> = trials.iter().copied().filter(|it| it.cell.mode == mode).collect();
    let mut trials = deciding(&at_load);
    trials.sort_by_cached_key(|trial| {
        let p99 = trial.operations.iter().map(|it| it.response.value_at_quantile(0.99)).max();
        (failed(trial), p99)
    });
    trials[trials.len() / 2]
}

fn failed(trial: &Trial) -> u64 {
    trial.operations.iter().map(|it| it.outcomes.failed + it.outcomes.unknown).sum()
}
