//! Commands on all keys. Each needs its role for the literal prefix of its pattern.
//!
//! A `SCAN` cursor is the upper bits of the token at which the scan continues. So it needs no
//! state, and is valid on every connection and node.

use super::keys::{count, type_name};
use crate::budget::Share;
use crate::redis::arguments::{integer, keyword};
use crate::redis::context::{Context, Continuation, call};
use crate::redis::error::Error;
use crate::redis::glob::Glob;
use crate::redis::job::{Next, Step, each, reply};
use crate::redis::reply::{OK, Value};
use bytes::Bytes;
use quorate_api::scan::{Detail, Page, Scan};
use quorate_api::{Failure, Operation, Reply};
use quorate_protocol::cursor;
use quorate_strategies::Token;

/// Leaves 53 bits, since some clients keep a cursor in a double.
const CURSOR_SHIFT: u32 = 11;
const PAGE_KEYS: u32 = 2_000;
/// The bounds of one reply.
const MOST_KEYS: usize = 100_000;
const MOST_BYTES: usize = 16 << 20;

fn page(cx: &Context, scan: Scan, then: impl Continuation<Page>) -> Next {
    let request = cx.request(Bytes::new(), Operation::Scan(Box::new(scan)));
    call(request, |cx, answer| then(cx, Page::of_reply(Reply::Read(answer))?))
}

fn all_keys(from: Bytes) -> Scan {
    Scan::new(Bytes::new(), PAGE_KEYS, Detail::Keys).at(from)
}

/// Collects matching keys over several pages.
struct Search {
    glob: Glob,
    type_name: Option<String>,
    page_keys: u32,
    /// The cursor of a `SCAN`, which replies once it has advanced. None: `KEYS`.
    start: Option<u64>,
    found: Vec<Bytes>,
    bytes: usize,
    share: Option<Share>,
}

impl Search {
    fn new(pattern: &[u8], page_keys: u32, start: Option<u64>) -> Result<Search, Error> {
        let (type_name, found, bytes, share) = Default::default();
        Ok(Search { glob: Glob::new(pattern)?, type_name, page_keys, start, found, bytes, share })
    }

    fn run(mut self, cx: &Context, from: Bytes) -> Next {
        let longest = cx.session.handle.config.cluster.limits.longest_key();
        let prefix = Bytes::from_iter(self.glob.prefix().take(longest));
        page(cx, Scan::new(prefix, self.page_keys, Detail::Keys).at(from), move |cx, page| {
            self.collect(cx, &page)?;
            let Some(from) = page.cursor else { return self.finish(0) };
            let next = cursor::token(&from).0 >> CURSOR_SHIFT;
            if self.start.is_none_or(|start| next <= start) {
                return self.run(cx, from);
            }
            // The next call returns the others.
            self.found.retain(|key| cx.node.token_of(key).0 >> CURSOR_SHIFT < next);
            self.finish(next)
        })
    }

    fn collect(&mut self, cx: &Context, page: &Page) -> Result<(), Error> {
        for key in page.entries.iter().map(|it| &it.key).filter(|key| self.glob.matches(key)) {
            if self.type_name.as_ref().is_none_or(|it| it == type_name(cx, key)) {
                self.bytes += size_of::<Bytes>() + key.len();
                self.found.push(Bytes::copy_from_slice(key));
            }
        }
        if self.found.len() > MOST_KEYS || self.bytes > MOST_BYTES {
            let most = format!("{MOST_KEYS} keys or {} MiB", MOST_BYTES >> 20);
            return Err(Error::new(format!("more than {most} match; use SCAN")));
        }
        self.share = None;
        self.share = cx.session.handle.bodies.take(self.bytes)?;
        Ok(())
    }

    fn finish(self, next: u64) -> Next {
        let keys = Value::Array(self.found.into_iter().map(Value::Bulk).collect());
        match self.start {
            Some(_) => reply(Value::Array(vec![Value::bulk(next.to_string()), keys])),
            None => reply(keys),
        }
    }
}

pub fn scan(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let start = keyword(&arguments[0]).parse::<u64>().ok();
    let start = start.filter(|it| it.leading_zeros() >= CURSOR_SHIFT);
    let start = start.ok_or_else(|| Error::new("invalid cursor"))?;
    let (mut pattern, mut wanted, mut type_name) = (&b"*"[..], 10, None);
    for option in arguments[1..].chunks(2) {
        match (keyword(&option[0]).as_str(), option.get(1)) {
            ("match", Some(value)) => pattern = value,
            ("count", Some(value)) if integer(value)? > 0 => wanted = integer(value)?,
            ("type", Some(value)) => type_name = Some(keyword(value)),
            _ => return Err(Error::syntax()),
        }
    }
    // The last key of a page only provides the cursor.
    let page_keys = wanted.min(PAGE_KEYS.into()) as u32 + 1;
    let search = Search { type_name, ..Search::new(pattern, page_keys, Some(start))? };
    search.run(cx, cursor::before(Token(start << CURSOR_SHIFT)))
}

pub fn keys(cx: &mut Context, arguments: &[Bytes]) -> Next {
    Search::new(&arguments[0], PAGE_KEYS, None)?.run(cx, Bytes::new())
}

pub fn dbsize(cx: &mut Context, _: &[Bytes]) -> Next {
    count_from(cx, Bytes::new(), 0)
}

fn count_from(cx: &Context, from: Bytes, before: usize) -> Next {
    page(cx, all_keys(from), move |cx, page| {
        let total = before + page.entries.len();
        page.cursor.map_or_else(|| reply(total), |from| count_from(cx, from, total))
    })
}

pub fn flush(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let is_mode = |it: &Bytes| matches!(keyword(it).as_str(), "sync" | "async");
    if arguments.len() > 1 || !arguments.iter().all(is_mode) {
        return Err(Error::syntax());
    }
    flush_from(cx, Bytes::new(), 0)
}

fn flush_from(cx: &Context, from: Bytes, kept: usize) -> Next {
    page(cx, all_keys(from), move |_, Page { entries, cursor, .. }| {
        let keys = entries.into_iter().map(|it| it.key).collect();
        each(keys, 1, delete_or_keep, move |cx, replies| match (cursor, kept + count(&replies)) {
            (Some(from), kept) => flush_from(cx, from, kept),
            (None, 0) => reply(OK),
            (None, kept) => {
                Err(Error::new(format!("{kept} keys remain, as their keyspaces allow no deletes")))
            }
        })
    })
}

/// Replies 1 for a key that cannot be deleted, such as a `g_set`.
fn delete_or_keep(cx: &mut Context, key: &[Bytes]) -> Next {
    Ok(Step::Call(
        cx.request(key[0].clone(), Operation::Delete),
        Box::new(|_, answered| match answered {
            Ok(_) => reply(false),
            Err(Failure::RejectedByResolver(_)) => reply(true),
            Err(failure) => Err(failure.into()),
        }),
    ))
}
