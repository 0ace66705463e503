//! Commands on all keys. Each needs its role for the literal prefix of its pattern.

use super::keys::{count, type_name};
use crate::budget::Share;
use crate::redis::arguments::{integer, keyword};
use crate::redis::context::{Context, Continuation, call};
use crate::redis::cursors::of_token;
use crate::redis::error::Error;
use crate::redis::glob::Glob;
use crate::redis::job::{Next, Step, each, reply};
use crate::redis::reply::{OK, Value};
use bytes::Bytes;
use quorate_api::scan::{Detail, Page, Scan};
use quorate_api::{Failure, Operation, Reply};
use quorate_protocol::cursor;

const PAGE_KEYS: u32 = 2_000;
/// The bounds of one reply.
const MOST_KEYS: usize = 100_000;
const MOST_BYTES: usize = 16 << 20;
/// A `SCAN` reads up to so many pages to reach a cursor that is valid on every node.
const MOST_PAGES: u32 = 25;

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
    /// Without its prefix and its cursor.
    scan: Scan,
    /// The token bits at which a `SCAN` began. It replies once it has advanced. None: `KEYS`.
    start: Option<u64>,
    pages: u32,
    found: Vec<Bytes>,
    bytes: usize,
    share: Option<Share>,
}

impl Search {
    fn new(pattern: &[u8], scan: Scan, start: Option<u64>) -> Result<Search, Error> {
        let (type_name, pages, found, bytes, share) = Default::default();
        Ok(Search { glob: Glob::new(pattern)?, type_name, scan, start, pages, found, bytes, share })
    }

    fn run(mut self, cx: &Context, from: Bytes) -> Next {
        let (longest, mut scan) =
            (cx.session.handle.config.cluster.limits.longest_key(), self.scan.at(from));
        scan.prefix = Bytes::from_iter(self.glob.prefix().take(longest));
        page(cx, scan, move |cx, page| {
            self.collect(cx, &page)?;
            let Some(from) = page.cursor else { return self.finish(0) };
            let next = of_token(cursor::token(&from));
            match self.start {
                Some(start) if next > start => {
                    // The next call returns the others.
                    self.found.retain(|key| of_token(cx.node.token_of(key)) < next);
                    self.finish(next)
                }
                Some(_) if self.pages >= MOST_PAGES || self.bytes > MOST_BYTES / 4 => {
                    self.finish(cx.session.handle.redis_cursors.lock().keep(&from))
                }
                _ => {
                    (self.pages, self.scan.limit) = (self.pages + 1, PAGE_KEYS);
                    self.run(cx, from)
                }
            }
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
    let number = keyword(&arguments[0]).parse().map_err(|_| Error::new("invalid cursor"))?;
    let from = cx.session.handle.redis_cursors.lock().position(number)?;
    let (mut pattern, mut wanted, mut type_name) = (&b"*"[..], 10, None);
    let mut scan = all_keys(Bytes::new());
    for option in arguments[1..].chunks(2) {
        match (keyword(&option[0]).as_str(), option.get(1)) {
            ("match", Some(value)) => pattern = value,
            ("count", Some(value)) if integer(value)? > 0 => wanted = integer(value)?,
            ("type", Some(value)) => type_name = Some(keyword(value)),
            ("start", Some(key)) => scan.start = Bytes::copy_from_slice(key),
            ("end", Some(key)) => scan.end = Bytes::copy_from_slice(key),
            _ => return Err(Error::syntax()),
        }
    }
    // The last key of a page only provides the cursor.
    scan.limit = wanted.min(PAGE_KEYS.into()) as u32 + 1;
    let start = Some(of_token(cursor::token(&from)));
    Search { type_name, ..Search::new(pattern, scan, start)? }.run(cx, from)
}

pub fn keys(cx: &mut Context, arguments: &[Bytes]) -> Next {
    Search::new(&arguments[0], all_keys(Bytes::new()), None)?.run(cx, Bytes::new())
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
