//! The fixed limits. Values are read from the source, so the constants can stay private.

use super::{publish, table};
use syn::{BinOp, Expr, Item, Lit};

/// The source file, the constant, and what it limits.
const LIMITS: &[(&str, &str, &str)] = &[
    ("src/api/factor.rs", "MAX", "Replicas per key"),
    ("src/protocol/cluster/routing.rs", "COMMITTEE", "Members that vote on membership changes"),
    ("src/config/cluster/limits.rs", "RECORD_BYTES", "Record size, including all siblings"),
    ("src/protocol/coordinator/request.rs", "CONTEXT_BYTES", "Context token in a request"),
    (
        "strategies/conflict/vector_clock.rs",
        "TOKEN_BYTES",
        "Token of a counter or a set, and untruncated one of a vector clock",
    ),
    ("src/protocol/coordinator/request.rs", "CONTENT_TYPE_BYTES", "Content type"),
    ("src/protocol/coordinator/request.rs", "LONGEST_TIMEOUT_MS", "Request timeout"),
    ("src/wire/bounded.rs", "BATCH_REQUESTS", "Requests per batch"),
    ("src/wire/frame.rs", "CLIENT_BODY_BYTES", "Batch size"),
    (
        "src/server/ports/grpc/routes.rs",
        "MESSAGE_BYTES",
        "gRPC message size beyond the largest value",
    ),
    ("src/server/ports/http/request.rs", "BODY_TIME", "Time to upload an HTTP body"),
    ("src/server/net/listener.rs", "FIRST_FRAME", "Time to send a connection's first frame"),
    ("src/server/system/files.rs", "OPEN_FILES", "Open files per node"),
    ("src/api/overload.rs", "UNFINISHED_WRITES_MAX_BYTES", "Unfinished writes per node"),
    ("src/api/overload.rs", "PATIENT_BYTES", "Unfinished writes before timeouts are capped"),
    ("src/protocol/coordinator/mod.rs", "PATIENT", "Waiting requests before timeouts are capped"),
    ("src/protocol/replica/change.rs", "UNSAVED_BYTES", "Records queued for the disk"),
    ("src/protocol/replica/change.rs", "REWRITTEN_BYTES", "Queued rewrites of existing values"),
    ("src/protocol/coordinator/handoff.rs", "UNSAVED_BYTES", "Hints queued for the disk"),
    ("src/server/peers/mod.rs", "OUTBOX_BYTES", "Send queue per peer"),
    ("src/server/peers/mod.rs", "STALE_US", "Time that messages wait for a peer connection"),
    ("src/server/storage/watchdog.rs", "HANGS_US", "Disk wait before a node reports not ready"),
    ("src/server/inbox/mod.rs", "DRAIN", "Time to finish requests at shutdown"),
    ("src/protocol/coordinator/mod.rs", "REBUILDS", "Corrupt records rebuilt concurrently"),
    ("strategies/partitioning/splits.rs", "RANGES_MAX", "Key ranges"),
    (
        "src/schema/limit.rs",
        "FILE_BYTES",
        "Node, experiment, scenario, workload, users or certificate file",
    ),
    ("strategies/partitioning/transition.rs", "STATE_BYTES_MAX", "State of a partitioner"),
    ("src/cli/arguments/credentials.rs", "TOKEN_BYTES", "Token in a file"),
    ("src/admin/lines/mod.rs", "LINE_BYTES", "Line of an import or of sample keys"),
    ("src/schema/yaml/mod.rs", "DEPTH_MAX", "Levels of maps and lists in a YAML file"),
    ("src/schema/yaml/mod.rs", "VALUES_MAX", "Keys and values in a YAML file"),
    ("src/admin/archive.rs", "MANIFEST_BYTES", "Manifest of a backup"),
    ("workloads/trace/rows.rs", "ROW_BYTES", "Row of a trace"),
    ("src/checks/import/mod.rs", "ENTRIES_MAX", "History: rows of a table, or Jepsen's events"),
    ("src/checks/import/mod.rs", "ANY_SHAPE_MAX", "History: rows of a table of any shape"),
    ("src/checks/import/mod.rs", "LONG_PART_MAX", "Longer table: rows of a key, and names"),
    ("src/checks/import/mod.rs", "KEPT_BYTES", "History: text of its keys and values"),
    ("src/checks/import/source.rs", "ITEM_BYTES", "History: one row or event"),
    ("src/checks/import/source.rs", "TEXT_BYTES", "History: whole text, decompressed"),
    ("src/report/store/files.rs", "RUN_FILE_BYTES", "File of a run, except logs"),
    ("src/client/connection.rs", "QUEUE_BYTES", "Rust client: send queue per connection"),
    ("src/client/retry.rs", "MAX_ATTEMPTS", "Rust client: attempts per request"),
    ("src/simulator/page/mod.rs", "NODES_MAX", "Page of a scenario: nodes"),
    ("src/simulator/page/mod.rs", "EVENTS_MAX", "Page of a scenario: events"),
    ("src/simulator/page/mod.rs", "TEXT_BYTES", "Page of a scenario: sentences and copies"),
    ("src/experiment/settings/spec.rs", "MOST_RECORDS", "Experiments: preloaded records"),
    ("src/drivers/lib.rs", "OPEN_LIMIT", "Experiments: open-loop requests in flight"),
    ("src/measurement/generator/history.rs", "MOST", "Experiments: operations per history"),
];

