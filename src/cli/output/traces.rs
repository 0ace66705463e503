//! Shows what coordinators have done for requests, for `--trace` and `quorate slow`.

use super::streams::say;
use quorate_client::Trace;
use quorate_strategies::NodeId;
use serde_json::{Value, json};

/// Writes the attempts of one call to standard error.
pub fn show(traces: &[Trace], is_json: bool) {
    match traces {
        _ if is_json => say(json!({ "traces": as_json(traces) })),
        [] => say("no trace: no coordinator has taken the request, or its release sends none"),
        _ => traces.iter().for_each(|it| say(steps(it).trim_end())),
    }
}

pub fn as_json(traces: &[Trace]) -> Value {
    traces.iter().map(Trace::to_json).collect()
}

pub fn ms(us: u64) -> String {
    format!("{:.2} ms", us as f64 / 1e3)
}

/// Quoted, and without anything that a terminal would act on.
pub fn key(trace: &Trace) -> String {
    let shown = trace.key.as_ref().map(|key| match str::from_utf8(key) {
        Ok(text) => format!("{text:?}"),
        Err(_) => format!("\"{}\"", key.escape_ascii()),
    });
    shown.unwrap_or_else(|| "(hidden)".to_string())
}

pub fn steps(trace: &Trace) -> String {
    let line = |at_us, node: NodeId, what: String| format!("{:>12}  {node} {what}\n", ms(at_us));
    let Trace { coordinator, operation, outcome, .. } = trace;
    let first = line(0, *coordinator, format!("coordinates {operation} {}", key(trace)));
    let steps = trace.steps.iter().map(|it| line(it.at_us, it.node, it.event.to_string()));
    let silence = trace.silence().map(|it| format!("; {it}")).unwrap_or_default();
    let last = line(trace.took_us, *coordinator, format!("replies: {outcome}{silence}"));
    [first].into_iter().chain(steps).chain([last]).collect()
}
