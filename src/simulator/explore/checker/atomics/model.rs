//! A sequential register with expiry. Times are known only as spans, so a call can have several
//! results. It shares no code with the protocol.

use super::Call;
use crate::scenario::atomic::sum_report;
use bytes::Bytes;
use quorate_api::atomic::{Atomic, Condition, Expiry, Report, Status, Update};
use quorate_api::{Operation, Reply};
use quorate_strategies::conflict::{LOGICAL_BITS, Record};

/// The earliest and the latest possible time, in milliseconds since 1970.
pub type Span = (u64, u64);

const NEVER: Span = (u64::MAX, u64::MAX);

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct State {
    /// With its expiry.
    value: Option<(Bytes, Span)>,
    /// None: its writer was not told.
    version: Option<Bytes>,
}

impl State {
    /// What an owner's record says.
    pub fn of(record: &Record) -> State {
        let Some(shown) = record.first().and_then(|it| record.show(it, 0)) else {
            return State::default();
        };
        let end = shown.payload.expires_at_ms.map_or(NEVER, |ms| (ms, ms));
        State { value: Some((shown.payload.value, end)), version: Some(shown.version.0) }
    }

    /// A version begins with its timestamp.
    fn written_ms(&self) -> Option<u64> {
        Some((u64::from_be_bytes(*self.version.as_ref()?.first_chunk()?) >> LOGICAL_BITS) / 1_000)
    }

    fn bytes(&self) -> Option<&Bytes> {
        self.value.as_ref().map(|it| &it.0)
    }
}

fn number<T: std::str::FromStr>(text: Option<&Bytes>) -> Result<T, Status> {
    let text = text.map_or(Ok("0"), |it| std::str::from_utf8(it));
    text.ok().and_then(|it| it.parse().ok()).ok_or(Status::NotANumber)
}

/// Whether a condition may hold, and whether it may fail.
fn test(condition: &Condition, state: &State, next: Span) -> (bool, bool) {
    let certainly = |holds: bool| (holds, !holds);
    let Some((value, end)) = &state.value else {
        return certainly(matches!(condition, Condition::Always | Condition::Absent));
    };
    match condition {
        Condition::Absent => certainly(false),
        Condition::Equals(other) => certainly(other == value),
        Condition::Persistent => certainly(*end == NEVER),
        Condition::Expiring => certainly(*end != NEVER),
        Condition::Extends => (next.1 > end.0, next.0 <= end.1),
        Condition::ShortensExpiring if *end == NEVER => certainly(false),
        Condition::Shortens | Condition::ShortensExpiring => (next.0 < end.1, next.1 >= end.0),
        _ => certainly(true),
    }
}

impl Call {
    fn report(&self) -> Option<Report> {
        match self.reply.as_ref()? {
            Reply::Read(answer) => Report::unpack(answer),
            Reply::Sum(stored) => sum_report(stored),
            _ => None,
        }
    }

    /// Whether its reply says that it has written nothing.
    pub fn only_observes(&self) -> bool {
        matches!(self.reply, Some(Reply::Read(_) | Reply::Sum(_) | Reply::Failed(_)))
            && self.report().is_none_or(|it| it.status != Status::Applied)
    }

    pub fn may_write(&self) -> bool {
        !self.only_observes() && !self.sent.request.operation.is_read()
    }

    /// Whether its reply says that a round has written for it.
    pub fn has_written(&self) -> bool {
        self.reply.is_some() && self.excuse.is_none() && !self.only_observes()
    }

    /// The states after this call that agree with its reply.
    pub fn successors(&self, state: &State) -> Vec<State> {
        let end = state.value.as_ref().map_or(NEVER, |it| it.1);
        let live = (self.clock.0 <= end.1).then(|| state.clone());
        let after = |before: State| {
            self.default_ttls_ms.iter().flat_map(move |ms| self.apply(before.clone(), *ms))
        };
        let mut all = Vec::from_iter(live.into_iter().flat_map(after));
        if self.clock.1 <= end.0 {
            return all;
        }
        // A call without a reply may have hidden it.
        let (may_hide, mut expired) =
            (self.may_hide || self.reply.is_none(), after(State::default()).peekable());
        let only_looks = self.only_observes() && !self.is_blind_delete();
        if self.may_hide && only_looks && expired.peek().is_some() {
            all.push(state.clone());
        }
        let is_early = state.written_ms().is_some_and(|ms| ms < self.unstepped_ms.0)
            && self.unstepped_ms.1 <= end.0;
        if !is_early || may_hide && !only_looks && self.is_blind() {
            all.extend(expired);
        }
        all
    }

    /// Whether it leaves the same whatever the key holds.
    fn is_blind(&self) -> bool {
        let replaces = match &self.sent.request.operation {
            Operation::Put { .. } | Operation::Delete => true,
            Operation::Atomic(it) => {
                matches!(it.update, Update::Put { .. } | Update::Delete)
                    && it.condition == Condition::Always
            }
            _ => false,
        };
        replaces && self.sent.context.is_none()
    }

    fn is_blind_delete(&self) -> bool {
        matches!(&self.sent.request.operation, Operation::Atomic(it) if it.update == Update::Delete)
            && self.is_blind()
    }

