//! Parses the statements for keyspaces and sets.

use super::{LEVEL, Parser, SyntaxError};
use crate::text::{DURATION, parse_duration};
use quorate_api::Operation;
use quorate_api::keyspace::Keyspace;
use quorate_strategies::conflict::SetChange;
use serde_json::json;

const CONFLICT: &str =
    "a conflict strategy, a type such as or_set, or a strategy with settings as JSON";

impl Parser<'_> {
    fn text(&mut self, wanted: &str) -> Result<String, SyntaxError> {
        let bytes = self.bytes(wanted)?;
        String::from_utf8(bytes.into()).map_err(|_| self.wrong(&self.tokens[self.at - 1], "UTF-8"))
    }

    pub(super) fn set_change(&mut self, verb: &str) -> Result<Operation, SyntaxError> {
        let mut all = Vec::new();
        while all.is_empty() || self.peek().is_some_and(|it| it.name.is_none() && !it.is("&")) {
            all.push(self.text("an element")?);
        }
        Ok(Operation::Set(if verb == "set_add" {
            SetChange::add(all)
        } else {
            SetChange::remove(all)
        }))
    }

    /// Its name is its prefix with a star.
    pub(super) fn keyspace(&mut self) -> Result<Keyspace, SyntaxError> {
        let (first, prefix) = (self.at, self.text("a prefix")?);
        let mut keyspace = Keyspace::new(format!("{prefix}*"), prefix);
        keyspace.linearizable = self.peek().is_some_and(|it| it.is("linearizable"));
        self.at += usize::from(keyspace.linearizable);
        while let Some((name, token)) = self.pair(&["conflict", "r", "w", "ttl"])? {
            let text = token.text();
            let level = || text.parse().map_err(|_| self.wrong(&token, LEVEL));
            match name.as_str() {
                "r" => keyspace.r = Some(level()?),
                "w" => keyspace.w = Some(level()?),
                "ttl" => {
                    let us = parse_duration(&text).ok_or_else(|| self.wrong(&token, DURATION))?;
                    keyspace.ttl_ms = Some(us.div_ceil(1_000));
                }
                _ => {
                    let choice = quorate_schema::json::from_value(&json!(text))
                        .or_else(|_| {
                            quorate_schema::json::from_value(&json!({ "crdt": { "type": text } }))
                        })
                        .or_else(|_| quorate_schema::json::read(&text));
                    keyspace.conflict = Some(choice.map_err(|_| self.wrong(&token, CONFLICT))?);
                }
            }
        }
        let valid = keyspace.check(quorate_config::REPLICAS_MAX, &Default::default());
        valid.map_err(|it| SyntaxError::new(self.tokens[first].column, it.to_string()))?;
        Ok(keyspace)
    }
}
