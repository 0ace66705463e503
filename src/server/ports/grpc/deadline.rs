//! gRPC deadlines: `grpc-timeout` bounds the node's work and ends a call as `DEADLINE_EXCEEDED`.

use axum::extract::Request;
use axum::middleware::Next;
use axum::response::Response;
use quorate_config::Timing;
use std::time::Duration;
use tokio::time::{Instant, timeout_at};
use tonic::Status;

/// When the caller gives up. It is an extension of the request.
#[derive(Clone, Copy)]
pub struct Deadline(Instant);

impl Deadline {
    /// Shortens a request's timeout, so that replicas drop it once its caller has given up.
    pub fn limit(self, request: &mut quorate_api::Request, timing: &Timing) {
        let own_ms = request.timeout_ms.unwrap_or(match request.operation.is_read() {
            true => timing.read_timeout_ms,
            false => timing.write_timeout_ms,
        });
        let left_ms = self.0.saturating_duration_since(Instant::now()).as_millis();
        if left_ms < u128::from(own_ms) {
            request.timeout_ms = Some(left_ms as u32 + 1);
        }
    }
}

pub async fn enforce(mut request: Request, next: Next) -> Response {
    let header = request.headers().get("grpc-timeout");
    let Some(timeout) = header.and_then(|it| parse(it.to_str().ok()?)) else {
        return next.run(request).await;
    };
    let deadline = Instant::now() + timeout;
    request.extensions_mut().insert(Deadline(deadline));
    // tonic has a timer of its own, which reports `CANCELLED`. This one must fire first.
    let lead = (timeout / 20).min(Duration::from_millis(100));
    timeout_at(deadline - lead, next.run(request)).await.unwrap_or_else(|_| {
        Status::deadline_exceeded("deadline exceeded; a write may have been done").into_http()
    })
}

/// At most eight digits and a unit, as in "gRPC over HTTP2".
fn parse(text: &str) -> Option<Duration> {
    let (digits, unit) = text.split_at_checked(text.len().checked_sub(1)?)?;
    let unit = match unit {
        "H" => Duration::from_secs(3_600),
        "M" => Duration::from_secs(60),
        "S" => Duration::from_secs(1),
        "m" => Duration::from_millis(1),
        "u" => Duration::from_micros(1),
        "n" => Duration::from_nanos(1),
        _ => return None,
    };
    Some(unit * digits.parse::<u32>().ok().filter(|_| digits.len() <= 8)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_timeout_has_up_to_eight_digits_and_a_unit() {
        for text in ["1H", "60M", "3600S", "3600000m"] {
            assert_eq!(parse(text), Some(Duration::from_secs(3_600)));
        }
        assert_eq!([parse("1000u"), parse("1000000n")], [parse("1m"); 2]);
        for text in ["", "S", "1", "1s", "-1S", "123456789S", "1µ"] {
            assert_eq!(parse(text), None, "{text}");
        }
    }

    #[test]
    fn a_deadline_shortens_a_timeout_and_never_extends_it() {
        let limited = |left_s, timeout_ms| {
            let (key, level, context, sloppy) = Default::default();
            let operation = quorate_api::Operation::Delete;
            let mut request =
                quorate_api::Request { key, operation, level, context, timeout_ms, sloppy };
            Deadline(Instant::now() + Duration::from_secs(left_s))
                .limit(&mut request, &Timing::default());
            request.timeout_ms
        };
        assert_eq!([limited(0, None), limited(0, Some(7))], [Some(1); 2]);
        assert_eq!([limited(3_600, None), limited(3_600, Some(7))], [None, Some(7)]);
    }
}