    fn apply(&self, state: State, default_ttl_ms: Option<u64>) -> Vec<State> {
        let atomic = match &self.sent.request.operation {
            Operation::Atomic(atomic) => (**atomic).clone(),
            Operation::Put { value, ttl_ms, .. } => {
                let expiry = ttl_ms.map_or(Expiry::Default, Expiry::AfterMs);
                Atomic::new(Update::Put { value: value.clone(), expiry })
            }
            Operation::Delete => Atomic::new(Update::Delete),
            Operation::Increment(by) | Operation::Sum(by) => Atomic::new(Update::Add(*by)),
            Operation::Restore(record) => {
                return Vec::from_iter(state.value.is_none().then(|| State::of(record)));
            }
            _ => return Vec::from_iter(self.reads(&state).then(|| self.with_version(state))),
        };
        let (may_match, may_differ) = match (&self.sent.context, &state.version) {
            (None, _) => (true, false),
            (Some(it), _) if it.is_empty() => (state.value.is_none(), state.value.is_some()),
            (Some(it), Some(version)) => {
                let may_be_forgotten = state.value.is_none() && self.ended_us > self.forgotten_us;
                (it == version || may_be_forgotten, it != version)
            }
            (Some(_), None) => (self.seen.is_none() || self.seen.as_ref() == state.bytes(), true),
        };
        if let Some(Reply::Failed(_)) = self.reply {
            return Vec::from_iter(may_differ.then_some(state));
        }
        let fits = |(status, next): (Status, State)| match &self.reply {
            None => Some(next),
            Some(Reply::Written { context, .. }) => {
                matches!(status, Status::Applied | Status::Skipped)
                    .then(|| State { version: Some(context.clone()), ..next })
            }
            Some(_) => {
                let adds = matches!(atomic.update, Update::Add(_) | Update::AddFloat(_));
                let sum = next.bytes().filter(|_| adds && status == Status::Applied);
                let value = if atomic.returns_previous { state.bytes() } else { sum };
                let length = next.bytes().map_or(0, |it| it.len() as u64);
                (self.report() == Some(Report::new(status, value.cloned(), length))).then_some(next)
            }
        };
        let results = self.results(&atomic, &state, default_ttl_ms).into_iter();
        results.filter(|_| may_match).filter_map(fits).collect()
    }

    /// A read tells the version of a value whose writer was not told.
    fn with_version(&self, state: State) -> State {
        let Some(Reply::Read(answer)) = &self.reply else { return state };
        let shown = answer.values.first().map(|it| it.version.0.clone());
        State { version: state.version.or(shown), ..state }
    }

    fn reads(&self, state: &State) -> bool {
        let Some(Reply::Read(answer)) = &self.reply else { return false };
        match (answer.values.first(), &state.value) {
            (Some(shown), Some((value, end))) => {
                shown.payload.value == *value
                    && (end.0..=end.1).contains(&shown.payload.expires_at_ms.unwrap_or(u64::MAX))
                    && state.version.as_ref().is_none_or(|it| *it == shown.version.0)
            }
            (shown, value) => shown.is_none() && value.is_none(),
        }
    }

    fn results(
        &self,
        atomic: &Atomic,
        state: &State,
        default_ttl_ms: Option<u64>,
    ) -> Vec<(Status, State)> {
        let (from_ms, to_ms) = self.clock;
        let after = |ms: u64| {
            (from_ms.saturating_add(ms), to_ms.saturating_add(ms).saturating_add(self.lead_ms))
        };
        let expiry = match atomic.update {
            Update::Put { expiry, .. } | Update::Expire(expiry) => expiry,
            _ => Expiry::Keep,
        };
        let (end, may_stay, may_go) = match (expiry, &state.value) {
            (Expiry::Never, _) => (NEVER, true, false),
            (Expiry::Keep, Some((_, end))) => (*end, true, false),
            (Expiry::AfterMs(ms), _) => (after(ms), ms > 0, ms == 0),
            (Expiry::AtMs(ms), _) => ((ms, ms), ms > from_ms, ms <= to_ms),
            _ => (default_ttl_ms.map_or(NEVER, after), true, false),
        };
        let (may_hold, may_fail) = test(&atomic.condition, state, end);
        let mut all = Vec::from_iter(may_fail.then(|| (Status::Skipped, state.clone())));
        match self.updated(&atomic.update, state.bytes()) {
            _ if !may_hold => {}
            Err(status) => all.push((status, state.clone())),
            Ok(value) => {
                let next = State { value: value.map(|it| (it, end)), version: None };
                all.extend(may_stay.then_some((Status::Applied, next)));
                all.extend(may_go.then(|| (Status::Applied, State::default())));
            }
        }
        all
    }

    fn updated(&self, update: &Update, held: Option<&Bytes>) -> Result<Option<Bytes>, Status> {
        Ok(Some(match update {
            Update::Put { value, .. } => value.clone(),
            Update::Append(end) => held.into_iter().chain([end]).flatten().copied().collect(),
            Update::Add(by) => {
                let before: i64 = number(held)?;
                // An increment also takes a plus sign and leading zeros.
                let is_strict = matches!(self.sent.request.operation, Operation::Atomic(_));
                if is_strict && held.is_some_and(|it| *it != before.to_string().as_bytes()) {
                    return Err(Status::NotANumber);
                }
                before.checked_add(*by).ok_or(Status::Overflow)?.to_string().into()
            }
            // The reported sum has more digits.
            Update::AddFloat(by) => {
                let sum = number::<f64>(held)? + number::<f64>(Some(by))?;
                let sum = Some(sum).filter(|it| it.is_finite()).ok_or(Status::Overflow)?;
                let is_close = |it: &Bytes| number(Some(it)) == Ok(sum as f32);
                let reported = self.report().and_then(|it| it.value).filter(is_close);
                reported.unwrap_or_else(|| sum.to_string().into())
            }
            Update::Expire(_) => held.ok_or(Status::Skipped)?.clone(),
            _ => return held.map(|_| None).ok_or(Status::Skipped),
        }))
    }
}
