//! etcd, over gRPC.
//!
//! Of its API only five calls are needed. Their messages stand here: the client library would
//! want a compiler for protobuf.

mod marks;

use self::marks::Marks;
use crate::tasks::{Ask, Lost, Tasks, failed, found, shown, unsupported, written};
use crate::{Connecting, Endpoints};
use bytes::Bytes;
use prost::Message;
use quorate_api::scan::Page;
use quorate_api::{Operation, Reply, Request, scan};
use quorate_strategies::conflict::Answer;
use std::error::Error;
use std::sync::Arc;
use std::time::Duration;
use tonic::client::Grpc;
use tonic::codegen::http::uri::PathAndQuery;
use tonic::transport::{Channel, Endpoint};
use tonic::{Code, ConnectError, Status};
use tonic_prost::ProstCodec;

/// How long the members may take to elect a leader.
const ELECTION_LIMIT: Duration = Duration::from_secs(20);
const POLL: Duration = Duration::from_millis(50);

pub fn connect(servers: Endpoints) -> Connecting<'static> {
    Box::pin(async move {
        let for_each = servers.connections;
        let (mut connections, marks) = (Vec::new(), Arc::default());
        for address in &servers.addresses {
            let endpoint = Endpoint::from_shared(format!("http://{address}"));
            let endpoint = endpoint.map_err(|it| it.to_string())?;
            for _ in 0..for_each {
                let channel = endpoint.connect().await;
                let channel = channel.map_err(|it| format!("{address}: {it}"))?;
                connections.push(Connection { channel, marks: Arc::clone(&marks) });
            }
        }
        let first = connections.first().ok_or("no member is named")?;
        let led = async {
            // What a fault costs depends on whether it hits the leader.
            let is_ours = !servers.started.is_empty();
            while !first.is_back().await || is_ours && !first.leads(&connections).await {
                tokio::time::sleep(POLL).await;
            }
        };
        let led = tokio::time::timeout(ELECTION_LIMIT, led).await;
        led.map_err(|_| "the members have no leader")?;
        Ok(Tasks::store(connections, for_each, servers.timeouts_ms))
    })
}

#[derive(Clone)]
struct Connection {
    channel: Channel,
    /// Shared by all connections.
    marks: Arc<Marks>,
}

impl Connection {
    /// Whether this member is the leader. If not, the leader among `all` is asked to hand over.
    async fn leads(&self, all: &[Connection]) -> bool {
        let status = self.call::<_, State>(STATUS, Done {}).await;
        let Ok(State { header: Some(Header { member }), leader }) = status else { return false };
        for other in all.iter().filter(|_| leader != member) {
            if other.call::<_, Done>(MOVE_LEADER, Successor { member }).await.is_ok() {
                break;
            }
        }
        leader == member
    }

    /// Up to `limit` records from `key` on, in key order.
    async fn scan(&self, key: Bytes, asked: &scan::Scan) -> Result<Reply, Status> {
        let read = |end: Option<Bytes>| {
            let end = end.unwrap_or(Bytes::from_static(NO_END));
            let range = Range { key: key.clone(), end, limit: asked.limit.into() };
            async move { self.call::<_, Found>(GET, range).await.map(|it| it.values) }
        };
        let found =
            self.marks.scan(&key, end_of(&asked.prefix), asked.limit as usize, read).await?;
        let entry = |KeyValue { key, value }| {
            scan::Entry::new(
                key,
                Answer { values: [shown(value)].into_iter().collect(), context: Bytes::new() },
            )
        };
        Ok(Reply::Read(Page::new(found.into_iter().map(entry).collect(), None).pack()))
    }

    async fn call<Q, A>(&self, path: &'static str, question: Q) -> Result<A, Status>
    where
        Q: Message + 'static,
        A: Message + Default + 'static,
    {
        let mut grpc = Grpc::new(self.channel.clone()).max_decoding_message_size(usize::MAX);
        grpc.ready().await.map_err(|error| Status::from_error(error.into()))?;
        let (path, codec) = (PathAndQuery::from_static(path), ProstCodec::default());
        let answer = grpc.unary(tonic::Request::new(question), path, codec).await?;
        Ok(answer.into_inner())
    }
}

impl Ask for Connection {
    /// A member answers a read only if it has a leader.
    async fn is_back(&self) -> bool {
        self.call::<_, Found>(GET, Key { key: Bytes::from_static(b"a") }).await.is_ok()
    }

