//! Has a node plan a rebalance, and carry it out.

use super::keyspaces::POLL;
use super::{Client, ClientError, tasks};
use quorate_api::order::Order;
use quorate_api::rebalance::{Forecast, Stage};
use quorate_strategies::NodeId;
use std::time::{Duration, SystemTime};

/// A plan that [`Client::rebalance`] can carry out, until the cluster enters another epoch.
#[derive(Clone, Debug, PartialEq)]
pub struct RebalancePlan {
    pub forecast: Forecast,
    /// The node that has made it.
    pub node: NodeId,
    pub id: u64,
    /// The epoch in which it was made.
    pub epoch: u64,
}

impl Client {
    /// Has all members count their requests for so long and read their sizes, and the partitioning
    /// strategy plan by those. Nothing moves.
    ///
    /// # Errors
    /// If the caller is no admin, the strategy does not place by load, or a member is down.
    pub async fn plan_rebalance(&self, window: Duration) -> Result<RebalancePlan, ClientError> {
        let id = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default().as_micros() as u64;
        let window_ms = window.as_millis().try_into().unwrap_or(u32::MAX);
        let (node, address) = self.order_at(None, &Order::PlanRebalance { id, window_ms }).await?;
        let refused = |why: &str| Err(ClientError::Refused { node, why: why.to_string() });
        loop {
            tokio::time::sleep(POLL).await;
            let info = tasks::describe(&self.shared, node, &address).await?.hello.node;
            let Some(plan) = info.and_then(|it| it.rebalance).filter(|it| it.id == id) else {
                return refused("it has restarted, or was asked for another plan; try again");
            };
            match plan.stage {
                Stage::Ready(forecast) => {
                    return Ok(RebalancePlan { forecast, node, id, epoch: plan.epoch });
                }
                Stage::Failed(why) => return refused(&why),
                _ => {}
            }
        }
    }

    /// Returns when the members have agreed on a plan. Ranges then move as in a join. It is safe to
    /// repeat this.
    ///
    /// # Errors
    /// If the plan is out of date, or a member is down.
    pub async fn rebalance(&self, plan: &RebalancePlan) -> Result<(), ClientError> {
        self.order_at(Some(plan.node), &Order::Rebalance { id: plan.id }).await.map(drop)
    }
}
