//! The time that Python strategies take on real processes. It is that of the interpreter, and says
//! little about the algorithm.

use super::decide::{Decision, Row};
use super::result::Outcome;
use crate::metric::Metric;
use crate::number::significant;
use crate::record::{Trial, usage};
use crate::tidy::choices::Grid;

const PYTHON_TIME: &str = "strategy_python_time_ms";
/// Queues and tails magnify a cost. So it may explain a gap of this many times its share.
const LEVERAGE: f64 = 2.0;
/// From this share on, it may explain any gap.
const LARGE_SHARE: f64 = 0.1;
const ADVICE: &str = "That could decide the comparison: simulate it, or write it in Rust.";

/// What a choice has spent in Python.
struct Spent {
    seconds: f64,
    operations: u64,
    /// Of the CPU time of its nodes. None where that is not measured.
    share: Option<f64>,
}

impl Spent {
    fn of(trials: &[&Trial]) -> Option<Spent> {
        let ms = |it: &&Trial| it.values.get(PYTHON_TIME)?.number();
        let timed = || trials.iter().filter(|it| ms(it).is_some());
        let seconds = timed().filter_map(ms).reduce(|sum, it| sum + it)? / 1e3;
        let cpu_s: f64 = timed().map(|it| usage::server_cpu_s(it)).sum();
        let operations = timed().map(|it| usage::acknowledged(it)).sum();
        Some(Spent { seconds, operations, share: (cpu_s > 0.0).then(|| seconds / cpu_s) })
    }

    fn clause(&self) -> String {
        let amount = match self.operations {
            0 => format!("{} ms", significant(self.seconds * 1e3)),
            count => format!("{} µs per operation", significant(self.seconds * 1e6 / count as f64)),
        };
        let share = |it| format!(", equal to {} % of its nodes' CPU time", significant(it * 1e2));
        format!("spent {amount} in Python{}", self.share.map(share).unwrap_or_default())
    }
}

/// The least relative difference between two choices at any load.
fn gap(own: &Row, other: &Row) -> f64 {
    let each = own.values.iter().zip(&other.values).map(|(a, b)| (a - b).abs() / a.max(*b));
    each.reduce(f64::min).unwrap_or(0.0)
}

/// Whether the choice in this row might fare better without a cost of this share.
fn could_decide(decision: &Decision, place: usize, share: f64, is_ranked_by_time: bool) -> bool {
    let row = &decision.rows[place];
    let misses_time = decision.failures(row).any(|it| it.limit.metric.is_timed());
    let rival = match place {
        0 if decision.outcome == Outcome::Best => None,
        0 => decision.rows.get(1),
        _ => decision.rows.first(),
    };
    let is_near = |other| share >= LARGE_SHARE || LEVERAGE * share >= gap(row, other);
    misses_time && LEVERAGE * share >= LARGE_SHARE
        || is_ranked_by_time && rival.is_some_and(is_near)
}

/// One for each choice that has run Python on processes: those that bear on the result, and the
/// others. `asked`: the metrics that the run ranks or limits.
pub(super) fn warnings(decision: &Decision, table: &Grid, asked: &[Metric]) -> [Vec<String>; 2] {
    let is_ranked_by_time =
        decision.goal.as_ref().is_some_and(|it| it.metric.is_timed() && asked.contains(&it.metric));
    let (mut grave, mut others) = (Vec::new(), Vec::new());
    for (place, row) in decision.rows.iter().enumerate() {
        let choice = table.choices.iter().find(|it| it.name == row.name);
        let Some(spent) = choice.and_then(|it| Spent::of(&it.at.concat())) else { continue };
        let fact = format!("{} {}.", row.name, spent.clause());
        match could_decide(decision, place, spent.share.unwrap_or(LARGE_SHARE), is_ranked_by_time) {
            true => grave.push(format!("{fact} {ADVICE}")),
            false => others.push(fact),
        }
    }
    [grave, others]
}
