//! Reads a trace ahead on its own thread, so that disk reads and decompression delay no request.

use quorate_workloads::trace::{Trace, TraceRequest};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};

const BATCH: usize = 256;
const BATCHES_AHEAD: usize = 64;

type Batch = Result<Vec<TraceRequest>, String>;

/// The thread ends when this is dropped.
pub struct TraceReader {
    batches: Receiver<Batch>,
    batch: std::vec::IntoIter<TraceRequest>,
    left: u64,
    /// Why the trace has ended early, and how many requests were left.
    pub failure: Option<(String, u64)>,
}

impl TraceReader {
    /// Returns when the first requests are read.
    pub fn start(trace: Trace) -> TraceReader {
        let ((sender, batches), left) = (sync_channel(BATCHES_AHEAD), trace.requests());
        let thread = std::thread::Builder::new().name("trace".into()).spawn(move || {
            if let Err(error) = read(&trace, &sender) {
                // The trial may be over.
                let _ = sender.send(Err(error.to_string()));
            }
        });
        let failure = thread.err().map(|error| (format!("cannot read the trace: {error}"), left));
        let mut reader = TraceReader { batches, batch: Default::default(), left, failure };
        reader.refill();
        reader
    }

    fn refill(&mut self) {
        match self.batches.recv().unwrap_or(Ok(Vec::new())) {
            Ok(batch) => {
                self.left -= batch.len() as u64;
                self.batch = batch.into_iter();
            }
            Err(message) => self.failure = Some((message, self.left)),
        }
    }
}

fn read(trace: &Trace, sender: &SyncSender<Batch>) -> Result<(), quorate_workloads::WorkloadError> {
    let mut replay = trace.replay()?;
    loop {
        let batch: Vec<_> = replay.by_ref().take(BATCH).collect::<Result<_, _>>()?;
        if batch.is_empty() || sender.send(Ok(batch)).is_err() {
            return Ok(());
        }
    }
}

impl Iterator for TraceReader {
    type Item = TraceRequest;

    fn next(&mut self) -> Option<TraceRequest> {
        if self.batch.len() == 0 {
            self.refill();
        }
        self.batch.next()
    }
}
