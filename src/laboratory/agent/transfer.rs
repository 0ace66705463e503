//! Lossless serialisation of plans and results. The result files keep histograms and histories
//! beside their JSON, so the types' own serialisation leaves those out.

use crate::error::Error;
use crate::matrix::Planned;
use bytes::Bytes;
use quorate_checks::{Action, Operation, Outcome, Suffix, Value, Version};
use quorate_report::trial::{Latencies, OperationResult, ScheduleLag, Trial, latencies};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeMap;
use std::num::NonZeroU64;

/// A type whose fields take `#[serde(with = "transfer")]`.
pub trait Pack {
    type Packed: Serialize + DeserializeOwned;
    fn pack(&self) -> Self::Packed;
    fn unpack(packed: Self::Packed) -> Self;
}

pub fn serialize<T: Pack, S: Serializer>(value: &T, to: S) -> Result<S::Ok, S::Error> {
    value.pack().serialize(to)
}

pub fn deserialize<'de, T: Pack, D: Deserializer<'de>>(from: D) -> Result<T, D::Error> {
    T::Packed::deserialize(from).map(T::unpack)
}

/// The value and the count of each occupied bucket of a histogram.
pub type Buckets = Vec<(u64, u64)>;

impl Pack for Latencies {
    type Packed = Buckets;

    fn pack(&self) -> Buckets {
        self.iter_recorded().map(|it| (it.value_iterated_to(), it.count_at_value())).collect()
    }

    fn unpack(buckets: Buckets) -> Latencies {
        let mut all = latencies();
        buckets.into_iter().for_each(|(value, count)| all.saturating_record_n(value, count));
        all
    }
}

impl<T: Pack> Pack for Vec<T> {
    type Packed = Vec<T::Packed>;

    fn pack(&self) -> Self::Packed {
        self.iter().map(T::pack).collect()
    }

    fn unpack(packed: Self::Packed) -> Self {
        packed.into_iter().map(T::unpack).collect()
    }
}

impl<T: Pack> Pack for BTreeMap<String, T> {
    type Packed = Vec<(String, T::Packed)>;

    fn pack(&self) -> Self::Packed {
        self.iter().map(|(name, it)| (name.clone(), it.pack())).collect()
    }

    fn unpack(packed: Self::Packed) -> Self {
        packed.into_iter().map(|(name, it)| (name, T::unpack(it))).collect()
    }
}

impl Pack for OperationResult {
    type Packed = (OperationResult, [Buckets; 2]);

    fn pack(&self) -> Self::Packed {
        (self.clone(), [&self.response, &self.service].map(Pack::pack))
    }

    fn unpack((rest, histograms): Self::Packed) -> Self {
        let [response, service] = histograms.map(Latencies::unpack);
        OperationResult { response, service, ..rest }
    }
}

impl Pack for ScheduleLag {
    type Packed = (Buckets, u64);

    fn pack(&self) -> Self::Packed {
        (self.lag.pack(), self.unsent)
    }

