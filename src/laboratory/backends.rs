//! Settings for one value of the axis `backend`. They let a few short trials on real processes
//! check a long sweep in simulation:
//!
//! ```yaml
//! matrix:
//!   backend: [simulation, processes: {measure_s: 10, repeats: 1, only: ["quorum=2,2"]}]
//! ```

use crate::error::SpecError;
use crate::matrix::Planned;
use crate::only::keep;
use crate::parse::{Source, set};
use crate::spec::{Backend, Phases, Spec};
use quorate_report::trial::BACKEND_LABEL;
use serde::Deserialize;
use serde_json::Value;
use std::num::NonZeroU32;

const FIELD: &str = "matrix.backend";

/// Each setting replaces the experiment's own, for the trials of one backend.
#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    measure_s: Option<f64>,
    repeats: Option<NonZeroU32>,
    only: Vec<String>,
}

impl Settings {
    fn of(spec: &Spec, backend: Backend) -> Settings {
        let axes = spec.matrix.0.iter().filter(|(axis, _)| axis == BACKEND_LABEL);
        let given = axes.flat_map(|(_, values)| values).find_map(|it| it.get(backend.name()));
        // `apply` has refused invalid ones.
        given.and_then(|it| Settings::deserialize(it).ok()).unwrap_or_default()
    }
}

impl Spec {
    pub(crate) fn phases_on(&self, backend: Backend) -> Phases {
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
    let settings = Settings::deserialize(given).map_err(|_| {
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

/// Drops the cells that their backend's `only` excludes.
pub fn select(
    source: &Source,
    spec: &Spec,
    mut cells: Vec<Planned>,
) -> Result<Vec<Planned>, SpecError> {
    for backend in [Backend::Processes, Backend::Simulation] {
        let only = Settings::of(spec, backend).only;
        if !only.is_empty() {
            let own = cells.iter().filter(|it| it.backend == backend).cloned().collect();
            let kept = keep(source, own, &only, "only:")
                .map_err(|it| source.error(FIELD, format!("{}: {}", it.file, it.message)))?;
            cells.retain(|it| it.backend != backend || kept.iter().any(|of| of.cell == it.cell));
        }
    }
    Ok(cells)
}
