//! What clients and tools ask about the server.

use super::other_subcommand;
use crate::execution::context::Context;
use crate::execution::job::{Next, reply};
use crate::execution::table::{Access, COMMANDS, Command, READ, Scope};
use crate::resp::arguments::keyword;
use crate::resp::error::Error;
use crate::resp::glob::Glob;
use crate::resp::reply::Value;
use bytes::Bytes;
use quorate_config::SyncPolicy;

/// Clients choose the syntax of commands by it. Valkey reports the same one.
pub const REDIS_VERSION: &str = "7.2.4";

/// The most names or patterns in one question, since each costs far more than its bytes.
const MOST_NAMES: usize = 1_024;

pub fn command(_: &mut Context, arguments: &[Bytes]) -> Next {
    const USAGE: &[&str] = &["COUNT", "LIST", "INFO [<name> ...]", "GETKEYS <command> [<arg> ...]"];
    let all =
        |show: fn(&Command) -> Value| reply(Value::Array(COMMANDS.iter().map(show).collect()));
    let [subcommand, rest @ ..] = arguments else { return all(describe) };
    match (keyword(subcommand).as_str(), rest) {
        ("count", []) => reply(COMMANDS.len()),
        ("list", []) => all(|it| Value::bulk(it.name)),
        ("info", []) => all(describe),
        ("info", names) if names.len() <= MOST_NAMES => {
            let found = names.iter().map(|it| Command::named(it).map_or(Value::Null, describe));
            reply(Value::Array(found.collect()))
        }
        ("getkeys", [name, ..]) => match Command::named(name) {
            None => Err(Error::new("Invalid command specified")),
            Some(it) if it.key_positions() == [0; 3] && it.scope != Scope::Declared => {
                Err(Error::new("The command has no key arguments"))
            }
            Some(it) if !it.takes(rest.len()) => {
                Err(Error::new("Invalid number of arguments specified for command"))
            }
            Some(it) => reply(Value::Array(it.keys(rest).cloned().map(Value::Bulk).collect())),
        },
        // This includes DOCS, for which redis-cli then uses its built-in help.
        _ => other_subcommand("COMMAND", subcommand, USAGE),
    }
}

fn describe(command: &Command) -> Value {
    let (flags, categories): (&[&str], &[&str]) = match command.access {
        Access::Always | Access::Login => (&["no_auth"], &["@connection"]),
        Access::User => (&[], &["@connection"]),
        READ => (&["readonly"], &["@read"]),
        Access::Keys(_) => (&["write"], &["@write"]),
        Access::Admin => (&["write"], &["@write", "@dangerous"]),
    };
    let set = |all: &[&'static str]| Value::Set(all.iter().copied().map(Value::Status).collect());
    let mut fields = vec![Value::bulk(command.name), Value::Integer(command.arity.into())];
    fields.push(set(flags));
    fields.extend(command.key_positions().map(Value::Integer));
    // There are no tips, key specifications or subcommands.
    fields.extend([categories, &[], &[], &[]].map(set));
    Value::Array(fields)
}

pub fn config(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let patterns = &arguments[1..];
    if keyword(&arguments[0]) != "get" || !(1..=MOST_NAMES).contains(&patterns.len()) {
        return other_subcommand("CONFIG", &arguments[0], &["GET <pattern> [<pattern> ...]"]);
    }
    let globs = patterns.iter().map(|it| Glob::new(keyword(it).as_bytes()));
    let globs = globs.collect::<Result<Vec<_>, _>>()?;
    let sync = cx.session.config.cluster.engine.sync().map(|it| it.0);
    let fsync = match sync {
        Some(SyncPolicy::Always) => "always",
        Some(SyncPolicy::Never) | None => "no",
        Some(_) => "everysec",
    };
    let mut settings = vec![
        ("appendonly", Value::bulk(if sync.is_some() { "yes" } else { "no" })),
        ("appendfsync", Value::bulk(fsync)),
        ("databases", Value::bulk(if cx.node.redis_keyspace().is_some() { "16" } else { "1" })),
        ("maxmemory", Value::bulk("0")),
        ("maxmemory-policy", Value::bulk("noeviction")),
        ("proto-max-bulk-len", Value::bulk(cx.session.limits().argument_bytes.to_string())),
        ("save", Value::bulk("")),
        ("timeout", Value::bulk("0")),
    ];
    settings.retain(|(name, _)| globs.iter().any(|it| it.matches(name.as_bytes())));
    reply(Value::Map(settings))
}

pub fn time(cx: &mut Context, _: &[Bytes]) -> Next {
    reply(clock(cx.now.wall_us))
}

pub fn clock(now_us: u64) -> Value {
    Value::Array(
        [now_us / 1_000_000, now_us % 1_000_000].map(|it| Value::bulk(it.to_string())).into(),
    )
}
