//! What sessions and single questions both do with a socket.

use quorate_wire::frame::{Frame, Frames};
use std::io;
use tokio::io::AsyncReadExt;
use tokio::net::TcpStream;

/// Waits for the next frame.
pub(super) async fn receive(stream: &mut TcpStream, frames: &mut Frames) -> io::Result<Frame> {
    loop {
        if let Some(frame) = frames.next_frame()? {
            return Ok(frame);
        }
        if stream.read_buf(frames.room()).await? == 0 {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
    }
}
