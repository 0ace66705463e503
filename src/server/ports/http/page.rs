//! The status page, and the token ring that it draws.

use super::error::Problem;
use crate::budget::calls::Call;
use crate::node::handle::NodeHandle;
use axum::extract::State;
use axum::response::{Html, IntoResponse};
use axum::{Extension, Json};
use quorate_strategies::partitioning::Placement;
use serde_json::{Value, json};
use std::sync::Arc;

const HEADERS: [(&str, &str); 2] = [
    (
        "content-security-policy",
        "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; \
         connect-src 'self'; img-src data:; form-action 'none'; frame-ancestors 'none'",
    ),
    // The page that has opened this one gets no handle on it.
    ("cross-origin-opener-policy", "same-origin"),
];

/// `GET /`. The page is static, and fetches its data with the visitor's credentials.
pub async fn html() -> impl IntoResponse {
    (HEADERS, Html(include_str!("page.html")))
}

/// `GET /v1/ring`. Tokens are strings, because JSON numbers lose precision above 2^53. A
/// user who may not see where the ranges end gets them with equal widths.
pub async fn ring(
    State(node): State<Arc<NodeHandle>>,
    Extension(call): Extension<Arc<Call>>,
) -> Result<Json<Value>, Problem> {
    let (caller, report) = (call.caller()?, node.report().await.ok_or_else(Problem::stopping)?);
    let mut placement = report.layout.before.placement;
    if report.agreement.is_some_and(|it| caller.must_not_see_tokens(&it)) {
        let owners = placement.ranges().map(|it| it.1.to_vec());
        placement = Placement::of_slots(&Vec::from_iter(owners)).into();
    }
    let ranges = placement.ranges().map(|(range, owners)| {
        let (start, end) = (range.start.0.to_string(), range.end.0.to_string());
        json!({"start": start, "end": end, "owners": owners})
    });
    Ok(Json(json!({"epoch": report.node.epoch, "ranges": Value::from_iter(ranges)})))
}
