//! Bounds the memory of all large bodies together, however slowly clients send or read them.

use super::Problem;
use bytes::Bytes;
use quorate_api::Failure;
use std::sync::Arc;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

const ALL_BYTES: usize = 512 << 20;

/// A smaller body takes no more than the buffers of its connection, and is always allowed.
const SMALL_BYTES: usize = 64 << 10;

pub struct Budget(Arc<Semaphore>);

/// A part of the budget, until it is dropped.
pub struct Share(OwnedSemaphorePermit);

struct Counted {
    body: Bytes,
    _share: Option<OwnedSemaphorePermit>,
}

impl Default for Budget {
    fn default() -> Self {
        Budget(Arc::new(Semaphore::new(ALL_BYTES)))
    }
}

impl Budget {
    /// Room for a body of at most `bytes`. None: it needs none.
    pub fn take(&self, bytes: usize) -> Result<Option<Share>, Problem> {
        let take = || Arc::clone(&self.0).try_acquire_many_owned(bytes as u32).map(Share);
        (bytes > SMALL_BYTES).then(take).transpose().map_err(|_| {
            let what = "too many large bodies are being sent and received".to_string();
            Failure::Overloaded { what }.into()
        })
    }
}

impl Share {
    /// Keeps as much as the body needs, for as long as it lives.
    pub fn keep(mut self, body: Bytes) -> Bytes {
        let _share = self.0.split(body.len().min(self.0.num_permits()));
        Bytes::from_owner(Counted { body, _share })
    }
}

impl AsRef<[u8]> for Counted {
    fn as_ref(&self) -> &[u8] {
        &self.body
    }
}
