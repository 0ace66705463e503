//! One round of a scan: a quorum of each of some adjacent ranges lists its records.
//!
//! Each node gets one request for all ranges, however many it owns. The listings are complete up
//! to the earliest position at which one was cut, and are compared up to there.

use crate::cluster::quorum::Quorum;
use crate::cluster::routing::{Owners, Set};
use crate::cluster::storage;
use crate::context::StepContext;
use crate::coordinator::describe;
use crate::records::acceptor;
use crate::records::key_protocol::KeyProtocol;
use bytes::Bytes;
use quorate_api::scan::{Detail, Gap, GapKind, ListRequest, Scan};
use quorate_api::{Failure, Level, Message, Refused};
use quorate_strategies::conflict::Record;
use quorate_strategies::partitioning::TokenRange;
use quorate_strategies::{NodeId, Token};
use std::collections::{BTreeMap, VecDeque};

/// After so many keys that lack a quorum because of damage, the damaged owners are asked again.
const KEYS_BESIDE_DAMAGE: usize = 64;

/// A key that some owner has listed.
pub struct Candidate {
    /// Its storage key.
    pub place: Bytes,
    pub state: State,
}

impl Candidate {
    pub fn is_disputed(&self) -> bool {
        matches!(self.state, State::Disputed(_))
    }
}

pub enum State {
    /// The listings do not decide it, so it needs a read of its own. A partial scan keeps the
    /// merged copies, in case that fails.
    Disputed(Option<Record>),
    Known(Option<Record>),
    /// The merged copies of too few owners.
    Unconfirmed(Option<Record>),
}

/// Tokens with the same owners.
struct Span {
    end: Token,
    owners: Owners,
    /// That of the level. Linearizable keys may need more.
    level: Quorum,
    quorum: Quorum,
    /// A recorded loss affects its linearizable keys.
    is_in_doubt: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    Silent,
    Answered,
    /// It has refused for a reason that will soon pass.
    Busy,
    /// It does not have its data yet.
    Empty,
    Damaged,
}

pub struct Round {
    /// Its limits are for a node that owns all spans.
    request: ListRequest,
    /// Ascending, and never empty.
    spans: Vec<Span>,
    sources: BTreeMap<NodeId, Source>,
    refusals: BTreeMap<NodeId, String>,
    is_partial: bool,
    copies_records: bool,
    /// The loss that is in force, for people.
    loss: String,
    /// Storage key, record, and the node that listed it.
    copies: Vec<(Bytes, Bytes, NodeId)>,
    /// The earliest position at which a listing was cut.
    cut: Option<Bytes>,
    /// It waits for every owner that it has asked, and not only for quorums.
    pub awaits_all: bool,
}

/// The result of a round.
pub struct Listing {
    pub candidates: VecDeque<Candidate>,
    /// The position up to which they are complete.
    pub end: Bytes,
    /// Whether the limits ended it before the end of its ranges.
    pub is_cut: bool,
    /// They may reach beyond `end`.
    pub gaps: Vec<Gap>,
}

impl Round {
    /// Covers at most `width` ranges between the keys of the request.
    pub fn new(
        ctx: &StepContext,
        request: ListRequest,
        query: &Scan,
        level: Level,
        width: usize,
    ) -> Result<Round, Failure> {
        let needs_majority = ctx.keyspaces.has_linearizable_keys(&request.prefix);
        let loss = ctx.loss().filter(|_| needs_majority);
        let (mut spans, last) = (Vec::new(), Token(storage::last_token(&request.until)));
        for (end, owners) in ctx.routing.spans(storage::token(&request.after)).take(width) {
            let owners = ctx.located(owners);
            let level = Quorum::new(level, &owners)?;
            let mut quorum = level;
            if needs_majority {
                quorum = quorum.and(Quorum::new(Level::Quorum, &owners)?);
            }
            let is_in_doubt = loss.is_some_and(|it| it.affects(owners.as_slice()));
            spans.push(Span { end: end.min(last), owners, level, quorum, is_in_doubt });
            if end >= last {
                break;
            }
        }
        Ok(Round {
            request,
            spans,
            sources: BTreeMap::new(),
            refusals: BTreeMap::new(),
            is_partial: query.partial,
            copies_records: query.detail == Detail::Records,
            loss: loss.map(ToString::to_string).unwrap_or_default(),
            copies: Vec::new(),
            cut: None,
            awaits_all: false,
        })
    }

