//! `quorate init`: writes the built-in experiments to a folder.

use super::shipped::EXPERIMENTS;
use crate::cli::output::{print, say};
use anyhow::Context;
use std::fs::{self, File};
use std::io::{ErrorKind, Write};
use std::path::PathBuf;
use std::process::ExitCode;

/// Write the built-in experiments to a folder, for editing
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The folder. It is created if needed; existing files are never overwritten
    dir: PathBuf,
}

pub fn run(Args { dir }: Args) -> anyhow::Result<ExitCode> {
    fs::create_dir_all(&dir).with_context(|| format!("cannot create {}", dir.display()))?;
    let mut written = 0;
    for (name, text) in EXPERIMENTS {
        let path = dir.join(format!("{name}.yaml"));
        match File::create_new(&path).and_then(|mut file| file.write_all(text.as_bytes())) {
            Ok(()) => written += 1,
            Err(error) if error.kind() == ErrorKind::AlreadyExists => {
                if !fs::read(&path).is_ok_and(|found| found == text.as_bytes()) {
                    say(format!("kept {}, which differs from the built-in file", path.display()));
                }
            }
            Err(error) => return Err(error).context(format!("cannot write {}", path.display())),
        }
    }
    print(format!("wrote {written} of {} experiments to {}\n", EXPERIMENTS.len(), dir.display()))?;
    Ok(ExitCode::SUCCESS)
}
