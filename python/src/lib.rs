//! `quorate._native`: the command line as a library, Python classes as strategies, and the client.
//!
//! ```text
//!   quorate ARGS ─► _start.py ─► main ─► the command line ─► install ─► strategies/_loader.py
//!                       ▲                     │                 │ one entry for each class
//!                       └── nodes, agents, ◄──┘                 ▼
//!                           laws                        guard ─► adapter ─► call ─► the method
//! ```
//!
//! Each family has an adapter that implements its trait. The guard treats it like the strategy of
//! any other crate, and an exception like a panic.
//!
//! # Caveats
//!
//! * A process has one interpreter. An experiment starts several for its simulations, but those of
//!   the random search, or on another host, take turns in their Python calls.
//! * The registry of a process is installed once. No new or changed file can be loaded later.

mod call;
mod compaction;
mod conflict;
mod detection;
mod entries;
mod metric;
mod monitor;
mod partitioning;
mod records;
mod retry;
mod selection;
mod shape;
mod threads;

use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use quorate_laboratory::python::{Interpreter, PythonFile, set_interpreter};
use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::OnceLock;

#[global_allocator]
static ALLOCATOR: quorate::Allocator = quorate::Allocator;

/// That of any Rust program.
const PANICKED: u8 = 101;

/// Runs the command line, and returns its exit code. The process must then end.
#[pyfunction]
fn main(
    py: Python<'_>,
    arguments: Vec<OsString>,
    command: [OsString; 2],
    library: PathBuf,
    version: String,
) -> u8 {
    let install = entries::install;
    set_interpreter(Interpreter { command, library, version, arguments, install });
    let code = py.detach(|| std::panic::catch_unwind(|| quorate::cli::main(None)).ok());
    (0..=u8::MAX).find(|it| Some(ExitCode::from(*it)) == code).unwrap_or(PANICKED)
}

/// Makes the strategies in these files those of this process, unless it has them already.
#[pyfunction]
fn load(py: Python<'_>, paths: Vec<PathBuf>) -> PyResult<()> {
    static LOADED: OnceLock<Vec<PythonFile>> = OnceLock::new();
    let files: Result<Vec<_>, _> = paths.iter().map(|it| PythonFile::read(it)).collect();
    let files = files.map_err(PyValueError::new_err)?;
    let is_loaded =
        |file: &PythonFile| LOADED.get().into_iter().flatten().any(|it| it.text == file.text);
    let Some(new) = files.iter().find(|it| !is_loaded(it)) else { return Ok(()) };
    if entries::is_too_late() {
        return Err(PyValueError::new_err(format!(
            "cannot load {}: the first connection or `load` has fixed the strategies of this \
             interpreter. Restart it (in Jupyter, the kernel), and load all files in one call \
             before any client connects; with pytest, do that in `conftest.py`",
            new.path.display()
        )));
    }
    py.detach(|| entries::install(&files)).map_err(PyValueError::new_err)?;
    LOADED.get_or_init(|| files);
    Ok(())
}

#[pymodule]
#[pyo3(name = "_native")]
fn native(module: &Bound<'_, PyModule>) -> PyResult<()> {
    module.add("VERSION", env!("CARGO_PKG_VERSION"))?;
    module.add_function(wrap_pyfunction!(main, module)?)?;
    module.add_function(wrap_pyfunction!(load, module)?)?;
    module.add_function(wrap_pyfunction!(partitioning::stable_hash, module)?)?;
    module.add_class::<partitioning::Racks>()?;
    module.add_class::<metric::Recorder>()?;
    let client = PyModule::new(module.py(), "quorate._native.client")?;
    quorate_python_client::register(&client)?;
    module.add("client", client)
}
