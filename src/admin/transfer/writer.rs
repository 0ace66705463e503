//! Writes many keys concurrently in bounded memory. Writes of one key keep their order.

use crate::error::Result;
use bytes::Bytes;
use std::collections::HashSet;
use std::pin::Pin;
use tokio::runtime::Handle;
use tokio::task::{JoinHandle, JoinSet};

const BATCH_KEYS: usize = 4_096;
const BATCH_BYTES: usize = 4 << 20;
const CONCURRENT: usize = 512;

type Write = Pin<Box<dyn Future<Output = Result<()>> + Send>>;

/// Fills one batch while the previous one is written.
pub struct Writer {
    runtime: Handle,
    batch: Vec<Write>,
    keys: HashSet<Bytes>,
    bytes: usize,
    running: Option<JoinHandle<Result<()>>>,
}

impl Writer {
    pub fn new(runtime: &Handle) -> Writer {
        let (batch, keys, bytes, running) = Default::default();
        Writer { runtime: runtime.clone(), batch, keys, bytes, running }
    }

    /// Queues a write of this size. An error is that of an earlier write.
    pub fn push(&mut self, key: Bytes, bytes: usize, write: Write) -> Result<()> {
        let is_full = self.batch.len() == BATCH_KEYS || self.bytes + bytes > BATCH_BYTES;
        if is_full || self.keys.contains(&key) {
            self.send()?;
        }
        self.keys.insert(key);
        self.bytes += bytes;
        self.batch.push(write);
        Ok(())
    }

    /// Waits until all writes are acknowledged.
    pub fn finish(mut self) -> Result<()> {
        self.send()?;
        self.wait()
    }

    fn wait(&mut self) -> Result<()> {
        let Some(running) = self.running.take() else { return Ok(()) };
        self.runtime.block_on(running)?
    }

    fn send(&mut self) -> Result<()> {
        self.wait()?;
        self.keys.clear();
        self.bytes = 0;
        self.running = Some(self.runtime.spawn(write_all(std::mem::take(&mut self.batch))));
        Ok(())
    }
}

/// After an error, begins no further write but lets the earlier ones end.
async fn write_all(batch: Vec<Write>) -> Result<()> {
    let (mut waiting, mut running, mut result) = (batch.into_iter(), JoinSet::new(), Ok(()));
    loop {
        let room = if result.is_ok() { CONCURRENT - running.len() } else { 0 };
        for write in waiting.by_ref().take(room) {
            running.spawn(write);
        }
        let Some(ended) = running.join_next().await else { return result };
        result = result.and(ended?);
    }
}
