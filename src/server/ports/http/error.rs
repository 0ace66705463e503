//! All errors, in one JSON format.
//!
//! ```json
//! {"error": "too few live replicas: 2 needed, 1 alive", "outcome": "not_done", "retry": true,
//!  "needed": 2, "alive": 1}
//! ```
//!
//! `outcome` is `not_done` or `unknown`. `retry` is true if sending the same request again may
//! succeed and cannot apply it twice.

use crate::access::Denied;
use axum::Json;
use axum::http::{HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use quorate_api::trace::Replica;
use quorate_api::ttl::BadTtl;
use quorate_api::{Failure, Outcome, Reply, shortened, token};
use quorate_wire::TracedReply;
use serde::Serialize;

#[derive(Clone, Debug, Serialize)]
pub struct Problem {
    #[serde(skip)]
    status: StatusCode,
    error: String,
    outcome: &'static str,
    retry: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    acks: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    needed: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    alive: Option<u32>,
    /// The present version of the key.
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<String>,
    /// The replicas for whose lack the request has failed.
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    unanswered: Box<[Replica]>,
}

impl Problem {
    fn new(status: StatusCode, error: impl Into<String>) -> Self {
        Problem {
            status,
            error: shortened(error.into()),
            outcome: "not_done",
            retry: false,
            acks: None,
            needed: None,
            alive: None,
            version: None,
            unanswered: Box::default(),
        }
    }

    /// The request itself is wrong: what was found, and what is allowed.
    pub fn bad_request(error: impl Into<String>) -> Self {
        Problem::new(StatusCode::BAD_REQUEST, error)
    }

    pub fn too_large(error: impl Into<String>) -> Self {
        Problem::new(StatusCode::PAYLOAD_TOO_LARGE, error)
    }

    pub fn not_found(error: impl Into<String>) -> Self {
        Problem::new(StatusCode::NOT_FOUND, error)
    }

    pub fn forbidden(error: impl Into<String>) -> Self {
        Problem::new(StatusCode::FORBIDDEN, error)
    }

    pub fn wrong_method() -> Self {
        Problem::new(StatusCode::METHOD_NOT_ALLOWED, "method not allowed for this path")
    }

    /// It may have come after the request took effect.
    pub fn internal(error: impl Into<String>) -> Self {
        Problem::new(StatusCode::INTERNAL_SERVER_ERROR, error).with_outcome(Outcome::Unknown)
    }

    pub fn with_outcome(self, outcome: Outcome) -> Self {
        match outcome {
            Outcome::NotDone => self,
            Outcome::Unknown => Problem { outcome: "unknown", retry: false, ..self },
        }
    }

    /// The node takes no requests at this moment.
    pub fn unavailable(error: impl Into<String>) -> Self {
        Problem { retry: true, ..Problem::new(StatusCode::SERVICE_UNAVAILABLE, error) }
    }

    pub fn status(&self) -> StatusCode {
        self.status
    }

    /// Names the part of the request that is wrong.
    pub fn at(self, place: &str) -> Self {
        Problem { error: format!("{place}: {}", self.error), ..self }
    }

    /// The reply, unless it is a failure.
    pub fn unless_done(traced: TracedReply) -> Result<Reply, Problem> {
        let silence = traced.silence();
        let Reply::Failed(failure) = traced.reply else { return Ok(traced.reply) };
        let mut problem = Problem::from(failure);
        if let Some((silence, trace)) = silence.zip(traced.trace) {
            problem.error = shortened(format!("{}; {silence}", problem.error));
            problem.unanswered = trace.unanswered.into();
        }
        Err(problem)
    }

    pub fn stopping() -> Self {
        Problem::unavailable("the node is stopping")
    }
}

impl From<Denied> for Problem {
    fn from(denied: Denied) -> Self {
        let why = denied.to_string();
        match denied {
            Denied::Unauthenticated(_) => Problem::new(StatusCode::UNAUTHORIZED, why),
            Denied::Forbidden(_) => Problem::forbidden(why),
            Denied::NoRule => Problem::wrong_method(),
            Denied::Full(_) => Problem::unavailable(why),
        }
    }
}

impl From<BadTtl> for Problem {
    fn from(refused: BadTtl) -> Self {
        Problem::bad_request(refused.to_string())
    }
}

impl From<Failure> for Problem {
    fn from(failure: Failure) -> Self {
        let status = match &failure {
            Failure::TooFewReplicas { .. } | Failure::Refused { .. } => {
                StatusCode::SERVICE_UNAVAILABLE
            }
            Failure::TimedOut { .. } | Failure::Disconnected { .. } => StatusCode::GATEWAY_TIMEOUT,
            Failure::Overloaded { .. } | Failure::RateLimited { .. } => {
                StatusCode::TOO_MANY_REQUESTS
            }
            Failure::Invalid(_) => StatusCode::BAD_REQUEST,
            Failure::RejectedByResolver(_) => StatusCode::CONFLICT,
            Failure::OtherVersion { .. } => StatusCode::PRECONDITION_FAILED,
        };
        let problem = Problem {
            retry: failure.may_be_retried(),
            ..Problem::new(status, failure.to_string()).with_outcome(failure.outcome())
        };
        match failure {
            Failure::TooFewReplicas { needed, alive } => {
                Problem { needed: Some(needed), alive: Some(alive), ..problem }
            }
            Failure::TimedOut { acks, needed, .. } | Failure::Refused { acks, needed, .. } => {
                Problem { acks: Some(acks), needed: Some(needed), ..problem }
            }
            Failure::OtherVersion { context } => {
                Problem { version: Some(token::encode(&context)), ..problem }
            }
            _ => problem,
        }
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let (status, retry) = (self.status, self.retry);
        let version = self.version.as_ref().map(|version| format!("\"{version}\""));
        let version = version.and_then(|tag| HeaderValue::from_str(&tag).ok());
        let mut response = (status, Json(self)).into_response();
        if retry
            && matches!(status, StatusCode::TOO_MANY_REQUESTS | StatusCode::SERVICE_UNAVAILABLE)
        {
            response.headers_mut().insert(header::RETRY_AFTER, HeaderValue::from_static("1"));
        }
        if status == StatusCode::UNAUTHORIZED {
            let challenge = HeaderValue::from_static("Bearer realm=\"quorate\"");
            response.headers_mut().insert(header::WWW_AUTHENTICATE, challenge);
        }
        if let Some(version) = version {
            response.headers_mut().insert(header::ETAG, version);
        }
        response
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_retry_is_offered_only_where_nothing_can_be_applied_twice() {
        let cases = [
            (Failure::TooFewReplicas { needed: 2, alive: 1 }, 503, "not_done", true),
            (Failure::TimedOut { acks: 1, needed: 2, maybe_done: true }, 504, "unknown", false),
            (Failure::TimedOut { acks: 1, needed: 2, maybe_done: false }, 504, "not_done", true),
            (Failure::Overloaded { what: String::new() }, 429, "not_done", true),
            (Failure::RateLimited { per_s: 1 }, 429, "not_done", false),
            (Failure::Invalid(String::new()), 400, "not_done", false),
            (Failure::RejectedByResolver(String::new()), 409, "not_done", false),
            (Failure::OtherVersion { context: bytes::Bytes::new() }, 412, "not_done", false),
        ];
        for (failure, status, outcome, retry) in cases {
            let problem = Problem::from(failure);
            assert_eq!(problem.status.as_u16(), status);
            assert_eq!((problem.outcome, problem.retry), (outcome, retry));
        }
    }
}
