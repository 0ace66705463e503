//! Opens a connection to a node.

use futures_util::future::select_ok;
use std::io;
use std::time::Duration;
use tokio::net::{TcpStream, ToSocketAddrs, lookup_host};
use tokio::time::{sleep, timeout};

/// Each address of a name is tried so much later than the one before (RFC 8305, section 5).
const HEAD_START: Duration = Duration::from_millis(100);

/// Connects to the address that answers first. The `limit` is for each address. The look-up has
/// that of the system, whose second name server may be asked only after seconds.
///
/// # Errors
/// That of the look-up, or of the address that failed last.
pub async fn connect(name: impl ToSocketAddrs, limit: Duration) -> io::Result<TcpStream> {
    let attempt = |(place, address)| {
        Box::pin(async move {
            if place > 0 {
                sleep(HEAD_START * place).await;
            }
            timeout(limit, TcpStream::connect(address)).await?
        })
    };
    let attempts: Vec<_> = (0_u32..).zip(lookup_host(name).await?).map(attempt).collect();
    if attempts.is_empty() {
        return Err(io::Error::other("the name has no address"));
    }
    let (stream, _) = select_ok(attempts).await?;
    stream.set_nodelay(true)?;
    Ok(stream)
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::net::{TcpListener, TcpSocket};

    #[tokio::test]
    async fn a_silent_address_does_not_hide_the_next() -> io::Result<()> {
        let socket = TcpSocket::new_v4()?;
        socket.bind(([127, 0, 0, 1], 0).into())?;
        let (silent, sound) = (socket.listen(0)?, TcpListener::bind("127.0.0.1:0").await?);
        let addresses = [silent.local_addr()?, sound.local_addr()?];
        // A listener whose backlog is full drops packets.
        let mut backlog = Vec::new();
        while let Ok(stream) = connect(addresses[0], 3 * HEAD_START).await {
            backlog.push(stream);
        }
        assert_eq!(connect(&addresses[..], 100 * HEAD_START).await?.peer_addr()?, addresses[1]);
        Ok(())
    }
}
