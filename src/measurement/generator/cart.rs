//! The workload `shopping_cart`: clients add items to shared carts, and remove them.
//!
//! A client reads a cart. If that is full it removes the oldest item, and otherwise it adds a new
//! one. A store with sets gets that change. Any other store gets the whole cart, after the client
//! has merged its siblings by union, as in Dynamo.
//!
//! In the history an add is a write of its item, a remove is a compare-and-set of its item to
//! nothing, and a read has one sibling for each item.

use super::in_flight::put;
use quorate_api::Operation as Ask;
use quorate_checks::sets::{SetAction, SetOperation};
use quorate_checks::{Action, Operation, Value};
use quorate_experiment::plan::carts::Carts;
use quorate_strategies::conflict::{Answer, SetChange};
use std::collections::BTreeSet;

const FULL_ITEMS: usize = 10;

/// The items of all siblings. None: some value is not a cart.
pub fn items(answer: &Answer) -> Option<Vec<Value>> {
    let carts = answer.values.iter().map(|it| parse(&it.payload.value));
    let all = BTreeSet::from_iter(carts.collect::<Option<Vec<_>>>()?.concat());
    Some(all.into_iter().collect())
}

pub fn parse(cart: &[u8]) -> Option<Vec<Value>> {
    let names: Vec<&str> = serde_json::from_slice(cart).ok()?;
    names.into_iter().map(|name| name.parse().ok().map(Value)).collect()
}

/// The write that follows a read of these items, and its row in the history.
pub fn change(carts: Carts, mut items: Vec<Value>, new: Value) -> (Ask, Action) {
    let name = |item: Value| item.0.to_string();
    let (change, action) = if items.len() >= FULL_ITEMS && carts != Carts::GrowOnlySets {
        let expected = items.remove(0);
        (
            SetChange::remove([name(expected)]),
            Action::CompareAndSet { expected, new: Value::NOTHING },
        )
    } else {
        items.push(new);
        (SetChange::add([name(new)]), Action::Write(new))
    };
    if carts != Carts::Values {
        return (Ask::Set(change), action);
    }
    let cart = serde_json::Value::from_iter(items.into_iter().map(name));
    (put(cart.to_string().into(), None, false), action)
}

/// The rows of a history of carts, as operations on sets.
pub fn set_operations(rows: &[Operation]) -> Vec<SetOperation> {
    let item = |row: &Operation| match row.action {
        Action::Read(item) | Action::Sibling(item) if item != Value::NOTHING => Some(item),
        _ => None,
    };
    let operation = |rows: &[Operation]| {
        let Operation { client, key, invoked_us, ended_us, outcome, .. } = rows[0];
        let action = match rows[0].action {
            Action::Write(item) => SetAction::Add(item),
            Action::CompareAndSet { expected, .. } => SetAction::Remove(expected),
            _ => SetAction::Read(rows.iter().filter_map(item).collect()),
        };
        SetOperation { client, key, action, invoked_us, ended_us, outcome }
    };
    rows.chunk_by(|_, next| matches!(next.action, Action::Sibling(_))).map(operation).collect()
}
