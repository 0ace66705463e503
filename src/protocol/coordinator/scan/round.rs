//! One round of a scan: a quorum of each of some adjacent ranges lists its records.
//!
//! Each node gets one request for all ranges, however many it owns. The listings are complete up
//! to the earliest position at which one was cut, and are compared up to there.

use crate::quorum::Quorum;
use crate::routing::{Owners, Set};
use crate::step_context::StepContext;
use crate::storage;
use bytes::Bytes;
use quorate_api::scan::ListRequest;
use quorate_api::{Failure, Level, Message};
use quorate_strategies::conflict::Record;
use quorate_strategies::partitioning::TokenRange;
use quorate_strategies::{NodeId, Token};
use std::collections::{BTreeMap, VecDeque};

/// A key that some owner has listed.
pub struct Candidate {
    /// Its storage key.
    pub place: Bytes,
    pub state: State,
}

pub enum State {
    /// The listings do not decide it, so it needs a read of its own.
    Disputed,
    Known(Option<Record>),
}

/// Tokens with the same owners.
struct Span {
    end: Token,
    owners: Owners,
    quorum: Quorum,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Source {
    Silent,
    Answered,
    Refused,
}

pub struct Round {
    /// Its limits are for a node that owns all spans.
    request: ListRequest,
    /// Ascending, and never empty.
    spans: Vec<Span>,
    sources: BTreeMap<NodeId, Source>,
    /// Storage key, record, and the node that listed it.
    copies: Vec<(Bytes, Bytes, NodeId)>,
    /// The earliest position at which a listing was cut.
    cut: Option<Bytes>,
}

/// The result of a round.
pub struct Listing {
    pub candidates: VecDeque<Candidate>,
    /// The position up to which they are complete.
    pub end: Bytes,
    /// Whether the limits ended it before the end of its ranges.
    pub is_cut: bool,
}

impl Round {
    /// Covers at most `width` ranges from `request.after` on.
    pub fn new(
        ctx: &StepContext,
        request: ListRequest,
        level: Level,
        width: usize,
    ) -> Result<Round, Failure> {
        let needs_majority = ctx.keyspaces.has_linearizable_keys(&request.prefix);
        let mut spans = Vec::new();
        for (end, owners) in ctx.routing.spans(storage::token(&request.after)).take(width) {
            let owners = ctx.located(owners);
            let mut quorum = Quorum::new(level, &owners)?;
            if needs_majority {
                quorum = quorum.and(Quorum::new(Level::Quorum, &owners)?);
            }
            spans.push(Span { end, owners, quorum });
        }
        Ok(Round { request, spans, sources: BTreeMap::new(), copies: Vec::new(), cut: None })
    }

    fn end(&self) -> Bytes {
        let end = self.spans.last().map_or(Token(u64::MAX), |span| span.end);
        storage::records_in(TokenRange { start: end, end }).1
    }

    fn those(&self, owners: &Owners, source: Source) -> Set {
        let found =
            (0..owners.len()).filter(|it| self.sources.get(&owners.at(*it)) == Some(&source));
        found.map(Set::one).fold(Set::default(), Set::union)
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
            let willing = ctx.membership.alive(owners).minus(self.those(owners, Source::Refused));
            match quorum.require(asked.union(willing)) {
                Ok(()) => {}
                Err(failure) if index == 0 => return Err(failure),
                Err(_) => {
                    self.spans.truncate(index);
                    break;
                }
            }
            while (asks_all || !quorum.is_met(asked))
                && let Some(position) = ctx.membership.first_choice(
                    owners,
                    quorum.worth_asking(owners, willing.minus(asked), asked),
                    ctx.now.mono_us,
                )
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

    pub fn silent(&self) -> impl Iterator<Item = NodeId> {
        self.sources.iter().filter(|(_, it)| **it == Source::Silent).map(|(node, _)| *node)
    }

    /// Returns false if no answer of this node was awaited.
    fn heard(&mut self, from: NodeId, source: Source) -> bool {
        let awaited = self.sources.get_mut(&from).filter(|it| **it == Source::Silent);
        awaited.map(|it| *it = source).is_some()
    }

    /// Returns false if no answer of this node was awaited.
    pub fn refused(&mut self, from: NodeId) -> bool {
        self.heard(from, Source::Refused)
    }

    pub fn listed(&mut self, from: NodeId, records: Vec<(Bytes, Bytes)>, next: Option<Bytes>) {
        if self.heard(from, Source::Answered) {
            self.copies.extend(records.into_iter().map(|(place, record)| (place, record, from)));
            self.cut = self.cut.take().into_iter().chain(next).min();
        }
    }

    /// The answers that the first incomplete range has and needs. None: all have a quorum.
    pub fn shortfall(&self) -> Option<(u32, u32)> {
        self.spans.iter().find_map(|Span { owners, quorum, .. }| {
            let answered = self.those(owners, Source::Answered);
            (!quorum.is_met(answered)).then(|| quorum.progress(answered))
        })
    }

    /// Compares the listings. Unless they `are_fresh`, every key is disputed.
    pub fn compare(mut self, ctx: &StepContext, are_fresh: bool) -> Listing {
        let cut = self.cut.take().filter(|cut| *cut < self.end());
        let (is_cut, end) = (cut.is_some(), cut.unwrap_or_else(|| self.end()));
        let mut copies = std::mem::take(&mut self.copies);
        copies.retain(|copy| copy.0 <= end);
        // A stable sort merges the sorted runs in linear time.
        copies.sort_by(|left, right| left.0.cmp(&right.0));
        let mut keys = copies.chunk_by_mut(|left, right| left.0 == right.0).peekable();
        let mut candidates = VecDeque::new();
        for span in &self.spans {
            let answers = self.those(&span.owners, Source::Answered).len();
            while let Some(copies) = keys.next_if(|it| storage::token(&it[0].0) <= span.end) {
                // Other nodes may still hold what they gave away, and have missed its delete.
                let mut owned = copies.iter_mut().filter(|it| span.owners.position(it.2).is_some());
                let Some((place, record, _)) = owned.next() else { continue };
                let (place, record) = (std::mem::take(place), std::mem::take(record));
                let equal = 1 + owned.filter(|other| other.1 == record).count();
                let protocol = ctx.keyspaces.protocol_at(&place);
                let state = match Record::decode(record) {
                    Ok(it) if !protocol.is_conclusive(ctx, &it) => State::Disputed,
                    Ok(record) if are_fresh && equal == answers => State::Known(Some(record)),
                    _ => State::Disputed,
                };
                candidates.push_back(Candidate { place, state });
            }
        }
        Listing { candidates, end, is_cut }
    }
}