    fn unpack((lag, unsent): Self::Packed) -> Self {
        ScheduleLag { lag: Pack::unpack(lag), unsent }
    }
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Value")]
struct ValueForm(u64);

#[derive(Serialize, Deserialize)]
#[serde(remote = "Action")]
enum ActionForm {
    Read(#[serde(with = "ValueForm")] Value),
    Sibling(#[serde(with = "ValueForm")] Value),
    Write(#[serde(with = "ValueForm")] Value),
    Delete,
    Increment(i64),
    CompareAndSet {
        #[serde(with = "ValueForm")]
        expected: Value,
        #[serde(with = "ValueForm")]
        new: Value,
    },
    /// Only imported histories have it.
    #[serde(skip)]
    #[allow(dead_code)]
    Append(Suffix),
}

#[derive(Serialize, Deserialize)]
#[serde(remote = "Outcome")]
enum OutcomeForm {
    Done,
    NotDone,
    Unknown,
}

/// An operation without field names: a history has millions.
#[derive(Serialize, Deserialize)]
pub struct Row(
    #[serde(with = "ActionForm")] Action,
    #[serde(with = "OutcomeForm")] Outcome,
    (u32, u32, Option<NonZeroU64>, bool, u64, u64),
);

impl Pack for Operation {
    type Packed = Row;

    fn pack(&self) -> Row {
        let Operation { client, key, is_update, invoked_us, ended_us, .. } = *self;
        let version = self.version.map(|it| it.0);
        Row(self.action, self.outcome, (client, key, version, is_update, invoked_us, ended_us))
    }

    fn unpack(Row(action, outcome, rest): Row) -> Operation {
        let (client, key, version, is_update, invoked_us, ended_us) = rest;
        let version = version.map(Version);
        Operation { client, key, action, version, is_update, invoked_us, ended_us, outcome }
    }
}

#[derive(Serialize, Deserialize)]
pub struct Rows(#[serde(with = "self")] pub Vec<Operation>);

/// Travels as a JSON tree, the form that settings are written to be read from.
pub struct PackedPlan(Result<Box<Planned>, serde_json::Error>);

impl PackedPlan {
    pub fn new(planned: &Planned) -> PackedPlan {
        PackedPlan(Ok(Box::new(planned.clone())))
    }

    /// # Errors
    /// If this host lacks a file or a strategy that the plan names.
    pub fn unpack(self) -> Result<Planned, Error> {
        self.0.map(|it| *it).map_err(|error| Error::Report(error.to_string()))
    }
}

impl Serialize for PackedPlan {
    fn serialize<S: Serializer>(&self, to: S) -> Result<S::Ok, S::Error> {
        serde_json::json!(self.0.as_ref().ok()).serialize(to)
    }
}

impl<'de> Deserialize<'de> for PackedPlan {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        serde_json::Value::deserialize(from).map(|it| PackedPlan(serde_json::from_value(it)))
    }
}

#[derive(Serialize, Deserialize)]
pub struct PackedTrial {
    #[serde(with = "self")]
    operations: Vec<OperationResult>,
    #[serde(with = "self")]
    by_node: BTreeMap<String, Latencies>,
    #[serde(with = "self")]
    schedule: ScheduleLag,
    history: Bytes,
    seconds: Vec<quorate_report::intervals::SecondHistograms>,
    rest: Trial,
}

impl PackedTrial {
    pub fn new(mut rest: Trial) -> PackedTrial {
        PackedTrial {
            operations: std::mem::take(&mut rest.operations),
            by_node: std::mem::take(&mut rest.by_node),
            schedule: rest.schedule.clone(),
            history: std::mem::take(&mut rest.judged.history).into(),
            seconds: std::mem::take(&mut rest.judged.seconds),
            rest,
        }
    }

    pub fn unpack(self) -> Trial {
        let PackedTrial { operations, by_node, schedule, history, seconds, mut rest } = self;
        (rest.judged.history, rest.judged.seconds) = (history.into(), seconds);
        Trial { operations, by_node, schedule, ..rest }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::agent::wire::{decode, encode};
    use crate::parse::Source;

    #[test]
    fn the_trials_of_shipped_experiments_arrive_unchanged() {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../experiments");
        for name in ["data_centers", "kill", "pbs", "stores", "trace"] {
            let source = Source::read(format!("{folder}/{name}.yaml").as_ref()).unwrap();
            let experiment = source.parse_experiment(&[]).unwrap();
            let (plan, _) = crate::matrix::plan_experiment(&source, experiment, &[]).unwrap();
            for sent in plan.trials.iter().filter(|it| it.cell.repeat == 1) {
                let arrived: PackedPlan = decode(&encode(&PackedPlan::new(sent))).unwrap();
                assert_eq!(format!("{:?}", arrived.unpack().unwrap()), format!("{sent:?}"));
            }
        }
    }
}
