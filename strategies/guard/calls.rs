//! The guarded calls that are running. Each thread notes its own in a slot, without a lock.

use super::scope::{Scope, lock};
use super::{Breach, BreachKind, Method, Suspect};
use std::cell::Cell;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::sync::{Arc, Mutex, Weak};

#[derive(Default)]
struct Slot {
    /// The number of the running call, its strategy and its method. 0 between calls.
    call: AtomicU64,
    /// None: that of the process.
    scope: Mutex<Option<Scope>>,
}

static SLOTS: Mutex<Vec<Weak<Slot>>> = Mutex::new(Vec::new());

thread_local! {
    static SLOT: Arc<Slot> = {
        let (slot, mut all) = (Arc::default(), lock(&SLOTS));
        all.retain(|it| it.strong_count() > 0);
        all.push(Arc::downgrade(&slot));
        slot
    };
    static CALLS: Cell<u64> = const { Cell::new(0) };
}

pub(super) fn note_scope(scope: Option<Scope>) {
    SLOT.with(|slot| *lock(&slot.scope) = scope);
}

/// Returns the call within which this one runs.
#[inline]
pub(super) fn begin(suspect: Suspect, method: Method) -> u64 {
    let number = CALLS.get() + 1;
    CALLS.set(number);
    let call = number << 24 | u64::from(suspect.0) << 8 | u64::from(method.0);
    SLOT.with(|slot| {
        let outer = slot.call.load(Relaxed);
        slot.call.store(call, Relaxed);
        outer
    })
}

#[inline]
pub(super) fn end(outer: u64) {
    SLOT.with(|slot| slot.call.store(outer, Relaxed));
}

pub(super) fn is_in_call() -> bool {
    SLOT.try_with(|slot| slot.call.load(Relaxed) != 0).unwrap_or(false)
}

/// One call of a strategy, on some thread.
#[derive(Clone)]
pub struct Call {
    slot: Arc<Slot>,
    call: u64,
}

impl PartialEq for Call {
    fn eq(&self, other: &Call) -> bool {
        Arc::ptr_eq(&self.slot, &other.slot) && self.call == other.call
    }
}

impl Call {
    pub fn is_running(&self) -> bool {
        self.slot.call.load(Relaxed) == self.call
    }

    /// The breach of not having returned within so many seconds.
    pub fn hang(&self, limit_s: u64) -> Breach {
        let (suspect, method) = (Suspect((self.call >> 8) as u16), Method(self.call as u8));
        suspect.breach(method, BreachKind::Hang, format!("within {limit_s} s"))
    }

    /// Counts that breach in the scope of the call's thread.
    pub fn report_hang(&self, limit_s: u64) {
        let scope = lock(&self.slot.scope).clone();
        scope.as_ref().unwrap_or(Scope::of_process()).add_breach(&self.hang(limit_s));
    }
}

/// The innermost call of each thread that is in one.
pub fn running_calls() -> Vec<Call> {
    let slots = Vec::from_iter(lock(&SLOTS).iter().filter_map(Weak::upgrade));
    let calls = slots.into_iter().map(|slot| Call { call: slot.call.load(Relaxed), slot });
    calls.filter(|it| it.call != 0).collect()
}
