//! Judges a resolver of another crate by its trait alone.
//!
//! Its tokens and versions mean nothing to the checker. But `merge` orders its records: one
//! includes another if merging them leaves it unchanged. A tap on the resolver tells which record a
//! write has issued, and which one a read has answered. Where several calls fit a reply, a check
//! passes if it holds for any of them.

use super::history::{History, LowerBound, State};
use super::reads::{CheckedRead, counter_is_possible};
use super::{Checker, Invariant, VersionOrder, Violation, data_loss::Lost};
use crate::scenario::SentRequest;
use bytes::Bytes;
use quorate_api::Operation;
use quorate_strategies::conflict::{Answer, Change, Payload, Record, Resolver, Stamp};
use quorate_strategies::guard::{Tap, Tapped};

/// The calls of guarded resolvers, each with a time by which it had happened.
#[derive(Default)]
pub struct Calls {
    pub tap: Tap,
    all: Vec<(u64, Tapped)>,
}

impl Calls {
    /// The different records that `pick` finds in the calls since a request was sent.
    fn records(
        &mut self,
        (sent_us, now_us): (u64, u64),
        pick: impl Fn(&Tapped) -> Option<&Record>,
    ) -> Vec<Record> {
        self.all.extend(self.tap.take().into_iter().map(|call| (now_us, call)));
        let since = &self.all[self.all.partition_point(|it| it.0 < sent_us)..];
        let mut records = Vec::from_iter(since.iter().filter_map(|it| pick(&it.1)).cloned());
        records.sort_by(|a, b| a.bytes().cmp(b.bytes()));
        records.dedup();
        records
    }
}

fn is_change_of(operation: &Operation, change: &Change) -> bool {
    match (operation, change) {
        (Operation::Put { value, .. }, Change::Put(payload)) => *value == payload.value,
        (Operation::Increment(asked), Change::Increment(amount)) => asked == amount,
        (Operation::Delete, Change::Delete) => true,
        _ => false,
    }
}

fn includes_any(resolver: &dyn Resolver, state: &Record, records: &[Record]) -> bool {
    records.iter().any(|it| resolver.merge(state, it) == *state)
}

impl Checker {
    /// Whether a record has all that a reply has confirmed, as a token or as one of some records.
    pub(super) fn includes(&self, key: &[u8], state: &Record, of: (&Bytes, &[Record])) -> bool {
        match self.order(key) {
            VersionOrder::Opaque => includes_any(&*self.resolver(key), state, of.1),
            order => order.covers(&order.token(state), of.0),
        }
    }

    /// The records that an acknowledged write may have issued. Empty for a built-in resolver.
    pub(super) fn issued(&mut self, sent: &SentRequest, token: &Bytes, now_us: u64) -> Vec<Record> {
        if self.order(&sent.request.key) != VersionOrder::Opaque {
            return Vec::new();
        }
        let mut records = |token: Option<&Bytes>| {
            self.calls.records((sent.at_us, now_us), |call| match call {
                Tapped::Applied(change, issued)
                    if is_change_of(&sent.request.operation, change) =>
                {
                    token.is_none_or(|it| *it == issued.token).then_some(&issued.record)
                }
                _ => None,
            })
        };
        // The token of the reply may join those of two attempts.
        Some(records(Some(token))).filter(|it| !it.is_empty()).unwrap_or_else(|| records(None))
    }

    /// The records that a read may have answered. Empty for a built-in resolver, and if the key may
    /// have had none.
    pub(super) fn answered(
        &mut self,
        sent: &SentRequest,
        answer: &Answer,
        now_us: u64,
    ) -> Vec<Record> {
        if self.order(&sent.request.key) != VersionOrder::Opaque || *answer == Answer::default() {
            return Vec::new();
        }
        let fits = |whole: &Answer| {
            whole.context == answer.context
                && answer.values.iter().all(|it| whole.values.contains(it))
        };
        self.calls.records((sent.at_us, now_us), |call| match call {
            Tapped::Answered(record, whole) => fits(whole).then_some(record),
            Tapped::Applied(..) => None,
        })
    }

