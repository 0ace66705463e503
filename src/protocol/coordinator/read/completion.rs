//! What a read reports to the job that began it.

use super::Read;
use crate::context::StepContext;
use crate::context::purpose::Purpose;
use crate::coordinator::gather::{Completion, Gathered};
use crate::coordinator::handoff::Delivery;
use quorate_api::Failure;

impl Read {
    /// Of a read that has stopped waiting. None: no job began it.
    pub(in crate::coordinator) fn completion(&self, ctx: &StepContext) -> Option<Box<Completion>> {
        let key = || self.client.key.clone();
        Some(Box::new(match self.purpose {
            Purpose::Reply | Purpose::Delete | Purpose::Rebuild => return None,
            Purpose::Handoff { to } => {
                let result = self.gathered();
                let delivery = match result {
                    _ if self.has_left_out(ctx, to) => Delivery::Skipped,
                    Ok(_) => Delivery::Done,
                    Err(_) => Delivery::Failed,
                };
                let bytes = result.ok().flatten().map_or(0, |record| record.bytes().len());
                let silent = self.silent_sources(to).collect();
                Completion::Handoff { key: key(), to, delivery, bytes, silent }
            }
            Purpose::HandBack { .. } => {
                Completion::HandBack { key: key(), without: self.without_copy(ctx) }
            }
            purpose @ (Purpose::Collect { .. } | Purpose::Expire) => {
                let (result, has_differed) = (self.gathered(), self.has_differed);
                Completion::Collect { key: key(), purpose, result, has_differed }
            }
            Purpose::Scan { scan, index } => {
                Completion::Scan { scan, index, result: self.gathered() }
            }
        }))
    }

    fn gathered(&self) -> Gathered {
        self.failure.as_deref().map_or_else(|| Ok(self.merged.clone()), |it| Err(it.clone()))
    }

    /// Ends a job's read for a reason other than the number of answers.
    pub(super) fn abandon(&mut self, ctx: &mut StepContext, reason: &str) {
        let reason = reason.to_string();
        self.fail(ctx, Failure::Refused { acks: 0, needed: 0, reason, maybe_done: false });
    }
}
