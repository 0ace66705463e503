//! The history of a trial as a file: the table that `quorate check` reads, compressed.

use flate2::Compression;
use flate2::write::GzEncoder;
use quorate_checks::Operation;
use quorate_checks::import::table;
use std::io::{self, Write};

/// So many lines are compressed at a time.
const LINES: usize = 4_096;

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

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use flate2::read::GzDecoder;
    use quorate_checks::import::{import, read};

    #[test]
    fn a_packed_history_is_read_whole_or_not_at_all() {
        let line = "3,17,read,1,1200,1630,done\n";
        let table = format!("{}\n{}", table::HEADER, line.repeat(10_000));
        let packed = pack(&import(&table).unwrap().operations).unwrap();
        assert!(packed.len() < table.len() / 20);
        assert_eq!(io::read_to_string(GzDecoder::new(&packed[..])).unwrap(), table);
        assert!(
            read(io::BufReader::new(GzDecoder::new(&packed[..packed.len() - 9])), false).is_err()
        );
    }
}
