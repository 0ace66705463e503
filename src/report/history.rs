//! The history of a trial as a file: the table that `quorate check` reads, compressed.

use flate2::Compression;
use flate2::read::MultiGzDecoder;
use flate2::write::GzEncoder;
use quorate_checks::Operation;
use quorate_checks::import::table;
use std::io::{self, Read, Write};

/// So many lines are compressed at a time.
const LINES: usize = 4_096;
/// What a file in the format of gzip begins with.
const GZIP: [u8; 2] = [0x1f, 0x8b];

/// The bytes of the file. Equal histories give equal files.
pub fn pack(operations: &[Operation]) -> io::Result<Vec<u8>> {
    let mut packed = GzEncoder::new(Vec::new(), Compression::fast());
    let mut text = format!("{}\n", table::HEADER);
    for lines in operations.chunks(LINES) {
        lines.iter().for_each(|operation| table::append(&mut text, operation));
        packed.write_all(text.as_bytes())?;
        text.clear();
    }
    packed.finish()
}

/// The text of a file, compressed or not.
///
/// # Errors
/// If it was cut off, or is no text.
pub fn text(bytes: Vec<u8>) -> io::Result<String> {
    if bytes.starts_with(&GZIP) {
        let mut text = String::new();
        MultiGzDecoder::new(&bytes[..]).read_to_string(&mut text)?;
        return Ok(text);
    }
    String::from_utf8(bytes).map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_checks::import::import;

    #[test]
    fn a_packed_history_is_read_whole_or_not_at_all() {
        let line = "3,17,read,1,1200,1630,done\n";
        let table = format!("{}\n{}", table::HEADER, line.repeat(10_000));
        let operations = import(&table).unwrap().operations;
        let packed = pack(&operations).unwrap();
        assert!(packed.len() < table.len() / 20);
        assert_eq!(text(packed.clone()).unwrap(), table);
        assert_eq!(text(table.clone().into_bytes()).unwrap(), table);
        assert!(text(packed[..packed.len() - 9].to_vec()).is_err());
    }
}
