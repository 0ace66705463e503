//! A schedule of faults that a seed draws.
//!
//! ```text
//!        ◄──── mean_gap_s ────►◄─ mean_gap_s ─►
//!        ├─ kill n2 ─┤          ├─ link n1 ─┤      ├─ pause n3 ─┤
//! ```
//!
//! One fault follows the other: each ends before the next begins, so that what clients see belongs
//! to one of them.

use super::validate::faults;
use super::validate::faults::may_meet;
use crate::common::error::SpecError;
use crate::settings::faults::node::Node;
use crate::settings::faults::random::{Kind, Random};
use crate::settings::faults::{
    ClockTrouble, CpuTrouble, DiskTrouble, Fault, Kill, LinkTrouble, Partition, Pause, Shape,
};
use crate::settings::parse::Source;
use crate::settings::spec::Experiment;
use quorate_config::EngineConfig;
use quorate_faults::{Delay, Link};
use quorate_schema::OutOfRange;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus;

/// Those that every cluster can have come first.
const KINDS: [Kind; 8] = [
    Kind::Pause,
    Kind::Kill,
    Kind::Stop,
    Kind::Clock,
    Kind::Cpu,
    Kind::Partition,
    Kind::Link,
    Kind::Disk,
];

/// The shortest fault.
const SHORTEST_S: f64 = 0.05;

/// Puts faults in the place of every `random`. Returns what was drawn as YAML that can stand there
/// instead; empty if nothing was asked for.
///
/// # Errors
/// If a `random` has no time for a single fault.
pub fn draw(source: &Source, spec: &mut Experiment) -> Result<String, SpecError> {
    let mut text = String::new();
    for index in 0..spec.faults.len() {
        let Fault::Random(random) = spec.faults[index].clone() else { continue };
        quorate_schema::check(&random).map_err(|refused| {
            let OutOfRange { field, found, allowed } = refused;
            let field = format!("faults[{index}].random.{field}");
            source.error(&field, format!("found {found}; allowed: {allowed}"))
        })?;
        let mut drawn = schedule(&random, spec).into_iter();
        let Some(first) = drawn.next() else {
            let message = format!(
                "generates no fault within {} s; allowed: a shorter `mean_gap_s`, or another seed",
                spec.phases.measure_s
            );
            return Err(source.error(&format!("faults[{index}].random"), message));
        };
        let all: Vec<Fault> = std::iter::once(first).chain(drawn).collect();
        text.push_str(&serde_yaml::to_string(&all).expect("faults are always YAML"));
        // Errors name the others by their places, which stay.
        spec.faults[index] = all[0].clone();
        spec.faults.extend_from_slice(&all[1..]);
    }
    Ok(text)
}

fn schedule(asked: &Random, spec: &Experiment) -> Vec<Fault> {
    let mut random = Xoshiro256PlusPlus::seed_from_u64(asked.seed);
    let measure_s = spec.phases.measure_s;
    let is_alone = spec.servers() < 2;
    let possible = |kind: &Kind| match kind {
        Kind::Partition | Kind::Link => !is_alone,
        Kind::Stop => !faults::stops_blur_detection(spec),
        Kind::Disk => spec.cluster.engine != EngineConfig::Memory,
        _ => true,
    };
    let silent: Vec<Kind> = KINDS.into_iter().filter(possible).collect();
    let kinds = if asked.kinds.is_empty() { &silent } else { &asked.kinds };
    let mut gap_s = || -asked.mean_gap_s * (1.0 - random.random::<f64>()).ln();
    let mut starts = vec![gap_s()];
    while starts[starts.len() - 1] < measure_s {
        starts.push(starts[starts.len() - 1] + gap_s().max(2.0 * SHORTEST_S));
    }
    let fault = |pair: &[f64]| {
        let end_s = pair[1].min(measure_s);
        let for_s = (end_s - pair[0]) * random.random_range(0.25..0.75);
        let for_s = hundredths(for_s).max(SHORTEST_S);
        let kind = kinds[random.random_range(0..kinds.len())];
        one(kind, hundredths(pair[0]), for_s, spec, &mut random)
    };
    let drawn = starts.windows(2).filter(|it| it[0] + SHORTEST_S < measure_s).map(fault);
    let is_free = |fault: &Fault| {
        let mut listed = spec.faults.iter().filter(|it| !matches!(it, Fault::Random(_)));
        listed.all(|other| may_meet(fault, other, measure_s).is_none())
    };
    drawn.filter(is_free).collect()
}

/// Times that people read easily.
fn hundredths(s: f64) -> f64 {
    (s * 100.0).floor() / 100.0
}

fn one(
    kind: Kind,
    at_s: f64,
    for_s: f64,
    spec: &Experiment,
    random: &mut Xoshiro256PlusPlus,
) -> Fault {
    let nodes = spec.servers();
    let node = Node::Number(random.random_range(1..=nodes));
    let kill = Kill {
        node,
        at_s,
        restart_after_s: Some(for_s),
        every_s: None,
        jitter_s: 0.0,
        loses_disk: false,
        loses_power: false,
    };
    let slow = Delay::constant_us(random.random_range(1..=50) * 1_000);
    let (length_s, for_s) = (for_s, Some(for_s));
    match kind {
        Kind::Kill => Fault::Kill(kill),
        Kind::Stop => Fault::Stop(kill),
        Kind::Pause => {
            Fault::Pause(Pause { node, at_s, for_s: length_s, every_s: None, jitter_s: 0.0 })
        }
        Kind::Partition => {
            let shapes = [Shape::Halves, Shape::Node, Shape::OneWay, Shape::Bridge];
            let fitting = if nodes > 2 { 4 } else { 3 };
            let shape = shapes[random.random_range(0..fitting)];
            let node = if shape == Shape::Halves { Node::Number(1) } else { node };
            Fault::Partition(Partition { shape, node, at_s, for_s })
        }
        Kind::Link => {
            let delay = if random.random_bool(0.5) { slow } else { Link::PERFECT.delay };
            let loss = if delay == slow { 0.0 } else { 0.1 };
            Fault::Link(LinkTrouble { delay, loss, ..LinkTrouble::of(node, at_s, for_s) })
        }
        Kind::Disk => {
            let (full, errors, ignores_syncs) = (false, 0.0, false);
            let slow = Some(slow);
            Fault::Disk(DiskTrouble {
                node,
                slow,
                bytes_per_s: None,
                full,
                errors,
                ignores_syncs,
                at_s,
                for_s,
            })
        }
        Kind::Clock => {
            let ahead_ms = random.random_range(10..=1_000);
            let ahead_ms = if random.random_bool(0.5) { ahead_ms } else { -ahead_ms };
            Fault::Clock(ClockTrouble { node, ahead_ms, drift_ppm: 0, at_s, for_s })
        }
        Kind::Cpu => {
            let share = f64::from(random.random_range(1..=5)) / 10.0;
            Fault::Cpu(CpuTrouble { node, share, at_s, for_s })
        }
    }
}
