//! The operations in flight: what was sent, when, and what happens with the answer.

mod attempts;
mod several;
#[cfg(test)]
mod tests;

pub(super) use self::attempts::Habits;

use self::attempts::Progress;
use super::groups::Counts;
use super::history::{Asked, Recorded, Write};
use super::merge::Part;
use super::pacer::PacerStats;
use super::read_back::ReadBack;
use super::read_sizes::ReadSizes;
use super::recorder::{Done, LoadResult, Outcome, Recorder};
use super::scan::Scanning;
use super::shared_count::Tallies;
use super::source::Source;
use super::{
    Behaviour, Clock, OPEN_LIMIT, OfferedLoad, Parameters, Tokens, cart, history, level_for,
};
use bytes::Bytes;
use parking_lot::{Condvar, Mutex};
use quorate_api::{Level, Operation as Ask, Reply, Request};
use quorate_checks::Action;
use quorate_client::{Route, Sink};
use quorate_config::Replication;
use quorate_experiment::common::seeds::mix;
use quorate_experiment::plan::carts;
use quorate_experiment::settings::spec::{Levels, RouteSpec};
use quorate_experiment::settings::target::Store;
use quorate_report::metric::recorded::OPERATIONS_LEFT;
use quorate_report::record::{Interval, Measure};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Answer;
use quorate_workloads::{Kind, Operation, Schedule, Verdict, check};
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Weak};
use std::time::Duration;

/// The operations of one trial. Each one in flight has a slot; the slot's number is its tag.
pub struct InFlight {
    store: Arc<dyn Store>,
    clock: Clock,
    warm_up_ns: u64,
    /// End of the measured phase; moved forward by an interruption.
    end_ns: AtomicU64,
    closed: bool,
    replication: Replication,
    read_level: Level,
    write_level: Level,
    levels: Levels,
    counts: bool,
    key_prefix: String,
    route: RouteSpec,
    nodes: Vec<NodeId>,
    turn: AtomicUsize,
    seed: u64,
    behaviour: Behaviour,
    read_sizes: Mutex<ReadSizes>,
    source: Mutex<Source>,
    slots: Box<[Mutex<Option<Pending>>]>,
    count: AtomicUsize,
    /// Only the client's thread takes this lock often; the pacer does when it runs out of free
    /// slots.
    results: Mutex<Results>,
    freed: Condvar,
    tokens: Tokens,
    /// None when reads ask for what the workload says.
    read_back: Option<Mutex<ReadBack>>,
    /// None when nothing is judged.
    history: Option<Recorded>,
    habits: Option<Habits>,
    own: Weak<InFlight>,
}

struct Results {
    recorder: Recorder,
    free: Vec<u32>,
}

struct Pending {
    kind: Kind,
    number: u64,
    key: Bytes,
    /// The value that a read-modify-write still has to write.
    second: Option<Bytes>,
    scan: Scanning,
    ttl_ms: Option<u64>,
    /// Its read has found a record.
    found: bool,
    /// What is being written, where the history is judged.
    write: Option<Write>,
    intended_ns: u64,
    /// Of its first attempt.
    sent_ns: u64,
    /// None: the load has no [`Habits`].
    progress: Option<Box<Progress>>,
}

impl InFlight {
    pub(super) fn new(
        store: Arc<dyn Store>,
        parameters: &Parameters,
        behaviour: Behaviour,
        clock: Clock,
        (source, habits): (Source, Option<Habits>),
    ) -> Arc<InFlight> {
        let part = |slots: u32| behaviour.share.part(slots.into()).max(1) as u32;
        let (closed, limit) = match parameters.offer {
            OfferedLoad::Closed { outstanding } => (true, part(outstanding)),
            OfferedLoad::Open { .. } => (false, behaviour.slots.map_or(OPEN_LIMIT, part)),
            OfferedLoad::Idle => (false, 0),
        };
        let seed = &parameters.seed;
        let warm_up_ns = nanoseconds(parameters.warm_up);
        let recorder = Recorder::new(warm_up_ns)
            .of_loop(closed)
            .with_window(behaviour.keeps_window)
            .for_merging(behaviour.stream().of > 1)
            .beside_faults(&parameters.edges_s, parameters.measure.as_secs_f64());
        let results = Results { recorder, free: (0..limit).collect() };
        // No number stands for a level of data centres.
        let level = |it: Level, count| if it == it.plain() { Level::Exactly(count) } else { it };
        Arc::new_cyclic(|own| InFlight {
            store,
            clock,
            warm_up_ns,
            end_ns: AtomicU64::new(warm_up_ns + nanoseconds(parameters.measure)),
            closed,
            replication: parameters.replication.clone(),
            read_level: level(parameters.replication.r, parameters.r),
            write_level: level(parameters.replication.w, parameters.w),
            levels: parameters.levels,
            counts: parameters.counts,
            key_prefix: parameters.workload.key_prefix.clone(),
            route: parameters.route,
            nodes: parameters.nodes.clone(),
            turn: AtomicUsize::new(0),
            seed: *seed,
            behaviour,
            read_sizes: Mutex::default(),
            source: Mutex::new(source),
            freed: Condvar::new(),
            slots: (0..limit).map(|_| Mutex::new(None)).collect(),
            count: AtomicUsize::new(0),
            results: Mutex::new(results),
            tokens: parameters.tokens.clone(),
            read_back: parameters.read_back.map(|most| Mutex::new(ReadBack::new(most, *seed))),
            history: parameters.keeps_history.then(Recorded::default),
            habits,
            own: own.clone(),
        })
    }

