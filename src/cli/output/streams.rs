//! Standard output for the result, and standard error for all else.

use quorate_report::text::visible;
use std::io::{self, ErrorKind, Write};

/// The reader of standard output has closed it.
#[derive(Debug, thiserror::Error)]
#[error("standard output was closed")]
struct OutputClosed;

/// Writes text to standard output, with control characters escaped.
///
/// # Errors
/// [`OutputClosed`] if the reader has gone. `main` treats that as success.
pub fn print(text: impl AsRef<str>) -> anyhow::Result<()> {
    print_bytes(visible(text.as_ref()))
}

/// Writes data to standard output, as it is.
pub fn print_bytes(bytes: impl AsRef<[u8]>) -> anyhow::Result<()> {
    write(bytes.as_ref()).map_err(|error| match error.kind() {
        ErrorKind::BrokenPipe => OutputClosed.into(),
        _ => error.into(),
    })
}

/// The same for the lines that `quorate_admin` passes on.
pub fn write(bytes: &[u8]) -> io::Result<()> {
    let mut out = io::stdout().lock();
    let written = out.write_all(bytes).and_then(|()| out.flush());
    written
        .map_err(|it| io::Error::new(it.kind(), format!("cannot write to standard output: {it}")))
}

/// Whether a command has ended because the reader of its output has gone.
pub fn is_closed(error: &anyhow::Error) -> bool {
    match error.downcast_ref().map(quorate_admin::Error::root) {
        Some(quorate_admin::Error::Output(error)) => error.kind() == ErrorKind::BrokenPipe,
        _ => error.is::<OutputClosed>(),
    }
}

/// For a command that prints stored data or a token: if a shell has redirected standard output to
/// a file, no other account may read that.
pub fn restrict_output() {
    let out = io::stdout();
    let is_file = |it: rustix::fs::Stat| rustix::fs::FileType::from_raw_mode(it.st_mode).is_file();
    if rustix::fs::fstat(&out).is_ok_and(is_file)
        && let Err(error) = quorate_platform::private::restrict(&out)
    {
        say(format!("warning: other accounts may read the output file: {error}"));
    }
}

/// Writes a result to standard output, as one JSON document or as text.
pub fn print_result(
    json: bool,
    document: impl FnOnce() -> serde_json::Value,
    text: impl FnOnce() -> String,
) -> anyhow::Result<()> {
    if json { print_json(&document()) } else { print(text()) }
}

/// Writes one JSON document to standard output.
pub fn print_json(document: &serde_json::Value) -> anyhow::Result<()> {
    print(format!("{document:#}\n"))
}

/// Writes a message to standard error, with control characters escaped.
pub fn say(line: impl std::fmt::Display) {
    // If standard error is closed, there is nobody to tell.
    let _ = writeln!(io::stderr(), "{}", visible(&line.to_string()));
}

pub fn warn(sentences: &[String]) {
    sentences.iter().for_each(|it| say(format!("warning: {it}")));
}
