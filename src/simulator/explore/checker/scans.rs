//! Checks a page of a scan. It counts as a get of every key between its start and its cursor,
//! apart from the gaps of a partial scan.

use super::{Checker, Invariant, Violation};
use crate::WALL_START_US;
use crate::explore::excuses::Excuse;
use crate::scenario::{ClientRequest, SentRequest};
use crate::world::World;
use bytes::Bytes;
use quorate_api::scan::{Detail, Entry, GapKind, Page, Scan};
use quorate_api::{Operation, Reply};
use quorate_protocol::topology::SYSTEM_PREFIX;
use quorate_protocol::{cursor, storage};
use quorate_strategies::conflict::Answer;
use std::collections::BTreeMap;

/// The storage keys after which a page begins, and with which it ends.
fn bounds(world: &World, start: &Bytes, scan: &Scan, page: &Page) -> Option<(Bytes, Bytes)> {
    let (first, last) = storage::all_records();
    let place = world.storage_key(start);
    let after = match (scan.cursor.is_empty(), start.is_empty()) {
        (false, _) => cursor::position(&scan.cursor).ok()?,
        (true, false) => place.slice(..place.len() - start.len()),
        (true, true) => first,
    };
    let end = page.cursor.as_deref().map_or(Ok(last), cursor::position).ok()?;
    (after < end).then_some((after, end))
}

impl Checker {
    pub(super) fn scanned(
        &mut self,
        world: &World,
        sent: &SentRequest,
        scan: &Scan,
        reply: &Reply,
    ) -> Result<(), Violation> {
        let wrong = |text: &str| {
            Violation::new(Invariant::NoPhantoms, format!("scan #{} returned {text}", sent.tag))
        };
        let page = Page::of_reply(reply.clone());
        self.check_availability(world, sent, page.as_ref().err())?;
        let Ok(page) = page else { return Ok(()) };
        let (after, end) = bounds(world, &sent.request.key, scan, &page)
            .ok_or_else(|| wrong("a cursor that does not advance"))?;
        if !scan.partial && !page.gaps.is_empty() {
            return Err(wrong("gaps, although it is not partial"));
        }
        let purged = page.entries.iter().map(|it| &it.key);
        let known = self.keys.keys().chain(self.linearizable.keys());
        let known = known
            .chain(self.sets.keys())
            .chain(self.cuts.keys().filter(|key| !key.starts_with(SYSTEM_PREFIX)))
            .chain(purged.filter(|key| self.keyspaces.overlaps_purge(sent, key)));
        let is_ordered = self.config.cluster.strategies.partitioning.build().is_ordered();
        let from = if is_ordered && scan.cursor.is_empty() { &sent.request.key[..] } else { &[] };
        if is_ordered && !page.entries.is_sorted_by_key(|it| &it.key) {
            return Err(wrong("keys that are not in their order"));
        }
        let covered: BTreeMap<Bytes, Bytes> = known
            .map(|key| (world.storage_key(key), key.clone()))
            .filter(|(place, key)| {
                after < *place && *place <= end && scan.covers(key) && **key >= *from
            })
            .collect();
        let mut entries = page.entries.iter().take(scan.limit as usize).peekable();
        let mut matched = 0;
        for (place, key) in covered {
            let entry = entries.next_if(|entry| entry.key == key);
            matched += usize::from(entry.is_some());
            let (operation, background) = (Operation::Get, true);
            let request = ClientRequest { key, operation, background, ..sent.request.clone() };
            let (get, token) = (SentRequest { request, ..sent.clone() }, cursor::token(&place).0);
            let is_in_gap = page.gaps.iter().any(|gap| {
                (gap.first_token..=gap.last_token).contains(&token)
                    && (gap.kind != GapKind::UnconfirmedLinearizable || self.is_linearizable(&get))
            });
            if !is_in_gap {
                self.check_key(world, &get, scan.detail, entry)?;
            }
        }
        match page.entries.get(matched).map(|entry| entry.key.escape_ascii()) {
            Some(key) => Err(wrong(&format!("`{key}` twice, out of order, or outside its page"))),
            None => Ok(()),
        }
    }

    fn check_key(
        &mut self,
        world: &World,
        get: &SentRequest,
        detail: Detail,
        entry: Option<&Entry>,
    ) -> Result<(), Violation> {
        let is_linearizable = self.is_linearizable(get);
        let coordinator = world.node(get.request.node).filter(|_| detail == Detail::Records);
        // A backup saves what is left, and reports the loss.
        if coordinator.is_some_and(|it| it.refuses_for_loss(&get.request.key)) {
            self.leave_out(get, Excuse::AwaitsConsent);
            return Ok(());
        }
        let now_ms = (WALL_START_US + world.now_us()) / 1_000;
        let answer = match entry {
            Some(Entry { record: Some(record), .. }) if is_linearizable => {
                let value = record.first().and_then(|it| record.show(it, 0));
                // A copy of an expired lease has no effect, and no get could return it.
                let ends_ms = value.as_ref().and_then(|it| it.payload.expires_at_ms);
                if ends_ms.is_some_and(|ms| ms <= now_ms) {
                    return Ok(());
                }
                let context = value.as_ref().map(|it| it.version.0.clone()).unwrap_or_default();
                Answer { values: Vec::from_iter(value), context }
            }
            Some(Entry { record: Some(record), .. }) => {
                let resolver = self.config.cluster.conflict_of(&get.request.key).build();
                resolver.answer(record, now_ms)
            }
            Some(_) if detail == Detail::Keys => return Ok(()),
            Some(entry) => entry.answer.clone(),
            // Only a scan of records shows the version that has removed a value.
            None if detail != Detail::Records && self.may_be_removed(get) => return Ok(()),
            None => Answer::default(),
        };
        let reply = Reply::Read(answer.clone());
        self.note_old_defaults(world, get);
        if self.has_two_keyspaces(world, get, &reply)? || self.hides_siblings(get) {
            return Ok(());
        }
        self.count_operation(world, get);
        if self.is_set(&get.request.key) {
            return self.set_reply(world, get, &reply);
        } else if !is_linearizable {
            return self.read(world, get, &answer);
        }
        self.linearizable.sent(get, self.sent_at(get), None);
        self.paxos_reply(world, get, &reply);
        Ok(())
    }

    fn may_be_removed(&self, get: &SentRequest) -> bool {
        let writes = self.keys.get(&get.request.key).into_iter().flat_map(|it| &it.writes);
        writes.filter(|write| write.maybe_done()).any(|write| {
            write.ttl_us.is_some()
                || !matches!(write.operation, Operation::Put { .. } | Operation::Increment(_))
        })
    }
}
