//! Lossless serialisation of a load's results. The result files keep histograms and histories
//! beside their JSON, so the types' own serialisation leaves those out.

use super::completed::Completed;
use bytes::Bytes;
use quorate_checks::{Action, Operation, Outcome, Suffix, Value, Version};
use quorate_report::record::{Latencies, OperationResult, ScheduleLag, latencies};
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
struct Row(
    #[serde(with = "ActionForm")] Action,
    #[serde(with = "OutcomeForm")] Outcome,
    (u32, u32, Option<NonZeroU64>, bool, u64, u64),
);

impl Pack for Vec<Operation> {
    type Packed = Bytes;

    fn pack(&self) -> Bytes {
        let row = |it: &Operation| {
            let Operation { client, key, is_update, invoked_us, ended_us, .. } = *it;
            let version = it.version.map(|it| it.0);
            Row(it.action, it.outcome, (client, key, version, is_update, invoked_us, ended_us))
        };
        encode(&Vec::from_iter(self.iter().map(row)))
    }

    fn unpack(packed: Bytes) -> Self {
        let operation = |Row(action, outcome, rest)| {
            let (client, key, version, is_update, invoked_us, ended_us) = rest;
            let version = version.map(Version);
            Operation { client, key, action, version, is_update, invoked_us, ended_us, outcome }
        };
        decode::<Vec<Row>>(&packed).into_iter().map(operation).collect()
    }
}

impl Pack for Vec<Completed> {
    type Packed = Bytes;

    fn pack(&self) -> Bytes {
        encode(self)
    }

    fn unpack(packed: Bytes) -> Self {
        decode(&packed)
    }
}

/// A list with an item for each request is encoded here, where the code is optimised.
fn encode(list: &impl Serialize) -> Bytes {
    let mut bytes = Vec::new();
    ciborium::into_writer(list, &mut bytes).expect("a load makes no appends");
    bytes.into()
}

fn decode<T: DeserializeOwned>(bytes: &[u8]) -> T {
    ciborium::from_reader(bytes).expect("the same build has encoded it")
}

#[derive(Serialize, Deserialize)]
pub struct Rows(#[serde(with = "self")] pub Vec<Operation>);