    pub fn now_ns(&self) -> u64 {
        self.clock.now_ns()
    }

    pub fn end_ns(&self) -> u64 {
        self.end_ns.load(Ordering::Relaxed)
    }

    pub fn warm_up_ns(&self) -> u64 {
        self.warm_up_ns
    }

    /// The last whole second of the measured phase, and what was not acknowledged in all of it.
    pub fn latest(&self) -> Option<(Interval, u64)> {
        self.results.lock().recorder.latest()
    }

    /// The answers since the previous call, if they are counted.
    pub fn take_window(&self) -> Option<Interval> {
        self.results.lock().recorder.take_window()
    }

    /// The records that a load of [`Behaviour::loads`] has failed to insert.
    pub fn unwritten(&self) -> Vec<u64> {
        self.source.lock().unwritten.iter().copied().collect()
    }

    /// Operations that wait for their answer.
    pub fn count(&self) -> usize {
        self.count.load(Ordering::Acquire)
    }

    /// Ends the measured phase now. Operations that are due later are not sent.
    pub fn end_now(&self) {
        self.end_ns.fetch_min(self.now_ns(), Ordering::Relaxed);
    }

    /// How many operations of the count are not answered yet. None: the phase ends only by time.
    pub fn operations_left(&self) -> Option<u64> {
        self.behaviour.operations?;
        let source = self.source.lock();
        Some(source.unsent().saturating_add(self.count() as u64))
    }

    /// When the next operation of an open loop is due. `u64::MAX` if there is none.
    pub fn next_due_ns(&self, schedule: &mut Schedule) -> u64 {
        self.source.lock().next_due_ns(schedule)
    }

    /// The metrics that the clients take themselves.
    pub fn measures(&self) -> Vec<Measure> {
        let mut all = self.read_sizes.lock().measures();
        let left = self.behaviour.operations.map(|limit| (self.source.lock().unsent(), limit));
        all.extend(left.map(|(left, limit)| {
            OPERATIONS_LEFT.of(left as f64, self.behaviour.share.part(limit))
        }));
        all
    }

    /// Moves the free slots to `into`.
    pub fn take_free(&self, into: &mut Vec<u32>) {
        std::mem::swap(into, &mut self.results.lock().free);
    }

    /// Waits for a free slot, at most for `limit`.
    pub fn await_free(&self, limit: Duration) {
        self.freed.wait_while_for(&mut self.results.lock(), |it| it.free.is_empty(), limit);
    }

    /// Starts a closed loop: every slot gets its first operation.
    pub fn start_closed_loop(&self) {
        let mut free = Vec::new();
        self.take_free(&mut free);
        for slot in free {
            let now = self.now_ns();
            if !self.think(slot, now, true) {
                self.send_next(slot, now);
            }
        }
    }

