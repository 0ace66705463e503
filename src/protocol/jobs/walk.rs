//! Reads the records of some tokens from the local disk, in their order, a page at a time.
//!
//! A scan ends where the wanted tokens do, so it reads nothing else. But thousands of ranges may
//! hold few records. After an empty page the walk therefore probes: it reads the one next record,
//! wanted or not, and skips all ranges before it.

use crate::cluster::storage;
use crate::cluster::tokens::Tokens;
use crate::{Effect, Ticket};
use bytes::Bytes;
use quorate_storage::{Engine, EngineError};
use std::ops::{Bound::Excluded, ControlFlow};
use std::sync::Arc;

/// The most records of a page, and the size after which it takes no further one.
pub(crate) type PageSize = (usize, usize);

#[derive(Clone)]
pub(crate) struct Walk {
    tokens: Arc<Tokens>,
    /// Stands before the storage key of a record in the keys that are read.
    prefix: &'static [u8],
    /// The last storage key to read. None: to the end.
    through: Option<Bytes>,
    /// What is left of the present run of tokens, between two storage keys. None: all was read.
    ahead: Option<(Bytes, Bytes)>,
    probes: bool,
    /// Where the latest scan ends, unless it is cut at this size.
    asked: (Bytes, PageSize),
}

/// The bytes of the keys and values in a page.
pub(crate) fn size(page: &[(Bytes, Bytes)]) -> usize {
    page.iter().map(|(key, value)| key.len() + value.len()).sum()
}

impl Walk {
    pub fn records(tokens: Arc<Tokens>) -> Walk {
        Walk::between(tokens, storage::all_records().0, None)
    }

    /// Reads the notes of the records instead.
    pub fn notes(tokens: Arc<Tokens>) -> Walk {
        Walk { prefix: storage::NOTE_PREFIX, ..Walk::records(tokens) }
    }

    pub fn between(tokens: Arc<Tokens>, after: Bytes, through: Option<Bytes>) -> Walk {
        let (ahead, probes, asked) = Default::default();
        let mut walk = Walk { tokens, prefix: &[], through, ahead, probes, asked };
        walk.pass(after);
        walk
    }

    fn pass(&mut self, after: Bytes) {
        let is_inside = after < storage::all_records().1;
        let run = self.tokens.run_from(storage::token(&after)).filter(|_| is_inside);
        let ahead = run.map(storage::records_in).map(|(first, until)| (after.max(first), until));
        let is_wanted = |after: &Bytes| self.through.as_ref().is_none_or(|last| after < last);
        self.ahead = ahead.filter(|(after, until)| after < until && is_wanted(after));
    }

    /// All wanted records up to this storage key have been read. None: all of them.
    pub fn position(&self) -> Option<&Bytes> {
        self.ahead.as_ref().map(|it| &it.0)
    }

    /// Whether the token of a storage key is among those that it reads.
    pub fn wants(&self, place: &[u8]) -> bool {
        self.tokens.contains(storage::token(place))
    }

    /// The share of its tokens that it has passed.
    pub fn done(&self) -> f64 {
        let share = |at: &Bytes| self.tokens.below(storage::token(at)) as f64;
        self.position().map_or(1.0, |at| share(at) / self.tokens.len() as f64)
    }

    /// The scan for the next page, which [`Self::turn`] takes. After an error, ask again.
    pub fn scan(&mut self, ticket: Ticket, (limit, bytes): PageSize) -> Option<Effect> {
        let (after, until) = self.ahead.clone()?;
        let (until, limit) =
            if self.probes { (storage::all_records().1, 1) } else { (until, limit) };
        let behind = self.through.as_ref().map(|last| Bytes::from([&last[..], &[0]].concat()));
        let until = behind.filter(|it| *it < until).unwrap_or(until);
        // A probe that fails may have met damage in a range that is not wanted.
        (self.asked, self.probes) = ((until.clone(), (limit, bytes)), false);
        let [after, until] = [after, until].map(|key| [self.prefix, &key].concat().into());
        Some(Effect::Scan { ticket, after, until, limit, bytes })
    }

    /// Moves past a page, and drops the record of a probe unless it is wanted.
    pub fn turn(&mut self, page: &mut Vec<(Bytes, Bytes)>) {
        let (until, (limit, bytes)) = std::mem::take(&mut self.asked);
        let is_cut = page.len() >= limit || size(page) >= bytes;
        let last = page.last().filter(|_| is_cut).map(|it| it.0.slice(self.prefix.len()..));
        self.pass(last.unwrap_or(until));
        page.pop_if(|it| !self.wants(&it.0[self.prefix.len()..]));
        self.probes = page.is_empty();
    }

    /// Shows the next records to `each` for as long as that returns true. It waits for the disk.
    pub fn read(
        &mut self,
        engine: &dyn Engine,
        mut each: impl FnMut(&[u8], &[u8]) -> bool,
    ) -> Result<(), EngineError> {
        let mut goes_on = true;
        while goes_on
            && let Some(Effect::Scan { after, until, limit, .. }) = self.scan(0, (usize::MAX, 0))
        {
            let (mut last, mut is_empty, is_probe) = (None, true, limit == 1);
            let read =
                engine.scan_with(Excluded(&after), Excluded(&until), limit, &mut |key, value| {
                    if !is_probe || self.wants(key) {
                        (goes_on, is_empty) = (each(key, value), false);
                    }
                    if is_probe || !goes_on {
                        last = Some(Bytes::copy_from_slice(key));
                        return ControlFlow::Break(());
                    }
                    ControlFlow::Continue(())
                });
            match read {
                Ok(_) => self.pass(last.unwrap_or(until)),
                Err(_) if is_probe => continue,
                Err(error) => return Err(error),
            }
            self.probes = is_empty;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_strategies::Token;
    use quorate_strategies::partitioning::TokenRange;
    use std::collections::BTreeMap;

    /// Every other ten of 10,000 tokens are wanted. Returns those found, the scans and the reads.
    fn walk(stored: impl Iterator<Item = u64>) -> (Vec<u64>, usize, usize) {
        let disk = stored.map(|it| (storage::record_key(Token(it), b"k"), Bytes::new()));
        let disk = BTreeMap::from_iter(disk);
        let range = |at: u64| TokenRange { start: Token(at), end: Token(at + 9) };
        let mut walk = Walk::records(Arc::new((0..10_000).step_by(20).map(range).collect()));
        let (mut found, mut scans, mut reads) = (Vec::new(), 0, 0);
        while let Some(Effect::Scan { after, until, limit, .. }) = walk.scan(0, (4, 1 << 20)) {
            let page = disk.range((Excluded(after), Excluded(until))).take(limit);
            let mut page = Vec::from_iter(page.map(|(key, it)| (key.clone(), it.clone())));
            (scans, reads) = (scans + 1, reads + page.len());
            walk.turn(&mut page);
            found.extend(page.iter().map(|it| storage::token(&it.0).0));
        }
        (found, scans, reads)
    }

    #[test]
    fn a_full_disk_is_read_only_where_it_is_wanted() {
        let (found, _, reads) = walk(0..11_000);
        assert_eq!(found, Vec::from_iter((0..10_000).filter(|it| it % 20 < 10)));
        assert_eq!(reads, found.len());
    }

    #[test]
    fn few_records_take_few_scans() {
        let (found, scans, _) = walk([15, 4_000, 4_009, 7_019, 9_989].into_iter());
        assert_eq!(found, [4_000, 4_009, 9_989]);
        assert!(scans <= 10, "{scans}");
    }
}
