//! Writes a drawing to a file.

use crate::error::ReportError;
use crate::store::files;
use quorate_formats::{Drawing, Failure};
use std::path::Path;

/// Returns the markup.
pub(super) fn svg(drawing: &Drawing, path: &Path) -> Result<String, ReportError> {
    let text = quorate_formats::svg(drawing).map_err(|it| failed(path, &it))?;
    files::write_whole(path, text.as_bytes()).map(|()| text)
}

pub(super) fn png(drawing: &Drawing, path: &Path) -> Result<(), ReportError> {
    files::write_whole(path, &quorate_formats::png(drawing).map_err(|it| failed(path, &it))?)
}

pub(super) fn pdf(drawing: &Drawing, path: &Path) -> Result<(), ReportError> {
    files::write_whole(path, &quorate_formats::pdf(drawing))
}

fn failed(path: &Path, error: &Failure) -> ReportError {
    ReportError::Draw { path: path.to_path_buf(), reason: error.to_string() }
}
