//! Where a [`Trace`] goes in frames of format 9: as JSON after its reply. Only a client that has
//! asked for traces in its hello gets any, since earlier releases reject such an item.

use crate::{Codec, Input, Malformed};
use bytes::Bytes;
use quorate_api::Reply;
use quorate_api::trace::Trace;

/// A reply, with the trace of its request if one is wanted.
#[derive(Clone, Debug, PartialEq)]
pub struct TracedReply {
    pub reply: Reply,
    pub trace: Option<Box<Trace>>,
}

impl From<Reply> for TracedReply {
    #[inline]
    fn from(reply: Reply) -> TracedReply {
        TracedReply { reply, trace: None }
    }
}

impl TracedReply {
    /// Names the replicas for whose lack the request has failed.
    pub fn silence(&self) -> Option<String> {
        let lacks_answers = matches!(&self.reply, Reply::Failed(it) if it.lacks_answers());
        self.trace.as_ref().filter(|_| lacks_answers)?.silence()
    }
}

/// Must end its item.
impl Codec for TracedReply {
    #[inline]
    fn put(&self, out: &mut Vec<u8>) {
        self.reply.put(out);
        if let Some(trace) = &self.trace {
            Bytes::from(serde_json::to_vec(trace).unwrap_or_default()).put(out);
        }
    }

    #[inline]
    fn take(input: &mut Input) -> Result<Self, Malformed> {
        let reply = Reply::take(input)?;
        let json = if input.is_at_end() { None } else { Some(Bytes::take(input)?) };
        // The reply counts, even if its trace cannot be read.
        Ok(TracedReply { reply, trace: json.and_then(|it| serde_json::from_slice(&it).ok()) })
    }
}
