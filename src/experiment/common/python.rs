//! The Python files whose strategies this process has.
//!
//! Each file is read once. Child processes get its text in a variable, and hosts and results get a
//! copy, so that editing the file does not change a run that has begun.

use quorate_schema::read_at_most;
use sha2::{Digest, Sha256};
use std::ffi::OsString;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

/// Linux takes variables of up to 128 KiB.
const MOST_BYTES: u64 = 120_000;

pub const NO_INTERPRETER: &str = "this program has no Python interpreter; use the `quorate` \
                                  command of the Python package (see docs/start/install.md)";

/// The interpreter that runs this program.
pub struct Interpreter {
    /// Its path, and the script with which it starts this program.
    pub command: [OsString; 2],
    pub library: PathBuf,
    /// Such as `3.12.1`.
    pub version: String,
    /// This program's command line, beginning with its name.
    pub arguments: Vec<OsString>,
    /// Runs the files, and installs their strategies.
    pub install: fn(&[PythonFile]) -> Result<(), String>,
}

#[derive(Clone, Debug)]
pub struct PythonFile {
    pub path: PathBuf,
    pub text: String,
}

static INTERPRETER: OnceLock<Interpreter> = OnceLock::new();
static FILES: OnceLock<Vec<PythonFile>> = OnceLock::new();

/// Says that an interpreter runs this program. Only the first call counts.
pub fn set_interpreter(interpreter: Interpreter) {
    let _ = INTERPRETER.set(interpreter);
}

pub fn interpreter() -> Option<&'static Interpreter> {
    INTERPRETER.get()
}

/// The files that were loaded.
pub fn files() -> &'static [PythonFile] {
    FILES.get().map_or(&[], Vec::as_slice)
}

impl PythonFile {
    /// # Errors
    /// A message that names the file.
    pub fn read(path: &Path) -> Result<PythonFile, String> {
        let name = path.file_name().and_then(|it| it.to_str()).unwrap_or_default();
        if !name.ends_with(".py") || name.starts_with('.') || name.contains(char::is_control) {
            return Err(format!("found {path:?}; allowed: a Python file, such as `detector.py`"));
        }
        let bytes = File::open(path).and_then(|it| read_at_most(it, MOST_BYTES));
        // Its hash is that of the file, so the decoded text serves only to name invalid bytes.
        let text = bytes.and_then(|it| {
            quorate_schema::text::read(&it[..], MOST_BYTES)?;
            std::io::read_to_string(&it[..])
        });
        let text = text.map_err(|error| format!("cannot read {}: {error}", path.display()))?;
        Ok(PythonFile { path: path.to_path_buf(), text })
    }

    /// Without its folder. No two loaded files have the same.
    pub fn name(&self) -> &str {
        self.path.file_name().and_then(|it| it.to_str()).unwrap_or_default()
    }

    /// The first twelve digits of its SHA-256.
    pub fn short_hash(&self) -> String {
        hex::encode(&Sha256::digest(&self.text)[..6])
    }
}

/// Runs these files, and makes their strategies those of this process.
///
/// # Errors
/// Without an interpreter, if a file fails, or if strategies are already in use.
pub fn load(all: Vec<PythonFile>) -> Result<(), String> {
    let Some(first) = all.first() else { return Ok(()) };
    let lacking = || format!("cannot run {}: {NO_INTERPRETER}", first.path.display());
    let interpreter = interpreter().ok_or_else(lacking)?;
    for (place, file) in all.iter().enumerate() {
        if all[..place].iter().any(|it| it.name() == file.name()) {
            let name = file.name();
            return Err(format!("two Python files are called {name}; allowed: different names"));
        }
    }
    quorate_watchdog::timeout()?;
    (interpreter.install)(&all)?;
    FILES.get_or_init(|| all);
    Ok(())
}

/// The variables that hold the path and the text of a file.
fn names_of_variables(place: usize) -> [String; 2] {
    ["PATH", "TEXT"].map(|part| format!("_QUORATE_PYTHON_{part}_{place}"))
}

/// For a child process, which finds the files with [`inherited`].
pub(super) fn variables() -> impl Iterator<Item = (String, OsString)> {
    files().iter().enumerate().flat_map(|(place, it)| {
        names_of_variables(place).into_iter().zip([it.path.clone().into(), it.text.clone().into()])
    })
}

/// The files of the process that has started this one.
pub fn inherited() -> Vec<PythonFile> {
    let file = |place| {
        let [path, text] = names_of_variables(place).map(std::env::var_os);
        Some(PythonFile { path: path?.into(), text: text?.into_string().ok()? })
    };
    interpreter().map(|_| (0..).map_while(file).collect()).unwrap_or_default()
}

/// The files with their hashes, and the interpreter. None without a file.
pub fn origin() -> Option<String> {
    let version = &interpreter().filter(|_| !files().is_empty())?.version;
    let each = files().iter().map(|it| format!("{} ({})", it.name(), it.short_hash()));
    Some(format!("{} in Python {version}", Vec::from_iter(each).join(", ")))
}
