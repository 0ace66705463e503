//! Reads a file that an argument names.

use anyhow::Context;
use quorate_schema::FILE_BYTES;
use std::io::Read;
use std::path::Path;

/// A file, or standard input if it is `-`.
pub fn open(path: &Path) -> anyhow::Result<Box<dyn Read + Send>> {
    if path == Path::new("-") {
        return Ok(Box::new(std::io::stdin()));
    }
    Ok(Box::new(std::fs::File::open(path).with_context(|| cannot_read(path))?))
}

/// Its text, up to the limit of a file with settings.
pub fn read_text(path: &Path) -> anyhow::Result<String> {
    quorate_schema::text::read(open(path)?, FILE_BYTES).with_context(|| cannot_read(path))
}

fn cannot_read(path: &Path) -> String {
    format!("cannot read {}", path.display())
}
