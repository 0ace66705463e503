//! Runs the seeds of `quorate sim --seeds` in batches, here or on agents. An agent parses the
//! runner's command line, so every option applies there, too.

use super::explore::{Args, describe};
use crate::cli::output::{say, sentence};
use crate::cli::program::{BUILD, python};
use quorate_simulator::explore::{Coverage, Summary, Totals};
use rustix::time::{ClockId, clock_gettime};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Mutex, PoisonError};

/// Without `--keep-going`, a sweep ends with the first batch that has a violation.
const BATCH: u64 = 64;

/// The result of some seeds.
#[derive(Default, Serialize, Deserialize)]
pub struct Swept {
    pub seeds: u64,
    pub violations: Vec<Failed>,
    pub counts: Counts,
    pub coverage: Coverage,
    pub cpu_s: f64,
}

#[derive(Serialize, Deserialize)]
pub struct Failed {
    pub seed: u64,
    pub invariant: String,
    pub description: String,
}

#[derive(Default, Serialize, Deserialize)]
pub struct Counts {
    pub events: u64,
    pub simulated_us: u64,
    pub packets_lost: u64,
    /// Done, not done and unknown.
    pub outcomes: [u64; 3],
    pub faults: BTreeMap<String, u64>,
}

impl From<&Totals> for Counts {
    fn from(totals: &Totals) -> Counts {
        let Totals { events, simulated_us, packets_lost, outcomes, ref faults } = *totals;
        let outcomes = [outcomes.done, outcomes.not_done, outcomes.unknown];
        let faults = faults.iter().map(|(name, count)| (name.to_string(), *count)).collect();
        Counts { events, simulated_us, packets_lost, outcomes, faults }
    }
}

impl Swept {
    fn new((Summary { seeds, totals, violations }, coverage): (Summary, Coverage)) -> Swept {
        let violations = violations.into_iter().map(|(seed, found)| Failed {
            seed,
            invariant: format!("{:?}", found.violation.invariant),
            description: describe(&found),
        });
        Swept {
            seeds,
            violations: violations.collect(),
            counts: (&totals).into(),
            coverage,
            cpu_s: lap_s(),
        }
    }

    fn add(&mut self, Swept { seeds, violations, counts, coverage, cpu_s }: Swept) {
        self.seeds += seeds;
        self.violations.extend(violations);
        self.coverage.add(coverage);
        self.cpu_s += cpu_s;
        self.counts.events += counts.events;
        self.counts.simulated_us += counts.simulated_us;
        self.counts.packets_lost += counts.packets_lost;
        self.counts.outcomes.iter_mut().zip(counts.outcomes).for_each(|(sum, it)| *sum += it);
        for (fault, count) in counts.faults {
            *self.counts.faults.entry(fault).or_default() += count;
        }
    }
}

/// The CPU time of this process since the previous call.
pub fn lap_s() -> f64 {
    static COUNTED_S: Mutex<f64> = Mutex::new(0.0);
    let mut counted_s = COUNTED_S.lock().unwrap_or_else(PoisonError::into_inner);
    let time = clock_gettime(ClockId::ProcessCPUTime);
    let now_s = time.tv_sec as f64 + time.tv_nsec as f64 / 1e9;
    now_s - std::mem::replace(&mut *counted_s, now_s)
}

/// `goes_on` sees the sum after each batch.
pub fn run(
    args: &Args,
    seeds: Range<u64>,
    goes_on: impl Fn(&Swept) -> bool,
) -> anyhow::Result<Swept> {
    let count = (seeds.end - seeds.start).div_ceil(BATCH) as usize;
    let batch = |index: usize| {
        let first = seeds.start + index as u64 * BATCH;
        first..first.saturating_add(BATCH).min(seeds.end)
    };
    let (mut sum, mut failure) = (Swept::default(), None);
    let mut keep = |result: anyhow::Result<Swept>| {
        failure = result.map(|it| sum.add(it)).err();
        failure.is_none() && goes_on(&sum)
    };
    if args.machines.are_given() {
        // An agent has its own copies of the Python files.
        let (_, line) = python::split(quorate_laboratory::program::arguments(), |_| false);
        let line = Vec::from_iter(line.iter().map(|it| it.to_string_lossy()));
        quorate_laboratory::sweep(
            (&args.machines.hosts, args.machines.launcher.as_deref()),
            &BUILD,
            (count, |index| json!([line, batch(index)])),
            &|warning| say(format!("quorate: {warning}")),
            |result| keep(quorate_schema::json::from_value(&result).map_err(Into::into)),
        )?;
    } else {
        (0..count).all(|index| keep(args.play(batch(index)).map(Swept::new)));
    }
    failure.map_or(Ok(sum), Err)
}

/// Runs one batch on an agent. `parse` reads the runner's command line.
pub fn job(job: Value, parse: fn(Vec<String>) -> anyhow::Result<Args>) -> Result<Value, String> {
    let run = || {
        let (line, seeds): (Vec<String>, Range<u64>) = quorate_schema::json::from_value(&job)?;

        anyhow::Ok(json!(Swept::new(parse(line)?.play(seeds)?)))
    };
    run().map_err(|error| sentence(&error))
}
