//! Compacts a node's data on demand.

use super::{Client, ClientError, tasks};
use quorate_api::cluster::CLUSTER_STATE;
use quorate_strategies::NodeId;
use quorate_wire::{Ask, CompactionReport, Told};
use std::time::Duration;

const POLL: Duration = Duration::from_millis(200);
const ANSWER_LIMIT: Duration = Duration::from_secs(10);

impl Client {
    /// Rewrites a node's data without deleted and overwritten values, and returns when that is
    /// done. If the node is already doing so, this waits for it.
    ///
    /// # Errors
    /// If the node is unreachable, restarts meanwhile, or lacks space for the new files.
    pub async fn compact(&self, node: NodeId) -> Result<CompactionReport, ClientError> {
        let routing = self.shared.routing.load_full();
        let known = Vec::from_iter(routing.nodes.iter().map(|it| it.id.to_string())).join(", ");
        let address = routing.node(node).ok_or(ClientError::NotAMember { node, known })?.address();
        let refused = |why: &str| ClientError::Refused { node, why: why.to_string() };
        let hello = tasks::order(&self.shared, node, address, &Ask::Status).await?.hello;
        // Every release with this feature knows the question.
        if !hello.features.contains(CLUSTER_STATE) {
            return Err(refused("this release cannot compact on demand; upgrade the node"));
        }
        let mut awaited = None;
        loop {
            let question = Ask::Compact { start: awaited.is_none() };
            let answer = tasks::ask(&self.shared.connector, address, &question, ANSWER_LIMIT).await;
            let failed = |cause| ClientError::Unreachable { node, address: address.into(), cause };
            let report = match answer.map_err(failed)?.0 {
                Told::Compaction(report) => report,
                Told::Refused(why) => return Err(refused(&why)),
                other => return Err(failed(format!("unexpected reply: {other:?}"))),
            };
            let awaited = *awaited.get_or_insert(report.started);
            if report.started < awaited {
                return Err(refused("it restarted before the compaction finished"));
            } else if report.finished >= awaited {
                return if report.error.is_empty() {
                    Ok(report)
                } else {
                    Err(refused(&report.error))
                };
            }
            tokio::time::sleep(POLL).await;
        }
    }
}
