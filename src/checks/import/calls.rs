//! Pairs Jepsen's invocations with their completions, and separates keys from values.

use super::edn::Form;
use super::event::{Event, Events, Kind};
use super::keys::Keys;
use super::values::{canonical, content};
use super::{Error, shorten};
use crate::history::Outcome;
use std::collections::BTreeMap;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Function {
    Read,
    Write,
    Delete,
    Cas,
    Append,
    /// To a counter or to a set.
    Add,
    Remove,
    Increment,
    Decrement,
}

const FUNCTIONS: [(&[&str], Function); 9] = [
    (&["read", "get", "r", "final-read"], Function::Read),
    (&["write", "put", "w"], Function::Write),
    (&["delete"], Function::Delete),
    (&["cas"], Function::Cas),
    (&["append"], Function::Append),
    (&["add"], Function::Add),
    (&["remove"], Function::Remove),
    (&["inc", "incr", "increment"], Function::Increment),
    (&["dec", "decr", "decrement"], Function::Decrement),
];

/// One operation of a client. Its times are the numbers of events.
#[derive(Clone, Copy)]
pub struct Call {
    pub client: u32,
    pub line: u32,
    pub function: Function,
    /// Its position among the [`Keys`].
    pub key: Option<u32>,
    pub invoked: u32,
    pub ended: u32,
    pub outcome: Outcome,
}

pub struct Calls {
    pub all: Vec<Call>,
    events: Events,
    has_tuples: bool,
}

/// `single_key`: a pair is a value, never `[KEY VALUE]`.
pub fn calls(events: Events, single_key: bool, keys: &mut Keys) -> Result<Calls, Error> {
    let has_tuples = !single_key && has_tuples(&events)?;
    let (mut all, mut open) = (Vec::<Call>::new(), BTreeMap::<u32, usize>::new());
    for (at, client, kind) in events.of_clients() {
        let event = events.get(at)?;
        if kind != Kind::Invoke {
            let Some(place) = open.remove(&client) else {
                let problem = format!("client {client} ends an operation that it has not begun");
                return Err(Error::new(event.line, problem));
            };
            let call = &mut all[place];
            call.ended = at;
            call.complete([&events.get(call.invoked)?, &event], has_tuples, keys)?;
        } else if let Some(other) = open.insert(client, all.len()) {
            let problem = format!(
                "client {client} begins an operation, but that of line {} has not ended",
                all[other].line
            );
            return Err(Error::new(event.line, problem));
        } else {
            let (function, key, _) = split(&event, has_tuples)?;
            let (line, key) = (event.line as u32, key.map(|it| keys.place(&content(it))));
            let (ended, outcome) = (events.count() + 1, Outcome::Unknown);
            all.push(Call { client, line, function, key, invoked: at, ended, outcome });
        }
    }
    all_or_none_have_keys(&all)?;
    Ok(Calls { all, events, has_tuples })
}

impl Calls {
    /// Passes the argument of a call, or the result of a read.
    pub fn with_value<T>(&self, call: &Call, take: impl FnOnce(&Form) -> T) -> Result<T, Error> {
        let is_result = call.function == Function::Read && call.has_value();
        let event = self.events.get(if is_result { call.ended } else { call.invoked })?;
        Ok(take(split(&event, self.has_tuples)?.2))
    }
}

impl Call {
    /// A read without a result says nothing.
    pub fn has_value(&self) -> bool {
        self.function != Function::Read || self.outcome == Outcome::Done
    }

