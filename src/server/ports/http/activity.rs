//! `GET /v1/activity`: what takes the answers of all members. That is which requests work, who has
//! missed writes, and the problems, warnings, hot keys and slow requests.

use super::error::Problem;
use super::value::Key;
use crate::admin::forward;
use crate::budget::calls::Call;
use crate::node::handle::NodeHandle;
use crate::node::losses;
use crate::node::status::{condition, own_info, witness};
use axum::extract::{Extension, State};
use axum::http::header;
use axum::response::{IntoResponse, Response};
use futures_util::StreamExt;
use quorate_api::cluster::{Hello, NodeInfo};
use quorate_api::trace::{Trace, Tracing};
use quorate_protocol::MemberStatus;
use quorate_wire::{Ask, HotKey, Question, StatusReply, Told};
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

/// So many members are asked at a time.
const AT_ONCE: usize = 8;
/// The response has the latest so many slow requests.
const SLOW_REQUESTS: usize = 100;

pub async fn get(
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
) -> Result<Response, Problem> {
    let (caller, report) = (call.caller()?, node.report().await.ok_or_else(Problem::stopping)?);
    call.waits_for_the_node();
    let mut own = own_info(&node.config);
    own.warnings = losses::warning(&report).into_iter().chain(report.warnings.clone()).collect();
    own.slow_requests = node.slow_requests().await;
    own.condition = Some(condition(&node, &report));
    let own = (node.status(&report).await, own);
    let peers = Vec::from_iter(report.node.members.iter().filter(|it| it.id != report.node.id));
    let asked = Vec::from_iter(peers.iter().map(|member| ask(&node, member)));
    let answers: Vec<_> = futures_util::stream::iter(asked).buffered(AT_ONCE).collect().await;
    let absent = peers.iter().zip(&answers).filter(|it| it.1.is_none()).map(|it| *it.0);
    let unreachable = Vec::from_iter(absent.clone().map(|it| it.id));
    let silent = BTreeSet::from_iter(absent.filter(|it| it.health.is_alive()).map(|it| it.id));
    let answers = Vec::from_iter([own].into_iter().chain(answers.into_iter().flatten()));
    let witnesses = Vec::from_iter(answers.iter().map(|(status, info)| witness(status, info)));
    let layout = report.layout.clone();
    // This takes long with many ranges.
    let assessed = tokio::task::spawn_blocking(move || layout.assess(&witnesses, &silent));
    let availability = assessed.await.map_err(|_| Problem::stopping())?;
    call.waits_for_the_client();
    let (mut behind, mut hot, mut slow) = (BTreeSet::new(), Vec::new(), Vec::new());
    let (mut problems, mut warnings) = (Vec::new(), Vec::new());
    for (status, info) in answers {
        let of_node = |text: &String| format!("n{} {text}", status.id);
        problems.extend(Some(&status.problem).filter(|it| !it.is_empty()).map(of_node));
        warnings.extend(info.warnings.iter().map(of_node));
        behind.extend(status.behind.iter().copied());
        hot.extend(hot_keys(&caller.redact(status)));
        slow.extend(info.slow_requests);
    }
    slow.sort_by_key(|it| Reverse(it.ended_us));
    slow.truncate(SLOW_REQUESTS);
    caller.redact_traces(&mut slow);
    let slow = Value::from_iter(slow.iter().map(Trace::to_json));
    let body = json!({
        "availability": availability,
        "behind": behind,
        "hot_keys": hot,
        "problems": problems,
        "slow_requests": slow,
        "unreachable": unreachable,
        "warnings": warnings,
    });
    let body = node.bodies.keep(body.to_string().into())?;
    Ok(([(header::CONTENT_TYPE, "application/json")], body).into_response())
}

/// None: it does not answer.
async fn ask(node: &NodeHandle, member: &MemberStatus) -> Option<(StatusReply, NodeInfo)> {
    let mut hello = Hello::new(None);
    hello.tracing = Tracing::All;
    let to = member.health.is_alive().then_some((member.id, &member.grpc[..]))?;
    match forward::exchange(node, to, Question { ask: Ask::Status, hello }).await.ok()? {
        (Told::Status(status), hello) if status.id == member.id.0 => Some((status, *hello.node?)),
        _ => None,
    }
}

/// Those of a status that has been redacted.
pub fn hot_keys(status: &StatusReply) -> Vec<Value> {
    let entry = |HotKey { key, share }: &HotKey| {
        let mut entry = json!(Key::of(key));
        (entry["node"], entry["share"]) = (status.id.into(), (*share).into());
        entry
    };
    status.hot_keys.iter().map(entry).collect()
}
