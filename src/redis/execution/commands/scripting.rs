//! The `EVAL` family and `SCRIPT`.

use super::other_subcommand;
use crate::execution::context::Context;
use crate::execution::databases::Database;
use crate::execution::job::{Next, reply};
use crate::execution::program::{self, Instruction, Unit};
use crate::execution::scripts::{SOURCE_BYTES, Script};
use crate::execution::table::Command;
use crate::resp::arguments::{integer, keyword};
use crate::resp::error::{Error, Prefix};
use crate::resp::reply::{OK, Value};
use bytes::Bytes;

fn checked(source: &Bytes) -> Result<Bytes, Error> {
    let found = source.len();
    let long =
        || Error::new(format!("the script has {found} bytes; allowed: at most {SOURCE_BYTES}"));
    (found <= SOURCE_BYTES).then(|| source.clone()).ok_or_else(long)
}

/// The script that a command of the `EVAL` family runs. `request` has the stored keys.
pub fn instruction(
    cx: &mut Context,
    command: &Command,
    request: &[Bytes],
) -> Result<Instruction, Error> {
    let count = usize::try_from(integer(&request[2])?);
    let count = count.map_err(|_| Error::new("Number of keys can't be negative"))?;
    let too_many = || Error::new("Number of keys can't be greater than number of args");
    let (keys, arguments) = request[3..].split_at_checked(count).ok_or_else(too_many)?;
    if keys.iter().any(|it| *it != keys[0]) {
        let why =
            "the script declares several keys; allowed: one, since nothing is atomic across keys";
        return Err(Error::new(why));
    }
    let source = if matches!(command.name, "evalsha" | "evalsha_ro") {
        let unknown = || Prefix::NoScript.with("No matching script.");
        cx.shared.scripts.get(&keyword(&request[1])).ok_or_else(unknown)?
    } else {
        checked(&request[1]).inspect(|it| cx.shared.scripts.insert(it))?
    };
    let prefix_bytes = Database::selected(cx)?.prefix.len();
    Ok(Instruction::Script(Script {
        source,
        keys: keys.iter().map(|it| it.slice(prefix_bytes..)).collect(),
        arguments: arguments.to_vec(),
        only_reads: !command.writes(),
        only_compiles: false,
    }))
}

pub fn script(cx: &mut Context, arguments: &[Bytes]) -> Next {
    const USAGE: &[&str] = &["LOAD <script>", "EXISTS <sha1> [<sha1> ...]", "FLUSH [ASYNC|SYNC]"];
    match (keyword(&arguments[0]).as_str(), &arguments[1..]) {
        ("load", [source]) => load(cx, checked(source)?),
        ("exists", digests @ [_, ..]) => {
            let exists = |it: &Bytes| cx.shared.scripts.get(&keyword(it)).is_some().into();
            reply(Value::Array(digests.iter().map(exists).collect()))
        }
        ("flush", [] | [_]) => {
            cx.session.caller()?.check_admin_of(b"", format_args!("redis script flush"))?;
            cx.shared.scripts = Default::default();
            reply(OK)
        }
        _ => other_subcommand("SCRIPT", &arguments[0], USAGE),
    }
}

fn load(cx: &mut Context, source: Bytes) -> Next {
    let (keys, arguments) = Default::default();
    let script =
        Script { source: source.clone(), keys, arguments, only_reads: true, only_compiles: true };
    program::run(
        cx,
        None,
        vec![Unit::Single(Instruction::Script(script))],
        move |cx, mut replies| {
            let digest = replies.remove(0).into_result()?;
            cx.shared.scripts.insert(&source);
            reply(digest)
        },
    )
}

pub fn function(_: &mut Context, _: &[Bytes]) -> Next {
    Err(Error::new("functions are not supported; use EVAL or EVALSHA"))
}