    /// Replicas converge only if the order of merges does not matter. Checks that for the records
    /// on the owners' disks with one more, and for the latest values of the key.
    pub(super) fn check_merges(&self, key: &[u8], records: &[Record]) -> Result<(), Violation> {
        if self.order(key) != VersionOrder::Opaque {
            return Ok(());
        }
        let resolver = self.resolver(key);
        let writes = self.keys.get(key).into_iter().flat_map(|it| it.writes.iter().rev());
        let values = writes.filter_map(|it| match &it.operation {
            Operation::Put { value, .. } => resolver.merge_values(value, value),
            _ => None,
        });
        let values = Vec::from_iter(values.take(3));
        let of_values = |a: &Vec<u8>, b: &Vec<u8>| resolver.merge_values(a, b).unwrap_or_default();
        // Equal replicas would show nothing.
        let value = format!("probe {}", self.sequence).into();
        let probe = Change::Put(Payload { value, ..Payload::default() });
        let probe = resolver.apply(None, &probe, None, Stamp::new(u64::MAX, self.sequence + 1));
        let records = Vec::from_iter(records.iter().cloned().chain(probe.map(|it| it.record)));
        let broken = broken_law(&records, |a, b| resolver.merge(a, b));
        let Some(law) = broken.or_else(|| broken_law(&values, of_values)) else { return Ok(()) };
        let (name, key) =
            (self.config.cluster.conflict_of(key).name(), String::from_utf8_lossy(key));
        let text = format!("the merge of the conflict strategy `{name}` is not {law} for `{key}`");
        Err(Violation::new(Invariant::Convergence, text))
    }
}

fn broken_law<T: PartialEq>(all: &[T], merge: impl Fn(&T, &T) -> T) -> Option<&'static str> {
    let pairs = || all.iter().flat_map(|a| all.iter().map(move |b| (a, b)));
    let associates =
        |it: &[T]| merge(&merge(&it[0], &it[1]), &it[2]) == merge(&it[0], &merge(&it[1], &it[2]));
    let laws = [
        ("idempotent", all.iter().all(|it| merge(it, it) == *it)),
        ("commutative", pairs().all(|(a, b)| merge(a, b) == merge(b, a))),
        ("associative", all.windows(3).all(associates)),
    ];
    laws.into_iter().find(|it| !it.1).map(|it| it.0)
}

/// Checks a read that has answered one of the records `states`. A value need not be one that was
/// written, since the resolver may have merged several.
pub(super) fn check_read(
    (resolver, states): (&dyn Resolver, &[Record]),
    history: &mut History,
    read: &CheckedRead,
    lost: impl Fn(u64) -> Lost,
) -> Result<(), Violation> {
    for shown in &read.answer.values {
        let Some(place) = history.origin(&shown.payload.value) else { continue };
        let write = &mut history.writes[place];
        write.was_read = true;
        if write.state == State::NotDone {
            let text =
                format!("returned the value of #{}, which was reported as not done", write.tag);
            return Err(read.violation(Invariant::NoAbortedReads, text));
        }
    }
    let before_us = read.now_us.saturating_sub(read.grace_us);
    let is_behind = |bound: &&LowerBound| {
        read.must_see(bound, &lost)
            && !bound.records.is_empty()
            && !states.iter().any(|it| includes_any(resolver, it, &bound.records))
            && !history.may_be_collected(bound, before_us, |_| true)
    };
    if let Some(bound) = history.lower_bounds.iter().find(is_behind) {
        let text = format!("is behind the reply to #{}", bound.tag);
        return Err(read.violation(Invariant::Durability, text));
    }
    if resolver.is_counter() && !history.has_foreign_rows {
        counter_is_possible(history, read, &lost)?;
    }
    Ok(())
}
