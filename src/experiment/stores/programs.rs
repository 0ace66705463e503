//! Finds the programs of other stores on this host, and asks for their versions.

use super::cassandra;
use crate::settings::target::TargetChoice;
use std::path::PathBuf;
use std::process::{Command, Stdio};

/// The version of the servers that would be started on this host.
pub fn installed_version(choice: &TargetChoice) -> Option<String> {
    match cassandra::Cassandra::of(choice) {
        Some(it) => Some(cassandra::installation::Installation::find(&it.home).ok()??.version),
        None => find(choice.build().program()?).and_then(version),
    }
}

/// The first number with a dot that a program says of itself.
pub(crate) fn version(program: PathBuf) -> Option<String> {
    let said = Command::new(program).arg("--version").stdin(Stdio::null()).output().ok()?.stdout;
    let said = String::from_utf8_lossy(&said).into_owned();
    let numbers = said.split_whitespace().map(|word| word.trim_start_matches("v="));
    let mut numbers = numbers.filter(|word| word.contains('.'));
    let number = numbers.find(|word| word.starts_with(|c: char| c.is_ascii_digit()))?;
    // Valkey also installs itself as `redis-server`.
    Some(if said.starts_with("Valkey") { format!("Valkey {number}") } else { number.to_string() })
}

/// The program on the PATH.
pub fn find(program: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH")?;
    std::env::split_paths(&path).map(|dir| dir.join(program)).find(|file| file.is_file())
}
