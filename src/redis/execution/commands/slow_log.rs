//! `SLOWLOG`: the latest commands of this node that took `timing.slow_ms` or longer.

use super::other_subcommand;
use crate::execution::context::Context;
use crate::execution::job::{Job, Next, reply};
use crate::execution::session::Session;
use crate::resp::arguments::{integer, keyword};
use crate::resp::error::Error;
use crate::resp::reply::{OK, Value};
use bytes::Bytes;
use quorate_api::trace::KEY_BYTES;
use quorate_protocol::Now;
use quorate_security::Role;
use std::collections::VecDeque;

const ENTRIES: usize = 128;

/// It has no values, and only the start of the stored key.
struct Entry {
    id: u64,
    ended_us: u64,
    took_us: u64,
    command: &'static str,
    key: Option<Bytes>,
    address: String,
    client_name: Bytes,
}

#[derive(Default)]
pub struct SlowLog {
    /// Newest first.
    entries: VecDeque<Entry>,
    count: u64,
}

impl SlowLog {
    /// A job has its reply.
    pub fn note(&mut self, session: &Session, job: &Job, now: Now) {
        let slow_us = u64::from(session.config.cluster.timing.slow_ms) * 1_000;
        let took_us = now.mono_us.saturating_sub(job.started_us);
        let Some((command, key)) =
            job.subject.as_ref().filter(|_| (1..=took_us).contains(&slow_us))
        else {
            return;
        };
        self.entries.truncate(ENTRIES - 1);
        self.entries.push_front(Entry {
            id: self.count,
            ended_us: now.wall_us,
            took_us,
            command,
            key: key.as_ref().map(|it| Bytes::copy_from_slice(&it[..it.len().min(KEY_BYTES)])),
            address: session.host.address(),
            client_name: session.name.clone(),
        });
        self.count += 1;
    }
}

pub fn slowlog(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let (caller, entries) = (cx.session.caller()?, &mut cx.shared.slow_log.entries);
    let count = match (keyword(&arguments[0]).as_str(), &arguments[1..]) {
        ("len", []) => return reply(entries.len()),
        ("reset", []) => {
            caller.check_admin_of(b"", format_args!("redis slowlog reset"))?;
            entries.clear();
            return reply(OK);
        }
        ("get", []) => 10,
        ("get", [count]) => match integer(count) {
            Ok(count @ -1..) => usize::try_from(count).unwrap_or(ENTRIES),
            _ => return Err(Error::new("count should be greater than or equal to -1")),
        },
        _ => return other_subcommand("SLOWLOG", &arguments[0], &["GET [<count>]", "LEN", "RESET"]),
    };
    let describe = |it: &Entry| {
        let is_shown = caller.may(Role::Read, it.key.as_deref().unwrap_or_default());
        let key = it.key.clone().filter(|_| is_shown).map(Value::Bulk);
        let mut fields = Vec::from(
            [it.id, it.ended_us / 1_000_000, it.took_us].map(|it| Value::Integer(it as i64)),
        );
        fields.push(Value::Array([Value::bulk(it.command)].into_iter().chain(key).collect()));
        let client = [it.address.clone().into(), it.client_name.clone()];
        fields.extend(client.map(|it| Value::Bulk(if is_shown { it } else { Bytes::new() })));
        Value::Array(fields)
    };
    reply(Value::Array(entries.iter().take(count).map(describe).collect()))
}
