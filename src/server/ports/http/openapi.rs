//! The OpenAPI document of the HTTP API. `tests/conventions.rs` compares it with the routes.

use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse;
use serde_json::Value;
use std::sync::LazyLock;

static DOCUMENT: LazyLock<String> = LazyLock::new(|| {
    let mut document: Value = quorate_schema::yaml::read_loosely(include_str!("openapi.yaml"))
        .expect("a test reads this file");
    document["info"]["version"] = env!("CARGO_PKG_VERSION").into();
    document.to_string()
});

/// `GET /openapi.json`.
pub async fn document() -> impl IntoResponse {
    ([(CONTENT_TYPE, "application/json")], DOCUMENT.as_str())
}
