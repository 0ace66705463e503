//! What a resolver must do for a law to test anything. A set has a model in place of most laws.

use super::world::{World, any_history, takes_puts, write};
use super::{CASES, EXPIRY_MS, expiring_put};
use crate::property::samples;
use quorate_strategies::Choice;
use quorate_strategies::conflict::{Change, Conflict, Stamp};

pub fn is_set(choice: &Choice<Conflict>) -> bool {
    choice.build().is_set()
}

pub fn is_no_set(choice: &Choice<Conflict>) -> bool {
    !is_set(choice)
}

pub fn takes_values(choice: &Choice<Conflict>) -> bool {
    takes_puts(&*choice.build())
}

pub fn is_register(choice: &Choice<Conflict>) -> bool {
    is_no_set(choice) && takes_values(choice)
}

pub fn counts(choice: &Choice<Conflict>) -> bool {
    is_no_set(choice) && !takes_values(choice)
}

pub fn takes_expiry(choice: &Choice<Conflict>) -> bool {
    choice.build().apply(None, &expiring_put(b"1"), None, Stamp::new(1, 1)).is_ok()
}

pub fn strips(choice: &Choice<Conflict>) -> bool {
    let resolver = &*choice.build();
    let strips_in = |history| {
        let mut world = World::live(resolver, history);
        world.stamps[0].time += 1;
        let whole = world.apply(0, &expiring_put(b"brief"), None);
        whole.is_some_and(|it| resolver.stripped(&it, EXPIRY_MS).is_some())
    };
    !resolver.is_set() && samples(CASES, any_history()).iter().any(strips_in)
}

pub fn deletes(choice: &Choice<Conflict>) -> bool {
    let resolver = &*choice.build();
    let written = resolver.apply(None, &write(resolver, 1), None, Stamp::new(1, 1));
    !resolver.is_set()
        && written.is_ok_and(|it| {
            let seen = resolver.answer(&it.record, 0).context;
            resolver.apply(Some(&it.record), &Change::Delete, Some(&seen), Stamp::new(1, 2)).is_ok()
        })
}

pub fn replaces_values(choice: &Choice<Conflict>) -> bool {
    is_register(choice) || deletes(choice)
}
