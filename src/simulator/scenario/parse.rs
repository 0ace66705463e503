//! Parses statements. `Display` does the opposite. Each error has the line and the column, says
//! what was found and what is allowed, and suggests a similar word.

mod atomic;
mod keyspaces;

use super::lexer::{Token, tokenize};
use super::setup::{NAMES, set_link};
use super::{ClientRequest, DiskFault, Expect, Inspect, Setup, Statement, put};
use crate::text::{DURATION, did_you_mean, parse_duration};
use crate::world::{Change, Crash, StartOptions};
use bytes::Bytes;
use quorate_api::scan::{Detail, LIMIT_MAX, Scan};
use quorate_api::{Level, Operation};
use quorate_faults::Link;
use quorate_strategies::NodeId;

/// The error for an invalid line.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line}, column {column}: {problem}")]
pub struct ParseError {
    /// The number of the line, from 1.
    pub line: usize,
    /// The column, from 1.
    pub column: usize,
    pub problem: String,
}

/// A `ParseError` without the number of the line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct SyntaxError {
    pub column: usize,
    pub problem: String,
}

impl SyntaxError {
    pub fn new(column: usize, problem: impl Into<String>) -> Self {
        SyntaxError { column, problem: problem.into() }
    }

    pub fn on(self, line: usize) -> ParseError {
        ParseError { line, column: self.column, problem: self.problem }
    }
}

/// All verbs, each with the syntax of its statement.
pub(super) const VERBS: &[(&str, &str)] = &[
    ("cluster", "cluster NAME=VALUE …"),
    ("put", "put NODE KEY VALUE [level= as= context= ttl= timeout= retries=] [&]"),
    ("get", "get NODE KEY [level= as= timeout= retries=] [&]"),
    ("delete", "delete NODE KEY [level= as= context= timeout= retries=] [&]"),
    ("add", "add NODE KEY NUMBER [level= as= context= timeout= retries=] [&]"),
    ("scan", "scan NODE [prefix= from= limit= detail= partial= level= timeout= retries=] [&]"),
    ("get_newest", "get_newest NODE KEY [level= as= timeout= retries=] [&]"),
    ("atomic", "atomic NODE KEY UPDATE [ttl= at= if= equals= return= timeout= retries=] [&]"),
    ("set_add", "set_add NODE KEY ELEMENT … [level= as= context= timeout= retries=] [&]"),
    ("set_remove", "set_remove NODE KEY ELEMENT … [level= as= context= timeout= retries=] [&]"),
    ("restore", "restore NODE KEY [level= timeout= retries=] [&]"),
    ("rollback", "rollback NODE KEY [level= timeout= retries=] [&]"),
    ("keyspace", "keyspace NODE PREFIX [linearizable] [conflict= r= w= ttl=]"),
    ("keyspaces", "keyspaces NODE"),
    ("tick", "tick DURATION"),
    ("settle", "settle [DURATION]"),
    ("network", "network [delay= loss= duplicate= reorder= ordered= bytes_per_s=]"),
    ("link", "link NODE -> NODE [delay= loss= duplicate= reorder= ordered= bytes_per_s=]"),
    ("partition", "partition NODE … | NODE …"),
    ("cut", "cut NODE -> NODE"),
    ("heal", "heal"),
    ("hold", "hold NODE -> NODE"),
    ("release", "release NODE -> NODE"),
    ("crash", "crash NODE"),
    ("kill", "kill NODE"),
    ("power_cut", "power_cut NODE"),
    ("restart", "restart NODE [empty, restored or image] [epoch=NUMBER]"),
    ("join", "join NODE [replaces NODE …] [via=NODE]"),
    ("leave", "leave NODE … [via=NODE]"),
    ("force_leave", "force_leave NODE … [via=NODE]"),
    ("cancel", "cancel [via=NODE]"),
    ("resize", "resize FACTOR [leave NODE … or force_leave NODE …] [via=NODE]"),
    ("pause", "pause NODE"),
    ("suspend", "suspend NODE"),
    ("resume", "resume NODE"),
    ("clock", "clock NODE offset=±DURATION, or clock NODE drift=±NUMBERppm"),
    ("disk", "disk NODE slow=DURATION or flaky=PERCENT, or disk NODE full, free, rot or snapshot"),
    ("stored", "stored NODE KEY"),
    ("status", "status NODE"),
    ("owners", "owners KEY"),
    (
        "expect",
        "expect NODE holds KEY VALUE … (or nothing), expect NODE sees NODE HEALTH, or \
         expect replicas agree KEY",
    ),
];

