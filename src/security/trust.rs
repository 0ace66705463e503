//! Reads the certificates of the trusted CAs.

use crate::credentials::certificates;
use crate::{SecurityError, read_text};
use std::path::Path;

/// In a folder, only such files are trusted. The certificates of nodes and users may lie beside
/// them, and whoever has the key of a trusted certificate can issue others.
const SUFFIX: &str = ".ca.crt";

/// Reads a text file, or all CA certificates of a folder.
///
/// # Errors
/// If a file cannot be read, or the folder has no CA certificate.
pub fn read_cas(path: &Path) -> Result<String, SecurityError> {
    if !path.is_dir() {
        return read_text(path);
    }
    let entries = path.read_dir().and_then(|all| all.map(|it| Ok(it?.path())).collect());
    let mut files: Vec<_> = entries.map_err(|it| SecurityError::at(path.display(), it))?;
    files.retain(|it| it.as_os_str().as_encoded_bytes().ends_with(SUFFIX.as_bytes()));
    files.sort();
    let mut texts = Vec::new();
    for file in files {
        let text = read_text(&file)?;
        certificates(&text).map_err(|it| SecurityError::at(file.display(), it))?;
        if !texts.contains(&text) {
            texts.push(text);
        }
    }
    if texts.is_empty() {
        let why = format!("found a folder without CA certificates; allowed: files *{SUFFIX} in it");
        return Err(SecurityError::at(path.display(), why));
    }
    Ok(texts.join("\n"))
}
