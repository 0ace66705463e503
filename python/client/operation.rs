//! What a request asks for, and the calls of the Rust client that carry it out.

use crate::outcome::{Done, Failed, Outcome, contained};
use bytes::Bytes;
use futures_util::future::BoxFuture;
use futures_util::{FutureExt, StreamExt, TryFutureExt, stream};
use quorate_api::Failure;
use quorate_api::atomic::{Atomic, Status};
use quorate_api::keyspace::Keyspace;
use quorate_api::order::Order;
use quorate_api::scan::Scan;
use quorate_client::{CallOptions, Client, NewValue};
use quorate_strategies::conflict::{Answer, SetChange};
use std::sync::Arc;

/// So many requests of a batch are in flight. A batch of any size then fits the send queues, unless
/// its values are large.
const BATCH_WINDOW: usize = 128;

pub enum Work {
    Data { key: Bytes, operation: Operation, options: CallOptions },
    Batch(Vec<Arc<Work>>),
    Admin(Admin),
}

#[derive(Clone)]
pub enum Operation {
    Get {
        newest: bool,
    },
    Read {
        newest: bool,
    },
    Put(NewValue),
    BeginUpdate,
    /// With what the read has found.
    FinishUpdate(Answer, NewValue),
    Delete,
    Increment(i64),
    GetCounter,
    GetSet,
    ChangeSet(SetChange),
    Swap(Atomic),
    Scan(Scan),
}

pub enum Admin {
    Connect,
    Keyspaces,
    CreateKeyspace(Keyspace),
    Order(Order),
}

impl Work {
    /// Whether it can change the store.
    pub fn writes(&self) -> bool {
        use Operation::{ChangeSet, Delete, Get, GetCounter, GetSet, Increment, Put, Read, Swap};
        match self {
            Work::Data { operation, .. } => match operation {
                Get { .. } | Read { .. } | GetCounter | GetSet | Operation::Scan(_) => false,
                Operation::BeginUpdate => false,
                Put(_) | Delete | Increment(_) | ChangeSet(_) | Swap(_) => true,
                Operation::FinishUpdate(..) => true,
            },
            Work::Batch(all) => all.iter().any(|it| it.writes()),
            Work::Admin(Admin::Connect | Admin::Keyspaces) => false,
            Work::Admin(Admin::CreateKeyspace(_) | Admin::Order(_)) => true,
        }
    }

    /// The timeout that the request itself names.
    pub fn timeout_ms(&self) -> Option<u32> {
        if let Work::Data { options, .. } = self { options.timeout_ms } else { None }
    }

    /// `timeout_ms` is for requests that name none. Rare work is boxed, to keep this future small.
    pub async fn run(&self, client: &Client, timeout_ms: Option<u32>) -> Outcome {
        match self {
            Work::Data { key, operation, options } => {
                let timeout_ms = options.timeout_ms.or(timeout_ms);
                let options = CallOptions { timeout_ms, ..options.clone() };
                let work = operation.clone().run(client, key.clone(), &options);
                contained(work.err_into(), self.writes()).await
            }
            Work::Batch(all) => batch(all, client, timeout_ms).await,
            Work::Admin(admin) => contained(admin.run(client), self.writes()).boxed().await,
        }
    }
}

fn batch<'a>(
    all: &'a [Arc<Work>],
    client: &'a Client,
    timeout_ms: Option<u32>,
) -> BoxFuture<'a, Outcome> {
    let one = move |at: usize| all[at].run(client, timeout_ms).map(move |outcome| (at, outcome));
    // Unordered, so that a slow request does not hold up the later ones.
    let outcomes = stream::iter(0..all.len()).map(one).buffer_unordered(BATCH_WINDOW);
    let in_order = |mut outcomes: Vec<(usize, Outcome)>| {
        outcomes.sort_unstable_by_key(|it| it.0);
        Ok(Done::Batch(outcomes.into_iter().map(|it| it.1).collect()))
    };
    outcomes.collect().map(in_order).boxed()
}

impl Operation {
    async fn run(self, client: &Client, key: Bytes, how: &CallOptions) -> Result<Done, Failure> {
        Ok(match self {
            Operation::Get { newest } => Done::Value(read(client, &key, newest, how).await?, key),
            Operation::Read { newest } => Done::Record(read(client, &key, newest, how).await?, key),
            Operation::Put(new) => Done::Context(client.put(key, new, how).await?),
            Operation::BeginUpdate => {
                Done::Record(client.begin_update(key.clone(), how).boxed().await?, key)
            }
            Operation::FinishUpdate(read, new) => {
                Done::Context(client.finish_update(key, &read, new, how).boxed().await?)
            }
            Operation::Delete => Done::Context(client.delete(key, how).await?),
            Operation::Increment(by) => {
                let (_, sum) = client.increment_and_get(key, by, how).boxed().await?;
                Done::Number(sum.map(i128::from))
            }
            Operation::GetCounter => Done::Number(Some(number(&client.get(key, how).await?)?)),
            Operation::GetSet => {
                let (elements, context) = client.get_set(key, how).await?;
                Done::Set(elements, context)
            }
            Operation::ChangeSet(it) => Done::Context(client.change_set(key, it, how).await?),
            Operation::Swap(it) => match client.atomic(key, it, how).boxed().await?.status {
                Status::Applied => Done::Flag(true),
                Status::Skipped => Done::Flag(false),
                // A put or a delete has no other reason.
                _ => return Err(Failure::Invalid("the value exceeds `limits.value_bytes`".into())),
            },
            Operation::Scan(scan) => Done::Page(client.scan(&scan, how).boxed().await?),
        })
    }
}

async fn read(
    client: &Client,
    key: &Bytes,
    newest: bool,
    options: &CallOptions,
) -> Result<Answer, Failure> {
    match newest {
        true => client.get_newest(key.clone(), options).await,
        false => client.get(key.clone(), options).await,
    }
}

/// The sum of a counter's actors can exceed 64 bits.
fn number(answer: &Answer) -> Result<i128, Failure> {
    let number = match answer.values.as_slice() {
        [] => Some(0),
        [only] => str::from_utf8(&only.payload.value).ok().and_then(|it| it.parse().ok()),
        _ => None,
    };
    number.ok_or_else(|| Failure::Invalid("the key holds a value that is not an integer".into()))
}

impl Admin {
    async fn run(&self, client: &Client) -> Result<Done, Failed> {
        match self {
            Admin::Connect => {}
            Admin::Keyspaces => return Ok(Done::Keyspaces(client.keyspaces().await?)),
            Admin::CreateKeyspace(keyspace) => client.create_keyspace(keyspace).await?,
            Admin::Order(order) => client.order(order).await?,
        }
        Ok(Done::Nothing)
    }
}
