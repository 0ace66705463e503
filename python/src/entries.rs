//! Registers the classes of Python files.
//!
//! An entry has plain functions, which cannot hold a class. So there is a pair of them for each
//! place in a list of classes.

use crate::call::{Instance, LOADER, raised};
use crate::metric::Recorder;
use crate::{compaction, conflict, detection, monitor, partitioning, retry, selection, threads};
use pyo3::prelude::*;
use quorate_laboratory::python::PythonFile;
use quorate_strategies::compaction::{JOB_METRICS, Picker};
use quorate_strategies::conflict::Resolver;
use quorate_strategies::detection::Detector;
use quorate_strategies::metric::PYTHON_TIME;
use quorate_strategies::partitioning::Partitioner;
use quorate_strategies::registry::{has_outside, invalid, is_fixed};
use quorate_strategies::retry::Retrier;
use quorate_strategies::selection::Selector;
use quorate_strategies::{Entry, Invalid, Metric, Registry, Settings};
use quorate_watchdog::timeout;
use schemars::Schema;
use std::sync::OnceLock;

/// What the loader says of a class.
#[derive(FromPyObject)]
struct Described {
    base: String,
    name: String,
    about: String,
    paper: String,
    schema: String,
    metrics: Vec<Py<Recorder>>,
    build: Py<PyAny>,
}

enum Adapter {
    Partitioning(Adapt<dyn Partitioner>),
    Conflict(Adapt<dyn Resolver>),
    Compaction(Adapt<dyn Picker>),
    Detection(Adapt<dyn Detector>),
    Selection(Adapt<dyn Selector>),
    Retry(Adapt<dyn Retrier>),
}

type Adapt<S> = fn(&Instance<'_>) -> PyResult<Box<S>>;

struct Class {
    described: Described,
    adapter: Adapter,
    schema: Schema,
    metrics: Vec<Metric>,
}

static CLASSES: OnceLock<Vec<Class>> = OnceLock::new();

fn class(place: usize) -> &'static Class {
    &CLASSES.get().expect("entries are made of loaded classes")[place]
}

impl Class {
    fn new(described: Described) -> Result<Class, String> {
        let adapter = match &described.base[..] {
            "Partitioner" => Adapter::Partitioning(partitioning::adapt),
            "Resolver" => Adapter::Conflict(conflict::adapt),
            "Merger" => Adapter::Conflict(conflict::adapt_merger),
            "Picker" => Adapter::Compaction(compaction::adapt),
            "Detector" => Adapter::Detection(detection::adapt),
            "Monitor" => Adapter::Detection(monitor::adapt),
            "Selector" => Adapter::Selection(selection::adapt),
            "Retrier" => Adapter::Retry(retry::adapt),
            other => return Err(format!("`{other}` is no kind of strategy")),
        };
        let mut metrics = Vec::from_iter(described.metrics.iter().map(|it| it.get().0));
        if matches!(adapter, Adapter::Compaction(_)) {
            metrics.extend(JOB_METRICS);
        }
        metrics.push(PYTHON_TIME);
        let schema = serde_json::from_str(&described.schema).map_err(|it| it.to_string())?;
        Ok(Class { described, adapter, schema, metrics })
    }

    #[inline(never)]
    fn build<S: Adapted + ?Sized>(&'static self, settings: &Settings) -> Result<Box<S>, Invalid> {
        let adapt = S::of(&self.adapter).expect("its entry is in the list of its family");
        let settings = serde_json::json!(settings).to_string();
        let build = |py: Python<'_>| {
            let built = self.described.build.bind(py).call1((settings,))?;
            if let Ok((name, found, allowed)) = built.extract::<(String, String, String)>() {
                return Ok(Err(Invalid::setting(&name, found, allowed)));
            }
            let (object, methods) = built.extract()?;
            let (name, metrics) = (&self.described.name[..], &self.metrics[..]);
            adapt(&Instance { object, methods, name, metrics }).map(Ok)
        };
        threads::enter(|py| build(py).map_err(|error| raised(py, error))).unwrap_or_else(|raised| {
            // No guard watches while the registry is being installed.
            if has_outside() {
                raised.unwind();
            }
            Err(invalid(format!("it raised an exception:\n{}", raised.traceback)))
        })
    }
}

/// The trait of a family.
trait Adapted: 'static {
    fn of(adapter: &Adapter) -> Option<Adapt<Self>>;
}

macro_rules! families {
    ($($variant:ident $method:ident $strategy:ident),*) => {
        $(impl Adapted for dyn $strategy {
            fn of(adapter: &Adapter) -> Option<Adapt<Self>> {
                if let Adapter::$variant(adapt) = adapter { Some(*adapt) } else { None }
            }
        })*

        fn add(registry: Registry, place: usize) -> Registry {
            match class(place).adapter {
                $(Adapter::$variant(_) => registry.$method(entry(place)),)*
            }
        }
    };
}

families!(
    Partitioning partitioning Partitioner, Conflict conflict Resolver, Compaction compaction Picker,
    Detection detection Detector, Selection selection Selector, Retry retry Retrier
);

const MOST_CLASSES: usize = 32;

fn entry<S: Adapted + ?Sized>(place: usize) -> Entry<S> {
    type Pair<S> = (fn() -> &'static Schema, fn(&Settings) -> Result<Box<S>, Invalid>);
    macro_rules! pairs {
        ($($at:literal)*) => { [$((|| &class($at).schema, |it| class($at).build(it))),*] };
    }
    let pairs: [Pair<S>; MOST_CLASSES] = pairs!(
        0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31
    );
    let (Described { name, about, paper, .. }, (schema, build)) =
        (&class(place).described, pairs[place]);
    Entry { name, about, paper, schema, build }
}

/// Runs the files. Also returns the exception for a call that hangs.
fn describe(py: Python<'_>, files: &[PythonFile]) -> PyResult<(Vec<Described>, Py<PyAny>)> {
    let loader = py.import(LOADER)?;
    let files = Vec::from_iter(files.iter().map(|it| (it.path.as_os_str(), &it.text)));
    let described = loader.call_method1("describe", (files,))?.extract()?;
    Ok((described, loader.getattr("TookTooLong")?.unbind()))
}

pub fn is_too_late() -> bool {
    is_fixed() || CLASSES.get().is_some()
}

pub fn install(files: &[PythonFile]) -> Result<(), String> {
    let (described, exception) =
        Python::attach(|py| describe(py, files).map_err(|it| it.value(py).to_string()))?;
    let count = described.len();
    if count > MOST_CLASSES {
        return Err(format!("the Python files have {count} strategies; allowed: {MOST_CLASSES}"));
    }
    let classes = described.into_iter().map(Class::new).collect::<Result<_, _>>()?;
    CLASSES.set(classes).map_err(|_| "this process has loaded its Python files already")?;
    threads::interrupt_after(timeout()?, exception).map_err(|it| it.to_string())?;
    quorate_watchdog::start();
    (0..count).fold(Registry::new(), add).install().map_err(|it| it.to_string())
}
