//! Shows the simulator's checker which records a guarded resolver has issued and answered.
//!
//! A reply has only a token, whose bytes mean nothing outside its resolver. With the records, the
//! checker can compare states through [`crate::conflict::Resolver::merge`].

use crate::conflict::{Answer, Change, Issued, Record};
use crate::guard::scope::lock;
use std::cell::RefCell;
use std::sync::{Arc, Mutex, Weak};

/// A call of a resolver, with its result.
#[derive(Clone, Debug)]
pub enum Tapped {
    Applied(Change, Issued),
    Answered(Record, Answer),
}

/// Collects calls until it is dropped.
#[derive(Debug, Default)]
pub struct Tap(Arc<Mutex<Vec<Tapped>>>);

thread_local! {
    static OPEN: RefCell<Weak<Mutex<Vec<Tapped>>>> = const { RefCell::new(Weak::new()) };
}

impl Tap {
    /// From now on it gets the calls on this thread, in place of any other tap.
    pub fn open(&self) {
        OPEN.set(Arc::downgrade(&self.0));
    }

    /// The calls since the last time.
    pub fn take(&self) -> Vec<Tapped> {
        std::mem::take(&mut lock(&self.0))
    }
}

#[inline]
pub(super) fn note(call: impl FnOnce() -> Tapped) {
    if let Some(calls) = OPEN.with_borrow(Weak::upgrade) {
        lock(&calls).push(call());
    }
}