    fn end(&self) -> Bytes {
        let end = self.spans.last().map_or(Token(u64::MAX), |span| span.end);
        storage::records_in(TokenRange { start: end, end }).1.min(self.request.until.clone())
    }

    fn those(&self, owners: &Owners, source: Source) -> Set {
        let found =
            (0..owners.len()).filter(|it| self.sources.get(&owners.at(*it)) == Some(&source));
        found.map(Set::one).fold(Set::default(), Set::union)
    }

    fn has(&self, span: &Span, source: Source) -> bool {
        !self.those(&span.owners, source).is_empty()
    }

    /// Whether a range may do without its quorum. A damaged node refuses the whole round, but may
    /// be able to list its later ranges.
    fn may_fall_short(&self, index: usize) -> bool {
        let span = &self.spans[index];
        self.is_partial
            && !self.has(span, Source::Busy)
            && (index == 0 || !self.has(span, Source::Damaged))
    }

    /// Asks further live owners: as many as the quorums need, or all. The round is shortened to end
    /// before a range that has too few.
    ///
    /// # Errors
    /// If that is its first range.
    pub fn ask(&mut self, ctx: &mut StepContext, asks_all: bool) -> Result<(), Failure> {
        let mut chosen = Vec::new();
        for index in 0..self.spans.len() {
            let Span { owners, quorum, .. } = &self.spans[index];
            let mut asked =
                self.those(owners, Source::Silent).union(self.those(owners, Source::Answered));
            let mut willing = ctx.membership.alive(owners);
            for refused in [Source::Busy, Source::Empty, Source::Damaged] {
                willing = willing.minus(self.those(owners, refused));
            }
            let is_short = match quorum.require(asked.union(willing)) {
                Ok(()) => false,
                Err(_) if self.may_fall_short(index) => true,
                Err(failure) if index == 0 => return Err(failure),
                Err(_) => {
                    self.spans.truncate(index);
                    break;
                }
            };
            let worth_asking = |asked| match is_short {
                true => willing.minus(asked),
                false => quorum.worth_asking(owners, willing.minus(asked), asked),
            };
            while (asks_all || !quorum.is_met(asked))
                && let Some(position) =
                    ctx.membership.reader(owners, worth_asking(asked), ctx.now.mono_us)
            {
                asked.insert(position);
                self.sources.insert(owners.at(position), Source::Silent);
                chosen.push(owners.at(position));
            }
        }
        chosen.into_iter().for_each(|node| self.send(ctx, node));
        Ok(())
    }

    /// A node's limits follow its share of the ranges, so that all listings reach about as far.
    pub fn send(&self, ctx: &mut StepContext, node: NodeId) {
        let owned = self.spans.iter().filter(|span| span.owners.position(node).is_some()).count();
        let share = |all: u32| (all as usize * owned.max(1)).div_ceil(self.spans.len()) as u32;
        let (limit, bytes) = (share(self.request.limit), share(self.request.bytes));
        let request = ListRequest { until: self.end(), limit, bytes, ..self.request.clone() };
        ctx.send(node, Message::List(Box::new(request)));
    }

    /// The round trip within which each span has a live quorum.
    pub fn quorum_us(&self, ctx: &StepContext) -> u64 {
        let of_span = |Span { owners, quorum, .. }: &Span| {
            ctx.membership.quorum_us(owners, ctx.membership.alive(owners), *quorum)
        };
        self.spans.iter().map(of_span).max().unwrap_or(0)
    }

    pub fn silent(&self) -> impl Iterator<Item = NodeId> {
        self.sources.iter().filter(|(_, it)| **it == Source::Silent).map(|(node, _)| *node)
    }

    /// Returns false if no answer of this node was awaited.
    fn heard(&mut self, from: NodeId, source: Source) -> bool {
        let awaited = self.sources.get_mut(&from).filter(|it| **it == Source::Silent);
        awaited.map(|it| *it = source).is_some()
    }

