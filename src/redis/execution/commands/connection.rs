//! Commands on the connection itself.

use super::other_subcommand;
use super::server::REDIS_VERSION;
use crate::execution::context::Context;
use crate::execution::databases::Database;
use crate::execution::dispatch::require_open;
use crate::execution::job::{Next, reply};
use crate::resp::arguments::{integer, keyword, shown};
use crate::resp::error::{Error, Prefix};
use crate::resp::reply::{OK, Protocol, Value};
use crate::value::cell::Replied;
use bytes::Bytes;
use quorate_api::Level;

const LABEL_BYTES: usize = 1_024;

pub fn ping(cx: &mut Context, arguments: &[Bytes]) -> Next {
    require_open(cx)?;
    reply(pong(arguments)?)
}

pub fn pong(arguments: &[Bytes]) -> Replied {
    match arguments {
        [] => Ok(Value::Status("PONG")),
        [text] => Ok(Value::Bulk(text.clone())),
        _ => Err(Error::arity("ping")),
    }
}

pub fn echo(_: &mut Context, arguments: &[Bytes]) -> Next {
    reply(pong(arguments)?)
}

/// The connection has already noted the number.
pub fn select(cx: &mut Context, arguments: &[Bytes]) -> Next {
    integer(&arguments[0])?;
    Database::selected(cx)?;
    reply(OK)
}

pub fn quit(cx: &mut Context, _: &[Bytes]) -> Next {
    cx.session.is_closing = true;
    reply(OK)
}

pub fn auth(cx: &mut Context, arguments: &[Bytes]) -> Next {
    match arguments {
        [_] if !cx.session.host.has_users() => Err(Error::new(
            "AUTH <password> called without any password configured for the default user. Are you \
             sure your configuration is correct?",
        )),
        [token] => cx.session.log_in(b"default", token),
        [user, token] => cx.session.log_in(user, token),
        _ => Err(Error::syntax()),
    }?;
    reply(OK)
}

pub fn hello(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let protocol = match arguments.first().map(|it| integer(it).ok()) {
        None => cx.session.protocol,
        Some(Some(2)) => Protocol::Resp2,
        Some(Some(3)) => Protocol::Resp3,
        Some(Some(_)) => return Err(Prefix::NoProto.with("unsupported protocol version")),
        Some(None) => return Err(Error::new("Protocol version is not an integer or out of range")),
    };
    let mut options = arguments.get(1..).unwrap_or_default();
    let (mut login, mut name) = (None, cx.session.name.clone());
    while let [option, rest @ ..] = options {
        match (keyword(option).as_str(), rest) {
            ("auth", [user, token, rest @ ..]) => (login, options) = (Some((user, token)), rest),
            ("setname", [new, rest @ ..]) => (name, options) = (label("Client names", new)?, rest),
            _ => {
                let option = shown(option);
                return Err(Error::new(format!("Syntax error in HELLO option '{option}'")));
            }
        }
    }
    match login {
        Some((user, token)) => cx.session.log_in(user, token)?,
        None => cx.session.settle()?,
    }
    (cx.session.protocol, cx.session.name) = (protocol, name);
    reply(Value::Map(vec![
        ("server", Value::bulk("quorate")),
        ("version", Value::bulk(REDIS_VERSION)),
        ("proto", Value::Integer(protocol as i64)),
        ("id", Value::Integer(cx.session.id as i64)),
        ("mode", Value::bulk("standalone")),
        ("role", Value::bulk("master")),
        ("modules", Value::Array(Vec::new())),
    ]))
}

fn label(what: &str, text: &Bytes) -> Result<Bytes, Error> {
    if text.len() > LABEL_BYTES {
        Err(Error::new(format!("{what} cannot be longer than {LABEL_BYTES} bytes.")))
    } else if text.iter().all(u8::is_ascii_graphic) {
        Ok(text.clone())
    } else {
        Err(Error::new(format!("{what} cannot contain spaces, newlines or special characters.")))
    }
}

pub fn client(cx: &mut Context, arguments: &[Bytes]) -> Next {
    const USAGE: &[&str] =
        &["ID", "INFO", "GETNAME", "SETNAME <name>", "SETINFO <LIB-NAME|LIB-VER> <value>"];
    let session = &mut *cx.session;
    match (keyword(&arguments[0]).as_str(), &arguments[1..]) {
        ("id", []) => reply(Value::Integer(session.id as i64)),
        ("getname", []) => reply((!session.name.is_empty()).then(|| session.name.clone())),
        ("setname", [name]) => {
            session.name = label("Client names", name)?;
            reply(OK)
        }
        ("setinfo", [field, value]) => {
            let index = ["lib-name", "lib-ver"].iter().position(|it| *it == keyword(field));
            let unknown = || Error::new(format!("Unrecognized option '{}'", shown(field)));
            session.library[index.ok_or_else(unknown)?] = label(&shown(field), value)?;
            reply(OK)
        }
        ("info", []) => {
            let labels = [&session.name, &session.library[0], &session.library[1]];
            let [name, library, version] = labels.map(|it| String::from_utf8_lossy(it));
            let user = session.caller()?.user().unwrap_or_else(|| "default".into());
            let (id, resp) = (session.id, session.protocol as u8);
            let database = session.database.map_or(-1, i16::from);
            reply(Value::verbatim(format!(
                "id={id} name={name} db={database} user={user} resp={resp} lib-name={library} \
                 lib-ver={version}\n"
            )))
        }
        _ => other_subcommand("CLIENT", &arguments[0], USAGE),
    }
}

/// `QUORATE.LEVEL [level | read-level write-level]`
pub fn level(cx: &mut Context, arguments: &[Bytes]) -> Next {
    let parse = |text: &Bytes| match keyword(text).as_str() {
        "default" => Ok(None),
        "own" => Err(Error::new("the level own is for single reads, not for a connection")),
        other => other.parse::<Level>().map(Some).map_err(|it| Error::new(it.to_string())),
    };
    let show = |it: Option<Level>| Value::bulk(it.map_or("default".into(), |it| it.to_string()));
    let session = &mut *cx.session;
    (session.read_level, session.write_level) = match arguments {
        [] => {
            let [read, write] = [session.read_level, session.write_level].map(show);
            return reply(Value::Map(vec![("read", read), ("write", write)]));
        }
        [both] => (parse(both)?, parse(both)?),
        [read, write] => (parse(read)?, parse(write)?),
        _ => return Err(Error::arity("quorate.level")),
    };
    reply(OK)
}
