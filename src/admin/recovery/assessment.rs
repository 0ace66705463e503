//! What a recovery would do, and which acknowledged writes it may lose.

use super::waits;
use crate::cluster::guarantees::Basis;
use crate::cluster::members::member;
use crate::cluster::{losses, partitioning, states};
use crate::error::ClusterError;
use quorate_api::Level;
use quorate_api::factor::Factor;
use quorate_api::guarantees;
use quorate_api::keyspace::Keyspace;
use quorate_api::loss::Loss;
use quorate_api::recovery::{remaining_factor, share_at_risk};
use quorate_client::{Client, Description, Descriptions};
use quorate_strategies::{NodeId, Topology};
use std::collections::BTreeSet;

pub struct Assessment {
    /// Those of the named nodes that no recovery has given up yet.
    pub lost: BTreeSet<NodeId>,
    pub survivors: Vec<NodeId>,
    pub(super) are_all_up: bool,
    /// The members that lack their data, or have lacked it when a loss was recorded.
    pub emptied: BTreeSet<NodeId>,
    /// Some empty disks wait for an operator.
    pub(super) admits: bool,
    loss: Option<Loss>,
    /// The replication factor before the recovery, and after it.
    pub before: Factor,
    pub factor: Factor,
    pub keyspaces: Vec<Keyspace>,
    /// Shares of all keys: those without a copy, and those that may lose a `quorum` write.
    pub without_copy: f64,
    pub without_quorum: f64,
    pub risks: Vec<Risk>,
    pub warnings: Vec<String>,
}

/// The share of a keyspace's keys that may lose a write at its default levels.
pub struct Risk {
    pub keyspace: Option<String>,
    pub levels: String,
    pub share: f64,
}

/// The named nodes that the cluster has yet to give up.
///
/// # Errors
/// Unless exactly those are missing. That does not matter if a loss is only to be acknowledged.
fn still_to_lose(
    all: &Descriptions,
    view: &Description,
    named: &BTreeSet<NodeId>,
) -> Result<BTreeSet<NodeId>, ClusterError> {
    let given_up =
        BTreeSet::from_iter(view.hello.recoveries().iter().flat_map(|it| it.lost.clone()));
    let members =
        &BTreeSet::from_iter(view.status.members.iter().map(|it| NodeId(it.id))) - &given_up;
    let answering = BTreeSet::from_iter(all.nodes.iter().filter(|it| it.1.is_ok()).map(|it| it.0));
    let lost = named - &given_up;
    let silent = &(&members - &answering) - &lost;
    if let Some(id) = lost.difference(&members).next() {
        Err(ClusterError::NoMember { id: *id, members: Vec::from_iter(members.clone()) })
    } else if let Some(id) = lost.intersection(&answering).next() {
        Err(ClusterError::NotLost(*id))
    } else if !silent.is_empty() && (!named.is_empty() || !losses::awaits_only_consent(all)) {
        Err(ClusterError::SilentSurvivors { with_lost: named | &silent, silent })
    } else {
        Ok(lost)
    }
}

