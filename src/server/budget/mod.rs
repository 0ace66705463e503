//! The node's budget for connections (`slots`) and for their buffers (`memory`), however slowly
//! clients send or read.

mod activity;
pub mod calls;
mod memory;
mod slots;

pub use activity::Activity;
pub use memory::{FEW_REPLIES_BYTES, Memory, ROOMS, Room, Share};
pub use slots::{Class, Permit, Slots, note_refusal};

use axum::http::HeaderValue;
use bytes::Bytes;
use calls::Calls;
use quorate_api::Failure;
use std::sync::Arc;

/// A smaller body is counted with its call, and is always allowed.
pub const SMALL_BYTES: usize = 64 << 10;

/// Window of an HTTP/2 call or session. The default budget has room for 2,048 of them.
pub const HTTP2_STREAM_BYTES: u32 = 256 << 10;

/// Takes memory for one use.
#[derive(Clone)]
pub struct Budget {
    pub open: Arc<Calls>,
    room: Room,
}

struct Counted<S> {
    body: Bytes,
    _share: S,
}

impl Budget {
    pub fn new(open: &Arc<Calls>, room: Room) -> Budget {
        Budget { open: Arc::clone(open), room }
    }

    /// Room for `bytes`. None: so little needs none. Without room, see [`Calls::evict`].
    pub fn take(&self, bytes: usize) -> Result<Option<Share>, Failure> {
        if bytes <= SMALL_BYTES {
            return Ok(None);
        }
        let share = self.open.memory.hold(self.room, bytes);
        if self.open.memory.is_exceeded(self.room) {
            self.open.evict(self.room);
            let what = "too many large bodies are in transit (`limits.buffer_mib`)".to_string();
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

impl<S> AsRef<[u8]> for Counted<S> {
    fn as_ref(&self) -> &[u8] {
        &self.body
    }
}
