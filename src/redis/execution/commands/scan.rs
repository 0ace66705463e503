//! Commands on all keys. Each needs its role for the literal prefix of its pattern.

use super::cursors::of_token;
use super::keys::{count, type_name};
use crate::execution::context::{Context, Continuation, call};
use crate::execution::databases::Database;
use crate::execution::job::{Next, Step, each, reply};
use crate::resp::arguments::{integer, keyword};
use crate::resp::error::Error;
use crate::resp::glob::Glob;
use crate::resp::reply::{OK, Value};
use bytes::Bytes;
use quorate_api::scan::{Detail, Entry, Page, Scan};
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

fn all_keys(database: &Database, from: Bytes) -> Scan {
    Scan::new(database.prefix.clone(), PAGE_KEYS, Detail::Keys).at(from)
}

/// Collects matching keys over several pages.
struct Search {
    database: Database,
    glob: Glob,
    type_name: Option<String>,
    /// Without its prefix and its cursor.
    scan: Scan,
    /// The token bits at which a `SCAN` began. It replies once it has advanced. None: `KEYS`.
    start: Option<u64>,
    pages: u32,
    /// The stored keys.
    found: Vec<Bytes>,
    bytes: usize,
    share: Option<Box<dyn Send>>,
}

impl Search {
    fn new(
        database: Database,
        pattern: &[u8],
        scan: Scan,
        start: Option<u64>,
    ) -> Result<Search, Error> {
        let (type_name, pages, found, bytes, share) = Default::default();
        Ok(Search {
            database,
            glob: Glob::new(pattern)?,
            type_name,
            scan,
            start,
            pages,
            found,
            bytes,
            share,
        })
    }

    fn run(mut self, cx: &Context, from: Bytes) -> Next {
        let (longest, mut scan) =
            (cx.session.config.cluster.limits.longest_key(), self.scan.at(from));
        scan.prefix =
            self.database.prefix.iter().copied().chain(self.glob.prefix()).take(longest).collect();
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
                    self.finish(cx.shared.cursors.keep(&from))
                }
                _ => {
                    (self.pages, self.scan.limit) = (self.pages + 1, PAGE_KEYS);
                    self.run(cx, from)
                }
            }
        })
    }

    fn collect(&mut self, cx: &Context, page: &Page) -> Result<(), Error> {
        for Entry { key, answer, .. } in &page.entries {
            if self.database.name(key).is_some_and(|it| self.glob.matches(it))
                && self.type_name.as_ref().is_none_or(|it| it == type_name(cx, key, answer))
            {
                self.bytes += size_of::<Bytes>() + key.len();
                self.found.push(Bytes::copy_from_slice(key));
            }
        }
        if self.found.len() > MOST_KEYS || self.bytes > MOST_BYTES {
            let most = format!("{MOST_KEYS} keys or {} MiB", MOST_BYTES >> 20);
            return Err(Error::new(format!("more than {most} match; use SCAN")));
        }
        self.share = None;
        self.share = cx.session.host.reserve(self.bytes)?;
        Ok(())
    }

    fn finish(self, next: u64) -> Next {
        let keys = self.found.iter().map(|it| Value::Bulk(it.slice(self.database.prefix.len()..)));
        let keys = Value::Array(keys.collect());
        match self.start {
            Some(_) => reply(Value::Array(vec![Value::bulk(next.to_string()), keys])),
            None => reply(keys),
        }
    }
}

pub fn scan(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let number = keyword(&arguments[0]).parse().map_err(|_| Error::new("invalid cursor"))?;
    let from = cx.shared.cursors.position(number)?;
    let (mut pattern, mut wanted, mut type_name) = (&b"*"[..], 10, None);
    let database = Database::selected(cx)?;
    let mut scan = all_keys(&database, Bytes::new());
    for option in arguments[1..].chunks(2) {
        match (keyword(&option[0]).as_str(), option.get(1)) {
            ("match", Some(value)) => pattern = value,
            ("count", Some(value)) if integer(value)? > 0 => wanted = integer(value)?,
            ("type", Some(value)) => {
                (type_name, scan.detail) = (Some(keyword(value)), Detail::Values)
            }
            ("start", Some(key)) => scan.start = database.stored(key),
            ("end", Some(key)) if key.is_empty() => {}
            ("end", Some(key)) => scan.end = database.stored(key),
            _ => return Err(Error::syntax()),
        }
    }
    // The last key of a page only provides the cursor.
    scan.limit = wanted.min(PAGE_KEYS.into()) as u32 + 1;
    let start = Some(of_token(cursor::token(&from)));
    Search { type_name, ..Search::new(database, pattern, scan, start)? }.run(cx, from)
}

pub fn keys(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let database = Database::selected(cx)?;
    let scan = all_keys(&database, Bytes::new());
    Search::new(database, &arguments[0], scan, None)?.run(cx, Bytes::new())
}

pub fn dbsize(cx: &mut Context, _: &[Bytes]) -> Next {
    count_from(cx, Database::selected(cx)?, Bytes::new(), 0)
}

fn count_from(cx: &Context, database: Database, from: Bytes, before: usize) -> Next {
    page(cx, all_keys(&database, from), move |cx, page| {
        let total = before + page.entries.iter().filter_map(|it| database.name(&it.key)).count();
        page.cursor.map_or_else(|| reply(total), |from| count_from(cx, database, from, total))
    })
}

pub fn flushdb(cx: &mut Context, arguments: &[Bytes]) -> Next {
    flush(cx, Database::selected(cx)?, "flushdb", arguments)
}

pub fn flushall(cx: &mut Context, arguments: &[Bytes]) -> Next {
    flush(cx, Database::all(cx.node), "flushall", arguments)
}

fn flush(cx: &Context, database: Database, command: &str, arguments: &[Bytes]) -> Next {
    let action = format_args!("redis {command} of \"{}\"", database.prefix.escape_ascii());
    cx.session.caller()?.check_admin_of(&database.prefix, action)?;
    let is_mode = |it: &Bytes| matches!(keyword(it).as_str(), "sync" | "async");
    if arguments.len() > 1 || !arguments.iter().all(is_mode) {
        return Err(Error::syntax());
    }
    flush_from(cx, database, Bytes::new(), 0)
}

fn flush_from(cx: &Context, database: Database, from: Bytes, kept: usize) -> Next {
    page(cx, all_keys(&database, from), move |_, Page { entries, cursor, .. }| {
        let keys = entries.into_iter().map(|it| it.key).filter(|it| database.name(it).is_some());
        each(keys.collect(), 1, delete_or_keep, move |cx, replies| {
            match (cursor, kept + count(&replies)) {
                (Some(from), kept) => flush_from(cx, database, from, kept),
                (None, 0) => reply(OK),
                (None, kept) => Err(Error::new(format!(
                    "{kept} keys remain, as their keyspaces allow no deletes"
                ))),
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
