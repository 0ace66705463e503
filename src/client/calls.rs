//! Requests that wait for their reply.

use super::{Client, Route, Shared, Sink};
use bytes::Bytes;
use parking_lot::Mutex;
use quorate_api::{Failure, Level, Operation, Reply, Request};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Answer;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::oneshot;

/// Options of a call. The default leaves everything to the configuration of the node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CallOptions {
    pub level: Option<Level>,
    /// The token of an earlier reply. It says which version the writer has seen; see
    /// [`quorate_strategies::conflict`]. A write of a linearizable key fails if that has another
    /// version. To rely on this, use [`Client::put_if`], which other keys refuse.
    pub context: Option<Bytes>,
    /// The time limit of the whole call, including retries. None: the timeout of the client.
    pub timeout_ms: Option<u32>,
    /// Whether other nodes may count for owners that are down.
    pub sloppy: Option<bool>,
    pub route: Route,
}

impl Default for CallOptions {
    fn default() -> Self {
        let (level, context, timeout_ms, sloppy) = (None, None, None, None);
        CallOptions { level, context, timeout_ms, sloppy, route: Route::Replica }
    }
}

/// What a put stores.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewValue {
    pub value: Bytes,
    pub content_type: Bytes,
    pub flags: u32,
    /// Time to live in milliseconds. It starts when the coordinator gets the request.
    pub ttl_ms: Option<u64>,
}

impl From<NewValue> for Operation {
    fn from(NewValue { value, content_type, flags, ttl_ms }: NewValue) -> Operation {
        Operation::Put { value, content_type, flags, ttl_ms }
    }
}

/// The callback of one request: it wakes the task that waits for the reply.
struct Waiter(Mutex<Option<oneshot::Sender<(NodeId, Reply)>>>);

impl Sink for Waiter {
    fn complete(&self, _: u64, node: NodeId, reply: Reply) {
        if let Some(sender) = self.0.lock().take() {
            // The caller may not be waiting any more.
            let _ = sender.send((node, reply));
        }
    }
}

impl Client {
    /// Reads the values of a key. An answer without values means that the key was not found.
    ///
    /// # Errors
    /// If the last attempt failed. A failed read has changed nothing.
    pub async fn get(&self, key: Bytes, options: &CallOptions) -> Result<Answer, Failure> {
        self.read(key, Operation::Get, options).await
    }

    pub(crate) async fn read(
        &self,
        key: Bytes,
        operation: Operation,
        options: &CallOptions,
    ) -> Result<Answer, Failure> {
        match self.call(request(key, operation, options), options.route).await? {
            Reply::Read(answer) => Ok(answer),
            _ => Err(unexpected_reply("a read", false)),
        }
    }

    /// Stores a value and returns the version token of the write.
    ///
    /// # Errors
    /// [`Failure::outcome`] says whether the write was certainly not done, or may have been done.
    pub async fn put(
        &self,
        key: Bytes,
        new: NewValue,
        options: &CallOptions,
    ) -> Result<Bytes, Failure> {
        self.write(key, new.into(), options).await
    }

    /// Deletes the versions that the context names, or all versions if there is no context. Returns
    /// the version token of the tombstone.
    ///
    /// # Errors
    /// As with [`Client::put`].
    pub async fn delete(&self, key: Bytes, options: &CallOptions) -> Result<Bytes, Failure> {
        self.write(key, Operation::Delete, options).await
    }

    /// Adds to a counter. An increment whose outcome is unknown is never retried, since it could
    /// count twice. For the new number of a linearizable key, use [`Client::increment_and_get`].
    ///
    /// # Errors
    /// As with [`Client::put`].
    pub async fn increment(
        &self,
        key: Bytes,
        by: i64,
        options: &CallOptions,
    ) -> Result<Bytes, Failure> {
        self.write(key, Operation::Increment(by), options).await
    }

    /// Like [`Client::increment`], and also returns the new number if the key is linearizable.
    ///
    /// # Errors
    /// As with [`Client::put`].
    pub async fn increment_and_get(
        &self,
        key: Bytes,
        by: i64,
        options: &CallOptions,
    ) -> Result<(Bytes, Option<i64>), Failure> {
        let reply =
            match self.call(request(key, Operation::Sum(by), options), options.route).await? {
                Reply::Read(stored) => Reply::Sum(stored.into()),
                other => other,
            };
        match reply.split_sum() {
            (Reply::Written { context, .. }, sum) => Ok((context, sum)),
            _ => Err(unexpected_reply("an increment", true)),
        }
    }

    pub(crate) async fn write(
        &self,
        key: Bytes,
        operation: Operation,
        options: &CallOptions,
    ) -> Result<Bytes, Failure> {
        match self.call(request(key, operation, options), options.route).await? {
            Reply::Written { context, .. } => Ok(context),
            _ => Err(unexpected_reply("a write", true)),
        }
    }

    /// Sends any request, and retries it where that is safe. Never returns `Ok(Reply::Failed)`.
    ///
    /// # Errors
    /// Returns the failure of the last attempt.
    pub async fn call(&self, mut request: Request, route: Route) -> Result<Reply, Failure> {
        let shared = &self.shared;
        let wait_ms = request.timeout_ms.unwrap_or(shared.options.timeout_ms);
        let deadline = Instant::now() + Duration::from_millis(wait_ms.into());
        let (mut avoid, mut attempt) = (None, 1);
        shared.budget.earn();
        loop {
            let (node, reply) = shared.once(request.clone(), route, avoid).await;
            let Reply::Failed(failure) = reply else { return Ok(reply) };
            shared.routing.load().has_failed(node, &failure);
            let left = deadline.saturating_duration_since(Instant::now());
            let Some(pause) = shared.budget.pause(&failure, attempt, left) else {
                return Err(failure);
            };
            tokio::time::sleep(pause).await;
            let left = deadline.saturating_duration_since(Instant::now());
            request.timeout_ms = Some((left.as_millis() as u32).max(1));
            avoid = Some(node);
            attempt += 1;
        }
    }
}

impl Shared {
    async fn once(&self, request: Request, route: Route, avoid: Option<NodeId>) -> (NodeId, Reply) {
        let write = !request.operation.is_read();
        let (sender, receiver) = oneshot::channel();
        let sink: Arc<dyn Sink> = Arc::new(Waiter(Mutex::new(Some(sender))));
        self.dispatch(0, request, route, avoid, &sink);
        drop(sink);
        // A sink is dropped without a reply only if the runtime shuts down.
        let shut_down = Failure::Disconnected { maybe_done: write };
        receiver.await.unwrap_or((NodeId(0), Reply::Failed(shut_down)))
    }
}

pub(crate) fn request(key: Bytes, operation: Operation, options: &CallOptions) -> Request {
    let CallOptions { level, context, timeout_ms, sloppy, .. } = options.clone();
    Request { key, operation, level, context, timeout_ms, sloppy }
}

/// The failure if a reply does not fit its request. Only a node of another release sends such
/// replies.
pub(crate) fn unexpected_reply(asked: &str, maybe_done: bool) -> Failure {
    let reason = format!("unexpected reply from the coordinator to {asked}");
    Failure::Refused { acks: 0, needed: 0, reason, maybe_done }
}