fn constant(file: &syn::File, name: &str) -> Option<Expr> {
    file.items.iter().find_map(|item| match item {
        Item::Const(it) if it.ident == name => Some((*it.expr).clone()),
        Item::Impl(block) => block.items.iter().find_map(|item| match item {
            syn::ImplItem::Const(it) if it.ident == name => Some(it.expr.clone()),
            _ => None,
        }),
        _ => None,
    })
}

fn evaluate(file: &syn::File, expression: &Expr) -> Option<u64> {
    match expression {
        Expr::Lit(syn::ExprLit { lit: Lit::Int(it), .. }) => it.base10_parse().ok(),
        Expr::Paren(it) => evaluate(file, &it.expr),
        Expr::Path(it) => evaluate(file, &constant(file, &it.path.get_ident()?.to_string())?),
        Expr::Binary(it) => {
            let (left, right) = (evaluate(file, &it.left)?, evaluate(file, &it.right)?);
            match it.op {
                BinOp::Shl(_) => Some(left << right),
                BinOp::Mul(_) => Some(left * right),
                BinOp::Sub(_) => Some(left - right),
                _ => None,
            }
        }
        _ => None,
    }
}

/// The value with its unit, which is the suffix of its name or of its `Duration` constructor.
fn show(file: &syn::File, name: &str, expression: &Expr) -> Option<String> {
    if let Expr::Call(call) = expression {
        let Expr::Path(function) = &*call.func else { return None };
        return show(file, &function.path.segments.last()?.ident.to_string(), call.args.first()?);
    }
    let value = evaluate(file, expression)? as f64;
    Some(match name.rsplit('_').next()? {
        "BYTES" if value >= 1_048_576.0 => format!("{} MiB", value / 1_048_576.0),
        "BYTES" if value >= 1024.0 => format!("{} KiB", value / 1024.0),
        "BYTES" => format!("{value} bytes"),
        "US" | "micros" => format!("{} s", value / 1e6),
        "MS" | "millis" => format!("{} s", value / 1e3),
        "secs" => format!("{value} s"),
        _ => value.to_string(),
    })
}

#[test]
fn limits_are_current() {
    let rows = LIMITS.iter().map(|(path, name, about)| {
        let file = syn::parse_file(&std::fs::read_to_string(path).unwrap()).unwrap();
        let value = constant(&file, name).and_then(|it| show(&file, name, &it));
        let value = value.unwrap_or_else(|| panic!("cannot evaluate {name} in {path}"));
        [about.to_string(), value, format!("[`{name}`](../../{path})")]
    });
    let intro = "These limits are compiled in. Key size, value size and other configurable limits \
                 are under [`cluster.limits`](node.md#clusterlimits). \
                 [Overload](../concepts/overload.md) \
                 describes what happens when a queue is full. A node's queues for writes, for the \
                 disk and for peers also hold no more than a quarter of `limits.buffer_mib`.";
    let table = table(["Limit", "Maximum", "Source"], rows);
    publish("limits", "Limits", &format!("{intro}\n\n{table}"));
}
