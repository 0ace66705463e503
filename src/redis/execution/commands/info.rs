//! `INFO`. A field is left out unless this node has a true value for it.

use super::census;
use super::server::REDIS_VERSION;
use crate::execution::context::Context;
use crate::execution::job::{Next, reply};
use crate::resp::reply::Value;
use bytes::Bytes;
use quorate_security::Role;

type Section = (&'static str, fn(&Context) -> Vec<String>);

const SECTIONS: [Section; 8] = [
    ("Server", server),
    ("Clients", clients),
    ("Memory", memory),
    ("Persistence", persistence),
    ("Stats", stats),
    ("Replication", |_| vec!["role:master".into(), "connected_slaves:0".into()]),
    ("Cluster", |_| vec!["cluster_enabled:0".into()]),
    (KEYSPACE, |cx| cx.shared.census.lines.clone()),
];

/// Only for users who may read all keys.
const KEYSPACE: &str = "Keyspace";

pub fn info(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let is_named = |name: &str| arguments.iter().any(|it| it.eq_ignore_ascii_case(name.as_bytes()));
    let has_all =
        arguments.is_empty() || ["all", "default", "everything"].into_iter().any(is_named);
    let may_count = cx.session.caller()?.may(Role::Read, b"");
    let is_chosen = |it: &Section| (has_all || is_named(it.0)) && (may_count || it.0 != KEYSPACE);
    let chosen = Vec::from_iter(SECTIONS.into_iter().filter(is_chosen));
    let counts = chosen.iter().any(|it| it.0 == KEYSPACE);
    let show = move |cx: &mut Context| {
        let text = |(name, lines): &Section| {
            String::from_iter(
                [format!("# {name}")].into_iter().chain(lines(cx)).map(|it| it + "\r\n"),
            )
        };
        reply(Value::verbatim(Vec::from_iter(chosen.iter().map(text)).join("\r\n")))
    };
    if counts { census::renew(cx, show) } else { show(cx) }
}

fn server(cx: &Context) -> Vec<String> {
    let (config, uptime_s) = (&cx.session.config, cx.now.mono_us / 1_000_000);
    vec![
        format!("redis_version:{REDIS_VERSION}"),
        "server_name:quorate".to_string(),
        format!("quorate_version:{}", env!("CARGO_PKG_VERSION")),
        format!("quorate_node:{}", config.id),
        "redis_mode:standalone".to_string(),
        format!("process_id:{}", std::process::id()),
        format!("tcp_port:{}", config.listen.redis.as_ref().map_or(0, |it| it.port())),
        format!("uptime_in_seconds:{uptime_s}"),
        format!("uptime_in_days:{}", uptime_s / 86_400),
    ]
}

fn clients(cx: &Context) -> Vec<String> {
    vec![format!("connected_clients:{}", cx.shared.stats.connections), "blocked_clients:0".into()]
}

fn memory(cx: &Context) -> Vec<String> {
    let (allocated, resident) = cx.session.host.memory_use();
    let (scripts, script_bytes) = cx.shared.scripts.size();
    let used = allocated.or(resident);
    let measured = [
        used.map(|it| format!("used_memory:{it}")),
        used.map(|it| format!("used_memory_human:{:.2}M", it as f64 / f64::from(1 << 20))),
        resident.map(|it| format!("used_memory_rss:{it}")),
    ];
    let others = [
        format!("used_memory_scripts:{script_bytes}"),
        format!("number_of_cached_scripts:{scripts}"),
        "maxmemory:0".into(),
        "maxmemory_policy:noeviction".into(),
    ];
    measured.into_iter().flatten().chain(others).collect()
}

fn persistence(cx: &Context) -> Vec<String> {
    vec![
        format!("loading:{}", u8::from(!cx.shared.is_open)),
        "rdb_bgsave_in_progress:0".into(),
        "aof_rewrite_in_progress:0".into(),
    ]
}

fn stats(cx: &Context) -> Vec<String> {
    let stats = &cx.shared.stats;
    vec![
        format!("total_connections_received:{}", stats.accepted),
        format!("total_commands_processed:{}", stats.commands),
        format!("total_error_replies:{}", stats.errors.iter().sum::<u64>()),
        "evicted_keys:0".into(),
    ]
}
