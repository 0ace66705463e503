//! The load's CQL session: prepared statements, sent to a replica and never retried.

use super::outcome::{consistency, failure};
use super::tunnel::Tunnels;
use super::{Login, Options, schema};
use crate::tasks::{failed, found, shown, unsupported, written};
use crate::{Endpoints, Store};
use bytes::Bytes;
use quorate_api::scan::{Entry, Page};
use quorate_api::{Level, Operation, Reply, Request};
use quorate_client::{Route, Sink};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Answer;
use scylla::client::PoolSize;
use scylla::client::execution_profile::ExecutionProfile;
use scylla::client::session::Session;
use scylla::client::session_builder::SessionBuilder;
use scylla::cluster::Node;
use scylla::errors::{
    ConnectionError, ConnectionPoolError, ConnectionSetupRequestErrorKind, DbError, MetadataError,
    NewSessionError,
};
use scylla::policies::load_balancing::{NodeIdentifier, SingleTargetLoadBalancingPolicy};
use scylla::policies::retry::FallthroughRetryPolicy;
use scylla::policies::timestamp_generator::MonotonicTimestampGenerator;
use scylla::response::query_result::QueryResult;
use scylla::statement::prepared::PreparedStatement;
use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::runtime::Handle;

/// How long new nodes may take to know each other, and their roles.
const GOSSIP_LIMIT: Duration = Duration::from_secs(60);
const POLL: Duration = Duration::from_millis(500);
/// Lets a coordinator's own timeout arrive first, since it tells how many replicas answered.
const GRACE_MS: u64 = 500;

pub type Failed = Box<dyn std::error::Error + Send + Sync>;

struct Client {
    session: Session,
    get: PreparedStatement,
    put: PreparedStatement,
    delete: PreparedStatement,
    scan: PreparedStatement,
    scan_after: PreparedStatement,
    /// Node 1 comes first.
    nodes: Vec<Arc<Node>>,
    n: usize,
    /// Of reads, and of writes.
    limits_ms: [u32; 2],
    runtime: Handle,
}

pub(super) async fn connect(
    target: &Options,
    servers: &Endpoints,
    login: Login,
) -> Result<Arc<dyn Store>, String> {
    let began = Instant::now();
    loop {
        match Client::open(target, servers, &login).await {
            Ok(client) => return Ok(Arc::new(Arc::new(client))),
            Err(_) if !servers.started.is_empty() && began.elapsed() < GOSSIP_LIMIT => {}
            Err(error) => return Err(refused_login(&error).unwrap_or(error.to_string())),
        }
        tokio::time::sleep(POLL).await;
    }
}

/// The driver's own message is for programmers.
fn refused_login(error: &Failed) -> Option<String> {
    use ConnectionSetupRequestErrorKind as Kind;
    let NewSessionError::MetadataError(MetadataError::ConnectionPoolError(pool)) =
        error.downcast_ref()?
    else {
        return None;
    };
    let ConnectionPoolError::Broken { last_connection_error: last } = pool else { return None };
    let ConnectionError::ConnectionSetupRequestError(setup) = last else { return None };
    let why = match setup.get_error() {
        Kind::MissingAuthentication => "it requires a login",
        Kind::DbError(DbError::AuthenticationError, why) => why,
        _ => return None,
    };
    Some(format!("{why}; set `target.cassandra.user`, and `password_file` or CASSANDRA_PASSWORD"))
}

async fn session(it: &Options, servers: &Endpoints, login: &Login) -> Result<Session, Failed> {
    let profile = ExecutionProfile::builder().retry_policy(Arc::new(FallthroughRetryPolicy::new()));
    let connections = NonZeroUsize::try_from(servers.connections)?;
    let mut builder = SessionBuilder::new()
        .default_execution_profile_handle(profile.build().into_handle())
        .pool_size(PoolSize::PerShard(connections))
        .keyspaces_to_fetch([&it.keyspace]);
    if it.has_own_timestamps {
        builder = builder.timestamp_generator(Arc::new(MonotonicTimestampGenerator::new()));
    }
    if let Some(password) = &login.password {
        builder = builder.user(&it.user, password.expose());
    }
    if let Some(center) = &servers.data_center {
        builder = builder.prefer_datacenter(center.clone());
    }
    let Some(ca) = &login.ca else {
        return Ok(builder.known_nodes_addr(&servers.addresses).build().await?);
    };
    let tunnels = Arc::new(Tunnels::new(ca, &it.names, &servers.addresses)?);
    let builder = builder.known_nodes_addr(tunnels.to_seeds().await?);
    Ok(builder.disallow_shard_aware_port(true).address_translator(tunnels).build().await?)
}

