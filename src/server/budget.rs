//! Bounds the memory of all large bodies and messages outside the driver's loop together, however
//! slowly clients send or read them.

use crate::calls::{Calls, Room};
use axum::http::HeaderValue;
use bytes::Bytes;
use quorate_api::Failure;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

const ALL_BYTES: usize = 512 << 20;

/// A smaller body is counted with its call, and is always allowed.
pub const SMALL_BYTES: usize = 64 << 10;

#[derive(Clone)]
pub struct Budget {
    /// The bytes of all shares.
    all: Arc<AtomicUsize>,
    pub open: Arc<Calls>,
    room: Room,
}

/// A part of the budget, until it is dropped.
pub struct Share {
    all: Arc<AtomicUsize>,
    bytes: usize,
}

struct Counted<S> {
    body: Bytes,
    _share: S,
}

impl Budget {
    pub fn new(open: &Arc<Calls>, room: Room) -> Budget {
        Budget { all: Arc::default(), open: Arc::clone(open), room }
    }

    /// Room for `bytes`. None: so little needs none. Without room, see [`Calls::evict`].
    pub fn take(&self, bytes: usize) -> Result<Option<Share>, Failure> {
        if bytes <= SMALL_BYTES {
            return Ok(None);
        }
        let share = Share { all: Arc::clone(&self.all), bytes };
        if self.all.fetch_add(bytes, Relaxed) + bytes > ALL_BYTES {
            self.open.evict(self.room);
            let what = "too many large bodies are being sent and received".to_string();
            return Err(Failure::Overloaded { what });
        }
        Ok(Some(share))
    }

    /// Counts a body for as long as it lives.
    pub fn keep(&self, body: Bytes) -> Result<Bytes, Failure> {
        Ok(tie(self.take(body.len())?, body))
    }
}

/// Keeps a share for as long as a body lives.
pub fn tie(share: Option<impl Send + 'static>, body: Bytes) -> Bytes {
    match share {
        Some(_share) => Bytes::from_owner(Counted { body, _share }),
        None => body,
    }
}

/// Keeps a share until a header is encoded: a response without a body waits for its client, too.
pub fn tie_header(share: impl Send + 'static, header: Option<&mut HeaderValue>) {
    let Some(header) = header else { return };
    let bytes = tie(Some(share), Bytes::copy_from_slice(header.as_bytes()));
    if let Ok(tied) = HeaderValue::from_maybe_shared(bytes) {
        *header = tied;
        // Otherwise the table of HPACK would keep it.
        header.set_sensitive(true);
    }
}

/// A message may quote what a client has sent. Its ends say what is wrong and what is allowed.
pub fn shortened(message: String) -> String {
    const END_BYTES: usize = 512;
    if message.len() <= 2 * END_BYTES {
        return message;
    }
    let cuts = [END_BYTES, message.len() - END_BYTES].map(|at| message.floor_char_boundary(at));
    format!("{}…{}", &message[..cuts[0]], &message[cuts[1]..])
}

impl Drop for Share {
    fn drop(&mut self) {
        self.all.fetch_sub(self.bytes, Relaxed);
    }
}

impl<S> AsRef<[u8]> for Counted<S> {
    fn as_ref(&self) -> &[u8] {
        &self.body
    }
}