    /// Sends the next operation from a free slot, if one is left. Returns when it was sent.
    pub fn send_next(&self, slot: u32, intended_ns: u64) -> u64 {
        let mut source = self.source.lock();
        let Some((mut drawn, ttl_ms)) = source.draw(intended_ns) else { return intended_ns };
        // Under the lock, so that `operations_left` never misses it.
        self.count.fetch_add(1, Ordering::Relaxed);
        let begin = |habits: &Habits| Box::new(habits.begin(&mut drawn, &mut source, intended_ns));
        let progress = self.habits.as_ref().map(begin);
        drop(source);
        let Operation { kind, number, key, value, scan_length } = drawn;
        let scan = Scanning::new(scan_length);
        let written = self.read_back.as_ref().filter(|_| kind == Kind::Read);
        let written = written.and_then(|written| written.lock().draw());
        let (number, key) = written.unwrap_or((number, key));
        let sent_ns = self.now_ns();
        // A closed loop has no schedule, but an operation stays in the phase it was drawn in.
        let has_crossed = intended_ns < self.warm_up_ns && self.warm_up_ns <= sent_ns;
        let intended_ns = if self.closed && !has_crossed { sent_ns } else { intended_ns };
        let pending = Pending {
            kind,
            number,
            key,
            second: None,
            scan,
            ttl_ms,
            found: true,
            write: None,
            intended_ns,
            sent_ns,
            progress,
        };
        self.attempt(slot, pending, value, sent_ns);
        sent_ns
    }

    /// Sends the first request of an attempt.
    #[inline]
    fn attempt(&self, slot: u32, mut pending: Pending, value: Option<Bytes>, now_ns: u64) {
        if let (Some(habits), Some(progress)) = (&self.habits, &mut pending.progress) {
            self.begin_attempt(habits, progress, now_ns);
            if let Some(keys) = progress.several.as_mut().map(|it| it.ask()) {
                return self.read_several(slot, pending, keys);
            }
        }
        let Pending { kind, number, ttl_ms, .. } = pending;
        // A delete is for the whole key. With a token it would leave the siblings that this lacks.
        let context = if kind == Kind::Update { self.tokens.of(number) } else { None };
        let (operation, second) = match (kind, value) {
            (Kind::Update | Kind::Insert, Some(value)) => (put(value, ttl_ms, self.counts), None),
            (Kind::ReadModifyWrite, value) => (Ask::Get, value),
            (Kind::Delete, _) => (Ask::Delete, None),
            (Kind::Scan, _) => (pending.scan.first_page(), None),
            _ => (Ask::Get, None),
        };
        let key = pending.key.clone();
        (pending.second, pending.write) = (second, self.write_of(&key, &operation, false, now_ns));
        *self.slots[slot as usize].lock() = Some(pending);
        self.send(slot.into(), kind, key, operation, context);
    }

    /// What is about to be written, if the history is judged.
    fn write_of(&self, key: &[u8], operation: &Ask, is_update: bool, now_ns: u64) -> Option<Write> {
        self.history.as_ref().and_then(|_| Write::new(key, operation, is_update, now_ns))
    }

    /// Adds an answer to the history.
    fn keep(&self, slot: u32, pending: &Pending, reply: &Reply) {
        let Some(history) = &self.history else { return };
        let now_ns = self.clock.ended_ns();
        match (pending.write, reply) {
            (Some(write), _) => {
                history.wrote((slot, pending.number), write, now_ns, Some(reply));
            }
            (None, Reply::Read(answer)) => {
                let asked_ns = pending.progress.as_ref().map_or(pending.sent_ns, |it| it.asked_ns);
                let span_ns = (asked_ns, now_ns);
                let asked = Asked { client: slot, record: pending.number, span_ns };
                history.read(&pending.key, asked, answer);
            }
            (None, _) => {}
        }
    }

    fn is_own(&self, key: &[u8]) -> bool {
        let is_number = |it: &[u8]| !it.is_empty() && it.iter().all(u8::is_ascii_digit);
        let rest = key.strip_prefix(self.key_prefix.as_bytes());
        rest.is_some_and(|it| !self.behaviour.is_guest || is_number(it))
    }

    fn send(&self, tag: u64, kind: Kind, key: Bytes, mut operation: Ask, context: Option<Bytes>) {
        if let (Ask::Scan(scan), true) = (&mut operation, self.behaviour.is_guest) {
            scan.prefix = self.key_prefix.clone().into();
        }
        let reads = operation.is_read();
        let silent = if reads { self.read_level } else { self.write_level };
        let level = self.levels.of(kind).unwrap_or(silent);
        // The key of a scan is only where it starts.
        let level =
            level_for(&key, &self.replication, level).or((kind == Kind::Scan).then_some(level));
        let request = Request { key, operation, level, context, timeout_ms: None, sloppy: None };
        let route = self.next_route();
        // None only while this is dropped, when nobody waits for the answer.
        if let Some(own) = self.own.upgrade() {
            let sink: Arc<dyn Sink> = own;
            self.store.submit(tag, request, route, &sink);
        }
    }

