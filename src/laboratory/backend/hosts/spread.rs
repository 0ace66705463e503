//! Spreads independent jobs over hosts. Each host takes the next job when it has room, and the jobs
//! of a lost host go back into the queue. Results are delivered in order.

use super::fleet::Wanted;
use super::{Fleet, Host};
use quorate_experiment::common::build::Build;
use quorate_experiment::common::error::Error;
use quorate_experiment::common::interrupt::Interrupt;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::mpsc::channel;
use std::time::Duration;

const POLL: Duration = Duration::from_millis(100);

/// Runs `count` jobs with the [`super::agent::Job`] of the agents. Each job should keep up to 64
/// cores busy. `keep` receives the results in order, and returns false to stop. `warn` is told of
/// lost hosts.
///
/// # Errors
/// If a host cannot be started, a job fails, or all hosts are lost.
pub fn sweep(
    (hosts, launcher): (&[String], Option<&str>),
    build: &Build,
    (count, job): (usize, impl Fn(usize) -> Value + Sync),
    warn: &dyn Fn(&str),
    mut keep: impl FnMut(Value) -> bool,
) -> Result<(), Error> {
    let never = Interrupt::default();
    let fleet = Fleet::start(&Wanted { hosts, launcher, ..Wanted::default() }, build, &never)?;
    let run = |host: &Host, index| host.run_job(job(index))?.map_err(Error::Report);
    fleet.spread(count, |cores| 2 + cores / 32, (&never, warn), run, |_, it| Ok(keep(it))).map(drop)
}

impl Fleet {
    /// `room`: the jobs at a time on a host with so many cores. False if `keep` or the user ended
    /// it early; the fleet is then cancelled.
    pub fn spread<T: Send>(
        &self,
        count: usize,
        room: fn(u32) -> u32,
        (interrupt, warn): (&Interrupt, &dyn Fn(&str)),
        run: impl Fn(&Host, usize) -> Result<T, Error> + Sync,
        mut keep: impl FnMut(usize, T) -> Result<bool, Error>,
    ) -> Result<bool, Error> {
        let mut free = self.slots(room);
        let (mut fresh, mut again, mut lost) = (0..count, BTreeSet::new(), BTreeSet::new());
        let (mut waiting, mut next) = (BTreeMap::new(), 0);
        let (results, ended) = channel();
        let (run, results) = (&run, &results);
        std::thread::scope(|scope| {
            let mut work = || {
                while next < count && !interrupt.is_set() {
                    while let Some(&host) = free.front()
                        && let Some(index) = again.pop_first().or_else(|| fresh.next())
                    {
                        free.pop_front();
                        scope.spawn(move || drop(results.send((host, index, run(host, index)))));
                    }
                    let Ok((host, index, result)) = ended.recv_timeout(POLL) else { continue };
                    match result {
                        Err(error) if host.is_lost() => {
                            again.insert(index);
                            if self.hosts.iter().all(|it| it.is_lost()) {
                                return Err(error);
                            } else if lost.insert(&host.name) {
                                warn(&format!("warning: the other hosts take over: {error}"));
                            }
                        }
                        result => {
                            waiting.insert(index, result);
                            free.push_back(host);
                        }
                    }
                    while let Some(result) = waiting.remove(&next) {
                        if !keep(next, result?)? {
                            return Ok(false);
                        }
                        next += 1;
                    }
                }
                Ok(next == count)
            };
            let outcome = work();
            if !matches!(outcome, Ok(true)) {
                self.hosts.iter().for_each(|host| drop(host.cancel()));
            }
            outcome
        })
    }

    /// Each host as often as it has room, interleaved so that few jobs still use all hosts.
    fn slots(&self, room: fn(u32) -> u32) -> VecDeque<&Host> {
        let mut all = Vec::new();
        for host in &self.hosts {
            all.extend((0..room(host.agent.hardware.cores).max(1)).map(|slot| (slot, &**host)));
        }
        all.sort_by_key(|it| it.0);
        all.into_iter().map(|it| it.1).collect()
    }
}
