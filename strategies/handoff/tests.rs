//! What the built-in handoff strategies keep.

use super::{Handoff, Kept};
use crate::Choice;

#[test]
fn a_coordinator_keeps_keys_and_a_neighbour_keeps_records() {
    let kept = |name| Choice::<Handoff>::named(name).expect("it is there").build().kept(0);
    let found = ["coordinator", "neighbour", "none"].map(kept);
    assert_eq!(found, [Kept::Key, Kept::Record, Kept::Nothing]);
}