impl Assessment {
    /// `named`: the lost nodes; none if only disks are lost. `wanted`: the factor afterwards.
    pub async fn of(
        client: &Client,
        named: &BTreeSet<NodeId>,
        wanted: Option<&Factor>,
    ) -> Result<Assessment, ClusterError> {
        if named.is_empty() {
            waits::await_starts(client).await;
        }
        let all = client.describe_all().await;
        let answers = || all.nodes.iter().filter_map(|(id, it)| Some((*id, it.as_ref().ok()?)));
        let view = answers().max_by_key(|(id, it)| (!named.contains(id), it.position()));
        let (_, view) = view.ok_or(ClusterError::NoMemberAnswers)?;
        let lost = still_to_lose(&all, view, named)?;
        let earlier = view.hello.recoveries().iter().flat_map(|it| &it.lost);
        let gone = BTreeSet::from_iter(earlier.chain(&lost).copied());
        let members = view.status.members.iter().map(member);
        let survivors = Vec::from_iter(members.filter(|it| !gone.contains(&it.id)));
        let before = view.hello.factor().unwrap_or(Factor::Total(view.status.replicas as usize));
        let next = view.hello.agreement.as_ref().and_then(|it| it.next_factor.clone());
        let factor = match wanted {
            _ if lost.is_empty() => Some(next.unwrap_or_else(|| before.clone())),
            Some(wanted) => Some(wanted.clone()),
            None => remaining_factor(&before, &survivors),
        };
        let factor = factor.ok_or(ClusterError::NoDataCenter)?;
        factor.check(&survivors).map_err(ClusterError::RecoveredFactor)?;
        let is_empty = |it: &Description| it.hello.node.as_ref().is_some_and(|it| it.is_rebuilding);
        let empty = BTreeSet::from_iter(answers().filter(|it| is_empty(it.1)).map(|it| it.0));
        let loss = losses::in_force(&all).cloned();
        let is_up = |id: NodeId| answers().any(|it| it.0 == id);
        let mut plan = Assessment {
            are_all_up: survivors.iter().all(|it| is_up(it.id)),
            emptied: loss.iter().flat_map(|it| &it.nodes).chain(&empty).copied().collect(),
            admits: losses::awaits_admission(&all),
            loss,
            survivors: survivors.iter().map(|it| it.id).collect(),
            keyspaces: view
                .hello
                .agreement
                .iter()
                .flat_map(|it| it.settings.all_keyspaces())
                .collect(),
            lost,
            before,
            factor,
            without_copy: 0.0,
            without_quorum: 0.0,
            risks: Vec::new(),
            warnings: Vec::new(),
        };
        plan.weigh(view, &(&gone | &plan.emptied), Basis::of(client).await)?;
        if plan.loss.as_ref().is_some_and(|it| it.has_moved) {
            let why = "ranges have moved since the loss, so any key may be affected";
            plan.warnings.push(why.to_string());
        }
        plan.warnings.extend(empty.iter().map(|id| {
            format!(
                "{id} has not caught up since its disk was replaced, restored or salvaged. What \
                 it has is kept, but not counted here, so the shares are upper bounds"
            )
        }));
        Ok(plan)
    }

    /// Whether an operator has anything to decide.
    pub fn needs_consent(&self) -> bool {
        !self.lost.is_empty() || self.admits || self.loss.is_some()
    }

    /// Whether the operator has been shown this loss, and asked.
    pub(super) fn covers(&self, loss: &Loss) -> bool {
        self.needs_consent() && loss.nodes.is_subset(&self.emptied)
    }

    /// `without_data`: the lost nodes, and survivors that have lost their disks.
    fn weigh(
        &mut self,
        view: &Description,
        without_data: &BTreeSet<NodeId>,
        basis: Option<Basis>,
    ) -> Result<(), ClusterError> {
        let status = &view.status;
        let (chosen, [state, _]) = (partitioning(status)?, states(&view.hello)?);
        let owners = status.members.iter().filter(|it| it.change != "joining").map(member);
        let topology = Topology::new(status.epoch, owners.collect());
        let by_data = state.by_data(&*chosen.build(), &topology, &self.before);
        let placement = by_data(&state.place(&*chosen.build(), &topology, &self.before));
        // The placement at the time of the loss is not known any more.
        let has_moved = self.loss.as_ref().is_some_and(|it| it.has_moved);
        let share = |level| match has_moved {
            true => 1.0,
            false => share_at_risk(&placement, &topology.members, without_data, level),
        };
        (self.without_copy, self.without_quorum) = (share(Level::All), share(Level::Quorum));
        let Some(basis) = basis else { return Ok(()) };
        let (before, after) =
            (basis.guarantees(), basis.recovered(&self.lost, &self.factor).guarantees());
        for it in &before {
            let is_sloppy = basis.is_sloppy() && it.reads != guarantees::Reads::Linearizable;
            let levels = Vec::from_iter(it.write_levels().iter().map(Level::to_string)).join(", ");
            let share = it.write_levels().iter().map(|level| share(*level)).fold(0.0, f64::max);
            self.risks.push(Risk {
                keyspace: it.keyspace.clone(),
                levels: if is_sloppy { format!("sloppy {levels}") } else { levels },
                // Lost nodes may have stood in for any owners.
                share: if is_sloppy { 1.0 } else { share },
            });
        }
        self.warnings = guarantees::weakened(&before, &after);
        Ok(())
    }

    /// The keyspaces in which even a `quorum` write may be lost.
    pub fn rolled_back(&self) -> Vec<Keyspace> {
        if self.without_quorum > 0.0 { self.keyspaces.clone() } else { Vec::new() }
    }
}
