//! One trial on real servers, on this machine or on others.

use super::gauges::GaugeSamples;
use super::generators::{Generators, watched};
use super::timeline::Timeline;
use super::utilisation::{Meter, Utilisation};
use crate::backend::cluster::{Cluster, GC_PAUSES};
use crate::backend::hosts::agent::generator::LoadStatus;
use crate::common::progress::Progress;
use crate::common::status::Status;
use quorate_checks::Operation;
use quorate_experiment::common::error::{Error, unless_interrupted};
use quorate_experiment::common::interrupt::Interrupt;
use quorate_experiment::common::threads::at_once;
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::centers::Links;
use quorate_experiment::settings::faults::Fault;
use quorate_experiment::settings::spec::{MeasureKind, Phases};
use quorate_measurement::analysis::conclusion::Observations;
use quorate_measurement::analysis::convergence::Convergence;
use quorate_measurement::analysis::detection_measures::grace_us;
use quorate_measurement::analysis::measures::{Observed, client_us, growth, measures, moves};
use quorate_measurement::analysis::placement;
use quorate_measurement::analysis::prediction::Delays;
use quorate_measurement::analysis::strategy_metrics::{self, Readings};
use quorate_measurement::generator::LoadResult;
use quorate_measurement::generator::last_reads::Touched;
use quorate_measurement::generator::merge::Part;
use quorate_measurement::phases;
use quorate_measurement::phases::Testbed;
use quorate_report::metric::recorded::{DISK_MIB, GC_PAUSE_SHARE, JIT_CPU_SHARE};
use quorate_report::record::{Measure, Mode, Trial};
use quorate_report::store::hosts::HostUse;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// How often the clock, the nodes and Ctrl-C are checked.
const POLL: Duration = Duration::from_millis(50);

/// Faults at 0 s begin so long before a closed loop, or a load without a warm-up, is measured.
const LEAD_S: f64 = 0.05;

/// A trial on a cluster whose [`Clients`] are connected.
pub struct RealTrial<'a> {
    pub cluster: &'a mut Cluster,
    pub planned: &'a Planned,
    pub phases: Phases,
    pub faults: &'a [Fault],
    pub progress: &'a Progress,
    pub interrupt: &'a Interrupt,
    /// The trial inserts the records.
    pub loads: bool,
    pub status: Status,
    /// Filled by the measured phase.
    pub hosts: Vec<HostUse>,
}

/// The readings from which a measured phase counts.
pub struct Baseline {
    meter: Meter,
    counters: BTreeMap<String, f64>,
    of_strategies: Readings,
    delays: Delays,
}

