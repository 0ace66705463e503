//! The guarantees of a running cluster, and what a change would take from them.

use quorate_api::cluster::CLUSTER_STATE;
use quorate_api::factor::Factor;
use quorate_api::guarantees::{self, Defaults, Guarantees, Reads};
use quorate_api::keyspace::{Alteration, Keyspace};
use quorate_client::Client;
use quorate_strategies::{Choice, Conflict, Member, NodeId};
use std::collections::BTreeSet;

/// All that the guarantees depend on.
#[derive(Clone)]
pub struct Basis {
    pub keyspaces: Vec<Keyspace>,
    pub factor: Factor,
    /// Earlier definitions of these keyspaces, under which values may have been written.
    pub(crate) earlier: Vec<Keyspace>,
    conflict: Choice<Conflict>,
    members: Vec<Member>,
    silent: Vec<NodeId>,
    defaults: Vec<Defaults>,
}

impl Basis {
    /// From the members that answer. None: one is of a release that does not tell its defaults.
    pub async fn of(client: &Client) -> Option<Basis> {
        // It waits for a new cluster to agree.
        let keyspaces = client.keyspaces().await.ok()?;
        let all = client.describe_all().await;
        let answers = || all.nodes.iter().flat_map(|it| &it.1);
        let view = &answers().max_by_key(|it| it.status.epoch)?.status;
        let members = view
            .members
            .iter()
            .map(|it| Member { data_center: it.data_center.clone(), ..Member::new(NodeId(it.id)) });
        let defaults = answers().map(|it| it.hello.node.as_ref().map(|node| node.defaults));
        let agreement = all.require(CLUSTER_STATE).ok()?;
        let earlier = agreement.retired.iter().filter_map(|old| {
            let is_same = |it: &&Keyspace| {
                (&it.prefix, it.linearizable, &it.conflict)
                    == (&old.prefix, old.linearizable, &old.conflict)
            };
            Some(written_as(keyspaces.iter().find(is_same)?, old))
        });
        Some(Basis {
            earlier: earlier.collect(),
            keyspaces,
            factor: agreement.settings.factor(),
            // A strategy that this program lacks may depend on clocks, like the default.
            conflict: quorate_schema::json::read(&view.conflict).unwrap_or_default(),
            members: members.collect(),
            silent: all.nodes.iter().filter(|it| it.1.is_err()).map(|it| it.0).collect(),
            defaults: defaults.collect::<Option<_>>()?,
        })
    }

    /// Whether some member counts fallback replicas for its quorums.
    pub(crate) fn is_sloppy(&self) -> bool {
        self.defaults.iter().any(|it| it.sloppy) && self.members.len() > self.factor.total()
    }

    /// The same cluster after a recovery.
    pub(crate) fn recovered(&self, lost: &BTreeSet<NodeId>, factor: &Factor) -> Basis {
        let members = self.members.iter().filter(|it| !lost.contains(&it.id)).cloned().collect();
        Basis { members, factor: factor.clone(), ..self.clone() }
    }

    /// What a keyspace would guarantee in this cluster.
    pub(crate) fn guarantees_of(&self, keyspace: &Keyspace) -> Vec<Guarantees> {
        let mut all = Basis { keyspaces: vec![keyspace.clone()], ..self.clone() }.guarantees();
        all.retain(|it| it.keyspace.is_some());
        all
    }

    pub fn guarantees(&self) -> Vec<Guarantees> {
        let mut all = guarantees::of(
            &self.keyspaces,
            &self.conflict,
            &self.factor,
            &self.members,
            &self.defaults,
        );
        let has_default = self.keyspaces.iter().all(|it| !it.prefix.is_empty());
        all.retain(|it| has_default || it.keyspace.is_some());
        all
    }
}

/// A keyspace with the write level of an earlier definition.
fn written_as(keyspace: &Keyspace, earlier: &Keyspace) -> Keyspace {
    let mut keyspace = keyspace.clone();
    keyspace.w = earlier.w;
    keyspace
}

/// What a change would weaken.
pub async fn weakened_by(client: &Client, change: impl FnOnce(&mut Basis)) -> Vec<String> {
    let Some(before) = Basis::of(client).await else { return Vec::new() };
    let mut after = before.clone();
    change(&mut after);
    guarantees::weakened(&before.guarantees(), &after.guarantees())
}

/// What the removal of these nodes may lose.
pub async fn lost_with(client: &Client, nodes: &[NodeId]) -> Vec<String> {
    let Some(basis) = Basis::of(client).await else { return Vec::new() };
    let down = nodes.iter().filter(|id| basis.silent.contains(id));
    down.filter_map(|id| guarantees::lost_with(&basis.guarantees(), *id)).collect()
}

/// What the change of a keyspace weakens, also for values from under its earlier definitions.
pub async fn weakened_by_alteration(
    client: &Client,
    name: &str,
    change: &Alteration,
) -> Option<Vec<String>> {
    let basis = Basis::of(client).await?;
    let old = basis.keyspaces.iter().find(|it| it.name == name)?;
    let is_fresh =
        |it: &Keyspace| basis.guarantees_of(it).iter().all(|it| it.reads > Reads::Eventual);
    let new = change.applied_to(old);
    let mut said = guarantees::weakened(&basis.guarantees_of(old), &basis.guarantees_of(&new));
    let mut earlier = basis.earlier.iter().filter(|it| it.prefix == old.prefix).chain([old]);
    let misses = |earlier: &Keyspace| !is_fresh(&written_as(&new, earlier));
    if (new.r, new.w) != (old.r, old.w) && is_fresh(&new) && earlier.any(misses) {
        let why = "reads can miss writes at the earlier `w`, unless `quorate cluster repair` has \
                   run since";
        said.push(why.to_string());
    }
    Some(said)
}
