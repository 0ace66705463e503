//! Runs one scenario while the checker watches it.

use super::checker::{Checker, Invariant, Outcomes, Violation};
use super::coverage::Coverage;
use crate::log::Log;
use crate::scenario::{DiskFault, Player, ScenarioError, Statement};
use crate::world::{Crash, InvalidAction};
use std::collections::BTreeMap;

/// The result of one scenario.
#[derive(Clone, Debug, Default)]
pub struct Run {
    pub totals: Totals,
    pub violation: Option<FoundViolation>,
}

/// The summary of one or several scenarios.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Totals {
    pub events: u64,
    pub simulated_us: u64,
    pub packets_lost: u64,
    pub outcomes: Outcomes,
    /// How many faults of each kind were injected.
    pub faults: BTreeMap<&'static str, u64>,
}

impl Totals {
    pub(super) fn add(&mut self, other: Totals) {
        self.events += other.events;
        self.simulated_us += other.simulated_us;
        self.packets_lost += other.packets_lost;
        self.outcomes.done += other.outcomes.done;
        self.outcomes.not_done += other.outcomes.not_done;
        self.outcomes.unknown += other.outcomes.unknown;
        for (fault, count) in other.faults {
            *self.faults.entry(fault).or_default() += count;
        }
    }
}

/// The first violation of an invariant in a scenario.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FoundViolation {
    pub violation: Violation,
    pub at_us: u64,
    /// The number of simulation events before the violation.
    pub event: u64,
    /// The index of the statement that was running.
    pub statement: usize,
}

/// Runs a scenario. The first statement must be `cluster`.
///
/// # Errors
/// If there is no `cluster`, or if a statement is impossible.
pub fn play(statements: &[Statement]) -> Result<Run, ScenarioError> {
    play_marked(statements).map(|(run, _)| run)
}

/// The same, with what was reached ([`Checker::marks`]), and after how many statements behind the
/// `cluster`.
///
/// # Errors
/// As for [`play`].
pub(crate) fn play_marked(
    statements: &[Statement],
) -> Result<(Run, BTreeMap<&'static str, usize>), ScenarioError> {
    play_covered(statements).map(|(run, marks, _)| (run, marks))
}

pub(super) fn play_covered(
    statements: &[Statement],
) -> Result<(Run, BTreeMap<&'static str, usize>, Coverage), ScenarioError> {
    let Some(Statement::Cluster(setup)) = statements.first() else {
        return Err(ScenarioError::NoCluster);
    };
    let checker = Checker::new(&setup.config()?);
    let mut player = Player::new(setup, checker, Log::Off)?;
    let (mut run, mut marks) = (Run::default(), BTreeMap::new());
    for (index, statement) in statements.iter().enumerate() {
        let played = player.play(statement);
        if let Some(fault) = fault(statement) {
            *run.totals.faults.entry(fault).or_default() += 1;
        }
        for mark in player.observer.marks() {
            marks.entry(*mark).or_insert(index);
        }
        if let Err(error) = played
            && let Some(violation) = violation(&player, error)?
        {
            run.violation = Some(locate(&player, violation, index));
            break;
        }
    }
    if run.violation.is_none() && player.finish().is_err() {
        let violation = player.observer.violation().cloned();
        run.violation = violation.map(|it| locate(&player, it, statements.len() - 1));
    }
    for mark in player.observer.marks() {
        marks.entry(*mark).or_insert(statements.len() - 1);
    }
    run.totals.outcomes = player.observer.outcomes();
    let stats = player.world().stats();
    (run.totals.events, run.totals.packets_lost) = (stats.events, stats.lost);
    run.totals.simulated_us = player.world().now_us();
    Ok((run, marks, player.observer.tally.coverage()))
}

fn locate(player: &Player<Checker>, violation: Violation, statement: usize) -> FoundViolation {
    let world = player.world();
    FoundViolation { violation, at_us: world.now_us(), event: world.stats().events, statement }
}

/// The violation that has stopped the scenario. Returns None if it was an `expect` that belongs to
/// no invariant.
fn violation(
    player: &Player<Checker>,
    error: ScenarioError,
) -> Result<Option<Violation>, ScenarioError> {
    let checker = &player.observer;
    match error {
        ScenarioError::Violated(_) => Ok(checker.violation().cloned()),
        ScenarioError::Unexpected { .. } => Ok(None),
        ScenarioError::Unsettled { .. } if checker.is_healed() => {
            Ok(Some(Violation::new(Invariant::Quiescence, error.to_string())))
        }
        ScenarioError::InvalidAction(InvalidAction::CannotStart { node, ref reason })
            if !checker.is_corrupted(node) =>
        {
            let text = format!("{node} cannot start: {reason}");
            Ok(Some(Violation::new(Invariant::Recovery, text)))
        }
        error => Err(error),
    }
}

/// The kind of fault that a statement injects, if it injects one.
fn fault(statement: &Statement) -> Option<&'static str> {
    Some(match statement {
        Statement::Crash { how: Crash::Process | Crash::Kill, .. } => "crash",
        Statement::Crash { how: Crash::PowerCut, .. } => "power_cut",
        Statement::Start { options, .. } if options.empty => "empty",
        Statement::Partition(_) => "partition",
        Statement::Cut { .. } => "cut",
        Statement::Hold { .. } => "hold",
        Statement::Change(_) => "members",
        Statement::Resize(..) => "resize",
        Statement::Pause { .. } => "pause",
        Statement::Suspend { .. } => "suspend",
        Statement::ClockOffset { .. } | Statement::ClockDrift { .. } => "clock",
        Statement::Disk {
            fault: DiskFault::Full | DiskFault::Low | DiskFault::Critical, ..
        } => "full",
        Statement::Disk { fault: DiskFault::Rot, .. } => "rot",
        Statement::Disk { fault: DiskFault::Slow { us: 1.. }, .. } => "slow",
        Statement::Disk { fault: DiskFault::Flaky { percent: 1.. }, .. } => "flaky",
        Statement::Network(_) | Statement::Direction { .. } => "link",
        _ => return None,
    })
}
