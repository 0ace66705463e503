//! Checks a parsed request against the command table.

use super::arguments::shown;
use super::commands::transactions;
use super::error::{Error, Prefix};
use super::session::Session;
use super::table::{Access, Command};
use crate::access::rules::Rule;
use bytes::Bytes;

/// Whether this begins a line of HTTP/1 or the preface of HTTP/2. Otherwise a web page could run
/// commands by putting them in the body of a request.
pub fn is_http(name: &[u8]) -> bool {
    ["post", "host:", "pri"].iter().any(|it| name.eq_ignore_ascii_case(it.as_bytes()))
}

/// The command to run. `request` begins with its name.
pub fn check(session: &mut Session, request: &[Bytes]) -> Result<&'static Command, Error> {
    let command = Command::named(&request[0]).ok_or_else(|| unknown(request))?;
    if !command.takes(request.len()) {
        return Err(Error::arity(command.name));
    }
    if session.is_in_multi && command.access != Access::Always {
        return Err(transactions::not_executed());
    }
    if matches!(command.access, Access::Always | Access::Login) {
        return Ok(command);
    }
    session.settle()?;
    let caller = session.caller()?;
    match command.access {
        Access::Always | Access::Login | Access::User => return Ok(command),
        Access::Admin => caller.check(Rule::Admin, format_args!("redis {}", command.name))?,
        Access::Keys(role) => {
            let most = session.handle.config.cluster.limits.longest_key();
            for key in command.keys(request) {
                caller.check_key(role, key)?;
                if !(1..=most).contains(&key.len()) {
                    let message = format!("the key has {} bytes; allowed: 1 to {most}", key.len());
                    return Err(Error::new(message));
                }
            }
        }
    }
    require_open(session).map(|()| command)
}

pub fn require_open(session: &Session) -> Result<(), Error> {
    let shared = &session.handle.shared;
    if shared.is_open() { Ok(()) } else { Err(Prefix::Loading.with(shared.why_closed())) }
}

fn unknown(request: &[Bytes]) -> Error {
    let (name, mut listed) = (shown(&request[0]), String::new());
    for argument in &request[1..] {
        let room @ 1.. = 128_usize.saturating_sub(listed.len()) else { break };
        listed += &format!("'{}' ", shown(&argument[..argument.len().min(room)]));
    }
    Error::new(format!("unknown command '{name}', with args beginning with: {listed}"))
}
