//! `backend: simulation`: the same trials on the same nodes, in virtual time.
//!
//! ```text
//!   Planned ─► trial ─┬─► harness: World ◄─► client ◄─► InFlight ─► Recorder ─► Trial
//!                     │            │ events
//!                     ├─► pacer    └─► analysis::detection: detection times, mistakes
//!                     ├─► faults: pauses, kills, starts, conditions
//!                     ├─► moves: joins, leaves and lost disks, until their data has moved
//!                     └─► gossip_spread: rounds until every node knows an update
//! ```
//!
//! Operations, values, arrivals, slots, outcomes and histograms come from the real load
//! (`generator`). Only its clock, its client and its cluster are simulated. So the results
//! of both backends can be compared.
//!
//! # Invariants
//!
//! * A trial depends only on its plan. Equal seeds give equal `trial.json`, to the byte.
//! * Trials run in parallel, one simulated cluster each, and are recorded in the order of the plan.
//! * Nodes start at random instants within the longest of their intervals, so that their timers do
//!   not fire together.
//! * What is due at one instant happens in a fixed order: cluster, client, load, faults.
//!
//! # Caveats: what is left out, and what it would take
//!
//! * **Computing takes no time**, unless `cluster.cpu_us_per_message` is set. Nodes are then never
//!   busy, and the throughput of a closed loop follows from the delays.
//! * Overloaded nodes shed load by the server's rules, but have no limits of memory or connections.
//! * Client and nodes are `client::ONE_WAY_US` apart, on links that neither lose packets nor
//!   queue them.
//! * Each trial loads a new cluster; nothing remains of an earlier trial.
//! * An interrupted trial leaves no result.
//! * There are no processes, so there is no CPU time and no memory to report.

mod client;
mod cost;
mod faults;
mod gossip_spread;
mod harness;
mod moves;
mod pacer;
mod trial;

pub use self::client::ONE_WAY_US;
pub use self::cost::{Cost, Done, expected_s};
pub use self::trial::{Bench, Ending};

use quorate_experiment::common::error::Error;
use quorate_experiment::plan::Planned;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::sync::mpsc;

/// Runs trials in parallel and hands each one over in their order, with its place among them.
/// One that `is_out` when its turn comes is not run. `done` has an entry for each.
/// False: the user ended the run.
///
/// # Errors
/// That of the first trial that fails, or of `keep`. Trials before it were handed over.
pub fn run(
    bench: &Bench,
    trials: &[(String, &Planned)],
    done: &[Done],
    is_out: &(dyn Fn(usize) -> bool + Sync),
    mut keep: impl FnMut(usize, Ending) -> Result<(), Error>,
) -> Result<bool, Error> {
    let (results, ended) = mpsc::channel();
    let (next, stop) = (AtomicUsize::new(0), AtomicBool::new(false));
    let work = |results: mpsc::Sender<_>| {
        while let place = next.fetch_add(1, Ordering::Relaxed)
            && let Some((id, planned)) = trials.get(place)
            && !stop.load(Ordering::Relaxed)
            && !bench.interrupt.is_set()
        {
            let ending = if is_out(place) {
                Ok(Some(Err(Vec::new())))
            } else {
                bench.simulate(id, planned, &done[place])
            };
            done[place].set(1.0);
            // Nobody listens any more once a trial has failed.
            let _ = results.send((place, ending));
        }
    };
    // Not on rayon's threads: they may wait for a trial, whose checks need those.
    std::thread::scope(|scope| {
        for _ in 0..rayon::current_num_threads() {
            let results = results.clone();
            scope.spawn(move || work(results));
        }
        drop(results);
        let outcome = in_order(ended, &mut keep);
        stop.store(true, Ordering::Relaxed);
        outcome.map(|kept| kept == trials.len())
    })
}

/// Hands over what has ended in the order of its place, until something is missing. Answers how
/// much that was.
fn in_order(
    ended: mpsc::Receiver<(usize, Result<Option<Ending>, Error>)>,
    keep: &mut impl FnMut(usize, Ending) -> Result<(), Error>,
) -> Result<usize, Error> {
    let mut waiting = std::collections::BTreeMap::new();
    let mut next = 0;
    for (place, result) in ended {
        waiting.insert(place, result);
        while let Some(result) = waiting.remove(&next) {
            let Some(trial) = result? else { return Ok(next) };
            keep(next, trial)?;
            next += 1;
        }
    }
    Ok(next)
}