const HEALTHS: [&str; 5] = ["unheard", "up", "suspect", "deaf", "down"];
const LINK_NAMES: [&str; 6] = ["delay", "loss", "duplicate", "reorder", "ordered", "bytes_per_s"];
/// How long `settle` waits if no time is given.
const SETTLE_US: u64 = 60_000_000;
pub(super) const LEVEL: &str =
    "a level: one, two, quorum, all, local_one, local_quorum, each_quorum, or a number";

/// Parses a line. Returns None if it is empty or a comment. `nodes` is the size of the cluster, if
/// it is known.
pub(super) fn statement(line: &str, nodes: Option<u16>) -> Result<Option<Statement>, SyntaxError> {
    let tokens = tokenize(line)?;
    let Some(verb) = tokens.first() else { return Ok(None) };
    let known = VERBS.iter().find(|(name, _)| verb.is(name));
    let Some((name, usage)) = known else {
        let names: Vec<&str> = VERBS.iter().map(|(name, _)| *name).collect();
        return Err(SyntaxError::new(verb.column, unknown(verb, &names)));
    };
    let end = line.trim_end().chars().count() + 1;
    let mut parser = Parser { tokens: &tokens[1..], at: 0, end, usage, nodes };
    let statement = parser.statement(name)?;
    parser.end()?;
    Ok(Some(statement))
}

/// The message for a token that is not one of the allowed ones.
fn unknown(token: &Token, allowed: &[&str]) -> String {
    let said = token.name.clone().unwrap_or_else(|| token.text());
    let hint = did_you_mean(&said, allowed);
    format!("found {}; {hint}allowed: {}", token.found(), allowed.join(", "))
}

/// The tokens of a line after its verb.
struct Parser<'a> {
    tokens: &'a [Token],
    at: usize,
    /// The column where the line ends.
    end: usize,
    usage: &'static str,
    nodes: Option<u16>,
}

