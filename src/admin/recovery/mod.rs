//! Goes on without members or disks that are lost for good.
//!
//! An [`Assessment`] shows what may be lost. Once the operator has consented to it, [`carry_out`]
//! gives the orders, and gives up no more than the assessment has shown.

mod assessment;
mod waits;

pub use assessment::{Assessment, Risk};

use crate::cluster::losses;
use crate::error::ClusterError;
use crate::maintenance::wait;
use crate::observer::Observer;
use quorate_api::order::Order;
use quorate_client::Client;
use quorate_strategies::NodeId;
use std::collections::BTreeSet;

/// Returns the members once they hold all ranges. None: the plan does not cover all that is lost.
pub async fn carry_out(
    client: &Client,
    plan: &Assessment,
    named: &BTreeSet<NodeId>,
    observer: &dyn Observer,
) -> Result<Option<Vec<String>>, ClusterError> {
    let give = async |order: Order| client.order(&order).await;
    let recover = Order::Recover { lost: plan.lost.clone(), factor: plan.factor.clone() };
    if !plan.lost.is_empty() || plan.admits {
        give(if plan.lost.is_empty() { Order::AdmitDisks } else { recover }).await?;
        observer.note("the survivors have agreed; each now reads the data of the others");
    }
    // A loss may be acknowledged while a member is down, but nothing would come to rest then.
    let mut members = Vec::from_iter(plan.survivors.iter().map(NodeId::to_string));
    if plan.are_all_up {
        if !waits::until_filled(client, observer).await {
            return Ok(None);
        }
        members = wait::until_at_rest(client, named, |_| Ok(true), observer).await?;
    }
    match losses::in_force(&client.describe_all().await) {
        Some(loss) if !plan.covers(loss) => return Ok(None),
        Some(loss) => give(Order::AcknowledgeLoss { epoch: loss.epoch }).await?,
        None => {}
    }
    Ok(waits::until_ended(client, observer).await.then_some(members))
}
