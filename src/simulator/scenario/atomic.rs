//! The text of atomic operations and of their results.

use super::lexer::Quoted;
use crate::text::format_duration;
use quorate_api::atomic::{Atomic, Condition, Expiry, Report, Status, Update};
use quorate_strategies::conflict::Answer;

/// The values of `if=`.
pub(crate) const CONDITIONS: [(&str, Condition); 7] = [
    ("absent", Condition::Absent),
    ("present", Condition::Present),
    ("persistent", Condition::Persistent),
    ("expiring", Condition::Expiring),
    ("extends", Condition::Extends),
    ("shortens", Condition::Shortens),
    ("shortens_expiring", Condition::ShortensExpiring),
];

pub(super) fn text(atomic: &Atomic) -> String {
    let update = match &atomic.update {
        Update::Put { value, expiry } => format!("put {}{}", Quoted(value), expiry_text(*expiry)),
        Update::Delete => "delete".to_string(),
        Update::Append(value) => format!("append {}", Quoted(value)),
        Update::Add(amount) => format!("add {amount}"),
        Update::AddFloat(amount) => format!("add_float {}", Quoted(amount)),
        Update::Expire(expiry) => format!("expire{}", expiry_text(*expiry)),
        other => format!("{other:?}"),
    };
    let named = CONDITIONS.into_iter().find(|it| it.1 == atomic.condition);
    let condition = match &atomic.condition {
        Condition::Equals(value) => format!(" equals={}", Quoted(value)),
        _ => named.map(|it| format!(" if={}", it.0)).unwrap_or_default(),
    };
    format!("{update}{condition}{}", if atomic.returns_previous { " return=previous" } else { "" })
}

fn expiry_text(expiry: Expiry) -> String {
    match expiry {
        Expiry::Never => " ttl=never".to_string(),
        Expiry::Keep => " ttl=keep".to_string(),
        Expiry::AfterMs(ms) => format!(" ttl={}", format_duration(ms as f64 * 1e3)),
        Expiry::AtMs(ms) => format!(" at={ms}"),
        _ => String::new(),
    }
}

/// The reply to a sum, in the terms of an atomic operation.
pub(crate) fn sum_report(answer: &Answer) -> Option<Report> {
    let sum = &answer.values.first()?.payload.value;
    Some(Report::new(Status::Applied, Some(sum.clone()), sum.len() as u64))
}

pub(super) fn report_text(report: Report) -> String {
    let status = match report.status {
        Status::Applied => "applied",
        Status::NotANumber => "not a number",
        Status::Overflow => "overflow",
        Status::TooLarge => "too large",
        _ => "skipped",
    };
    report.value.map_or(status.to_string(), |value| format!("{status}, {}", Quoted(&value)))
}
