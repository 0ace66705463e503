//! `/v1/keyspaces`: lists, creates, alters and drops keyspaces.

use super::error::Problem;
use super::request::{parse, read};
use super::writes::Unconditional;
use crate::budget::calls::Call;
use crate::node::handle::NodeHandle;
use axum::Json;
use axum::body::Body;
use axum::extract::rejection::PathRejection;
use axum::extract::{Extension, Path, State};
use axum::http::Uri;
use quorate_api::order::Order;
use serde_json::{Value, json};
use std::sync::Arc;

const BODY: &str = r#"{"name": "carts", "prefix": "cart:", "conflict": "vector_clock"}"#;
const PATCH: &str = r#"{"w": "all", "ttl_ms": null}"#;
const BODY_BYTES: usize = 4 << 10;

pub async fn list(State(node): State<Arc<NodeHandle>>) -> Json<Value> {
    Json(json!({ "keyspaces": node.keyspaces() }))
}

pub async fn create(
    _: Unconditional,
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
    body: Body,
) -> Result<Json<Value>, Problem> {
    let keyspace = parse(&read(&node, body, BODY_BYTES, BODY_BYTES).await?, BODY)?;
    call.waits_for_the_node();
    let created = node.create_keyspace(keyspace).await;
    call.waits_for_the_client();
    created?;
    Ok(list(State(node)).await)
}

pub async fn alter(
    _: Unconditional,
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
    name: Result<Path<String>, PathRejection>,
    body: Body,
) -> Result<Json<Value>, Problem> {
    let change = parse(&read(&node, body, BODY_BYTES, BODY_BYTES).await?, PATCH)?;
    carry_out(node, &call, Order::AlterKeyspace { name: name_in(name)?, change }).await
}

pub async fn remove(
    _: Unconditional,
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
    name: Result<Path<String>, PathRejection>,
    uri: Uri,
) -> Result<Json<Value>, Problem> {
    let deletes_data = match uri.query().unwrap_or_default() {
        "" | "delete_data=false" => false,
        "delete_data=true" => true,
        other => {
            let why = format!("the query is `{other}`; allowed: none, or `delete_data=true`");
            return Err(Problem::bad_request(why));
        }
    };
    carry_out(node, &call, Order::DropKeyspace { name: name_in(name)?, deletes_data }).await
}

fn name_in(path: Result<Path<String>, PathRejection>) -> Result<String, Problem> {
    path.map(|Path(name)| name).map_err(|why| Problem::bad_request(why.body_text()))
}

async fn carry_out(
    node: Arc<NodeHandle>,
    call: &Call,
    order: Order,
) -> Result<Json<Value>, Problem> {
    call.waits_for_the_node();
    let done = node.order(order).await;
    call.waits_for_the_client();
    done?;
    Ok(list(State(node)).await)
}