    fn next_route(&self) -> Route {
        let (draws, n) = (self.behaviour.draws_coordinators, self.replication.n);
        let pick = |among: usize| {
            let turn = self.turn.fetch_add(1, Ordering::Relaxed);
            (if draws { mix(self.seed, turn as u64) as usize } else { turn }) % among
        };
        match self.route {
            RouteSpec::Any => Route::Node(self.nodes[pick(self.nodes.len())]),
            RouteSpec::NonReplica if !draws || self.nodes.len() > n => Route::NonReplica,
            _ if draws => Route::Owner(pick(n) as u8),
            _ => Route::Replica,
        }
    }

    /// The second half of a read-modify-write, once its read was answered.
    fn modify(&self, pending: &mut Pending, answer: &Answer) -> Option<(Bytes, Bytes)> {
        let value = pending.second.take()?;
        pending.found = !answer.values.is_empty();
        let genuine =
            answer.values.iter().all(|shown| is_genuine(&pending.key, &shown.payload.value));
        if !genuine {
            self.results.lock().recorder.invalid(pending.kind);
        }
        Some((pending.key.clone(), value))
    }

    /// The write of a read-modify-write.
    fn update(&self, pending: &mut Pending, read: &Answer, value: Bytes) -> Ask {
        let Some(carts) = self.behaviour.carts else {
            let operation = put(value, pending.ttl_ms, self.counts);
            pending.write = self.write_of(&pending.key, &operation, true, self.now_ns());
            return operation;
        };
        let new = history::name(&pending.key, &value);
        let (operation, action) = cart::change(carts, cart::items(read).unwrap_or_default(), new);
        pending.write = Some(Write::update(action, self.now_ns()));
        operation
    }

    /// The same for a shared count without counters.
    fn add_to(&self, pending: &mut Pending, tallies: Tallies, slot: u32, value: &[u8]) -> Ask {
        let name = history::name(&pending.key, value);
        pending.write = Some(Write::update(Action::Write(name), self.now_ns()));
        tallies.add_one(self.behaviour.stream().nth(slot.into()) as u32, name)
    }

    /// Scans are not part of the history.
    fn complete_page(&self, slot: u32, mut pending: Pending, node: NodeId, reply: &Reply) {
        if let Reply::Read(answer) = reply {
            // A store that was running already may hold other keys.
            let is_right = |key: &[u8], value: &[u8]| {
                self.behaviour.keeps_tallies || !self.is_own(key) || is_genuine(key, value)
            };
            if let Some(next) = pending.scan.next_page(answer, is_right) {
                let key = pending.key.clone();
                *self.slots[slot as usize].lock() = Some(pending);
                return self.send(slot.into(), Kind::Scan, key, next, None);
            }
            if pending.intended_ns >= self.warm_up_ns {
                self.read_sizes.lock().record_scan(pending.scan.records);
            }
        }
        self.finish(slot, pending, node, reply);
    }

    fn finish(&self, slot: u32, pending: Pending, node: NodeId, reply: &Reply) {
        let outcome = outcome(&pending, reply);
        match pending.progress {
            None => self.conclude(slot, &pending, node, outcome),
            Some(_) => self.end_attempt(slot, pending, node, outcome),
        }
    }

    /// Records an operation that has ended, and frees its slot.
    fn conclude(&self, slot: u32, pending: &Pending, node: NodeId, outcome: Outcome) {
        if pending.kind == Kind::Insert {
            let is_written = matches!(outcome, Outcome::Acknowledged { .. });
            self.source.lock().inserted(pending.number, is_written);
        }
        let now_ns = self.now_ns();
        let done = Done {
            kind: pending.kind,
            record: pending.number,
            node,
            intended_ns: pending.intended_ns,
            sent_ns: pending.sent_ns,
            answered_ns: now_ns,
        };
        let end_ns = self.end_ns();
        {
            let mut results = self.results.lock();
            results.recorder.record(&done, outcome, end_ns);
            if !self.closed {
                results.free.push(slot);
                self.freed.notify_one();
            }
        }
        if self.closed && now_ns < end_ns && !self.think(slot, now_ns, false) {
            self.send_next(slot, now_ns);
        }
        // Last, so that none is in flight only when nothing will follow.
        if self.count.fetch_sub(1, Ordering::Release) == 1 && self.operations_left() == Some(0) {
            self.end_ns.fetch_min(now_ns + 1, Ordering::Relaxed);
        }
    }

    /// None: the load has no [`Habits`].
    pub(super) fn take_counts(&self) -> Option<Counts> {
        Some(std::mem::take(&mut self.habits.as_ref()?.state.lock().counts))
    }