impl<'a> Testbed for RealTrial<'a> {
    /// Without a warm-up, the baseline is read before the first request. Otherwise reading it would
    /// miss some requests, and delay the first faults.
    type Load = (Generators, Timeline<'a>, Option<Baseline>);
    const KEEPS_CUT: bool = true;

    fn idle(&mut self, length: Duration) -> Result<(), Error> {
        let begin = Instant::now();
        while begin.elapsed() < length && !self.interrupt.is_set() {
            self.cluster.check()?;
            std::thread::sleep(POLL.min(length.saturating_sub(begin.elapsed())));
        }
        self.interrupt.check()
    }

    fn warm_up(&mut self, edges_s: Vec<f64>) -> Result<Self::Load, Error> {
        let Phases { warm_up_s, measure_s, .. } = self.phases;
        let mut timeline = Timeline::of(self.faults.into(), measure_s, self.planned.seed);
        timeline.set_links(Links::of(&self.planned.cluster), self.cluster)?;
        self.idle(Duration::from_secs_f64(Links::learning_s(&self.planned.cluster)))?;
        timeline.convergence = Convergence::new(self.planned, self.faults, measure_s);
        let is_closed = self.planned.cell.mode.is_closed();
        let has_load = self.planned.cell.mode != Mode::Idle;
        if has_load && warm_up_s < LEAD_S && timeline.begin_early(self.cluster)? {
            timeline.wait_until_in_effect();
            std::thread::sleep(Duration::from_secs_f64(LEAD_S));
        }
        let before = (warm_up_s == 0.0).then(|| self.baseline()).transpose()?;
        let load = Generators::start(self, &edges_s)?;
        let mut none = Timeline::of(Default::default(), 0.0, 0);
        if is_closed {
            self.run_until(&load, warm_up_s - LEAD_S, &mut none, None)?;
            timeline.begin_early(self.cluster)?;
        }
        self.run_until(&load, warm_up_s, &mut none, None)?;
        Ok((load, timeline, before))
    }

    fn measure(&mut self, load: Self::Load) -> Result<(LoadResult, Observations), Error> {
        let ((load, mut timeline, before), planned) = (load, self.planned);
        let Phases { warm_up_s, measure_s, .. } = self.phases;
        let start_ms = load.wall_ms_at(warm_up_s);
        timeline.watch(self.cluster, grace_us(planned));
        let before = before.map_or_else(|| self.baseline(), Ok)?;
        let mut samples = GaugeSamples::default();
        let wanted = planned.measure.contains(&MeasureKind::Storage).then_some(&mut samples);
        let outcome = self.run_until(&load, warm_up_s + measure_s, &mut timeline, wanted);
        let names = Vec::from_iter(load.hosts().map(|it| it.name.as_str()));
        let used = load.end_now().and_then(|()| before.meter.end(self.cluster, &names));
        timeline.resume_all(load.elapsed_s() - warm_up_s, self.cluster);
        let cut = unless_interrupted(outcome)?.is_none();
        let Utilisation { processes, machine, hosts, jit_share } = used?;
        self.hosts = hosts;
        let (counters, of_strategies) = self.counters(true)?;
        let values = strategy_metrics::values(planned, &before.of_strategies, &of_strategies);
        let counters = growth(&before.counters, counters);
        let mut delays = self.delays().since(&before.delays);
        let Part { result: measured, measures: of_clients, groups, .. } =
            self.finish(&load, cut)?;
        let moves_s = std::mem::take(&mut timeline.moves_s);
        let converged = timeline.convergence.measure();
        let faults = timeline.conclude(self.cluster)?;
        delays.client_us = client_us(&measured, &counters);
        let observed = Observed {
            acknowledged: measured.operations.iter().map(|it| it.outcomes.acknowledged).sum(),
            counters: &counters,
            table_entries: &samples.table_entries(),
            noticed: &faults.noticed,
        };
        let mut measures = measures(planned, &observed);
        let streamed = counters.get("quorate_streamed_bytes_total").unwrap_or(&0.0);
        measures.extend(moves(&faults, *streamed));
        measures.extend(placement::latencies(&measured.ended.measured, &moves_s));
        measures.extend(of_clients);
        measures.extend(converged);
        measures.extend(self.footprint(&counters, measured.measured_s)?);
        let jvms = self.cluster.jvms();
        measures
            .extend((jvms > 0 && jit_share.is_finite()).then(|| JIT_CPU_SHARE.of(jit_share, jvms)));
        let faults = faults.windows;
        let seen = Observations {
            cut,
            start_ms,
            processes,
            machine,
            counters,
            delays,
            faults,
            measures,
            groups,
            values,
        };
        Ok((measured, seen))
    }

    fn heal(&mut self) -> Result<(), Error> {
        self.progress.step("reading every copy");
        self.cluster.restart_all(&|| self.interrupt.is_set())?;
        // The final reads must begin after the widened end of every operation.
        let widest_ms = self.hosts.iter().map(|it| it.clock_uncertainty_ms).fold(0.0, f64::max);
        self.idle(Duration::from_secs_f64(3.0 * widest_ms / 1e3))
    }

    fn has_handed_back(&self) -> bool {
        self.cluster.has_handed_back()
    }

    fn read_copies(&mut self, touched: &Touched) -> Result<Vec<Operation>, Error> {
        let host = Arc::clone(&self.cluster.fleet.load[0]);
        let members = self.cluster.members().copied().collect();
        let watch = || self.interrupt.check().and_then(|()| self.cluster.check());
        let (reads, warnings) =
            watched(&host, || host.read_copies(members, touched.clone()), watch)?;
        warnings.iter().for_each(|it| self.warn(it));
        Ok(reads.0)
    }

    fn warn(&self, message: &str) {
        self.progress.say(message);
    }
}

impl RealTrial<'_> {
    /// None: it was interrupted before its measured phase began.
    ///
    /// # Errors
    /// If a node ends that no fault killed: its last log lines are in the error.
    pub fn run(&mut self, id: &str) -> Result<Option<Trial>, Error> {
        let RealTrial { planned, phases, faults, .. } = *self;
        unless_interrupted(phases::run(self, (id, planned), phases, faults))
    }

    fn baseline(&self) -> Result<Baseline, Error> {
        let meter = Meter::begin(self.cluster)?;
        let (counters, of_strategies) = self.counters(false)?;
        Ok(Baseline { meter, counters, of_strategies, delays: self.delays() })
    }

    /// The counters of the nodes, and apart from them the metrics of the strategies. Load
    /// generators begin anew at each call, so theirs count only `with_clients`.
    fn counters(&self, with_clients: bool) -> Result<(BTreeMap<String, f64>, Readings), Error> {
        let mut counters = self.cluster.counters();
        let mut readings = Readings::take_from(&mut counters);
        for host in self.cluster.fleet.load.iter().filter(|_| self.planned.load.counts_attempts()) {
            let taken = host.take_strategy_metrics()?;
            if with_clients {
                readings.add_clients(self.planned, &taken);
            }
        }
        Ok((counters, readings))
    }

