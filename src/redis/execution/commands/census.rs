//! Estimates the keys of each database for `INFO`, from the first page of a scan.

use crate::execution::context::Context;
use crate::execution::job::{Next, Step};
use bytes::Bytes;
use quorate_api::keyspace::Keyspace;
use quorate_api::scan::{Detail, Page, Scan};
use quorate_api::{Operation, Reply, Request};
use quorate_protocol::cursor;
use std::collections::BTreeMap;

const SAMPLE_KEYS: u32 = 1_000;
/// An estimate serves for so long.
const FRESH_US: u64 = 1_000_000;
/// Clients send `INFO` when they connect, also during an outage.
const TIMEOUT_MS: u32 = 250;

#[derive(Clone, Copy, Default)]
struct Counts {
    keys: u64,
    expiring: u64,
    /// The sum over those.
    ttl_ms: u128,
}

#[derive(Default)]
pub struct Census {
    /// One for each database with keys.
    pub lines: Vec<String>,
    stale_at_us: u64,
}

/// Continues when the estimate is fresh, or could not be renewed.
pub fn renew(cx: &mut Context, then: impl FnOnce(&mut Context) -> Next + Send + 'static) -> Next {
    if cx.now.mono_us < cx.shared.census.stale_at_us || !cx.shared.is_open {
        return then(cx);
    }
    cx.shared.census.stale_at_us = cx.now.mono_us + FRESH_US;
    let scan = Operation::Scan(Box::new(Scan::new(Bytes::new(), SAMPLE_KEYS, Detail::Values)));
    let request = Request { timeout_ms: Some(TIMEOUT_MS), ..cx.request(Bytes::new(), scan) };
    Ok(Step::Call(
        request,
        Box::new(|cx, answered| {
            if let Ok(page) = answered.and_then(|it| Page::of_reply(Reply::Read(it))) {
                cx.shared.census.lines = lines(cx, &page);
            }
            then(cx)
        }),
    ))
}

fn lines(cx: &Context, page: &Page) -> Vec<String> {
    // Hashed keys are spread evenly over the tokens. Ordered ones are not.
    let is_ordered = || cx.node.shared_settings().partitioning.build().is_ordered();
    let factor = match &page.cursor {
        None => 1.0,
        Some(_) if is_ordered() => return Vec::new(),
        Some(from) => u64::MAX as f64 / cursor::token(from).0.max(1) as f64,
    };
    let mut all = BTreeMap::<u8, Counts>::new();
    for entry in &page.entries {
        let Some(number) = Keyspace::database_of(&entry.key, cx.node.redis_keyspace()) else {
            continue;
        };
        let counts = all.entry(number).or_default();
        counts.keys += 1;
        if let Some(at_ms) = entry.answer.values.first().and_then(|it| it.payload.expires_at_ms) {
            counts.expiring += 1;
            counts.ttl_ms += u128::from(at_ms.saturating_sub(cx.now_ms()));
        }
    }
    let line = |(number, it): (u8, Counts)| {
        let [keys, expiring] = [it.keys, it.expiring].map(|count| (count as f64 * factor) as u64);
        let mean_ms = it.ttl_ms / u128::from(it.expiring.max(1));
        format!("db{number}:keys={keys},expires={expiring},avg_ttl={mean_ms}")
    };
    all.into_iter().map(line).collect()
}
