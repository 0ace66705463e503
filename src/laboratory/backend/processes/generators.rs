//! Directs the load generators of all load hosts as if they were one.

use super::trial::RealTrial;
use crate::backend::cluster::Cluster;
use crate::backend::hosts::Host;
use crate::backend::hosts::agent::generator::{LoadStatus, Order};
use crate::backend::hosts::agent::transfer::PackedPlan;
use crate::backend::hosts::clock::{Offset, Reading, uptime_us};
use quorate_experiment::common::error::Error;
use quorate_experiment::common::threads::{at_once, joined};
use quorate_experiment::plan::Planned;
use quorate_experiment::settings::spec::Stage;
use quorate_experiment::settings::target::Member;
use quorate_measurement::generator::merge::{Part, merge};
use quorate_measurement::generator::preparation::Step;
use quorate_report::record::{Interval, Mode};
use std::sync::Arc;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::{Duration, Instant};

const POLL: Duration = Duration::from_millis(50);
/// Several generators start this long after the order, plus two round trips.
const NOTICE_US: i64 = 100_000;

/// The clients of a cluster. Dropping them ends their load and closes their connections.
pub struct Clients(pub Vec<Arc<Host>>);

impl Clients {
    /// One after the other: the first client of some stores forms their cluster.
    pub fn connect(cluster: &Cluster, planned: &Planned, stage: Stage) -> Result<Clients, Error> {
        let clients = Clients(cluster.fleet.load.clone());
        let members: Vec<Member> = cluster.members().copied().collect();
        let mut secrets = planned.target.build().secrets().map_err(Error::Client)?;
        secrets.needs_table = stage == Stage::Run;
        for host in &clients.0 {
            host.assign(PackedPlan::new(planned))?;
            host.connect(members.clone(), cluster.load_addresses(), secrets.clone())?;
        }
        Ok(clients)
    }

    /// The records that the latest load has failed to insert.
    pub fn unwritten(&self) -> Result<Vec<u64>, Error> {
        Ok(self.0.iter().map(|it| it.unwritten()).collect::<Result<Vec<_>, _>>()?.concat())
    }

    /// Takes a step from the first host. `watch` is told how many requests are answered.
    pub fn prepare(
        &self,
        step: &Step,
        seed: u64,
        mut watch: impl FnMut(u64) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let first = &self.0[0];
        if !watched(first, || first.prepare(step.clone(), seed), || watch(first.prepared()?))? {
            return Err(Error::Interrupted);
        }
        self.0[1..].iter().try_for_each(|host| host.learn_tokens(first.tokens()?))
    }
}

impl Drop for Clients {
    fn drop(&mut self) {
        at_once(&self.0, |host| drop(host.disconnect()))
    }
}

/// Makes a long call, and cancels it when `watch` fails.
pub fn watched<T: Send>(
    host: &Host,
    call: impl FnOnce() -> Result<T, Error> + Send,
    mut watch: impl FnMut() -> Result<(), Error>,
) -> Result<T, Error> {
    std::thread::scope(|scope| {
        let (running, ended) = channel::<()>();
        let call = scope.spawn(move || {
            let _running = running;
            call()
        });
        loop {
            let has_ended = ended.recv_timeout(POLL) != Err(RecvTimeoutError::Timeout);
            watch().inspect_err(|_| drop(host.cancel()))?;
            if has_ended {
                return joined(call);
            }
        }
    })
}

/// A load that is being offered.
pub struct Generators(Vec<Started>);

struct Started {
    host: Arc<Host>,
    offset: Offset,
    /// On the host's clock.
    origin_us: i64,
}

impl Generators {
    pub(super) fn start(trial: &RealTrial, edges_s: &[f64]) -> Result<Generators, Error> {
        let RealTrial { ref cluster, planned, phases, loads, status, .. } = *trial;
        let keeps_window = status.is_due(phases.warm_up_s + phases.measure_s);
        // Each generator needs a client and an operation.
        let clients = match planned.cell.mode {
            Mode::Closed { outstanding } => {
                let of_groups = planned.load.groups.values().filter_map(|it| it.outstanding);
                of_groups.fold(outstanding, u32::min).into()
            }
            Mode::Open { .. } => planned.threads().map_or(u64::MAX, u64::from),
            Mode::Idle => 1,
        };
        let most = planned.operations().unwrap_or(u64::MAX).min(clients).max(1);
        let prepare = |host: &Arc<Host>| {
            host.assign(PackedPlan::new(planned))?;
            Ok(Started { host: Arc::clone(host), offset: host.offset()?, origin_us: 0 })
        };
        let all: Result<Vec<_>, Error> =
            at_once(cluster.fleet.load.iter().take(most as usize), prepare);
        let (all, nodes) = (all?, cluster.ids());
        let of = all.len() as u32;
        let notice_us = all.iter().map(|it| NOTICE_US + 4 * it.offset.uncertainty_us).max();
        let start_us = uptime_us(Instant::now()) + notice_us.filter(|_| of > 1).unwrap_or(0);
        let all: Result<Vec<_>, Error> = at_once((0..).zip(all), |(index, it): (u32, Started)| {
            let (nodes, at_us) = (nodes.clone(), start_us + it.offset.ahead.uptime_us);
            let (edges_s, share) = (edges_s.into(), (index, of));
            let order = Order { phases, nodes, edges_s, share, at_us, loads, keeps_window };
            Ok(Started { origin_us: it.host.start_load(order)?, ..it })
        });
        all.map(Generators)
    }

    pub fn hosts(&self) -> impl Iterator<Item = &Arc<Host>> {
        self.0.iter().map(|it| &it.host)
    }

    /// Since the last of them began its warm-up.
    pub fn elapsed_s(&self) -> f64 {
        let origin_us = self.0.iter().map(|it| it.origin_us - it.offset.ahead.uptime_us).max();
        (uptime_us(Instant::now()) - origin_us.unwrap_or(0)) as f64 / 1e6
    }

    /// The runner's clock at a time of the load, in milliseconds since 1970.
    pub fn wall_ms_at(&self, elapsed_s: f64) -> u64 {
        (Reading::now().wall_us as f64 / 1e3 + (elapsed_s - self.elapsed_s()) * 1e3).round() as u64
    }

    pub fn status(&self) -> Result<Vec<LoadStatus>, Error> {
        at_once(self.hosts(), |host| host.load_status())
    }

    pub fn take_windows(&self) -> Result<Vec<Interval>, Error> {
        at_once(self.hosts(), |host| host.take_window())
    }

    pub fn end_now(&self) -> Result<(), Error> {
        at_once(self.hosts(), |host| host.end_load())
    }

    /// Awaits the answers, and merges the results on the clock of the first generator. Also returns
    /// the offset of each generator's host over the whole load.
    pub fn finish(&self) -> Result<(Part, Vec<Offset>), Error> {
        let all: Result<Vec<(Part, Offset)>, Error> =
            at_once(&self.0, |it| Ok((it.host.finish_load()?, it.offset.until(it.host.offset()?))));
        let (mut parts, offsets): (Vec<Part>, Vec<Offset>) = all?.into_iter().unzip();
        let origin_us = |at: usize| self.0[at].origin_us - offsets[at].ahead.uptime_us;
        // The history of a single generator has a single clock.
        for (at, part) in parts.iter_mut().enumerate().filter(|_| self.0.len() > 1) {
            part.align(origin_us(at) - origin_us(0), offsets[at].uncertainty_us);
        }
        Ok((merge(parts), offsets))
    }
}
