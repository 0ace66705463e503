//! Reads what a user gives, up to a limit.

use std::io::{self, Read};

/// The limit of a file with settings, certificates, users or a token.
pub const FILE_BYTES: u64 = 16 << 20;

/// Reads to the end, which a device or a pipe may never reach.
///
/// # Errors
/// As soon as there are more than `most` bytes, or if the input cannot be read.
pub fn read_at_most(input: impl Read, most: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    if input.take(most + 1).read_to_end(&mut bytes)? as u64 <= most {
        return Ok(bytes);
    }
    Err(too_large(most))
}

/// The error for an input of more than `most` bytes.
pub fn too_large(most: u64) -> io::Error {
    let why = format!("found more than {most} bytes; allowed: at most {most}");
    io::Error::new(io::ErrorKind::FileTooLarge, why)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_limit_itself_is_allowed() {
        assert_eq!(read_at_most(&b"abc"[..], 3).ok(), Some(b"abc".to_vec()));
        let refused = read_at_most(io::repeat(0), 3).map_err(|it| it.kind());
        assert_eq!(refused, Err(io::ErrorKind::FileTooLarge));
    }
}
