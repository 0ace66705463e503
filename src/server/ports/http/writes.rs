//! Writes with the conditions of their headers. Each holds atomically, or the node refuses it.
//!
//! | Header | Needs |
//! |---|---|
//! | `If-Match` with one version | A key that loses no concurrent write |
//! | The same on an increment, `If-Match` with `*` or a list, `If-None-Match: *` | Paxos |

use super::conditions::Tags;
use super::error::Problem;
use super::request::{serve, unexpected};
use super::response::Written;
use crate::budget::calls::Call;
use crate::node::handle::NodeHandle;
use axum::extract::FromRequestParts;
use axum::http::header::{IF_MATCH, IF_NONE_MATCH, IF_UNMODIFIED_SINCE};
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode};
use bytes::Bytes;
use quorate_api::guard::Writes;
use quorate_api::{Failure, Operation, Reply, Request};

/// An argument of the handlers that change something, but evaluate no condition.
pub struct Unconditional;

impl<S: Sync> FromRequestParts<S> for Unconditional {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        let names = [IF_MATCH, IF_NONE_MATCH, IF_UNMODIFIED_SINCE];
        match names.iter().find(|name| parts.headers.contains_key(*name)) {
            None => Ok(Unconditional),
            Some(name) => Err(Problem::bad_request(format!(
                "found the header `{name}`, but this route has no conditions; allowed: on a write \
                 of one key, or `if_version` in a request of a batch"
            ))),
        }
    }
}

enum Condition {
    Version(Bytes),
    Absent,
    /// Only a read can tell which version is meant.
    OneOf(Tags),
}

impl Condition {
    fn of(headers: &HeaderMap) -> Result<Option<Condition>, Problem> {
        if headers.contains_key(IF_UNMODIFIED_SINCE) {
            return Err(Problem::bad_request("found `If-Unmodified-Since`; allowed: `If-Match`"));
        }
        match (Tags::of(headers, IF_MATCH), Tags::of(headers, IF_NONE_MATCH)) {
            (None, None) => Ok(None),
            (Some(tags), None) => {
                Ok(Some(tags.version()?.map_or(Condition::OneOf(tags), Condition::Version)))
            }
            (None, Some(Tags::Any)) => Ok(Some(Condition::Absent)),
            (None, Some(Tags::List(_))) => {
                Err(Problem::bad_request("found versions in `If-None-Match`; allowed: `*`"))
            }
            (Some(_), Some(_)) => {
                Err(Problem::bad_request("found `If-Match` and `If-None-Match`; allowed: one"))
            }
        }
    }
}

/// The context of `request` is the `version` of its query or body.
pub async fn write(
    node: &NodeHandle,
    request: Request,
    headers: &HeaderMap,
    call: &Call,
) -> Result<Written, Problem> {
    let condition = Condition::of(headers)?;
    let named = match (&condition, &request.context) {
        (Some(_), Some(_)) => {
            return Err(Problem::bad_request("found `version` and a condition; allowed: one"));
        }
        (Some(Condition::Version(version)), None) => Some(version),
        (_, version) => version.as_ref(),
    };
    if request.operation == Operation::Delete && named.is_some_and(Bytes::is_empty) {
        let why = "the version is empty, and names no value; allowed: that of a read, or none";
        return Err(Problem::bad_request(why));
    }
    let reply = match condition {
        None => serve(node, request, call).await?,
        Some(Condition::Version(version)) => {
            // An increment replaces nothing, so its version can only be a condition.
            let is_increment = matches!(request.operation, Operation::Sum(_));
            let needs = if is_increment { Writes::Conditional } else { Writes::Lossless };
            serve(node, guarded(request, needs, Some(version)), call).await?
        }
        Some(Condition::Absent) => {
            serve(node, guarded(request, Writes::Conditional, Some(Bytes::new())), call).await?
        }
        Some(Condition::OneOf(tags)) => write_if(node, request, &tags, call).await?,
    };
    Written::of(reply).ok_or_else(unexpected)
}

pub fn guarded(request: Request, needs: Writes, context: Option<Bytes>) -> Request {
    Request { operation: request.operation.needing(needs), context, ..request }
}

/// Reads a linearizable key, and writes on top of its version if that matches. A key that has
/// changed in between is read again, until the call's deadline.
async fn write_if(
    node: &NodeHandle,
    write: Request,
    tags: &Tags,
    call: &Call,
) -> Result<Reply, Problem> {
    loop {
        let read = Request { operation: Operation::Get, level: None, ..write.clone() };
        let context = match serve(node, guarded(read, Writes::Conditional, None), call).await? {
            Reply::Read(answer) if tags.matches(&answer) => Some(answer.context),
            Reply::Read(it) => return Err(Failure::OtherVersion { context: it.context }.into()),
            _ => return Err(unexpected()),
        };
        match serve(node, guarded(write.clone(), Writes::Conditional, context), call).await {
            Err(problem) if problem.status() == StatusCode::PRECONDITION_FAILED => {}
            result => return result,
        }
    }
}
