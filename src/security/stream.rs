//! A TCP connection that may be encrypted.

use crate::{Fingerprint, Subject};
use rustls::pki_types::CertificateDer;
use std::io::{self, IoSlice};
use std::pin::Pin;
use std::task::{Context, Poll, ready};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncWrite, AsyncWriteExt, ReadBuf};
use tokio::net::TcpStream;
use tokio_rustls::TlsStream;

/// A connection after its handshake. Writes must be flushed.
pub struct Stream(Transport);

enum Transport {
    Plain(TcpStream),
    Tls(Box<TlsStream<TcpStream>>),
}

macro_rules! forward {
    ($stream:ident.$method:ident($($argument:expr),*)) => {
        match &mut $stream.get_mut().0 {
            Transport::Plain(tcp) => Pin::new(tcp).$method($($argument),*),
            Transport::Tls(tls) => Pin::new(&mut **tls).$method($($argument),*),
        }
    };
}

impl From<TcpStream> for Stream {
    fn from(tcp: TcpStream) -> Stream {
        Stream(Transport::Plain(tcp))
    }
}

impl Stream {
    pub(crate) fn encrypted(tls: TlsStream<TcpStream>) -> Stream {
        Stream(Transport::Tls(Box::new(tls)))
    }

    pub fn is_encrypted(&self) -> bool {
        matches!(self.0, Transport::Tls(_))
    }

    pub fn tcp(&self) -> &TcpStream {
        match &self.0 {
            Transport::Plain(tcp) => tcp,
            Transport::Tls(tls) => tls.get_ref().0,
        }
    }

    /// The owner of the other end's verified certificate.
    pub fn subject(&self) -> Option<Subject> {
        Subject::of(self.certificate()?)
    }

    /// That of the other end's verified certificate.
    pub fn fingerprint(&self) -> Option<Fingerprint> {
        self.certificate().map(|it| Fingerprint::of(it))
    }

    fn certificate(&self) -> Option<&CertificateDer<'static>> {
        let Transport::Tls(tls) = &self.0 else { return None };
        tls.get_ref().1.peer_certificates()?.first()
    }

    /// Waits for the next byte without consuming it. None at the end of the stream.
    ///
    /// # Errors
    /// Those of a read.
    pub async fn peek(&mut self) -> io::Result<Option<u8>> {
        let mut first = [0];
        Ok(match &mut self.0 {
            Transport::Plain(tcp) => (tcp.peek(&mut first).await? == 1).then_some(first[0]),
            Transport::Tls(tls) => tls.fill_buf().await?.first().copied(),
        })
    }

    /// Writes all bytes and flushes them.
    ///
    /// # Errors
    /// Those of a write.
    pub async fn send(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.write_all(bytes).await?;
        self.flush().await
    }

    /// For another event loop. The TLS state may hold plaintext that has not been read.
    pub fn into_parts(self) -> (TcpStream, Option<rustls::Connection>) {
        fn parts(
            (tcp, tls): (TcpStream, impl Into<rustls::Connection>),
        ) -> (TcpStream, Option<rustls::Connection>) {
            (tcp, Some(tls.into()))
        }
        match self.0 {
            Transport::Plain(tcp) => (tcp, None),
            Transport::Tls(tls) => match *tls {
                TlsStream::Client(client) => parts(client.into_inner()),
                TlsStream::Server(server) => parts(server.into_inner()),
            },
        }
    }
}

impl AsyncRead for Stream {
    #[inline]
    fn poll_read(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        to: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Poll::Ready(match ready!(forward!(self.poll_read(context, to))) {
            // Frames and HTTP requests carry their lengths, so a missing close_notify is harmless.
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(()),
            result => result,
        })
    }
}

impl AsyncWrite for Stream {
    #[inline]
    fn poll_write(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        forward!(self.poll_write(context, bytes))
    }

    #[inline]
    fn poll_write_vectored(
        self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        forward!(self.poll_write_vectored(context, parts))
    }

    fn is_write_vectored(&self) -> bool {
        true
    }

    #[inline]
    fn poll_flush(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        forward!(self.poll_flush(context))
    }

    fn poll_shutdown(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        forward!(self.poll_shutdown(context))
    }
}
