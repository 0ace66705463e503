//! The field `binary`: which other build runs a trial, and the experiment that it gets.

use super::Planned;
use super::operations::AXIS;
use crate::common::error::SpecError;
use crate::settings::parse::Source;
use crate::settings::spec::{Binary, Experiment};
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;

/// Another build, and the cell that it runs.
#[derive(Clone, Debug)]
pub struct OtherBuild {
    pub name: String,
    pub program: PathBuf,
    pub spec: Box<Experiment>,
}

/// Gives every build its name, and its path from the root, for a run is repeated from elsewhere.
pub fn hold(source: &Source, spec: &mut Experiment) -> Result<(), SpecError> {
    if let Some(binary) = &mut spec.binary {
        *binary = held(source, "binary", binary)?;
    }
    let axes = spec.matrix.0.iter_mut().filter(|(axis, _)| axis == "binary");
    for value in axes.flat_map(|(_, values)| values) {
        let allowed = "allowed: the path of a build of quorate, or a name and its path, such as \
                       {old: ../old/quorate}";
        let binary = quorate_schema::json::from_value(value)
            .map_err(|_| source.error("matrix.binary", format!("found {value}; {allowed}")))?;
        let held = held(source, "matrix.binary", &binary)?;
        *value = serde_json::to_value(held).expect("a binary has only string keys");
    }
    Ok(())
}

fn held(source: &Source, field: &str, binary: &Binary) -> Result<Binary, SpecError> {
    let refused = |what: String| {
        let allowed = "allowed: a program, by its path from the experiment's folder or from the \
                       current one";
        source.error(field, format!("{what}; {allowed}"))
    };
    let (name, path) = match binary {
        Binary::Path(path) => (path, path),
        Binary::Named(named) if named.len() == 1 => named.iter().next().expect("it has one"),
        Binary::Named(named) => return Err(refused(format!("found {} names", named.len()))),
    };
    let is_program = |path: &PathBuf| {
        fs::metadata(path).is_ok_and(|it| it.is_file() && it.permissions().mode() & 0o111 != 0)
    };
    let places = [source.folder().join(path), PathBuf::from(path)];
    let found = places.into_iter().find(is_program).and_then(|path| path.canonicalize().ok());
    let found = found.ok_or_else(|| refused(format!("there is no program `{path}`")))?;
    Ok(Binary::Named([(name.clone(), found.display().to_string())].into()))
}

impl OtherBuild {
    /// The build that runs a cell. None: this one.
    pub fn for_cell(cell: &Experiment) -> Option<OtherBuild> {
        let Some(Binary::Named(named)) = &cell.binary else { return None };
        let (name, path) = named.iter().next()?;
        let mut spec = Experiment {
            binary: None,
            answer: None,
            repeats: 1,
            order: None,
            // Whoever sees all trials repeats them.
            retry_disturbed: 0,
            noise_floor: false,
            // A ring that was drawn has its seed.
            draw_rings: cell.draw_rings.filter(|draws| !draws),
            only: Vec::new(),
            ..cell.clone()
        };
        // What concerns the whole run stays with this build.
        (spec.python, spec.exclude, spec.figures, spec.stage) = Default::default();
        (spec.prime_s, spec.status_s, spec.for_each, spec.tolerance) = Default::default();
        (spec.search, spec.targets_window, spec.added_repeats) = Default::default();
        Some(OtherBuild { name: name.clone(), program: path.into(), spec: Box::new(spec) })
    }

    /// The experiment that has only this trial, with its rate and its ring.
    pub fn spec_of(&self, planned: &Planned) -> Experiment {
        let mut spec = (*self.spec).clone();
        spec.seed = planned.seed;
        spec.load.rate = planned.load.rate;
        spec.matrix.0.extend(planned.operations().map(|it| (AXIS.into(), vec![it.into()])));
        spec.cluster.strategies.partitioning = planned.cluster.strategies.partitioning.clone();
        spec
    }
}
