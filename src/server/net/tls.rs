//! TLS records on a socket of the driver's loop, with as few system calls as plaintext needs.

use rustls::Connection;
use std::io::{self, BufRead, Write};

/// Decrypts all that one read has brought. rustls itself would read 4 KiB at a time.
pub fn decrypt(
    tls: &mut Connection,
    mut records: &[u8],
    mut take: impl FnMut(&[u8]),
) -> io::Result<()> {
    while !records.is_empty() {
        if tls.read_tls(&mut records)? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        tls.process_new_packets().map_err(io::Error::other)?;
        take_plaintext(tls, &mut take);
    }
    Ok(())
}

pub fn take_plaintext(tls: &mut Connection, mut take: impl FnMut(&[u8])) {
    let mut reader = tls.reader();
    while let Ok(part @ [_, ..]) = reader.fill_buf() {
        let count = part.len();
        take(part);
        reader.consume(count);
    }
}

/// Sends waiting records, or else encrypts some of `bytes`. Returns how many it has taken.
pub fn write(tls: &mut Connection, socket: &mut dyn Write, bytes: &[u8]) -> io::Result<usize> {
    if tls.wants_write() {
        return tls.write_tls(socket).map(|_| 0);
    }
    match tls.writer().write(bytes)? {
        0 => Err(io::ErrorKind::WriteZero.into()),
        count => Ok(count),
    }
}
