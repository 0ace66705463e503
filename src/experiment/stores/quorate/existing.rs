//! Asks a running quorate cluster for its members and settings.

use super::Quorate;
use crate::common::threads;
use crate::settings::secrets::variable;
use crate::settings::spec::{Backend, ClusterSpec};
use crate::stores::resolve;
use quorate_api::cluster::{CLUSTER_STATE, SharedSettings};
use quorate_client::{Client, Options};
use quorate_security::{Connector, Credentials, read_text};
use quorate_strategies::NodeId;
use quorate_wire::StatusReply;
use std::collections::BTreeSet;

type Failed = Box<dyn std::error::Error>;

pub struct Existing {
    /// Of the member that is most up to date.
    pub status: StatusReply,
    pub silent: Vec<NodeId>,
    shared: SharedSettings,
    is_sloppy: Option<bool>,
}

impl Quorate {
    /// None: the cluster speaks plaintext.
    pub(super) fn credentials(&self) -> Result<Option<Credentials>, Failed> {
        let file = |own: &String, name| (!own.is_empty()).then(|| own.clone()).or(variable(name));
        let token = match file(&self.token_file, "QUORATE_TOKEN_FILE") {
            // A token from the environment would override the certificate that was asked for.
            _ if self.token_file.is_empty() && !self.tls_cert.is_empty() => None,
            Some(path) => Some(read_text(path.as_ref())?),
            None => variable("QUORATE_TOKEN"),
        };
        let own =
            (file(&self.tls_cert, "QUORATE_TLS_CERT"), file(&self.tls_key, "QUORATE_TLS_KEY"));
        let mut it = match file(&self.tls_ca, "QUORATE_TLS_CA") {
            Some(ca) => Credentials::load(ca.as_ref())?,
            None if token.is_none() && own.0.is_none() => return Ok(None),
            None => Err("credentials are only sent over TLS; set `tls_ca` or QUORATE_TLS_CA")?,
        };
        match own {
            (Some(chain), Some(key)) => it = it.with_certificate(chain.as_ref(), key.as_ref())?,
            (None, None) => {}
            _ => Err("found one of `tls_cert` and `tls_key`; allowed: both or none")?,
        }
        Ok(Some(token.iter().fold(it, |it, token| it.with_token(token))))
    }

    /// On its own thread, because the caller may be inside a runtime.
    pub(super) fn ask(&self) -> Result<Existing, String> {
        let ask = || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
            runtime.block_on(self.existing())
        };
        let ask = || ask().map_err(|error| error.to_string());
        std::thread::scope(|scope| threads::joined(scope.spawn(ask)))
    }

    async fn existing(&self) -> Result<Existing, Failed> {
        let connector = self.credentials()?.as_ref().map(Connector::new).transpose()?;
        let (seeds, options) = (resolve(&self.servers)?, Options::default());
        let client = Client::connect_with(&seeds, options, connector.unwrap_or_default()).await?;
        // It waits for a new cluster to agree.
        client.keyspaces().await?;
        let all = client.describe_all().await;
        let shared = all.require(CLUSTER_STATE)?.settings.clone();
        let newest = all.nodes.iter().flat_map(|it| &it.1).max_by_key(|it| it.status.epoch);
        let newest = newest.ok_or("no member answers")?;
        let is_sloppy = newest.hello.node.as_ref().map(|it| it.defaults.sloppy);
        let silent = all.nodes.iter().filter(|it| it.1.is_err()).map(|it| it.0).collect();
        Ok(Existing { status: newest.status.clone(), silent, shared, is_sloppy })
    }
}

impl Existing {
    pub fn members(self) -> Vec<(NodeId, String)> {
        self.status.members.into_iter().map(|it| (NodeId(it.id), it.grpc)).collect()
    }

    /// Levels and timeouts stay those of the experiment.
    pub fn describe(self, cluster: &mut ClusterSpec) -> Result<(), serde_json::Error> {
        let Existing { status, shared, is_sloppy, .. } = self;
        let centers = BTreeSet::from_iter(status.members.iter().map(|it| it.data_center.clone()));
        // An experiment's data centres have equal sizes.
        let size = |name| status.members.iter().filter(|it| &it.data_center == name).count();
        let nodes = centers.len() * centers.iter().map(size).max().unwrap_or(1);
        cluster.nodes = nodes.min(Backend::Processes.most_nodes().into()) as u16;
        cluster.locations = centers.into_iter().filter(|it| !it.is_empty()).collect();
        cluster.data_centers = 1;
        cluster.engine = quorate_schema::json::read(&status.engine)?;
        cluster.limits.memory_mib = None;
        cluster.strategies.conflict = quorate_schema::json::read(&status.conflict)?;
        cluster.strategies.compaction = quorate_schema::json::read(&status.compaction)?;
        cluster.replication.set_factor(&shared.factor());
        cluster.replication.sloppy = is_sloppy.unwrap_or(cluster.replication.sloppy);
        cluster.replication.linearizable = shared.linearizable;
        cluster.strategies.partitioning = shared.partitioning;
        cluster.keyspaces = shared.keyspaces;
        cluster.keyspaces.iter_mut().for_each(|it| (it.r, it.w) = (None, None));
        Ok(())
    }
}
