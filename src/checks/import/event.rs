//! The invocations and completions that Jepsen writes, in all of its formats.
//!
//! ```text
//!   {:process 3, :type :invoke, :f :write, :value 7}       history.edn: maps, in a list or not
//!   {"process": 3, "type": "invoke", "f": "write", …}      the same as JSON
//!   3   :invoke   :write   7                                history.txt, and lines of its log
//! ```

use super::edn::{Form, Parts, Reader};
use super::order::Order;
use super::source::Source;
use super::{Error, log, within_limits};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    Invoke,
    Ok,
    Fail,
    Info,
}

/// One invocation or completion.
#[derive(Clone, Debug)]
pub struct Event<'a> {
    pub line: usize,
    /// None: not a client, but what injects the faults.
    pub client: Option<u32>,
    pub kind: Kind,
    /// What it does, such as `:write`.
    pub function: Form<'a>,
    pub key: Option<Form<'a>>,
    pub value: Form<'a>,
}

const KINDS: &[(&str, Kind)] =
    &[("invoke", Kind::Invoke), ("ok", Kind::Ok), ("fail", Kind::Fail), ("info", Kind::Info)];

/// All events, in the order of the file. Forms take many times the memory of their text, so that
/// is kept, and parsed again.
#[derive(Default)]
pub struct Events {
    all: Vec<Kept>,
    text: String,
    is_json: bool,
}

struct Kept {
    line: u32,
    client: Option<u32>,
    kind: Kind,
    /// Where its function, its key and its value end in the text.
    ends: [u32; 3],
}

impl Events {
    pub fn push(&mut self, event: &Event<'_>) -> Result<(), Error> {
        let Event { line, client, kind, .. } = *event;
        let key = event.key.as_ref().map_or("", |it| it.text);
        let ends = [event.function.text, key, event.value.text].map(|part| {
            self.text.push_str(if client.is_some() { part } else { "" });
            self.text.len() as u32
        });
        self.all.push(Kept { line: line.try_into().unwrap_or(u32::MAX), client, kind, ends });
        within_limits(line, self.all.len(), self.text.len())
    }

    pub fn count(&self) -> u32 {
        self.all.len() as u32
    }

    pub fn lines(&self) -> Vec<u32> {
        self.all.iter().map(|it| it.line).collect()
    }

    /// The number, from 1, the client and the kind of each event of a client.
    pub fn of_clients(&self) -> impl Iterator<Item = (u32, u32, Kind)> {
        (1..).zip(&self.all).filter_map(|(number, it)| Some((number, it.client?, it.kind)))
    }

    /// An event of a client.
    pub fn get(&self, number: u32) -> Result<Event<'_>, Error> {
        let place = number as usize - 1;
        let Kept { line, client, kind, ends: [function, key, value] } = self.all[place];
        let start = place.checked_sub(1).map_or(0, |before| self.all[before].ends[2]);
        let line = line as usize;
        let form = |start: u32, end: u32| {
            Reader::of(&self.text[start as usize..end as usize], line, self.is_json).form()
        };
        Ok(Event {
            line,
            client,
            kind,
            function: form(start, function)?,
            key: (function < key).then(|| form(function, key)).transpose()?,
            value: form(key, value)?,
        })
    }
}

pub fn events(source: Source) -> Result<Events, Error> {
    match (log::format(source.rest()), Reader::new(source.rest(), 1).peek()) {
        (Some(format), _) => log::events(source, format),
        (_, Some('{' | '[' | '(' | '#')) => maps(source),
        (_, Some(_)) => log::events(source, log::Format::History),
        (_, None) => Err(Error::new(1, "the file is empty".to_string())),
    }
}

/// Reads maps, which may be the parts of a list.
fn maps(mut source: Source) -> Result<Events, Error> {
    let is_json = Reader::new(source.rest(), 1).is_json;
    let mut events = Events { is_json, ..Events::default() };
    let (mut list, mut order) = (None, Order::default());
    while !source.rest().is_empty() {
        let mut reader = Reader::of(source.rest(), source.line(), is_json);
        let map = next_map(&mut reader, &mut list);
        let is_cut = map.as_ref().is_err_and(|it| it.is_cut);
        let bytes = if is_cut { source.rest().len() } else { reader.position() };
        source.admit(bytes)?;
        if let Some(map) = map? {
            let (event, time) = event_of(map)?;
            time.map_or(Ok(()), |time| order.check(&event, time))?;
            events.push(&event)?;
        }
        source.pass(bytes)?;
    }
    list.map_or(Ok(events), |line| Err(Error::cut(line)))
}

/// None: it has read a bracket of the list, or what precedes the next map. `list`: the line on
/// which an open list has begun.
fn next_map<'a>(
    reader: &mut Reader<'a>,
    list: &mut Option<usize>,
) -> Result<Option<Form<'a>>, Error> {
    *list = match reader.peek_form(0)? {
        _ if reader.position() > 0 => return Ok(None),
        Some('[' | '(') if list.is_none() => Some(reader.line()),
        Some(']' | ')') if list.is_some() => None,
        _ => return reader.form().map(Some),
    };
    reader.skip(1);
    Ok(None)
}

/// With its time.
fn event_of(map: Form<'_>) -> Result<(Event<'_>, Option<u64>), Error> {
    let line = map.line;
    let Parts::Map(mut parts) = map.parts else {
        return Err(Error::unexpected(line, map.text, "a map such as {:process 3, :type :ok, …}"));
    };
    let mut field = |name: &str| {
        let pair = parts.chunks_exact_mut(2).find(|pair| pair[0].is_word(name))?;
        Some(std::mem::replace(&mut pair[1], Form::word("nil", line)))
    };
    let missing = |name: &str| Error::new(line, format!("the operation has no :{name}"));
    let value = field("value").unwrap_or(Form::word("nil", line));
    // Elle's histories may omit the function.
    let is_txn = value.elements().and_then(|it| it.first()?.elements()).is_some();
    let implied = is_txn.then(|| Form::word(":txn", line));
    let event = Event {
        line,
        client: client(&field("process").ok_or_else(|| missing("process"))?)?,
        kind: kind(&field("type").ok_or_else(|| missing("type"))?)?,
        function: field("f").or(implied).ok_or_else(|| missing("f"))?,
        key: field("key").filter(|it| !it.is_nil()),
        value,
    };
    Ok((event, field("time").and_then(|time| time.text.parse().ok())))
}

pub fn client(form: &Form) -> Result<Option<u32>, Error> {
    match super::values::integer(form.content()).and_then(|it| it.try_into().ok()) {
        Some(client) => Ok(Some(client)),
        None if form.text.starts_with(':') || form.is_word("nemesis") => Ok(None),
        None => Err(form.error("the number of a client, or :nemesis")),
    }
}

pub fn kind(form: &Form) -> Result<Kind, Error> {
    let known = KINDS.iter().find(|(name, _)| form.is_word(name));
    known.map(|(_, kind)| *kind).ok_or_else(|| form.error(":invoke, :ok, :fail or :info"))
}