    async fn ask(&self, request: Request) -> Result<Reply, Lost> {
        let Request { key, operation, .. } = request;
        let answer = match operation {
            Operation::Get | Operation::GetNewest => match self
                .call::<_, Found>(GET, Key { key })
                .await
            {
                Ok(mut answer) => return Ok(found(answer.values.pop().map(|found| found.value))),
                Err(status) => return failure(&status, false),
            },
            Operation::Put { value, .. } => {
                self.marks.add(&key);
                self.call::<_, Done>(PUT, Put { key, value }).await
            }
            Operation::Delete => {
                self.marks.remove(&key);
                self.call::<_, Done>(DELETE, Key { key }).await
            }
            Operation::Scan(scan) if scan.cursor.is_empty() => {
                return self.scan(key, &scan).await.or_else(|status| failure(&status, false));
            }
            _ => return Ok(unsupported()),
        };
        answer.map_or_else(|status| failure(&status, true), |_| Ok(written()))
    }
}

/// The first key after all that have this prefix, if there is one.
fn end_of(prefix: &[u8]) -> Option<Bytes> {
    let at = prefix.iter().rposition(|byte| *byte < u8::MAX)?;
    Some([&prefix[..at], &[prefix[at] + 1]].concat().into())
}

/// A status that a member has sent has no source.
fn failure(status: &Status, writes: bool) -> Result<Reply, Lost> {
    if status.source().is_some() {
        let mut causes = std::iter::successors(status.source(), |&cause| cause.source());
        let is_unsent = causes.any(|cause| cause.is::<ConnectError>());
        return Err(if is_unsent { Lost::Unsent } else { Lost::Broken });
    }
    // Not `ResourceExhausted`: etcd applies a put that crosses its quota, and then reports that.
    let is_refused = status.code() == Code::InvalidArgument;
    Ok(failed(format!("{}: {}", status.code(), status.message()), writes && !is_refused))
}

const GET: &str = "/etcdserverpb.KV/Range";
const PUT: &str = "/etcdserverpb.KV/Put";
const DELETE: &str = "/etcdserverpb.KV/DeleteRange";
const STATUS: &str = "/etcdserverpb.Maintenance/Status";
const MOVE_LEADER: &str = "/etcdserverpb.Maintenance/MoveLeader";

// Messages of etcd/api/etcdserverpb/rpc.proto, without the fields that nobody needs here.

/// `RangeRequest` and `DeleteRangeRequest` of one key.
#[derive(Clone, PartialEq, Message)]
struct Key {
    #[prost(bytes = "bytes", tag = "1")]
    key: Bytes,
}

#[derive(Clone, PartialEq, Message)]
struct Put {
    #[prost(bytes = "bytes", tag = "1")]
    key: Bytes,
    #[prost(bytes = "bytes", tag = "2")]
    value: Bytes,
}

/// `RangeRequest` of several keys.
#[derive(Clone, PartialEq, Message)]
struct Range {
    #[prost(bytes = "bytes", tag = "1")]
    key: Bytes,
    #[prost(bytes = "bytes", tag = "2")]
    end: Bytes,
    #[prost(int64, tag = "3")]
    limit: i64,
}

/// As the end of a range: all later keys.
const NO_END: &[u8] = b"\0";

/// Any message of which no field is needed.
#[derive(Clone, PartialEq, Message)]
struct Done {}

/// `RangeResponse`.
#[derive(Clone, PartialEq, Message)]
struct Found {
    #[prost(message, repeated, tag = "2")]
    values: Vec<KeyValue>,
}

#[derive(Clone, PartialEq, Message)]
struct KeyValue {
    #[prost(bytes = "bytes", tag = "1")]
    key: Bytes,
    #[prost(bytes = "bytes", tag = "5")]
    value: Bytes,
}

/// `StatusResponse`.
#[derive(Clone, PartialEq, Message)]
struct State {
    #[prost(message, optional, tag = "1")]
    header: Option<Header>,
    #[prost(uint64, tag = "4")]
    leader: u64,
}

#[derive(Clone, PartialEq, Message)]
struct Header {
    #[prost(uint64, tag = "2")]
    member: u64,
}

/// `MoveLeaderRequest`.
#[derive(Clone, PartialEq, Message)]
struct Successor {
    #[prost(uint64, tag = "1")]
    member: u64,
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tasks::tests::{failure_of, write};
    use quorate_api::Outcome;

    #[test]
    fn a_write_over_the_quota_may_have_been_applied() {
        let outcome = |code| failure(&Status::new(code, ""), true).map(failure_of);
        assert_eq!(outcome(Code::ResourceExhausted), Ok(Some(Outcome::Unknown)));
        assert_eq!(outcome(Code::InvalidArgument), Ok(Some(Outcome::NotDone)));
    }

    #[tokio::test]
    async fn a_write_whose_connection_is_refused_was_not_sent() {
        let channel = Endpoint::from_static("http://127.0.0.1:1").connect_lazy();
        let connection = Connection { channel, marks: Arc::default() };
        assert_eq!(connection.ask(write()).await, Err(Lost::Unsent));
    }
}
