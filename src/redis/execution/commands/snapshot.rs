//! Reads several keys as of one moment.
//!
//! The keys are read again until all their `versions` were known before the reads
//! began. If only one key has changed, its answer is kept, and its read is the moment at which the
//! others must have had their versions. So one busy key does not prevent a snapshot.

use crate::execution::context::Context;
use crate::execution::job::{Next, each_part, reply};
use crate::ordering::versions::Moment;
use crate::resp::error::Prefix;
use crate::resp::reply::Value;
use bytes::Bytes;
use quorate_strategies::conflict::Answer;
use std::sync::Arc;

const PASSES: usize = 16;

const BUSY: &str = "the keys kept changing, so they were not read at one moment. Read them one by \
    one, or start the nodes with `--redis-multi batch`, which reads each at its own moment";

/// The part of the reply for one key.
type Show = fn(&Context, &[u8], Answer) -> Value;

struct Snapshot {
    keys: Arc<[Bytes]>,
    show: Show,
    finish: fn(Vec<Value>) -> Value,
    passes: usize,
}

/// The only key that had changed in the last pass, and when that pass began.
struct Kept {
    index: usize,
    value: Value,
    began: Moment,
}

/// With `redis_multi: batch`, each key is read once.
pub fn read(cx: &Context, keys: &[Bytes], show: Show, finish: fn(Vec<Value>) -> Value) -> Next {
    let keys = Arc::<[Bytes]>::from(keys);
    if keys.len() > 1 && !cx.session.batches() {
        return Snapshot { keys, show, finish, passes: 1 }.pass(cx, None);
    }
    let part = move |cx: &mut Context, index| {
        let key = Bytes::clone(keys.get(index)?);
        Some(cx.read(&keys[index], move |cx, answer| reply(show(cx, &key, answer))))
    };
    each_part(part, move |_, values| reply(finish(values)))
}

impl Snapshot {
    fn pass(mut self, cx: &Context, mut kept: Option<Kept>) -> Next {
        let (keys, show, began) = (Arc::clone(&self.keys), self.show, cx.shared.versions.now());
        let known_by = kept.as_ref().map_or(began, |it| it.began);
        // The part of a key that has changed is wrapped in an array.
        let part = move |cx: &mut Context, index| {
            let key = Bytes::clone(keys.get(index)?);
            if let Some(kept) = kept.take_if(|it| it.index == index) {
                return Some(reply(kept.value));
            }
            Some(cx.read(&keys[index], move |cx, answer| {
                let has_changed = cx.shared.versions.note_read(&key, &answer) > known_by;
                let value = show(cx, &key, answer);
                reply(if has_changed { Value::Array(vec![value]) } else { value })
            }))
        };
        each_part(part, move |cx, values| {
            let mut changed = values.iter().enumerate().filter_map(|(index, it)| match it {
                Value::Array(wrapped) => Some(Kept { index, value: wrapped[0].clone(), began }),
                _ => None,
            });
            match (changed.next(), changed.next()) {
                (None, _) => reply((self.finish)(values)),
                _ if self.passes == PASSES => Err(Prefix::TryAgain.with(BUSY)),
                (first, second) => {
                    self.passes += 1;
                    self.pass(cx, first.filter(|_| second.is_none()))
                }
            }
        })
    }
}
