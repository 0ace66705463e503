//! The workload `shared_count`: clients add 1 to shared counts, under any conflict strategy.
//!
//! A client reads a count and then writes. If the store has counters, the write is an increment.
//! Otherwise the value holds one tally per client. The client merges siblings by taking the highest
//! tally of each client, raises its own, and writes the result back with the context of its read. A
//! plain number would not do, because siblings 6 and 6 do not tell whether the count is 6 or 7.
//!
//! The history records what the store was asked. A write of tallies replaces a value, so it is a
//! read-modify-write of a register, and no increment. Each such value begins with a name of its
//! own, by which a read shows which write it returns.

use super::batch::Requests;
use super::cart;
use super::in_flight::put;
use super::records::Records;
use bytes::Bytes;
use quorate_api::{Operation, Reply, Request};
use quorate_checks::Value;
use quorate_client::Route;
use quorate_experiment::plan::Planned;
use quorate_experiment::plan::carts::Carts;
use quorate_experiment::plan::shared_count::needs_tallies;
use std::collections::BTreeMap;

/// How much each client has added. Encoded in little-endian: the name of the write as a `u64`, and
/// then pairs of `u32`: client, tally.
#[derive(Debug, Default)]
pub struct Tallies(BTreeMap<u32, u32>);

impl Tallies {
    /// Merges the siblings of a read, and leaves only their names in the reply, as decimal numbers.
    pub fn take_from(reply: &mut Reply) -> Tallies {
        let mut merged = Tallies::default();
        let Reply::Read(answer) = reply else { return merged };
        for shown in &mut answer.values {
            let Some((name, pairs)) = shown.payload.value.split_first_chunk() else { continue };
            for [client, tally] in pairs.as_chunks::<4>().0.as_chunks::<2>().0 {
                let highest = merged.0.entry(u32::from_le_bytes(*client)).or_default();
                *highest = u32::from_le_bytes(*tally).max(*highest);
            }
            shown.payload.value = i64::from_le_bytes(*name).to_string().into();
        }
        merged
    }

    /// The write by which a client adds 1.
    pub fn add_one(mut self, client: u32, name: Value) -> Operation {
        let own = self.0.entry(client).or_default();
        *own = own.saturating_add(1);
        let pairs = self.0.into_iter().flat_map(<[u32; 2]>::from).flat_map(u32::to_le_bytes);
        put(Bytes::from_iter(name.0.to_le_bytes().into_iter().chain(pairs)), None, false)
    }
}

/// The records of a trial. Counts start at 1, also where they are tallies.
pub struct Loading {
    records: Records,
    as_tallies: bool,
    carts: Option<Carts>,
}

impl Loading {
    pub fn of(planned: &Planned, seed: u64, tokens: super::Tokens) -> Loading {
        let (workload, records) = (planned.workload.clone(), planned.records);
        let replication = planned.cluster.replication.clone();
        let (counts, timeout_ms) = (planned.counts(), planned.loading_timeout_ms());
        let records = Records { workload, records, seed, replication, counts, timeout_ms, tokens };
        Loading { records, as_tallies: needs_tallies(planned), carts: Carts::of(planned) }
    }
}

impl Requests for Loading {
    fn count(&self) -> u64 {
        self.records.count()
    }

    fn request(&self, number: u64) -> (Request, Route) {
        let (mut request, route) = self.records.request(number);
        if self.as_tallies {
            request.operation = Tallies::default().add_one(0, Value::LOADED);
        } else if let Some(carts) = self.carts {
            request.operation = cart::change(carts, Vec::new(), Value::LOADED).0;
        }
        (request, route)
    }

    fn answered(&self, number: u64, reply: Reply) {
        self.records.answered(number, reply);
    }
}
