//! What a partitioner remembers from epoch to epoch, and the placement that follows from it.

use crate::factor::Factor;
use base64::prelude::{BASE64_STANDARD, Engine};
use quorate_strategies::guard::caught;
use quorate_strategies::partitioning::{
    Partitioner, Placement, Transition, Usage, hash, oversize, place,
};
use quorate_strategies::registry::is_outside;
use quorate_strategies::{Choice, Partitioning, Topology};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The feature with which epochs carry the partitioner's state, and operators can rebalance.
pub const REBALANCING: &str = "rebalancing";

/// Stands for all members, if the replication factor is a plain number.
const WHOLE: &str = "";

/// The state of the partitioner, for each data centre that is placed by itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Encoded", into = "Encoded")]
pub struct PlacementState(BTreeMap<String, Vec<u8>>);

/// In Base64.
type Encoded = BTreeMap<String, String>;

impl From<PlacementState> for Encoded {
    fn from(state: PlacementState) -> Encoded {
        state.0.into_iter().map(|(name, it)| (name, BASE64_STANDARD.encode(it))).collect()
    }
}

impl TryFrom<Encoded> for PlacementState {
    type Error = String;

    fn try_from(all: Encoded) -> Result<PlacementState, String> {
        let decode = |(name, text): (String, String)| {
            let state = BASE64_STANDARD.decode(text).map_err(|error| error.to_string())?;
            oversize(&state).map_or(Ok((name, state)), Err)
        };
        all.into_iter().map(decode).collect::<Result<_, _>>().map(PlacementState)
    }
}

/// The members and the number of replicas of one part. A data centre that is not named has none.
fn part(name: &str, topology: &Topology, factor: &Factor) -> (Topology, usize) {
    if name == WHOLE && !factor.data_centers().contains_key(name) {
        return (topology.clone(), factor.total());
    }
    let members = topology.members.iter().filter(|it| it.data_center == name);
    let replicas = factor.data_centers().get(name).copied().unwrap_or(0);
    (Topology::new(topology.epoch, members.cloned().collect()), replicas)
}

fn names(factor: &Factor) -> Vec<String> {
    match factor {
        Factor::Total(_) => vec![WHOLE.to_string()],
        Factor::PerCenter(each) => each.keys().cloned().collect(),
    }
}

impl PlacementState {
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn of(&self, name: &str) -> &[u8] {
        self.0.get(name).map_or(&[], Vec::as_slice)
    }

    /// The owners of all ranges, for the members and the factor that this state goes with.
    pub fn place(
        &self,
        partitioner: &dyn Partitioner,
        topology: &Topology,
        factor: &Factor,
    ) -> Placement {
        let parts = names(factor).into_iter().map(|name| {
            let (members, replicas) = part(&name, topology, factor);
            place(partitioner, &members, replicas, self.of(&name))
        });
        parts.reduce(|all, it| all.beside(&it)).unwrap_or_else(Placement::unowned)
    }

    /// Stretches placements, so that a share of their tokens is one of the data, as far as this
    /// state knows that. No range becomes empty.
    pub fn by_data(
        &self,
        partitioner: &dyn Partitioner,
        topology: &Topology,
        factor: &Factor,
    ) -> impl Fn(&Placement) -> Placement + use<> {
        let measured = self.0.first_key_value().map(|(name, state)| {
            let (members, replicas) = part(name, topology, factor);
            partitioner.measured(&members, replicas, state)
        });
        let usage = measured.unwrap_or_default();
        move |placement| {
            let (total, mut before, mut next) = (usage.total().bytes, 0_u64, 0);
            if total == 0 {
                return placement.clone();
            }
            let ranges = placement.ranges().map(|(range, owners)| {
                before = before.saturating_add(usage.of(range).bytes);
                let end = u128::from(before) * u128::from(u64::MAX << 32) / u128::from(total);
                next = (end as u64).max(next + 1);
                (if range.end.0 == u64::MAX { u64::MAX } else { next }, owners)
            });
            Placement::new(placement.width(), ranges)
        }
    }

