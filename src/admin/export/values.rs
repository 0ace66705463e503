//! Turns records into what a get would have returned, without a cluster.

use crate::error::{ExportError, Result};
use crate::transfer::Schema;
use bytes::Bytes;
use quorate_api::keyspace::Keyspace;
use quorate_api::scan::Entry;
use quorate_strategies::conflict::{Answer, Record, Resolver};
use quorate_strategies::{Choice, Conflict};
use serde_json::{Value, json};
use std::collections::BTreeMap;

pub struct Resolvers<'a> {
    schema: &'a Schema,
    default: Box<dyn Resolver>,
    by_prefix: BTreeMap<&'a str, Box<dyn Resolver>>,
    /// Values that have expired by then are left out.
    at_ms: u64,
}

impl<'a> Resolvers<'a> {
    /// `settings`: the default strategy with all its settings, if they are known.
    pub fn of(schema: &'a Schema, settings: Option<Value>, at_ms: u64) -> Result<Self> {
        let name = &schema.conflict;
        let named = || match name.split_once(" of type ") {
            Some((name, data)) => json!({ name: { "type": data } }),
            None => json!(name),
        };
        let default: Choice<Conflict> =
            quorate_schema::json::from_value(&settings.unwrap_or_else(named))
                .map_err(|source| ExportError::UnknownStrategy { name: name.clone(), source })?;
        let own = |it: &'a Keyspace| Some((it.prefix.as_str(), it.conflict.as_ref()?.build()));
        let by_prefix = schema.keyspaces.iter().filter_map(own).collect();
        Ok(Resolvers { schema, default: default.build(), by_prefix, at_ms })
    }

    /// None for a linearizable key.
    pub fn resolver(&self, key: &[u8]) -> Option<&dyn Resolver> {
        let keyspace = Keyspace::of(key, &self.schema.keyspaces);
        let own = keyspace.and_then(|it| self.by_prefix.get(it.prefix.as_str()));
        (!keyspace.is_some_and(|it| it.linearizable)).then(|| &**own.unwrap_or(&self.default))
    }

    /// None if the key has no value.
    pub fn entry(&self, key: Bytes, record: &Record) -> Option<Entry> {
        let answer = match self.resolver(&key) {
            Some(resolver) => resolver.answer(record, self.at_ms),
            None => {
                let shown = record.first().and_then(|it| record.show(it, self.at_ms));
                Answer { values: Vec::from_iter(shown), ..Answer::default() }
            }
        };
        (!answer.values.is_empty()).then(|| Entry::new(key, answer))
    }
}
