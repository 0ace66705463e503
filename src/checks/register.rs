//! What the judges of single reads know of a key: which write a read shows, and when that was.
//!
//! A write is **newer** than another one if it began after the other had ended. Concurrent writes
//! are neither newer nor older. So a judge calls a read old only if every order of the writes says
//! so.

use crate::contents::{Contents, NONE};
use crate::history::{Action, Operation, Outcome, Value};
use std::collections::BTreeMap;

/// When a write took place. None is before the history, and `u64::MAX` perhaps still to come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Span {
    pub began: Option<u64>,
    pub ended: Option<u64>,
}

/// A read with a definite answer.
#[derive(Clone, Copy, Debug)]
pub struct Read<'a> {
    pub place: usize,
    pub operation: &'a Operation,
    /// The write that it shows. Of siblings the one that ended last.
    pub span: Span,
    pub content: u32,
    pub has_siblings: bool,
}

/// The operations on a key that is neither a counter nor appended to.
#[derive(Debug)]
pub struct Register<'a> {
    pub operations: &'a [Operation],
    pub contents: Contents,
    /// For each write of a content the latest end up to there.
    latest_end: Vec<Option<u64>>,
    /// In a store that keeps siblings: when each delete began, and the latest end up to there.
    deletes: Vec<(u64, u64)>,
    /// If there are such deletes: when an update that had read a value was first acknowledged.
    replaced_us: BTreeMap<u32, u64>,
}

impl<'a> Register<'a> {
    /// None for counters and values that are appended to.
    pub fn new(operations: &'a [Operation], keeps_siblings: bool) -> Option<Register<'a>> {
        if operations.iter().any(Operation::accumulates) {
            return None;
        }
        let contents = Contents::new(operations);
        let end = |place: u32| {
            let write = operations.get(place as usize)?;
            Some(if write.outcome == Outcome::Done { write.ended_us } else { u64::MAX })
        };
        let mut latest_end = Vec::with_capacity(contents.all_writers().len());
        for content in 0..contents.len() as u32 {
            latest_end.extend(contents.writers(content).iter().scan(None, |latest, place| {
                *latest = end(*place).max(*latest);
                Some(*latest)
            }));
        }
        let is_delete = |it: &&Operation| keeps_siblings && it.action == Action::Delete;
        let deletes = operations.iter().filter(is_delete).filter(|it| it.writes());
        let deletes = deletes.scan(0, |latest, delete| {
            *latest = delete.ended_us.max(*latest);
            Some((delete.invoked_us, *latest))
        });
        let deletes: Vec<_> = deletes.collect();
        let replaced_us =
            if deletes.is_empty() { BTreeMap::new() } else { replaced(operations, &contents) };
        Some(Register { operations, contents, latest_end, deletes, replaced_us })
    }

    /// All reads with an answer, in the order of their invocation.
    pub fn reads(&self) -> impl Iterator<Item = Read<'a>> + '_ {
        let mut place = 0;
        let answers = self.operations.chunk_by(|_, next| matches!(next.action, Action::Sibling(_)));
        answers.filter_map(move |answer| {
            let first = place;
            place += answer.len();
            let is_read = matches!(answer[0].action, Action::Read(_));
            (is_read && answer[0].outcome == Outcome::Done).then(|| self.read(first, answer))?
        })
    }

    fn read(&self, first: usize, answer: &'a [Operation]) -> Option<Read<'a>> {
        let shown = self.contents.found[first..first + answer.len()].iter();
        let shown = shown.map(|content| (self.span(*content, answer[0].ended_us), *content));
        let (span, content) = shown.max_by_key(|(span, content)| (span.ended, *content))?;
        // A delete that began too early to see this value may have removed newer ones. It is like a
        // sibling that no read shows.
        let until = span.ended.min(Some(answer[0].ended_us));
        let early = &self.deletes[..self.deletes.partition_point(|it| Some(it.0) <= until)];
        let may_stay = self.replaced_us.get(&content).is_none_or(|it| *it >= answer[0].invoked_us);
        let ended = early.last().filter(|_| may_stay).map(|it| it.1).max(span.ended);
        let has_siblings = answer.len() > 1 || ended != span.ended;
        let span = Span { ended, ..span };
        Some(Read { place: first, operation: &answer[0], span, content, has_siblings })
    }

    /// When the write of a content took place that was read until then. If several writes may have
    /// left it, the span covers them all.
    fn span(&self, content: u32, until_us: u64) -> Span {
        let range = self.contents.range(content);
        let writers = self.writers(content, until_us);
        match writers.len().checked_sub(1) {
            Some(last) => {
                Span { began: self.began(writers[0]), ended: self.latest_end[range.start + last] }
            }
            None => Span { began: None, ended: None },
        }
    }

    fn began(&self, place: u32) -> Option<u64> {
        self.operations.get(place as usize).map(|write| write.invoked_us)
    }

    fn writers(&self, content: u32, until_us: u64) -> &[u32] {
        let all = self.contents.writers(content);
        &all[..all.partition_point(|place| self.began(*place) <= Some(until_us))]
    }

    /// The writes that a read may show.
    pub fn candidates(&self, read: &Read) -> &[u32] {
        self.writers(read.content, read.operation.ended_us)
    }

    /// The position of the write that a read shows, if there is only one.
    pub fn source(&self, read: &Read) -> Option<usize> {
        match self.candidates(read) {
            [place] if *place != NONE && !read.has_siblings => Some(*place as usize),
            _ => None,
        }
    }
}

/// Of the values that were written once.
fn replaced(operations: &[Operation], contents: &Contents) -> BTreeMap<u32, u64> {
    let (mut last_reads, mut replaced) = (BTreeMap::new(), BTreeMap::new());
    let all = operations.iter().zip(&contents.found);
    for (it, found) in all.filter(|(it, _)| it.outcome == Outcome::Done) {
        let read: &mut Vec<u32> = last_reads.entry(it.client).or_default();
        match it.action {
            Action::Read(Value::NOTHING) => read.clear(),
            Action::Read(_) => *read = vec![*found],
            Action::Sibling(_) => read.push(*found),
            _ if it.is_update => {
                for content in read.iter().filter(|it| contents.writers(**it).len() == 1) {
                    replaced.entry(*content).or_insert(it.ended_us);
                }
            }
            _ => {}
        }
    }
    replaced
}