    /// Returns false if no answer of this node was awaited.
    pub fn refused(&mut self, from: NodeId, reason: &Refused) -> bool {
        let source = match reason {
            Refused::Storage(_) => Source::Damaged,
            Refused::Bootstrapping => Source::Empty,
            _ => Source::Busy,
        };
        let was_awaited = self.heard(from, source);
        if was_awaited {
            self.refusals.insert(from, describe(from, reason));
        }
        was_awaited
    }

    pub fn listed(&mut self, from: NodeId, records: Vec<(Bytes, Bytes)>, next: Option<Bytes>) {
        if self.heard(from, Source::Answered) {
            self.copies.extend(records.into_iter().map(|(place, record)| (place, record, from)));
            self.cut = self.cut.take().into_iter().chain(next).min();
        }
    }

    /// The answers that the first incomplete range has and needs. None: all have a quorum, or in a
    /// partial scan all that they can get.
    pub fn shortfall(&self) -> Option<(u32, u32)> {
        self.spans.iter().find_map(|span| {
            let answered = self.those(&span.owners, Source::Answered);
            let is_complete = match self.has(span, Source::Silent) {
                true => span.quorum.is_met(answered) && !self.awaits_all,
                false => span.quorum.is_met(answered) || self.is_partial,
            };
            (!is_complete).then(|| span.quorum.progress(answered))
        })
    }

    /// Whether a listing has a stripped linearizable value. Unless all owners list it, it needs a
    /// tombstone before the scan may leave it out.
    pub fn has_stripped_value(&self, ctx: &StepContext) -> bool {
        let is_stripped = |(place, stored, _): &(Bytes, Bytes, NodeId)| {
            ctx.keyspaces.protocol_at(place).resolver().is_none()
                && Record::decode(stored.clone()).is_ok_and(|it| acceptor::is_stripped(&it))
        };
        !self.copies_records
            && ctx.keyspaces.has_linearizable_keys(&self.request.prefix)
            && self.copies.iter().any(is_stripped)
    }

    /// The round up to its first range without an answer. None: nothing is left.
    pub fn answered_part(mut self) -> Option<Round> {
        let answered = self.spans.iter().take_while(|it| self.has(it, Source::Answered)).count();
        self.spans.truncate(answered);
        (answered > 0).then_some(self)
    }

    /// The end of the first range and the reason, if damage has left it without any answer.
    pub fn damage(&self) -> Option<(Token, String)> {
        let span = &self.spans[0];
        let is_lost = !self.has(span, Source::Answered) && self.has(span, Source::Damaged);
        is_lost.then(|| (span.end, self.why_short(span)))
    }

    fn why_short(&self, span: &Span) -> String {
        let (acks, needed) = span.quorum.progress(self.those(&span.owners, Source::Answered));
        let refusals = span.owners.as_slice().iter().filter_map(|it| self.refusals.get(it));
        match refusals.min() {
            _ if span.quorum.is_met(self.those(&span.owners, Source::Answered)) => {
                self.loss.clone()
            }
            Some(refusal) => refusal.clone(),
            None if self.has(span, Source::Silent) => {
                Failure::TimedOut { acks, needed, maybe_done: false }.to_string()
            }
            None => Failure::TooFewReplicas { needed, alive: acks }.to_string(),
        }
    }

    /// None: the range has its quorum. A scan of records copies what a loss has left.
    fn gap_kind(&self, span: &Span) -> Option<GapKind> {
        let hides_loss = span.is_in_doubt && self.is_partial && !self.copies_records;
        match self.those(&span.owners, Source::Answered) {
            answered if span.quorum.is_met(answered) && !hides_loss => None,
            answered if answered.is_empty() => Some(GapKind::Missing),
            answered if span.level.is_met(answered) => Some(GapKind::UnconfirmedLinearizable),
            _ => Some(GapKind::Unconfirmed),
        }
    }