    /// Tells it from other states.
    pub fn digest(&self) -> u64 {
        self.0.iter().fold(0, |all, (name, state)| hash(state, hash(name.as_bytes(), all)))
    }

    /// The state after a change from some members and their factor to others, or after a rebalance
    /// by this `usage`. A data centre in which nothing changes keeps its own.
    ///
    /// # Errors
    /// If the strategy breaks its contract, as by too large a state. The text names it.
    pub fn following(
        &self,
        choice: &Choice<Partitioning>,
        before: (&Topology, &Factor),
        after: (&Topology, &Factor),
        usage: Option<&Usage>,
    ) -> Result<PlacementState, String> {
        let (partitioner, parts, mut next) = (choice.build(), names(before.1), BTreeMap::new());
        for name in names(after.1) {
            // A new part goes on from one that there was.
            let former = parts.iter().find(|it| **it == name).or(parts.first()).unwrap_or(&name);
            let (old, new) = (part(former, before.0, before.1), part(&name, after.0, after.1));
            let mut change = Transition::new(self.of(former), (&old.0, old.1), (&new.0, new.1));
            change.usage = usage;
            let state = match usage.is_none() && (&old.0.members, old.1) == (&new.0.members, new.1)
            {
                true => change.state.to_vec(),
                false => caught(|| partitioner.next_state(&change)).map_err(|it| it.to_string())?,
            };
            if let Some(why) = oversize(&state) {
                return Err(format!("the partitioning strategy `{}`: {why}", choice.name()));
            }
            next.extend((!state.is_empty()).then_some((name, state)));
        }
        let next = PlacementState(next);
        // Every node would fail to enter such an epoch, also after a restart.
        if is_outside(choice) && !next.is_empty() {
            caught(|| next.place(&*partitioner, after.0, after.1)).map_err(|it| it.to_string())?;
        }
        Ok(next)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_strategies::partitioning::{Load, STATE_BYTES_MAX};
    use quorate_strategies::{Entry, Member, NodeId, Token};

    #[test]
    fn a_change_in_one_data_center_leaves_the_state_of_another() {
        let (choice, factor) = (Choice::named("copysets").unwrap(), "dc1:2,dc2:2".parse().unwrap());
        let before = Topology::first(8, 2);
        let mut after = before.clone();
        after.members.push(Member { data_center: "dc2".into(), ..Member::new(NodeId(9)) });
        let first = PlacementState::default();
        let next = first.following(&choice, (&before, &factor), (&after, &factor), None).unwrap();
        assert_eq!(Vec::from_iter(next.0.keys()), ["dc2"]);
        let [old, new] = [(&first, &before), (&next, &after)]
            .map(|(state, members)| state.place(&*choice.build(), members, &factor));
        assert_eq!(old, factor.place(&*choice.build(), &before));
        let moves = Placement::moves(&old, &new);
        assert!(!moves.is_empty() && moves.iter().all(|it| it.to.0 > 4));
    }

    /// All data lies in a millionth of the tokens, on six nodes in two data centres.
    fn rebalanced(factor: &Factor) -> (Choice<Partitioning>, Topology, PlacementState, Usage) {
        let (choice, topology) = (Choice::named("ranges").unwrap(), Topology::first(6, 2));
        let usage = (0..4_096).map(|it| (Token(it << 32), Load::new(1_000, 0))).collect();
        let side = (&topology, factor);
        let state = PlacementState::default().following(&choice, side, side, Some(&usage));
        (choice, topology, state.unwrap(), usage)
    }

    #[test]
    fn a_rebalance_outlasts_each_change_between_a_number_and_data_centers() {
        let mut factor = Factor::Total(3);
        let (choice, topology, mut state, usage) = rebalanced(&factor);
        for next in ["dc1:2", "dc1:2,dc2:2", "3"].map(|it| it.parse::<Factor>().unwrap()) {
            state =
                state.following(&choice, (&topology, &factor), (&topology, &next), None).unwrap();
            factor = next;
            let placement = state.place(&*choice.build(), &topology, &factor);
            let mut held = BTreeMap::<NodeId, u64>::new();
            for (range, owners) in placement.ranges() {
                owners.iter().for_each(|id| *held.entry(*id).or_default() += usage.of(range).bytes);
            }
            let mean = held.values().sum::<u64>() / held.len() as u64;
            assert!(held.values().all(|it| it.abs_diff(mean) < mean / 5), "{factor}: {held:?}");
        }
    }

    #[test]
    fn stretched_ranges_have_their_shares_of_the_data() {
        let factor = Factor::Total(3);
        let (choice, topology, state, usage) = rebalanced(&factor);
        let placement = state.place(&*choice.build(), &topology, &factor);
        let stretched = state.by_data(&*choice.build(), &topology, &factor)(&placement);
        assert_eq!(stretched.ranges().count(), placement.ranges().count());
        for ((real, owners), (range, same)) in placement.ranges().zip(stretched.ranges()) {
            let data = usage.of(real).bytes as f64 / usage.total().bytes as f64;
            let tokens = (range.end.0 - range.start.0) as f64 / u64::MAX as f64;
            assert!(owners == same && (data - tokens).abs() < 1e-4, "{data} {tokens}");
        }
        let unknown = PlacementState::default().by_data(&*choice.build(), &topology, &factor);
        assert_eq!(unknown(&placement), placement);
    }

    /// Remembers a kibibyte for each member.
    struct Hoarder;

    impl Partitioner for Hoarder {
        fn token(&self, _: &[u8]) -> Token {
            Token(0)
        }

        fn place(&self, _: &Topology, _: usize) -> Placement {
            Placement::unowned()
        }

        fn next_state(&self, change: &Transition) -> Vec<u8> {
            vec![7; change.after.members.len() << 10]
        }
    }

    #[test]
    fn too_large_a_state_is_refused_with_the_name_of_its_strategy() {
        const ENTRY: Entry<dyn Partitioner> = Entry {
            name: "hoarder",
            about: "",
            paper: "",
            schema: quorate_schema::of::<()>,
            build: |_| Ok(Box::new(Hoarder)),
        };
        let (choice, n) =
            (Choice::from_entry(&ENTRY, Default::default()).unwrap(), Factor::Total(3));
        let grow = |nodes| {
            let [before, after] = [3, nodes].map(|it| Topology::first(it, 1));
            PlacementState::default().following(&choice, (&before, &n), (&after, &n), None)
        };
        assert_eq!(grow(32).unwrap().of(WHOLE).len(), STATE_BYTES_MAX);
        let said = "the partitioning strategy `hoarder`: its state has 33792 bytes; allowed: at \
                    most 32768";
        assert_eq!(grow(33).unwrap_err(), said);
    }

    #[test]
    fn a_state_reads_back_and_damaged_text_is_refused_or_means_itself() {
        for seed in 0..500 {
            let bytes = (0..1 + seed % 40).map(|at| hash(&[at as u8], seed) as u8).collect();
            let state = PlacementState([("east".to_string(), bytes)].into());
            let mut json = serde_json::to_vec(&state).unwrap();
            assert_eq!(serde_json::from_slice::<PlacementState>(&json).unwrap(), state);
            let at = hash(b"at", seed) as usize % json.len();
            json[at] = 33 + (hash(b"byte", seed) % 90) as u8;
            if let Ok(read) = serde_json::from_slice::<PlacementState>(&json) {
                assert_eq!(serde_json::to_vec(&read).unwrap(), json);
            }
        }
        let large = serde_json::json!({"": BASE64_STANDARD.encode([0; STATE_BYTES_MAX + 1])});
        assert!(serde_json::from_value::<PlacementState>(large).is_err());
    }
}
