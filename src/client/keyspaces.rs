//! Lists and creates keyspaces.

use super::{Client, ClientError, tasks};
use quorate_api::cluster::{Agreement, CLUSTER_STATE};
use quorate_api::keyspace::Keyspace;
use quorate_strategies::NodeId;
use quorate_wire::{Ask, Told};
use std::time::{Duration, Instant};

/// How long members may take to activate a feature, or to hear of a new keyspace.
pub(super) const AGREEMENT_LIMIT: Duration = Duration::from_secs(10);
pub(super) const POLL: Duration = Duration::from_millis(50);
/// Every member reads all its keys.
pub(super) const CREATION_LIMIT: Duration = Duration::from_secs(3_600);

impl Client {
    /// The active keyspaces, including one for each prefix in `replication.linearizable`.
    ///
    /// # Errors
    /// If no member answers, or the members have never agreed on their settings.
    pub async fn keyspaces(&self) -> Result<Vec<Keyspace>, ClientError> {
        Ok(self.await_feature(CLUSTER_STATE).await?.1.settings.all_keyspaces())
    }

    /// Creates a keyspace, and returns when it is active. It is no error if an equal one exists.
    ///
    /// # Errors
    /// If it is invalid, if keys with its prefix exist, or if a member is down.
    pub async fn create_keyspace(&self, keyspace: &Keyspace) -> Result<(), ClientError> {
        let (node, _) = self.await_feature(keyspace.feature()).await?;
        let routing = self.shared.routing.load_full();
        let asked = routing.node(node).ok_or(ClientError::NoMember { tried: node.to_string() })?;
        let question = Ask::CreateKeyspace(keyspace.clone().into());
        let epoch =
            match tasks::ask(&self.shared.connector, asked.address(), &question, CREATION_LIMIT)
                .await
            {
                Ok((Told::Status(status), _)) => status.epoch,
                Ok((Told::Refused(why), _)) => return Err(ClientError::Refused { node, why }),
                Ok(_) => {
                    return Err(ClientError::Undecided { node, cause: "unexpected reply".into() });
                }
                Err(cause) => return Err(ClientError::Undecided { node, cause }),
            };
        self.await_members(epoch).await;
        Ok(())
    }

    /// The agreement with a feature, and the member that is most up to date. Waits if all members
    /// support the feature, as in a cluster that has just started.
    pub(crate) async fn await_feature(
        &self,
        feature: &str,
    ) -> Result<(NodeId, Agreement), ClientError> {
        let began = Instant::now();
        loop {
            let all = self.describe_all().await;
            let statuses = all.nodes.iter().flat_map(|it| &it.1).map(|it| &it.status);
            let Some(node) = statuses.max_by_key(|it| (it.ready, it.epoch)).map(|it| NodeId(it.id))
            else {
                let tried = Vec::from_iter(all.nodes.iter().map(|it| it.0.to_string())).join(", ");
                return Err(ClientError::NoMember { tried });
            };
            match all.require(feature) {
                Ok(agreement) => return Ok((node, agreement.clone())),
                Err(it) if it.waits_for().is_empty() && began.elapsed() < AGREEMENT_LIMIT => {}
                Err(it) => return Err(ClientError::Refused { node, why: it.to_string() }),
            }
            tokio::time::sleep(POLL).await;
        }
    }
}
