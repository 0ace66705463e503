//! Opens a trace as a stream of text, whatever its compression.

use super::Trace;
use crate::error::WorkloadError;
use quorate_schema::text::Text;
use std::fs::File;
use std::io::{self, Cursor, Read};
use std::path::Path;

/// Written by `benches/traces.py --sample`.
const SAMPLE: &[u8] = include_bytes!("sample.csv.gz");
/// The header must be within this many bytes.
const HEAD_BYTES: u64 = 64 * 1024;

pub type Input = Box<dyn Read + Send>;

/// The start of the text, and the whole text. That always ends with a line feed.
pub fn open(trace: &Trace) -> Result<(Vec<u8>, Input), WorkloadError> {
    let unreadable = |line, error| trace.error(line, format!("cannot read the trace: {error}"));
    let bytes = file(&trace.file).and_then(decompressed).map_err(|it| unreadable(None, it))?;
    let (mut text, mut head) = (Text::new(bytes), Vec::new());
    if let Err(error) = (&mut text).take(HEAD_BYTES).read_to_end(&mut head) {
        return Err(unreadable(Some(head.split(|byte| *byte == b'\n').count()), error));
    }
    Ok((head.clone(), Box::new(Cursor::new(head).chain(text).chain(&b"\n"[..]))))
}

fn file(path: &Path) -> io::Result<Input> {
    if path == Path::new("sample") && !path.is_file() {
        Ok(Box::new(SAMPLE))
    } else if path.metadata()?.is_file() {
        Ok(Box::new(File::open(path)?))
    } else {
        Err(io::Error::other("not a regular file, which each trial can read again"))
    }
}

/// The contents of a gzip or zstd stream, and any other stream as it is.
///
/// # Errors
/// If its start cannot be read.
pub fn decompressed(mut input: Box<dyn Read + Send>) -> io::Result<Box<dyn Read + Send>> {
    let mut magic = Vec::new();
    (&mut input).take(4).read_to_end(&mut magic)?;
    let input = Cursor::new(magic.clone()).chain(input);
    Ok(match magic[..] {
        [0x1f, 0x8b, ..] => Box::new(flate2::read::MultiGzDecoder::new(input)),
        // A frame, or the skippable frame that `pzstd` begins with.
        [0x28, 0xb5, 0x2f, 0xfd] | [0x50..=0x5f, 0x2a, 0x4d, 0x18] => {
            let mut decoder = zstd::Decoder::new(input)?;
            // For files from `zstd --long`.
            decoder.window_log_max(if usize::BITS > 32 { 31 } else { 30 })?;
            Box::new(decoder)
        }
        _ => Box::new(input),
    })
}
