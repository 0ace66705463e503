//! A guard names the strategy and the method of each breach, and lets through only what is safe.
#![allow(clippy::unwrap_used)]

use super::*;
use crate::compaction::{Compaction, Job, Picker, View};
use crate::partitioning::{Partitioner, Partitioning, Placement};
use crate::registry::guarded;
use crate::selection::{Candidate, Occasion, Selection, Selector};
use crate::{Choice, Entry, Family, NodeId, Settings, Token, Topology};

fn built<F: Family>(entry: &'static Entry<F::Strategy>) -> Box<F::Strategy> {
    guarded(&Choice::<F>::from_entry(entry, Settings::new()).unwrap()).build()
}

macro_rules! entry {
    ($strategy:expr) => {
        &Entry {
            name: "planted",
            about: "",
            paper: "",
            schema: quorate_schema::of::<()>,
            build: |_| Ok(Box::new($strategy)),
        }
    };
}

struct Fixed(&'static [NodeId]);

impl Partitioner for Fixed {
    fn token(&self, _: &[u8]) -> Token {
        Token(0)
    }

    fn place(&self, _: &Topology, _: usize) -> Placement {
        Placement::new(self.0.len(), [(u64::MAX, self.0)])
    }
}

#[test]
fn a_placement_with_other_owners_than_promised_never_gets_out() {
    let partitioner = built::<Partitioning>(entry!(Fixed(&[NodeId(1), NodeId(3)])));
    let place = |nodes, replicas| {
        Scope::new().enter(|| caught(|| partitioner.place(&Topology::first(nodes, 1), replicas)))
    };
    assert_eq!(place(3, 2).unwrap().width(), 2);
    assert_eq!(
        place(3, 3).unwrap_err().to_string(),
        "the partitioning strategy `planted` broke the contract of `place`: a range has 2 owners \
         with N = 3 and 3 nodes; wanted: 3"
    );
    assert_eq!(&*place(2, 2).unwrap_err().what, "n3 owns a range, but is no member");
}

#[test]
fn a_wild_index_is_counted_and_replaced() {
    struct Wild;
    impl Selector for Wild {
        fn choose(&mut self, _: Occasion, _: &[Candidate]) -> usize {
            7
        }
    }
    let (mut selector, scope) = (built::<Selection>(entry!(Wild)), Scope::new());
    let candidates = [1, 2].map(|id| Candidate::new(NodeId(id)));
    for _ in 0..3 {
        assert_eq!(scope.enter(|| selector.choose(Occasion::new(0, 3, 0), &candidates)), 1);
    }
    let deeds = Vec::from_iter(scope.breaches().iter().map(Breach::deed));
    assert_eq!(
        deeds,
        ["broke the contract of `choose` (3 times): it returned index 7 of 2 candidates"]
    );
}

#[test]
fn the_panic_of_a_picker_is_no_job_and_names_its_line() {
    struct Careless;
    impl Picker for Careless {
        fn pick(&self, view: &View<'_>) -> Option<Job> {
            panic!("{} tables", view.tables.len())
        }
    }
    let (picker, scope) = (built::<Compaction>(entry!(Careless)), Scope::new());
    assert_eq!(scope.enter(|| picker.pick(&View { tables: &[], now_s: 0, quiet: true })), None);
    let deed = scope.breaches()[0].deed();
    assert!(
        deed.starts_with("panicked in `pick`: 0 tables, at strategies/guard/tests.rs:"),
        "{deed}"
    );
}