    /// The metrics that servers of any store can have.
    fn footprint(
        &self,
        counters: &BTreeMap<String, f64>,
        measured_s: f64,
    ) -> Result<Vec<Measure>, Error> {
        let paused_s = counters.get(GC_PAUSES).unwrap_or(&0.0);
        let mut all =
            Vec::from_iter(GC_PAUSE_SHARE.ratio(paused_s / measured_s, self.cluster.jvms()));
        if self.planned.measure.contains(&MeasureKind::Storage) {
            all.extend(DISK_MIB.mean(&self.cluster.disk_mib()?));
        }
        Ok(all)
    }

    fn delays(&self) -> Delays {
        let predicts = self.planned.measure.contains(&MeasureKind::Prediction);
        if predicts { self.cluster.delays() } else { Delays::default() }
    }

    /// Waits until `end_s` after the start of the load. Meanwhile it injects faults and takes
    /// samples.
    fn run_until(
        &mut self,
        load: &Generators,
        end_s: f64,
        timeline: &mut Timeline,
        mut samples: Option<&mut GaugeSamples>,
    ) -> Result<(), Error> {
        let warm_up_s = self.phases.warm_up_s;
        loop {
            let now_s = load.elapsed_s();
            self.interrupt.check()?;
            timeline.advance(now_s - warm_up_s, self.cluster)?;
            if timeline.convergence.next_s().is_some_and(|at_s| at_s <= now_s - warm_up_s) {
                let all = self.cluster.gauges()();
                let has_hints =
                    all.iter().any(|it| it.is_empty() || it.contains_key("quorate_behind_seconds"));
                timeline.convergence.observe(now_s - warm_up_s, has_hints);
            }
            if let Some(samples) = &mut samples {
                // A trial with an operation count may last only a few seconds.
                let per_s = if self.planned.operations().is_some() { 10.0 } else { 1.0 };
                samples.sample((now_s - warm_up_s) * per_s, self.cluster.gauges());
            }
            let status = load.status()?;
            if now_s >= end_s || operations_left(&status) == Some(0) {
                return Ok(());
            }
            self.cluster.check()?;
            if self.status.is_due(now_s) && self.planned.cell.mode != Mode::Idle {
                let line = self.status.of_load(now_s, &load.take_windows()?);
                self.progress.say(&(line + if now_s < warm_up_s { " (warm-up)" } else { "" }));
            }
            self.progress.at(now_s / (warm_up_s + self.phases.measure_s), || now(&status));
            let next_s = timeline.next_s().map_or(end_s, |step| (step + warm_up_s).min(end_s));
            let left = Duration::from_secs_f64((next_s - load.elapsed_s()).max(0.000_1));
            std::thread::sleep(left.min(POLL));
        }
    }

    fn finish(&mut self, load: &Generators, cut: bool) -> Result<Part, Error> {
        if let Some(left @ 1..) = operations_left(&load.status()?).filter(|_| !cut) {
            self.warn(&format!("`phases.measure_s` ended the trial {left} operations early"));
        }
        let (part, offsets) = load.finish()?;
        let all = &self.cluster.fleet.hosts;
        let now: Result<Vec<_>, Error> = at_once(all, |host| host.offset());
        // Those of the load hosts come last: they include the drift.
        for (host, offset) in all.iter().zip(now?).chain(load.hosts().zip(offsets)) {
            for row in self.hosts.iter_mut().filter(|it| it.host == host.name) {
                row.clock_offset_ms = offset.ahead.wall_us as f64 / 1e3;
                row.clock_uncertainty_ms = offset.uncertainty_us as f64 / 1e3;
            }
        }
        if part.result.measured_s > 0.0 { Ok(part) } else { Err(Error::Interrupted) }
    }
}

fn operations_left(status: &[LoadStatus]) -> Option<u64> {
    status.iter().map(|it| it.operations_left).sum()
}

/// The last second of a load, in one line.
fn now(status: &[LoadStatus]) -> String {
    let each = || status.iter().filter_map(|it| it.latest.as_ref());
    let Some((slowest, _)) = each().max_by_key(|it| it.0.response_p99_us) else {
        return "no second is over yet".to_string();
    };
    let rate: f64 = each().map(|(it, _)| it.per_s(it.acknowledged)).sum();
    let lost: u64 = each().map(|it| it.1).sum();
    let [p50, p99] = [slowest.response_p50_us, slowest.response_p99_us].map(|us| us as f64 / 1e3);
    let whose = if status.len() > 1 { " on the slowest host" } else { "" };
    let lost = if lost > 0 { format!(", {lost} NOT ACKNOWLEDGED") } else { String::new() };
    format!("{rate:.0} op/s, p50 {p50:.2} ms, p99 {p99:.2} ms{whose}{lost}")
}