impl Client {
    async fn open(it: &Options, servers: &Endpoints, login: &Login) -> Result<Client, Failed> {
        let session = session(it, servers, login).await?;
        let mut nodes = session.get_cluster_state().get_nodes_info().to_vec();
        nodes.sort_by_key(|node| {
            let named = servers.addresses.iter().position(|it| it.ip() == node.address.ip());
            (named.unwrap_or(usize::MAX), node.host_id)
        });
        let (up, started) = (nodes.iter().filter(|it| it.is_connected()), servers.started.len());
        if up.count() < started {
            return Err(format!("its {started} nodes have not formed one cluster").into());
        }
        let table = schema::prepare(&session, it, servers).await?;
        let prepare = async |text: &str| session.prepare(text.replace("TABLE", &table)).await;
        Ok(Client {
            get: prepare("SELECT v FROM TABLE WHERE k = ?").await?,
            put: prepare("INSERT INTO TABLE (k, v) VALUES (?, ?) USING TTL ?").await?,
            delete: prepare("DELETE FROM TABLE WHERE k = ?").await?,
            scan: prepare("SELECT k, v FROM TABLE WHERE token(k) >= token(?) LIMIT ?").await?,
            scan_after: prepare("SELECT k, v FROM TABLE WHERE token(k) > token(?) LIMIT ?").await?,
            session,
            nodes,
            n: it.replicas.n,
            limits_ms: servers.timeouts_ms,
            runtime: Handle::current(),
        })
    }

    /// The coordinator and its result, or the reply to a failed request.
    async fn execute(&self, request: &Request, route: Route) -> Result<QueryResult, Reply> {
        let (key, writes, session) = (&request.key, !request.operation.is_read(), &self.session);
        let level = consistency(request.level.unwrap_or(Level::Quorum), self.n);
        let level = level.ok_or_else(unsupported)?;
        let limit_ms = request.timeout_ms.unwrap_or(self.limits_ms[usize::from(writes)]);
        let with = |statement: &PreparedStatement| {
            let mut it = statement.clone();
            it.set_consistency(level);
            it.set_request_timeout(Some(Duration::from_millis(u64::from(limit_ms) + GRACE_MS)));
            if let Route::Node(NodeId(id)) = route {
                let node = &self.nodes[(id as usize).saturating_sub(1) % self.nodes.len()];
                let node = NodeIdentifier::HostId(node.host_id);
                it.set_load_balancing_policy(Some(SingleTargetLoadBalancingPolicy::new(
                    node, None,
                )));
            }
            it
        };
        let result = match &request.operation {
            Operation::Get => session.execute_unpaged(&with(&self.get), (key,)).await,
            Operation::Delete => session.execute_unpaged(&with(&self.delete), (key,)).await,
            Operation::Put { value, ttl_ms, .. } => {
                session.execute_unpaged(&with(&self.put), (key, value, ttl_s(*ttl_ms))).await
            }
            Operation::Scan(scan) => {
                let (query, from) = match scan.cursor.is_empty() {
                    true => (&self.scan, key),
                    false => (&self.scan_after, &scan.cursor),
                };
                session.execute_unpaged(&with(query), (from, scan.limit as i32)).await
            }
            _ => return Err(unsupported()),
        };
        result.map_err(|error| Reply::Failed(failure(&error, writes)))
    }

    /// All nodes that have joined since the start count as one.
    fn coordinator(&self, result: &QueryResult) -> NodeId {
        let id = result.request_coordinator().node().host_id;
        NodeId(self.nodes.iter().take_while(|it| it.host_id != id).count() as u64 + 1)
    }
}

/// Cassandra counts a TTL from the start of the current second, so it needs one more to last as
/// long as asked. 0 is no TTL.
fn ttl_s(ttl_ms: Option<u64>) -> i32 {
    ttl_ms.map_or(0, |ms| i32::try_from(ms.div_ceil(1_000) + 1).unwrap_or(i32::MAX))
}

fn reply(operation: &Operation, result: QueryResult) -> Result<Reply, Failed> {
    if !operation.is_read() {
        return Ok(written());
    }
    let rows = result.into_rows_result()?;
    let Operation::Scan(scan) = operation else {
        return Ok(found(rows.maybe_first_row::<(Option<Bytes>,)>()?.and_then(|it| it.0)));
    };
    let entry = |(key, value): (Bytes, Option<Bytes>)| {
        let values = value.map(shown).into_iter().collect();
        Entry::new(key, Answer { values, context: Bytes::new() })
    };
    let mut entries: Vec<Entry> =
        rows.rows()?.map(|row| row.map(entry)).collect::<Result<_, _>>()?;
    // CQL cannot filter partition keys by their prefix.
    let cursor = entries.get(scan.limit as usize - 1).map(|it| it.key.clone());
    entries.retain(|it| it.key.starts_with(&scan.prefix));
    Ok(Reply::Read(Page::new(entries, cursor).pack()))
}

impl Store for Arc<Client> {
    fn submit(&self, tag: u64, request: Request, route: Route, sink: &Arc<dyn Sink>) {
        let (client, sink) = (Arc::clone(self), Arc::clone(sink));
        self.runtime.spawn(async move {
            match client.execute(&request, route).await {
                Ok(result) => {
                    let node = client.coordinator(&result);
                    let reply = reply(&request.operation, result);
                    sink.complete(tag, node, reply.unwrap_or_else(|it| failed(it, false)));
                }
                // The driver does not tell which node it was.
                Err(reply) => sink.complete(tag, NodeId(0), reply),
            }
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_that_is_written_late_in_a_second_lives_for_its_ttl() {
        let all = [None, Some(1), Some(1_000), Some(1_001), Some(u64::MAX)];
        assert_eq!(all.map(ttl_s), [0, 2, 2, 3, i32::MAX]);
    }
}
