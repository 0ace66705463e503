//! Answers health checks before the node runs, so that no supervisor restarts it.

use crate::access::security::Security;
use crate::admin::members::PAUSE;
use crate::net::listener::Listener;
use std::convert::Infallible;
use std::sync::Arc;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;

/// So many are answered at once until the node has joined. It needs the other descriptors then.
const HEALTH_CHECKS: usize = 16;

/// Answers health checks while a join takes long. Before that, requests wait for the node.
pub async fn show_life(listener: &mut Listener) -> Infallible {
    tokio::time::sleep(4 * PAUSE).await;
    answer_each(listener, answer_health).await
}

pub async fn answer_each<F>(
    listener: &mut Listener,
    answer: impl Fn(Arc<Security>, TcpStream) -> F,
) -> Infallible
where
    F: Future<Output = std::io::Result<()>> + Send + 'static,
{
    let mut callers = tokio::task::JoinSet::new();
    loop {
        let tcp = listener.accept().await;
        callers.spawn(timeout(2 * PAUSE, answer(Arc::clone(&listener.security), tcp)));
        if callers.len() == HEALTH_CHECKS {
            callers.join_next().await;
        }
    }
}

async fn answer_health(security: Arc<Security>, tcp: TcpStream) -> std::io::Result<()> {
    let mut stream = security.acceptor().preferring_http1().accept(tcp).await?;
    let mut head = [0; 2_048];
    let read = stream.read(&mut head).await?;
    let (status, why) = match String::from_utf8_lossy(&head[..read]).split([' ', '?']).nth(1) {
        Some("/health/live") => ("200 OK", "live\n"),
        Some("/health/ready" | "/health/serving") => {
            ("503 Service Unavailable", "joining or migrating; see its log\n")
        }
        _ => return Ok(()),
    };
    let fields = format!("connection: close\r\ncontent-length: {}", why.len());
    stream.write_all(format!("HTTP/1.1 {status}\r\n{fields}\r\n\r\n{why}").as_bytes()).await?;
    stream.shutdown().await
}
