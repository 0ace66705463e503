//! What every handoff strategy must do.

use quorate_strategies::Choice;
use quorate_strategies::handoff::Handoff;

/// Checks the laws of a handoff strategy, and panics at the first violation.
pub fn handoff(choice: &Choice<Handoff>) {
    the_longer_an_owner_is_down_the_less_is_kept(choice);
}

fn the_longer_an_owner_is_down_the_less_is_kept(choice: &Choice<Handoff>) {
    let (name, strategy) = (choice.name(), choice.build());
    let kept = [0, 1_000, 3_600_000, u64::MAX].map(|down_for_ms| strategy.kept(down_for_ms));
    assert!(kept.is_sorted_by(|a, b| a >= b), "{name}: {kept:?}");
}
