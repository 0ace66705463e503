//! Writes, reads and overwrites a key of a running cluster.
//!
//! `cargo run --example client -- 127.0.0.1:7101` (the `grpc` address of any node)

use quorate::Bytes;
use quorate::client::{CallOptions, Client, NewValue, Options};
use quorate::level::Level;
use std::error::Error;
use std::io::Write;
use std::net::SocketAddr;

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<(), Box<dyn Error>> {
    let seed = std::env::args().nth(1).ok_or("usage: client IP:PORT")?;
    run(seed.parse()?, &mut std::io::stdout()).await
}

pub async fn run(seed: SocketAddr, out: &mut impl Write) -> Result<(), Box<dyn Error>> {
    let client = Client::connect(&[seed], Options::default()).await?;
    let quorum = CallOptions { level: Some(Level::Quorum), ..CallOptions::default() };
    let key = Bytes::from("example:cart");
    let value = |text: &'static str| NewValue { value: text.into(), ..NewValue::default() };

    client.put(key.clone(), value("tea"), &quorum).await?;

    // The context of a read tells the cluster which versions the next write replaces. Under `lww`
    // it also replaces any other. `Client::update` loses no write: see shopping_cart.rs.
    let read = client.get(key.clone(), &quorum).await?;
    let update = CallOptions { context: Some(read.context), ..quorum.clone() };
    client.put(key.clone(), value("tea, milk"), &update).await?;

    // No value: not found. Several values: concurrent writes under `vector_clock`.
    for sibling in client.get(key, &quorum).await?.values {
        writeln!(out, "{}", String::from_utf8_lossy(&sibling.payload.value))?;
    }
    Ok(())
}
