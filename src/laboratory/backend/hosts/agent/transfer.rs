//! Planned and finished trials on their way between the runner and an agent.

use bytes::Bytes;
use quorate_experiment::common::error::Error;
use quorate_experiment::plan::Planned;
use quorate_report::record::{Latencies, OperationResult, ScheduleLag, Trial, Value};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::collections::BTreeMap;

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
        serde_json::Value::deserialize(from)
            .map(|it| PackedPlan(quorate_schema::json::from_value(&it)))
    }
}

#[derive(Serialize, Deserialize)]
pub struct PackedTrial {
    #[serde(with = "quorate_measurement::generator::transfer")]
    operations: Vec<OperationResult>,
    #[serde(with = "quorate_measurement::generator::transfer")]
    by_node: BTreeMap<String, Latencies>,
    #[serde(with = "quorate_measurement::generator::transfer")]
    schedule: ScheduleLag,
    history: Bytes,
    seconds: Vec<quorate_report::record::SecondHistograms>,
    values: BTreeMap<String, Value>,
    start_ms: Option<u64>,
    attempts_per_s: Vec<f64>,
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
            values: std::mem::take(&mut rest.values),
            start_ms: rest.start_ms,
            attempts_per_s: std::mem::take(&mut rest.attempts_per_s),
            rest,
        }
    }

    pub fn unpack(self) -> Trial {
        let PackedTrial {
            operations,
            by_node,
            schedule,
            history,
            seconds,
            values,
            start_ms,
            attempts_per_s,
            mut rest,
        } = self;
        (rest.judged.history, rest.judged.seconds) = (history.into(), seconds);
        Trial { operations, by_node, schedule, values, start_ms, attempts_per_s, ..rest }
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::backend::hosts::agent::wire::{decode, encode};
    use quorate_experiment::settings::parse::Source;

    #[test]
    fn the_trials_of_shipped_experiments_arrive_unchanged() {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/../../experiments");
        for name in ["data_centers", "kill", "pbs", "stores", "trace"] {
            let source = Source::read(format!("{folder}/{name}.yaml").as_ref()).unwrap();
            let plan = quorate_experiment::plan::of_file(&source);
            for sent in plan.trials.iter().filter(|it| it.cell.repeat == 1) {
                let arrived: PackedPlan = decode(&encode(&PackedPlan::new(sent))).unwrap();
                assert_eq!(format!("{:?}", arrived.unpack().unwrap()), format!("{sent:?}"));
            }
        }
    }
}
