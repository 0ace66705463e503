//! Explains what a replica makes of a write, a repair or a proposal.

use super::findings::Discard;
use super::meaning::Phase;
use super::recorder::{Draft, Recorder};
use super::trace::{Kind, quoted};
use super::versions::{Merged, Reader};
use crate::world::World;
use quorate_protocol::watch::{Decision, Holding, ballots};
use quorate_strategies::NodeId;
use quorate_strategies::conflict::Record;

impl Recorder {
    pub(super) fn decided(&mut self, world: &World, node: NodeId, decision: Decision) {
        let Some(holding) = Holding::at(&decision.storage_key) else { return };
        let (key, asked) = (holding.key(), (node, decision.from, decision.id));
        if !self.keys.contains_key(key) {
            return;
        }
        let work = self.messages.work.get(&asked).filter(|it| it.key.as_ref() == Some(key));
        // The node's own jobs, such as stripping, have no id.
        let work = work.filter(|it| decision.offered.is_some() || it.phase != Phase::Repair);
        let (phase, request) = (work.map(|it| it.phase), work.and_then(|it| it.request));
        let cause = match work.map(|it| it.latest) {
            Some(arrival) => arrival,
            None => self.cause(),
        };
        if let (Some(call), Some(Phase::Write), None) = (request, phase, &decision.offered) {
            self.origins.claim(key, &decision.after, Some(call));
            self.calls.all[call].record = Some(decision.after.clone());
        }
        let reader = Reader::new(world, &self.origins, key);
        let merged =
            Merged::of(decision.before.as_ref(), decision.offered.as_ref(), &decision.after);
        let (label, says) = match phase {
            Some(it @ (Phase::Prepare | Phase::Accept)) => {
                self.vote(&reader, &quoted(key), it, &decision)
            }
            _ => explain(&reader, &quoted(key), phase, &decision, &merged),
        };
        let discard = Discard::of(&reader, &merged, self.wall_ms());
        let previous = self.disks.decisions.get(&(node, decision.storage_key.clone())).copied();
        let is_contest = !merged.dropped.is_empty() || merged.kept.len() > 1;
        let moment = self.add(Draft {
            causes: vec![cause, previous.flatten().filter(|_| is_contest)],
            key: Some(key.clone()),
            request,
            ..Draft::new(Kind::Copy, node, format!("{node} {label}"), format!("{node} {says}"))
        });
        self.discards.extend(discard.zip(moment).map(|(it, at)| Discard { at, ..it }));
        if decision.before.as_ref() != Some(&decision.after) {
            self.disks.decisions.insert((node, decision.storage_key), moment);
        }
        if let Some(work) = self.messages.work.get_mut(&asked).filter(|_| phase.is_some()) {
            work.latest = moment;
        }
    }

    /// A label and a sentence, each without the node as its subject.
    fn vote(
        &self,
        reader: &Reader,
        key: &str,
        phase: Phase,
        decision: &Decision,
    ) -> (String, String) {
        let Decision { before, after, .. } = decision;
        let ballot = self.origins.ballot(ballots(after).0);
        if phase == Phase::Prepare {
            let says = format!(
                "promises to accept nothing for {key} below {ballot}, which is the highest that it \
                 has seen."
            );
            return (format!("promises {ballot}"), says);
        }
        let (had, has) = (
            reader.versions(before.iter().flat_map(Record::siblings)),
            reader.versions(after.siblings()),
        );
        let says = format!(
            "accepts {has} for {key}, because it has promised nothing higher than {ballot}. It had \
             {had}."
        );
        (format!("accepts {}", reader.values(after.siblings())), says)
    }
}

/// The same for a write, a merge, or the removal of expired values.
fn explain(
    reader: &Reader,
    key: &str,
    phase: Option<Phase>,
    decision: &Decision,
    merged: &Merged,
) -> (String, String) {
    let Decision { before, offered, after, .. } = decision;
    let versions = |it: &Option<Record>| reader.versions(it.iter().flat_map(Record::siblings));
    let (had, got, has) = (versions(before), versions(offered), reader.values(after.siblings()));
    let [added, dropped] =
        [&merged.added, &merged.dropped].map(|it| reader.values(it.iter().copied()));
    let drops =
        if merged.dropped.is_empty() { String::new() } else { format!(", drops {dropped}") };
    let reason = reader.reason(merged);
    match (phase, offered) {
        (None, None) => (
            format!("strips {key}"),
            format!("removes the expired values from its copy of {key}. It had {had}."),
        ),
        (_, None) if reader.is_counter() => (
            format!("counts {has}"),
            format!("changes the counter {key} from {had} to {has}.{reason}"),
        ),
        (_, Some(_)) if reader.is_counter() => (
            format!("counts {has}"),
            format!(
                "merges {got} into the counter {key}, which was {had} and is now {has}.{reason}"
            ),
        ),
        (_, None) if merged.added.is_empty() => (
            format!("applies the write{drops}"),
            format!(
                "applies the write to its copy of {key}, which had {had}, and is left with \
                     {has}."
            ),
        ),
        (_, None) => {
            let new = reader.versions(merged.added.iter().copied());
            (
                format!("creates {added}{drops}"),
                format!(
                    "applies the write to its copy of {key}, which had {had}, and creates \
                         {new}.{reason}"
                ),
            )
        }
        (_, Some(_)) => {
            let label = match (&merged.added[..], &merged.dropped[..]) {
                ([], []) => format!("has {has} already"),
                ([], _) => format!("keeps {has}{drops}"),
                (new, []) if new.len() < merged.kept.len() => {
                    format!("adds {added}, and has {has}")
                }
                _ => format!("takes {added}{drops}"),
            };
            (label, format!("merges {got} into its copy of {key}, which had {had}.{reason}"))
        }
    }
}