    /// Compares the listings. Unless they `are_fresh`, every key is disputed.
    pub fn compare(mut self, ctx: &StepContext, are_fresh: bool) -> Listing {
        let cut = self.cut.take().filter(|cut| *cut < self.end());
        let (mut is_cut, mut end) = (cut.is_some(), cut.unwrap_or_else(|| self.end()));
        let mut copies = std::mem::take(&mut self.copies);
        copies.retain(|copy| copy.0 <= end);
        // A stable sort merges the sorted runs in linear time.
        copies.sort_by(|left, right| left.0.cmp(&right.0));
        let mut keys = copies.chunk_by_mut(|left, right| left.0 == right.0).peekable();
        let (mut candidates, mut gaps, mut records) = (VecDeque::new(), Vec::new(), Vec::new());
        let mut first_token = storage::token(&self.request.after).0;
        for span in &self.spans {
            let answers = self.those(&span.owners, Source::Answered).len();
            let gap = self.gap_kind(span);
            while let Some(copies) = keys.next_if(|it| storage::token(&it[0].0) <= span.end) {
                // Other nodes may still hold what they gave away, and have missed its delete.
                let owned = copies.iter_mut().filter(|it| span.owners.position(it.2).is_some());
                records.extend(owned.map(|it| std::mem::take(&mut it.1)));
                if !records.is_empty() {
                    let place = std::mem::take(&mut copies[0].0);
                    let agree = are_fresh
                        && records.len() == answers
                        && records[1..].iter().all(|it| *it == records[0]);
                    let state = self.judge(ctx, &place, records.drain(..), agree, (span, gap));
                    candidates.push_back(Candidate { place, state });
                }
            }
            gaps.extend(gap.map(|it| Gap::new(it, first_token, span.end.0, self.why_short(span))));
            first_token = span.end.0.saturating_add(1);
        }
        let first = &self.spans[0];
        let is_beside_damage = self.gap_kind(first).is_some() && self.has(first, Source::Damaged);
        if is_beside_damage && candidates.len() > KEYS_BESIDE_DAMAGE {
            candidates.truncate(KEYS_BESIDE_DAMAGE);
            (is_cut, end) = (true, candidates[KEYS_BESIDE_DAMAGE - 1].place.clone());
        }
        Listing { candidates, end, is_cut, gaps }
    }

    /// Whether the expiry of a register is final, if all answers have this record.
    fn is_over(&self, ctx: &StepContext, span: &Span, record: &Option<Record>) -> bool {
        record.as_ref().is_some_and(acceptor::is_stripped)
            && !self.copies_records
            && !span.is_in_doubt
            && ctx.settings.next.is_none()
            && self.those(&span.owners, Source::Answered) == span.owners.all()
    }

    /// What the copies of a key say. `agree`: every owner that has answered has listed the same.
    fn judge(
        &self,
        ctx: &StepContext,
        place: &Bytes,
        copies: impl Iterator<Item = Bytes>,
        agree: bool,
        (span, gap): (&Span, Option<GapKind>),
    ) -> State {
        let protocol = ctx.keyspaces.protocol_at(place);
        let is_register = matches!(protocol, KeyProtocol::Paxos { .. });
        let is_left_as_it_is = is_register && span.is_in_doubt && self.copies_records;
        let takes_all = (self.is_partial || is_left_as_it_is) && !agree;
        let needed = if takes_all { usize::MAX } else { usize::from(agree) };
        let records = copies.take(needed).filter_map(|it| Record::decode(it).ok());
        let merged = records.reduce(|held, it| protocol.merge(Some(&held), it));
        let is_conclusive = |record: &Record| match is_register && self.copies_records {
            // Whoever restores it can let it expire. Here that would need a write.
            true => !acceptor::is_copy(record),
            false => ctx.is_conclusive(protocol, record),
        };
        match gap {
            Some(kind) if is_register || kind != GapKind::UnconfirmedLinearizable => {
                State::Unconfirmed(merged)
            }
            _ if is_left_as_it_is => State::Known(merged),
            _ if agree && is_register && self.is_over(ctx, span, &merged) => State::Known(None),
            _ if agree && merged.as_ref().is_some_and(is_conclusive) => State::Known(merged),
            _ => State::Disputed(merged),
        }
    }
}
