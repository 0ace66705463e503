//! Gives the cluster an operator's order.

use super::keyspaces::{AGREEMENT_LIMIT, CREATION_LIMIT, POLL};
use super::{Client, ClientError, Description, tasks};
use quorate_api::order::Order;
use quorate_strategies::NodeId;
use quorate_wire::{Ask, Told};
use std::time::Instant;

impl Client {
    /// Returns when the members have agreed on an order, and those that run have removed what it
    /// drops. After a recovery or a new data centre name, ranges may still move. It is safe to
    /// repeat an order that has failed.
    ///
    /// # Errors
    /// If the caller is no admin, the order is invalid, or a member that it needs is down.
    pub async fn order(&self, order: &Order) -> Result<(), ClientError> {
        self.order_at(None, order).await.map(drop)
    }

    /// Gives it to this node, or else to the fittest. Returns the node and its address.
    pub(super) async fn order_at(
        &self,
        only: Option<NodeId>,
        order: &Order,
    ) -> Result<(NodeId, String), ClientError> {
        let is_lost = |id| matches!(order, Order::Recover { lost, .. } if lost.contains(id));
        let mut all = self.describe_all().await.nodes;
        all.retain(|it| only.is_none_or(|id| id == it.0));
        let answers = all.iter().filter(|(id, _)| !is_lost(id));
        let answers = answers.filter_map(|(id, answer)| Some((*id, answer.as_ref().ok()?)));
        let supports = |it: &Description| it.hello.features.contains(order.feature());
        let fittest = answers.max_by_key(|(_, it)| (supports(it), it.position(), it.status.ready));
        let tried = || Vec::from_iter(all.iter().map(|it| it.0.to_string())).join(", ");
        let (node, fittest) = fittest.ok_or_else(|| ClientError::NoMember { tried: tried() })?;
        let own = fittest.hello.node.as_ref().filter(|_| supports(fittest));
        let Some(own) = own else {
            let why = format!("its release lacks the feature `{}`; upgrade it", order.feature());
            return Err(ClientError::Refused { node, why });
        };
        let (connector, question) = (&self.shared.connector, &Ask::Order(order.clone().into()));
        let routing = self.shared.routing.load_full();
        let address = routing.node(node).map_or(&own.address[..], |it| it.address());
        match tasks::exchange(connector, address, question, CREATION_LIMIT).await {
            Ok((Told::Status(status), hello)) if hello.features.contains(order.feature()) => {
                self.await_members(status.epoch).await;
                Ok((node, address.to_string()))
            }
            Ok((Told::Refused(why), _)) => Err(ClientError::Refused { node, why }),
            Ok(_) => Err(ClientError::Undecided { node, cause: "unexpected reply".into() }),
            Err(cause) => Err(ClientError::Undecided { node, cause: cause.to_string() }),
        }
    }

    /// A member that has not heard of an epoch, or still purges, would reject the first requests.
    pub(super) async fn await_members(&self, epoch: u64) {
        let began = Instant::now();
        let is_busy = |it: &Description| {
            let is_purging = it.hello.node.as_ref().is_some_and(|it| it.is_purging);
            is_purging && it.status.problem.is_empty()
                || it.status.epoch < epoch && began.elapsed() < AGREEMENT_LIMIT
        };
        while self.describe_all().await.nodes.iter().flat_map(|it| &it.1).any(is_busy) {
            tokio::time::sleep(POLL).await;
        }
    }
}
