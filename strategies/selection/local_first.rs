//! A fixed order: the coordinator itself, then its data centre, then all others. Replicas that were
//! slow come last. Among equals, the reads of a moment ask the same peer, so that they share frames
//! and wake-ups.

use super::{Candidate, Occasion, Selector};
use crate::{Entry, NodeId, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<dyn Selector> = Entry {
    name: "local_first",
    about: "the coordinator, then its data centre, then any other; distances are not measured",
    paper: "Cassandra's topology snitches, without the dynamic snitch",
    schema: of::<Settings>,
    build: |settings| read::<Settings>(settings).map(|_| Box::<LocalFirst>::default() as _),
};

/// Reads within this time prefer the same peer.
const TOGETHER_US: u64 = 2_000;

#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {}

#[derive(Default)]
pub(super) struct LocalFirst {
    /// The peer that reads prefer, and until when.
    recent: Option<(NodeId, u64)>,
}

/// The least is the best.
pub(super) fn standing(it: &Candidate) -> (bool, bool, bool) {
    (it.is_slow, !it.is_own, it.is_suspect)
}

impl LocalFirst {
    /// Those that are far come after the others of their standing.
    pub fn choose_near(
        &mut self,
        now_us: u64,
        candidates: &[Candidate],
        is_far: impl Fn(&Candidate) -> bool,
    ) -> usize {
        let recent = self.recent.filter(|it| now_us < it.1).map(|it| it.0);
        let rank = |it: &Candidate| (standing(it), is_far(it), it.is_remote, Some(it.id) != recent);
        let chosen = (0..candidates.len()).min_by_key(|at| rank(&candidates[*at])).unwrap_or(0);
        if recent.is_none() && !candidates[chosen].is_own {
            self.recent = Some((candidates[chosen].id, now_us.saturating_add(TOGETHER_US)));
        }
        chosen
    }
}

impl Selector for LocalFirst {
    fn choose(&mut self, occasion: Occasion, candidates: &[Candidate]) -> usize {
        self.choose_near(occasion.now_us, candidates, |_| false)
    }
}
