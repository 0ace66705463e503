//! The token of the last answer for each record, from its loading on.

use bytes::Bytes;
use parking_lot::Mutex;
use quorate_api::Reply;
use quorate_experiment::settings::spec::ContextUse;
use std::collections::HashMap;
use std::sync::Arc;

/// Clones share them. The default keeps none, so that updates are blind.
#[derive(Clone, Debug, Default)]
pub struct Tokens(Option<Arc<Mutex<HashMap<u64, Bytes>>>>);

impl Tokens {
    pub fn new(context: ContextUse) -> Tokens {
        Tokens((context == ContextUse::LastSeen).then(Arc::default))
    }

    pub fn all(&self) -> Vec<(u64, Bytes)> {
        self.0.iter().flat_map(|it| it.lock().clone()).collect()
    }

    /// Takes over those of the generator that has loaded the records.
    pub fn learn(&self, others: Vec<(u64, Bytes)>) {
        if let Some(tokens) = &self.0 {
            tokens.lock().extend(others);
        }
    }

    pub(super) fn of(&self, record: u64) -> Option<Bytes> {
        self.0.as_ref()?.lock().get(&record).cloned()
    }

    pub(super) fn remember(&self, record: u64, reply: &Reply) {
        let Some(tokens) = &self.0 else { return };
        let token = match reply {
            Reply::Read(answer) => &answer.context,
            Reply::Sum(stored) => &stored.context,
            Reply::Written { context, .. } => context,
            Reply::Failed(_) => return,
        };
        // A clone would keep the whole batch of replies.
        tokens.lock().insert(record, Bytes::copy_from_slice(token));
    }
}
