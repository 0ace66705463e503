//! What worked with an earlier release still works: its requests, files and results.

mod files;
mod requests;

use crate::common::experiment::{PROGRAM, stderr};
use std::process::Command;

const ONE_NODE: &str = "{replication: {n: 1}, strategies: {conflict: vector_clock}}";

/// Standard output and standard error of a command that must succeed.
fn quorate(arguments: &[&str]) -> (String, String) {
    let output = Command::new(PROGRAM).args(arguments).output().unwrap();
    let (out, err) = (String::from_utf8_lossy(&output.stdout).into_owned(), stderr(&output));
    assert!(output.status.success(), "{arguments:?}: {}\n{out}\n{err}", output.status);
    (out, err)
}