    fn complete(
        &mut self,
        [begun, event]: [&Event; 2],
        has_tuples: bool,
        keys: &mut Keys,
    ) -> Result<(), Error> {
        let differs = |found: &str, expected: &str| {
            let allowed = format!("{}, as it began on line {}", shorten(expected), begun.line);
            Err(Error::unexpected(event.line, found, &allowed))
        };
        if !event.function.text.eq_ignore_ascii_case(begun.function.text) {
            return differs(event.function.text, begun.function.text);
        }
        self.outcome = match event.kind {
            Kind::Ok => Outcome::Done,
            Kind::Fail => Outcome::NotDone,
            Kind::Info | Kind::Invoke => Outcome::Unknown,
        };
        if self.outcome != Outcome::Done {
            return Ok(());
        }
        let (function, key, value) = split(event, has_tuples)?;
        match (self.key, key.map(content)) {
            // A read may begin with `nil`, and name its key only with its result.
            (None, key) => self.key = key.map(|it| keys.place(&it)),
            (Some(first), Some(key)) if key != keys.at(first) => {
                return differs(&key, &format!("the key {}", keys.at(first)));
            }
            _ => {}
        }
        let argument = split(begun, has_tuples)?.2;
        match function {
            _ if function != self.function => differs(event.value.text, begun.value.text),
            // These may return the old or the new value.
            Function::Read | Function::Delete | Function::Increment | Function::Decrement => Ok(()),
            _ if value.is_nil() || canonical(value) == canonical(argument) => Ok(()),
            _ => differs(value.text, argument.text),
        }
    }
}

fn function(form: &Form) -> Result<Function, Error> {
    let known = FUNCTIONS.iter().find(|(names, _)| names.iter().any(|name| form.is_word(name)));
    let allowed = ":read, :write, :cas, :delete, :append, :add, :remove, :incr, :decr, :txn";
    known.map(|it| it.1).ok_or_else(|| Error::unexpected(form.line, form.text, allowed))
}

/// Whether pairs are `[KEY VALUE]`, which Jepsen writes where it tests several keys. They are not
/// if some write has a bare value, and no read asks for a key.
fn has_tuples(events: &Events) -> Result<bool, Error> {
    let mut has_bare = false;
    for (at, ..) in events.of_clients().filter(|it| it.2 == Kind::Invoke) {
        let event = events.get(at)?;
        let function = function(&event.function).ok().filter(|_| event.key.is_none());
        match (function, event.value.pair()) {
            (Some(Function::Read), Some(_)) => return Ok(true),
            (Some(Function::Write | Function::Add | Function::Append), None) => has_bare = true,
            _ => {}
        }
    }
    Ok(!has_bare)
}

/// The function, the key and the value.
fn split<'a>(
    event: &'a Event<'a>,
    has_tuples: bool,
) -> Result<(Function, Option<&'a Form<'a>>, &'a Form<'a>), Error> {
    if event.function.is_word("txn") {
        if let Some([only]) = event.value.elements()
            && let Some([name, key, value]) = only.elements()
        {
            return Ok((function(name)?, Some(key), value));
        }
        let allowed = "one operation, [[FUNCTION KEY VALUE]]; check longer transactions with Elle";
        return Err(Error::unexpected(event.line, event.value.text, allowed));
    }
    let function = function(&event.function)?;
    let tuple = event.value.pair().filter(|_| has_tuples && event.key.is_none());
    Ok(match tuple.filter(|(_, value)| function != Function::Cas || value.pair().is_some()) {
        Some((key, value)) => (function, Some(key), value),
        None => (function, event.key.as_ref(), &event.value),
    })
}

/// Otherwise those without a key would be checked as a register of their own.
fn all_or_none_have_keys(calls: &[Call]) -> Result<(), Error> {
    let with = calls.iter().find(|it| it.key.is_some());
    let without = calls.iter().find(|it| it.key.is_none() && it.has_value());
    let Some((with, without)) = with.zip(without) else { return Ok(()) };
    let tuple = match without.function {
        Function::Cas => "[KEY [OLD NEW]]",
        _ => "[KEY VALUE], with `nil` for a delete",
    };
    let problem = format!(
        "the operation has no key, but that of line {} has; allowed: `:key`, or {tuple}. If pairs \
         are values, pass --single-key",
        with.line
    );
    Err(Error::new(without.line as usize, problem))
}
