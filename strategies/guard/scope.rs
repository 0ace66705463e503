//! Collects the metrics and the breaches of strategies.
//!
//! A node uses the scope of its process. Simulations and laws run side by side in one process, so
//! each enters a scope of its own on its thread.

use crate::guard::{Breach, BreachKind};
use crate::metric::{Metric, Tally};
use std::cell::RefCell;
use std::io::Write;
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, PoisonError};

/// Copies share their contents.
#[derive(Clone, Default)]
pub struct Scope(Arc<Contents>);

#[derive(Default)]
struct Contents {
    /// What runs in it, such as `seed 7`. May be empty.
    title: String,
    /// Whether its owner notices a call that does not return.
    is_attended: bool,
    tallies: Mutex<Vec<(Metric, Tally)>>,
    /// The first one of each strategy, method and kind, with their count.
    breaches: Mutex<Vec<Breach>>,
}

static OF_PROCESS: LazyLock<Scope> = LazyLock::new(Scope::default);

type Listener = Arc<dyn Fn(&Scope, &Breach) + Send + Sync>;
static LISTENER: Mutex<Option<Listener>> = Mutex::new(None);

thread_local! {
    static ENTERED: RefCell<Option<Scope>> = const { RefCell::new(None) };
}

pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

pub(crate) fn with_current<T>(work: impl FnOnce(&Scope) -> T) -> T {
    ENTERED.with_borrow(|entered| work(entered.as_ref().unwrap_or(&OF_PROCESS)))
}

/// Sets what the process does about each new breach in a scope that nobody attends. Without a
/// listener, it is printed to standard error.
pub fn on_breach(listener: impl Fn(&Scope, &Breach) + Send + Sync + 'static) {
    *lock(&LISTENER) = Some(Arc::new(listener));
}

impl Scope {
    pub fn new() -> Scope {
        Scope::default()
    }

    pub fn titled(title: String) -> Scope {
        Scope(Arc::new(Contents { title, ..Contents::default() }))
    }

    /// One whose owner looks for breaches itself, so that no listener is told.
    pub fn attended() -> Scope {
        Scope(Arc::new(Contents { is_attended: true, ..Contents::default() }))
    }

    /// The one that this thread has entered, or else that of the process.
    pub fn current() -> Scope {
        with_current(Scope::clone)
    }

    /// False in a node and in a load generator, which use the scope of their process.
    pub fn is_entered() -> bool {
        ENTERED.with_borrow(Option::is_some)
    }

    pub fn of_process() -> &'static Scope {
        &OF_PROCESS
    }

    pub fn title(&self) -> &str {
        &self.0.title
    }

    /// Makes it the scope of this thread during `work`.
    pub fn enter<T>(&self, work: impl FnOnce() -> T) -> T {
        struct Restore(Option<Scope>);
        impl Drop for Restore {
            fn drop(&mut self) {
                super::calls::note_scope(self.0.clone());
                ENTERED.set(self.0.take());
            }
        }
        super::calls::note_scope(Some(self.clone()));
        let _restore = Restore(ENTERED.replace(Some(self.clone())));
        work()
    }

    /// Makes metrics known before they have a value.
    pub fn declare(&self, metrics: &[Metric]) {
        let mut tallies = lock(&self.0.tallies);
        for metric in metrics {
            tally_of(&mut tallies, metric);
        }
    }

    pub(crate) fn record(&self, metric: &Metric, value: f64) {
        let mut tallies = lock(&self.0.tallies);
        let tally = tally_of(&mut tallies, metric);
        *tally = Tally { sum: tally.sum + value, samples: tally.samples + 1, latest: value };
    }

    pub fn tallies(&self) -> Vec<(Metric, Tally)> {
        lock(&self.0.tallies).clone()
    }

    pub fn take_tallies(&self) -> Vec<(Metric, Tally)> {
        std::mem::take(&mut lock(&self.0.tallies))
    }

    pub(crate) fn add_breach(&self, breach: &Breach) {
        let mut breaches = lock(&self.0.breaches);
        if let Some(first) = breaches.iter_mut().find(|it| it.is_like(breach)) {
            first.count += 1;
            return;
        }
        breaches.push(breach.clone());
        drop(breaches);
        let listener = lock(&LISTENER).clone();
        match listener {
            _ if self.0.is_attended => {}
            Some(listener) => listener(self, breach),
            None => drop(writeln!(std::io::stderr(), "{breach}")),
        }
    }

    pub fn breaches(&self) -> Vec<Breach> {
        lock(&self.0.breaches).clone()
    }

    pub fn take_breaches(&self) -> Vec<Breach> {
        std::mem::take(&mut lock(&self.0.breaches))
    }

    pub fn has_hang(&self) -> bool {
        lock(&self.0.breaches).iter().any(|it| it.kind == BreachKind::Hang)
    }
}

fn tally_of<'a>(all: &'a mut Vec<(Metric, Tally)>, metric: &Metric) -> &'a mut Tally {
    let place = all.iter().position(|it| it.0.name == metric.name).unwrap_or_else(|| {
        all.push((*metric, Tally::default()));
        all.len() - 1
    });
    &mut all[place].1
}
