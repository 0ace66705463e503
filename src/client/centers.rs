//! Keeps a client in its data centre, and changes the replication factor.

use super::connection::Connection;
use super::routing::{NoRoute, Preference, Routing};
use super::{Client, ClientError, Route};
use quorate_api::cluster::REPLICATION;
use quorate_api::factor::Factor;
use quorate_strategies::NodeId;
use quorate_wire::{Ask, FactorChange};
use std::collections::BTreeSet;
use std::sync::Arc;

/// Where a client runs: see [`Client::located`].
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Locality {
    pub data_center: String,
    /// Use another data centre for a key while no majority of its local replicas responds. Local
    /// levels then apply there, so a read may miss this client's own writes.
    pub failover: bool,
}

impl Locality {
    /// Without failover.
    pub fn new(data_center: impl Into<String>) -> Locality {
        Locality { data_center: data_center.into(), failover: false }
    }

    pub fn with_failover(self, failover: bool) -> Locality {
        Locality { failover, ..self }
    }
}

impl Client {
    /// Makes this client and its clones choose coordinators in one data centre. [`Route::Node`] and
    /// [`Route::Owner`] still reach the node that they name.
    ///
    /// # Errors
    /// If the cluster has no such data centre, or the client has another one or a single address.
    pub fn located(self, locality: Locality) -> Result<Client, ClientError> {
        let (routing, name) = (self.shared.routing.load_full(), locality.data_center.as_str());
        let known = Vec::from_iter(routing.centers());
        if self.shared.connector.is_indirect() {
            let why = "behind a single address, that address decides the data centre";
            return Err(self.refusal(why.to_string()));
        } else if known == [""] {
            return Err(self.refusal(format!("unknown data centre `{name}`; no member has one")));
        } else if !known.contains(&name) {
            let known = known.join(", ");
            return Err(self.refusal(format!("unknown data centre `{name}`; allowed: {known}")));
        } else if *self.shared.locality.get_or_init(|| locality.clone()) != locality {
            return Err(self.refusal("this client has another locality already".to_string()));
        }
        Ok(self)
    }

    /// Sets the replication factor. Returns when the members have agreed; data then moves until
    /// their agreement has no `next_factor`. `leave` and `force` act as in [`Client::leave`], in
    /// the same change.
    ///
    /// # Errors
    /// If no member can be reached, or the members refuse.
    pub async fn set_factor(
        &self,
        factor: &Factor,
        leave: &[NodeId],
        force: bool,
    ) -> Result<(), ClientError> {
        self.await_feature(REPLICATION).await?;
        let leave = Vec::from_iter(leave.iter().map(|id| id.0));
        let change = FactorChange { n: factor.to_string(), leave: leave.clone(), force };
        self.ask_fittest(&leave, Ask::SetFactor(change)).await
    }

    fn refusal(&self, why: String) -> ClientError {
        let node = self.members().into_iter().min_by_key(|id| !self.is_up(*id));
        ClientError::Refused { node: node.unwrap_or(NodeId(0)), why }
    }
}

impl Routing {
    fn centers(&self) -> BTreeSet<&str> {
        self.layout.topology.members.iter().map(|it| it.data_center.as_str()).collect()
    }

    fn center(&self, id: NodeId) -> &str {
        let members = &self.layout.topology.members;
        members.binary_search_by_key(&id, |it| it.id).map_or("", |at| &members[at].data_center)
    }

    /// Like [`Routing::pick`], within one data centre.
    pub fn pick_in(
        &self,
        locality: &Locality,
        key: &[u8],
        route: Route,
        preference: Preference,
    ) -> Result<&Arc<Connection>, NoRoute> {
        if !matches!(route, Route::Replica | Route::NonReplica) {
            return self.pick(key, route, preference);
        }
        let (owners, mut center) = (self.owners(key), locality.data_center.as_str());
        let serves = |center: &str| {
            let there = owners.iter().filter(|id| self.center(**id) == center);
            let up =
                there.clone().filter(|id| self.has_connection(**id, Connection::is_responsive));
            up.count() > there.count() / 2
        };
        if locality.failover && !serves(center) {
            // All clients choose the same one, so they see each other's writes there.
            center = self.centers().into_iter().find(|it| serves(it)).unwrap_or(center);
        }
        let is_there = |id: &NodeId| self.center(*id) == center;
        let mut chosen = Vec::from_iter(owners.iter().copied().filter(is_there));
        if route == Route::NonReplica || chosen.is_empty() {
            let nodes = self.nodes.iter().map(|node| node.id).filter(is_there);
            let others = Vec::from_iter(nodes.filter(|id| !owners.contains(id)));
            chosen = if others.is_empty() { chosen } else { others };
        }
        self.replica(&chosen, preference)
    }
}
