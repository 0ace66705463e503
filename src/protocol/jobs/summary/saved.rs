//! The summary in one piece, for shells that keep no journal. Release 0.3.0 saves it in a file.
//!
//! ```text
//!   for each known range   first token │ last token │ due for a scrub? │ length │ state
//!   at the end             checksum
//! ```
//!
//! The numbers have 8 bytes in big-endian order. The checksum is seeded with all that the hashes
//! depend on, so a summary of other settings is refused like a damaged one.

use super::RecordSummary;
use crate::Settings;
use bytes::{Buf, BufMut};
use quorate_strategies::Token;
use quorate_strategies::partitioning::TokenRange;
use xxhash_rust::xxh3::{xxh3_64, xxh3_64_with_seed};

const FORMAT: u32 = 1;

impl RecordSummary {
    /// `locks`: the prefixes of linearizable keys, whose records are hashed differently.
    fn checksum(&self, settings: &Settings, locks: &[String], body: &[u8]) -> [u8; 8] {
        xxh3_64_with_seed(body, self.terms_of(settings, locks)).to_be_bytes()
    }

    fn terms_of(&self, settings: &Settings, locks: &[String]) -> u64 {
        let terms = serde_json::json!([FORMAT, settings.id, settings.repair, self.steps, locks]);
        xxh3_64(terms.to_string().as_bytes())
    }

    /// Call it after a change of the refinement or the keyspaces.
    pub fn follow_terms(&mut self, settings: &Settings, locks: &[String]) {
        let terms = self.terms_of(settings, locks);
        if std::mem::replace(&mut self.terms, terms) != terms {
            self.journal.iter_mut().for_each(|it| it.forget_all());
        }
    }

    /// None: it has nothing worth keeping.
    pub fn encode(&self, settings: &Settings, locks: &[String]) -> Option<Vec<u8>> {
        let mut body = Vec::new();
        for (at, bounds) in self.bounds.iter().enumerate().filter(|it| !self.unread.contains(&it.0))
        {
            let (state, is_due) = (self.hashes.as_ref()?.export(at)?, self.scrub.due.contains(&at));
            let numbers = [bounds.start.0, bounds.end.0, is_due.into(), state.len() as u64];
            numbers.into_iter().for_each(|it| body.put_u64(it));
            body.extend(state);
        }
        let checksum = self.checksum(settings, locks, &body);
        (!body.is_empty()).then(|| [&body[..], &checksum].concat())
    }

    /// Takes the ranges that this node still has. None: it is damaged, or of other settings.
    pub fn decode(&mut self, settings: &Settings, locks: &[String], saved: &[u8]) -> Option<()> {
        let (body, checksum) = saved.split_last_chunk()?;
        let mut body = Some(body).filter(|it| *checksum == self.checksum(settings, locks, it))?;
        self.pass = None;
        while !body.is_empty() {
            let mut number = || body.try_get_u64().ok();
            let (start, end, is_due, length) = (number()?, number()?, number()? != 0, number()?);
            let state = body.split_off(..usize::try_from(length).ok()?)?;
            let taken = self.take_over(TokenRange { start: Token(start), end: Token(end) }, state);
            self.scrub.due.extend(taken.filter(|_| is_due));
        }
        Some(())
    }
}
