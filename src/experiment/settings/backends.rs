//! Settings for one value of the axis `backend`. They let a few short trials on real processes
//! check a long sweep in simulation:
//!
//! ```yaml
//! matrix:
//!   backend: [simulation, processes: {measure_s: 10, repeats: 1, only: ["quorum=2,2"]}]
//! ```

use super::parse::{Source, set};
use super::spec::{Backend, Experiment, Phases};
use crate::common::error::SpecError;
use quorate_report::record::BACKEND_LABEL;
use serde::Deserialize;
use serde_json::Value;
use std::num::NonZeroU32;

pub const FIELD: &str = "matrix.backend";

/// Each setting replaces the experiment's own, for the trials of one backend.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    measure_s: Option<f64>,
    repeats: Option<NonZeroU32>,
    pub only: Vec<String>,
}

impl Settings {
    pub fn of(spec: &Experiment, backend: Backend) -> Settings {
        let axes = spec.matrix.0.iter().filter(|(axis, _)| axis == BACKEND_LABEL);
        let given = axes.flat_map(|(_, values)| values).find_map(|it| it.get(backend.name()));
        // `apply` has refused invalid ones.
        given.and_then(|it| Settings::deserialize(it).ok()).unwrap_or_default()
    }
}

impl Experiment {
    pub fn phases_on(&self, backend: Backend) -> Phases {
        let measure_s = Settings::of(self, backend).measure_s.unwrap_or(self.phases.measure_s);
        Phases { measure_s, ..self.phases }
    }

    pub(crate) fn repeats_on(&self, backend: Backend) -> u32 {
        Settings::of(self, backend).repeats.map_or(self.repeats, NonZeroU32::get)
    }
}

/// Sets a value of the axis in the specification of a cell.
pub fn apply(source: &Source, spec: &mut Value, value: Value) -> Result<(), SpecError> {
    let named = value.as_object().filter(|it| it.len() == 1).and_then(|it| it.iter().next());
    let Some((name, given)) = named else {
        spec[BACKEND_LABEL] = value;
        return Ok(());
    };
    let settings = quorate_schema::json::from_value::<Settings>(given).map_err(|_| {
        let allowed = "`measure_s` (seconds), `repeats` (1 or more), `only` (a list of name=value)";
        source.error(FIELD, format!("found {given} for `{name}`; allowed: {allowed}"))
    })?;
    spec[BACKEND_LABEL] = name.as_str().into();
    if let Some(measure_s) = settings.measure_s {
        set(spec, &["phases", "measure_s"], measure_s.into());
    }
    if let Some(repeats) = settings.repeats {
        spec["repeats"] = repeats.get().into();
    }
    Ok(())
}