    /// What was recorded. Operations that still have no answer are counted with their outcome
    /// unknown.
    pub fn measured(&self, paced: PacerStats) -> Part {
        let end_ns = self.end_ns();
        let left = (0..).zip(&self.slots);
        let left = left.filter_map(|(slot, pending)| Some((slot, pending.lock().take()?)));
        let left: Vec<(u32, Pending)> = left.collect();
        let mut results = self.results.lock();
        for (slot, pending) in left {
            results.recorder.unanswered(pending.kind, pending.intended_ns, end_ns);
            if let (Some(history), Some(write)) = (&self.history, pending.write) {
                history.wrote((slot, pending.number), write, self.now_ns(), None);
            }
        }
        if let Some((message, requests)) = self.source.lock().failure() {
            results.recorder.not_sent(message, self.behaviour.share.part(requests));
        }
        let intervals = results.recorder.take_intervals();
        let recorder = std::mem::replace(&mut results.recorder, Recorder::new(self.warm_up_ns));
        let measured = recorder.measured(end_ns, paced, !self.closed);
        let history = self.history.as_ref().map(Recorded::take).unwrap_or_default();
        let result = LoadResult { history, ..measured };
        Part { result, measures: self.measures(), intervals, groups: Vec::new() }
    }
}

impl Sink for InFlight {
    fn complete(&self, tag: u64, node: NodeId, mut reply: Reply) {
        let Ok(slot) = u32::try_from(tag) else { return self.complete_key(tag, node, reply) };
        let taken = self.slots.get(slot as usize).and_then(|slot| slot.lock().take());
        // The answer came after the end of the trial, and was counted as missing.
        let Some(mut pending) = taken else { return };
        if pending.kind == Kind::Scan {
            return self.complete_page(slot, pending, node, &reply);
        }
        self.tokens.remember(pending.number, &reply);
        if let (Some(read_back), Reply::Written { .. }) = (&self.read_back, &reply) {
            read_back.lock().wrote(pending.number, &pending.key);
        }
        if let Reply::Read(answer) = &reply
            && self.behaviour.sizes_reads
            && pending.intended_ns >= self.warm_up_ns
        {
            self.read_sizes.lock().record(answer);
        }
        let tallies = self.behaviour.keeps_tallies.then(|| Tallies::take_from(&mut reply));
        self.keep(slot, &pending, &reply);
        if let (Kind::ReadModifyWrite, Reply::Read(answer)) = (pending.kind, &reply)
            && let Some((key, value)) = self.modify(&mut pending, answer)
        {
            let operation = match tallies {
                Some(tallies) => self.add_to(&mut pending, tallies, slot, &value),
                None => self.update(&mut pending, answer, value),
            };
            let kind = pending.kind;
            *self.slots[slot as usize].lock() = Some(pending);
            self.send(slot.into(), kind, key, operation, Some(answer.context.clone()));
            return;
        }
        self.finish(slot, pending, node, &reply);
    }
}

fn outcome<'a>(pending: &Pending, reply: &'a Reply) -> Outcome<'a> {
    match reply {
        Reply::Read(_) if pending.kind == Kind::Scan => Outcome::Acknowledged {
            found: pending.scan.records > 0,
            genuine: !pending.scan.is_invalid,
        },
        Reply::Read(answer) => Outcome::Acknowledged {
            found: !answer.values.is_empty(),
            genuine: answer
                .values
                .iter()
                .all(|shown| is_genuine(&pending.key, &shown.payload.value)),
        },
        Reply::Written { .. } | Reply::Sum(_) => {
            Outcome::Acknowledged { found: pending.found, genuine: true }
        }
        Reply::Failed(failure) => match failure.outcome() {
            quorate_api::Outcome::NotDone => Outcome::Failed(failure),
            quorate_api::Outcome::Unknown => Outcome::Unknown(failure),
        },
    }
}

pub fn is_genuine(key: &[u8], value: &[u8]) -> bool {
    matches!(check(key, value), Verdict::Genuine(_) | Verdict::Unverifiable)
        || carts::is_cart(key) && cart::parse(value).is_some()
}

/// Writes a value. Counters take none, and count how often they were written.
pub fn put(value: Bytes, ttl_ms: Option<u64>, counts: bool) -> Ask {
    match counts {
        true => Ask::Increment(1),
        false => Ask::Put { value, content_type: Bytes::new(), flags: 0, ttl_ms },
    }
}

/// 584 years fit.
fn nanoseconds(duration: Duration) -> u64 {
    duration.as_nanos() as u64
}