impl Parser<'_> {
    fn statement(&mut self, verb: &str) -> Result<Statement, SyntaxError> {
        Ok(match verb {
            "cluster" => Statement::Cluster(self.setup()?),
            "put" | "get" | "delete" | "add" | "restore" => Statement::Request(self.request(verb)?),
            "rollback" => Statement::Request(self.request(verb)?),
            "scan" => Statement::Request(self.scan()?),
            "atomic" => Statement::Request(self.atomic()?),
            "get_newest" | "set_add" | "set_remove" => Statement::Request(self.request(verb)?),
            "keyspace" => Statement::Keyspace { node: self.node()?, keyspace: self.keyspace()? },
            "keyspaces" => Statement::Inspect(Inspect::Keyspaces { node: self.node()? }),
            "tick" => Statement::Tick(self.duration()?),
            "settle" => Statement::Settle { within_us: self.settle_limit()? },
            "network" => Statement::Network(self.link()?),
            "link" => {
                let (from, to) = self.direction()?;
                Statement::Direction { from, to, link: self.link()? }
            }
            "partition" => self.partition()?,
            "heal" => Statement::Heal,
            "cut" | "hold" | "release" => {
                let (from, to) = self.direction()?;
                match verb {
                    "cut" => Statement::Cut { from, to },
                    "hold" => Statement::Hold { from, to },
                    _ => Statement::Release { from, to },
                }
            }
            "crash" => Statement::Crash { node: self.node()?, how: Crash::Process },
            "kill" => Statement::Crash { node: self.node()?, how: Crash::Kill },
            "power_cut" => Statement::Crash { node: self.node()?, how: Crash::PowerCut },
            "restart" => Statement::Start { node: self.node()?, options: self.start_options()? },
            "join" | "leave" | "force_leave" | "cancel" => Statement::Change(self.change(verb)?),
            "resize" => self.resize()?,
            "pause" => Statement::Pause { node: self.node()? },
            "suspend" => Statement::Suspend { node: self.node()? },
            "resume" => Statement::Resume { node: self.node()? },
            "clock" => self.clock()?,
            "disk" => Statement::Disk { node: self.node()?, fault: self.disk()? },
            "stored" => Statement::Inspect(Inspect::Stored {
                node: self.node()?,
                key: self.bytes("a key")?,
            }),
            "status" => Statement::Inspect(Inspect::Status { node: self.node()? }),
            "owners" => Statement::Inspect(Inspect::Owners { key: self.bytes("a key")? }),
            _ => Statement::Expect(self.expect()?),
        })
    }

    fn peek(&self) -> Option<&Token> {
        self.tokens.get(self.at)
    }

    fn next(&mut self, wanted: &str) -> Result<Token, SyntaxError> {
        let Some(token) = self.tokens.get(self.at) else {
            let problem = format!("the line ends; allowed: {wanted}, as in `{}`", self.usage);
            return Err(SyntaxError::new(self.end, problem));
        };
        self.at += 1;
        Ok(token.clone())
    }

    fn end(&self) -> Result<(), SyntaxError> {
        let Some(token) = self.peek() else { return Ok(()) };
        Err(self.wrong(token, &format!("the end of the line, as in `{}`", self.usage)))
    }

    fn wrong(&self, token: &Token, allowed: &str) -> SyntaxError {
        SyntaxError::new(token.column, format!("found {}; allowed: {allowed}", token.found()))
    }

    /// Parses a token that is not `name=value`.
    fn plain(&mut self, wanted: &str) -> Result<Token, SyntaxError> {
        let token = self.next(wanted)?;
        match token.name {
            None => Ok(token),
            Some(_) => Err(self.wrong(&token, &format!("{wanted}; in quotes if it has a `=`"))),
        }
    }

    fn bytes(&mut self, wanted: &str) -> Result<Bytes, SyntaxError> {
        let token = self.plain(wanted)?;
        if token.is("&") {
            return Err(self.wrong(&token, wanted));
        }
        Ok(token.value.into())
    }

    /// Parses one of the allowed tokens.
    fn one_of(&mut self, allowed: &[&'static str]) -> Result<&'static str, SyntaxError> {
        let token = self.next(&allowed.join(", "))?;
        let found = allowed.iter().find(|name| token.is(name));
        found.copied().ok_or_else(|| SyntaxError::new(token.column, unknown(&token, allowed)))
    }

    fn any_node(&self) -> String {
        self.nodes.map_or("a node such as n1".to_string(), |it| format!("a node, n1 to n{it}"))
    }

    fn node(&mut self) -> Result<NodeId, SyntaxError> {
        let token = self.plain(&self.any_node())?;
        self.node_in(&token)
    }

    fn node_in(&self, token: &Token) -> Result<NodeId, SyntaxError> {
        let number = || token.text().strip_prefix('n')?.parse::<u64>().ok().filter(|id| *id > 0);
        let known = |id: &u64| self.nodes.is_none_or(|nodes| *id <= u64::from(nodes));
        let plain = |id: &u64| !token.quoted && format!("n{id}") == token.text();
        let id = number().filter(known).filter(plain);
        id.map(NodeId).ok_or_else(|| self.wrong(token, &self.any_node()))
    }

    fn direction(&mut self) -> Result<(NodeId, NodeId), SyntaxError> {
        let from = self.node()?;
        let arrow = self.next("`->`")?;
        if !arrow.is("->") {
            return Err(self.wrong(&arrow, "`->`"));
        }
        let column = self.peek().map_or(self.end, |token| token.column);
        let to = self.node()?;
        match from == to {
            true => {
                Err(SyntaxError::new(column, format!("found `{to}` twice; allowed: two nodes")))
            }
            false => Ok((from, to)),
        }
    }

    fn duration(&mut self) -> Result<u64, SyntaxError> {
        let token = self.plain(DURATION)?;
        parse_duration(&token.text()).ok_or_else(|| self.wrong(&token, DURATION))
    }

    fn settle_limit(&mut self) -> Result<u64, SyntaxError> {
        if self.peek().is_none() { Ok(SETTLE_US) } else { self.duration() }
    }

    /// Parses `name=value` with one of the allowed names. Returns None if there is no further
    /// token.
    fn pair(&mut self, allowed: &[&str]) -> Result<Option<(String, Token)>, SyntaxError> {
        let Some(token) = self.peek().cloned() else { return Ok(None) };
        let Some(name) = token.name.clone() else { return Ok(None) };
        if !allowed.contains(&name.as_str()) {
            return Err(SyntaxError::new(token.column, unknown(&token, allowed)));
        }
        let earlier = self.tokens[..self.at].iter().any(|it| it.name.as_ref() == Some(&name));
        if earlier {
            return Err(self.wrong(&token, "each name once"));
        }
        self.at += 1;
        Ok(Some((name, token)))
    }

    fn setup(&mut self) -> Result<Setup, SyntaxError> {
        let mut setup = Setup::default();
        let mut columns = Vec::new();
        while let Some(token) = self.peek().cloned() {
            let Some(name) = &token.name else {
                return Err(self.wrong(&token, "NAME=VALUE"));
            };
            setup.0.push((name.clone(), token.text()));
            columns.push(token.column);
            self.at += 1;
        }
        match setup.config() {
            Ok(_) => Ok(setup),
            Err(bad) => {
                let column = columns.get(bad.index).copied().unwrap_or(1);
                Err(SyntaxError::new(column, bad.to_string()))
            }
        }
    }

    fn request(&mut self, verb: &str) -> Result<ClientRequest, SyntaxError> {
        let (node, key) = (self.node()?, self.bytes("a key")?);
        let (operation, options): (_, &[&str]) = match verb {
            "get" => (Operation::Get, &["level", "as", "timeout", "retries"]),
            "restore" => (super::restore(), &["level", "timeout", "retries"]),
            "rollback" => (super::rollback(), &["level", "timeout", "retries"]),
            "get_newest" => (Operation::GetNewest, &["level", "as", "timeout", "retries"]),
            "set_add" | "set_remove" => {
                (self.set_change(verb)?, &["level", "as", "context", "timeout", "retries"])
            }
            "put" => (
                put(self.bytes("a value")?),
                &["level", "as", "context", "ttl", "timeout", "retries"],
            ),
            "delete" => (Operation::Delete, &["level", "as", "context", "timeout", "retries"]),
            _ => (
                Operation::Increment(self.amount()?),
                &["level", "as", "context", "timeout", "retries"],
            ),
        };
        let mut request = ClientRequest::new(node, key, operation);
        while let Some((name, token)) = self.pair(options)? {
            self.option(&mut request, &name, &token)?;
        }
        request.background = self.peek().is_some_and(|token| token.is("&"));
        self.at += usize::from(request.background);
        Ok(request)
    }

    fn scan(&mut self) -> Result<ClientRequest, SyntaxError> {
        let mut request = ClientRequest::new(self.node()?, "", Operation::Get);
        let mut scan = Scan::default();
        let options = [
            "prefix", "start", "end", "from", "limit", "detail", "partial", "level", "timeout",
            "retries",
        ];
        while let Some((name, token)) = self.pair(&options)? {
            match name.as_str() {
                "prefix" => scan.prefix = token.value.into(),
                "start" => scan.start = token.value.into(),
                "end" => scan.end = token.value.into(),
                "from" => request.key = token.value.into(),
                "limit" => {
                    let limit = token.text().parse().ok().filter(|it| (1..=LIMIT_MAX).contains(it));
                    let allowed = format!("1 to {LIMIT_MAX} keys per page");
                    scan.limit = limit.ok_or_else(|| self.wrong(&token, &allowed))?;
                }
                "detail" => {
                    let detail = Detail::named(&token.text());
                    scan.detail =
                        detail.ok_or_else(|| self.wrong(&token, "keys, values, records"))?;
                }
                "partial" => match &token.value[..] {
                    word @ (b"on" | b"off") => scan.partial = word == b"on",
                    _ => return Err(self.wrong(&token, "on, off")),
                },
                _ => self.option(&mut request, &name, &token)?,
            }
        }
        let background = self.peek().is_some_and(|token| token.is("&"));
        self.at += usize::from(background);
        Ok(ClientRequest { operation: Operation::Scan(Box::new(scan)), background, ..request })
    }

    fn option(
        &self,
        request: &mut ClientRequest,
        name: &str,
        token: &Token,
    ) -> Result<(), SyntaxError> {
        let text = token.text();
        let millis =
            || parse_duration(&text).filter(|us| *us > 0 && us % 1_000 == 0).map(|us| us / 1_000);
        let whole = || self.wrong(token, &format!("whole milliseconds: {DURATION}"));
        match name {
            "level" => {
                let level = text.parse::<Level>().map_err(|_| self.wrong(token, LEVEL));
                request.level = Some(level?);
            }
            "as" => request.name = Some(text),
            "context" => request.context = Some(text),
            "retries" => {
                request.retries = text.parse().map_err(|_| self.wrong(token, "0 to 255"))?;
            }
            "ttl" => {
                let ttl = Some(millis().ok_or_else(whole)?);
                if let Operation::Put { ttl_ms, .. } = &mut request.operation {
                    *ttl_ms = ttl;
                }
            }
            _ => {
                let timeout_ms = millis().and_then(|ms| u32::try_from(ms).ok());
                request.timeout_ms = Some(timeout_ms.ok_or_else(whole)?);
            }
        }
        Ok(())
    }

    fn amount(&mut self) -> Result<i64, SyntaxError> {
        let wanted = "a whole number";
        let token = self.plain(wanted)?;
        token.text().parse().map_err(|_| self.wrong(&token, wanted))
    }

    fn link(&mut self) -> Result<Link, SyntaxError> {
        let mut link = Link::default();
        while let Some((name, token)) = self.pair(&LINK_NAMES)? {
            let allowed = NAMES.iter().find(|(known, _)| *known == name).map_or("", |it| it.1);
            set_link(&mut link, &name, &token.text()).ok_or_else(|| self.wrong(&token, allowed))?;
        }
        Ok(link)
    }

    fn partition(&mut self) -> Result<Statement, SyntaxError> {
        let mut groups = vec![vec![self.node()?]];
        while let Some(token) = self.peek() {
            if token.is("|") {
                self.at += 1;
                groups.push(Vec::new());
            }
            let column = self.peek().map_or(self.end, |token| token.column);
            let node = self.node()?;
            if groups.iter().any(|group| group.contains(&node)) {
                let problem = format!("found `{node}` twice; allowed: each node in one group");
                return Err(SyntaxError::new(column, problem));
            }
            groups.last_mut().into_iter().for_each(|group| group.push(node));
        }
        if groups.len() < 2 {
            let problem =
                format!("the line ends; allowed: `|` and a second group, as in `{}`", self.usage);
            return Err(SyntaxError::new(self.end, problem));
        }
        Ok(Statement::Partition(groups))
    }

    fn change(&mut self, verb: &str) -> Result<Change, SyntaxError> {
        let join = (verb == "join").then(|| self.node()).transpose()?;
        let replaces = join.is_some() && self.peek().is_some_and(|token| token.is("replaces"));
        self.at += usize::from(replaces);
        let mut leave = Vec::new();
        if replaces || verb.ends_with("leave") {
            while leave.is_empty() || self.peek().is_some_and(|token| token.name.is_none()) {
                leave.push(self.node()?);
            }
        }
        let via = self.pair(&["via"])?.map(|(_, token)| self.node_in(&token)).transpose()?;
        Ok(Change { join, leave, force: verb == "force_leave", via })
    }

    fn resize(&mut self) -> Result<Statement, SyntaxError> {
        let wanted = "a replication factor such as 5 or east:3,west:3";
        let token = self.plain(wanted)?;
        let factor = token.text().parse().map_err(|_| self.wrong(&token, wanted))?;
        let verb = match self.peek().is_some_and(|token| token.name.is_none()) {
            true => self.one_of(&["leave", "force_leave"])?,
            false => "",
        };
        Ok(Statement::Resize(factor, self.change(verb)?))
    }

    fn start_options(&mut self) -> Result<StartOptions, SyntaxError> {
        let image = self.peek().is_some_and(|token| token.is("image"));
        let restored = image || self.peek().is_some_and(|token| token.is("restored"));
        let mut options = StartOptions { restored, image, ..StartOptions::default() };
        if restored || self.peek().is_some_and(|token| token.is("empty")) {
            self.at += 1;
            options.empty = true;
        }
        if let Some((_, token)) = self.pair(&["epoch"])? {
            let epoch = token.text().parse::<u64>().ok().filter(|epoch| *epoch > 0);
            options.epoch = Some(epoch.ok_or_else(|| self.wrong(&token, "a number from 1"))?);
        }
        Ok(options)
    }

    fn clock(&mut self) -> Result<Statement, SyntaxError> {
        let node = self.node()?;
        let Some((name, token)) = self.pair(&["offset", "drift"])? else {
            let token = self.next("offset=… or drift=…")?;
            return Err(SyntaxError::new(token.column, unknown(&token, &["offset", "drift"])));
        };
        let text = token.text();
        if name == "offset" {
            let (minus, rest) = signed(&text);
            let us = parse_duration(rest).ok_or_else(|| {
                self.wrong(&token, "a duration with a sign, such as +500ms or -2s")
            })?;
            let us = us as i64 * if minus { -1 } else { 1 };
            return Ok(Statement::ClockOffset { node, us });
        }
        let ppm = text.strip_suffix("ppm").and_then(|ppm| ppm.parse::<i32>().ok());
        let ppm = ppm.filter(|ppm| (-500_000..=500_000).contains(ppm)).ok_or_else(|| {
            self.wrong(&token, "parts per million from -500000ppm to 500000ppm, such as 100ppm")
        })?;
        Ok(Statement::ClockDrift { node, ppm })
    }

    fn disk(&mut self) -> Result<DiskFault, SyntaxError> {
        if let Some((name, token)) = self.pair(&["slow", "flaky"])? {
            if name == "flaky" {
                let percent = token.text().parse().ok().filter(|percent| *percent <= 100);
                let percent = percent.ok_or_else(|| self.wrong(&token, "0 to 100, in percent"))?;
                return Ok(DiskFault::Flaky { percent });
            }
            let us = parse_duration(&token.text()).ok_or_else(|| self.wrong(&token, DURATION))?;
            return Ok(DiskFault::Slow { us });
        }
        Ok(match self.one_of(&["low", "critical", "full", "free", "rot", "snapshot"])? {
            "low" => DiskFault::Low,
            "critical" => DiskFault::Critical,
            "full" => DiskFault::Full,
            "free" => DiskFault::Free,
            "snapshot" => DiskFault::Snapshot,
            _ => DiskFault::Rot,
        })
    }

    fn expect(&mut self) -> Result<Expect, SyntaxError> {
        if self.peek().is_some_and(|token| token.is("replicas")) {
            self.at += 1;
            self.one_of(&["agree"])?;
            return Ok(Expect::Agree { key: self.bytes("a key")? });
        }
        let node = self.node()?;
        if self.one_of(&["holds", "sees"])? == "sees" {
            let peer = self.node()?;
            let is = self.one_of(&HEALTHS)?.to_string();
            return Ok(Expect::Health { node, peer, is });
        }
        let key = self.bytes("a key")?;
        if self.peek().is_some_and(|token| token.is("nothing")) {
            self.at += 1;
            return Ok(Expect::Stored { node, key, values: Vec::new() });
        }
        let mut values = vec![self.bytes("a value, or nothing")?];
        while self.peek().is_some() {
            values.push(self.bytes("a value")?);
        }
        values.sort();
        Ok(Expect::Stored { node, key, values })
    }
}

/// Whether a text begins with a minus sign, and the text after the sign.
fn signed(text: &str) -> (bool, &str) {
    match text.strip_prefix('-') {
        Some(rest) => (true, rest),
        None => (false, text.strip_prefix('+').unwrap_or(text)),
    }
}
