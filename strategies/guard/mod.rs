//! Watches the calls of strategies from other crates.
//!
//! [`crate::Choice::build`] wraps such a strategy in a guard. There are three kinds of
//! [`Breach`]: a result that the trait does not allow, a panic, and a call that does not return.
//! The last takes a clock and a thread, so the shell looks for it among the [`running_calls`].
//!
//! Each is counted in the current [`Scope`]. Where a safe result can stand in, the caller gets that
//! one. Otherwise the call unwinds with the breach as its payload, and [`caught`] can stop it.
//!
//! Built-in strategies are guarded only while their laws run.

macro_rules! method {
    ($name:ident) => {
        const { Method::named(stringify!($name)) }
    };
}

mod calls;
mod families;
mod monitor;
pub(crate) mod scope;
mod tap;
#[cfg(test)]
mod tests;

pub use calls::{Call, running_calls};
pub(crate) use families::wrap;
pub use scope::{Scope, on_breach};
pub use tap::{Tap, Tapped};

use scope::lock;
use serde::{Deserialize, Serialize};
use std::any::Any;
use std::cell::Cell;
use std::fmt;
use std::panic::{self, AssertUnwindSafe, catch_unwind};
use std::sync::{Mutex, Once};

/// A call in which a strategy has not done what its trait requires.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Breach {
    pub family: String,
    pub strategy: String,
    pub method: Box<str>,
    pub kind: BreachKind,
    /// Of the first such call.
    pub what: Box<str>,
    pub count: u64,
    /// Only of an exception in a Python strategy.
    #[serde(default, skip_serializing_if = "str::is_empty")]
    pub traceback: Box<str>,
}

/// An exception in a Python strategy. A guard takes it for a panic.
pub struct Raised {
    /// Its type, its message and its place.
    pub what: String,
    pub traceback: String,
}

impl Raised {
    pub fn unwind(self) -> ! {
        panic::resume_unwind(Box::new(self))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BreachKind {
    Contract,
    Panic,
    Hang,
}

impl BreachKind {
    pub fn name(self) -> &'static str {
        match self {
            BreachKind::Contract => "contract",
            BreachKind::Panic => "panic",
            BreachKind::Hang => "hang",
        }
    }
}

impl Breach {
    pub fn is_like(&self, other: &Breach) -> bool {
        (&self.family, &self.strategy, &self.method, self.kind)
            == (&other.family, &other.strategy, &other.method, other.kind)
    }

    /// What happened, without the name of the strategy.
    pub fn deed(&self) -> String {
        let Breach { method, what, count, .. } = self;
        let times = if *count > 1 { format!(" ({count} times)") } else { String::new() };
        match self.kind {
            BreachKind::Contract => format!("broke the contract of `{method}`{times}: {what}"),
            BreachKind::Panic if !self.traceback.is_empty() => {
                format!("raised an exception in `{method}`{times}: {what}")
            }
            BreachKind::Panic => format!("panicked in `{method}`{times}: {what}"),
            BreachKind::Hang => format!("did not return from `{method}` {what}"),
        }
    }

    pub(crate) fn unwind(self) -> ! {
        panic::resume_unwind(Box::new(self))
    }
}

impl fmt::Display for Breach {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the {} strategy `{}` {}", self.family, self.strategy, self.deed())?;
        self.traceback.lines().try_for_each(|line| write!(f, "\n{line}"))
    }
}

impl std::error::Error for Breach {}

/// Runs `work`, and returns the breach that has ended it. Other panics go on.
pub fn caught<T>(work: impl FnOnce() -> T) -> Result<T, Breach> {
    catch_unwind(AssertUnwindSafe(work)).map_err(|payload| match payload.downcast::<Breach>() {
        Ok(breach) => *breach,
        Err(other) => panic::resume_unwind(other),
    })
}

/// The methods of all traits. A running call is noted as two small numbers, which needs no lock.
#[rustfmt::skip]
const METHODS: &[&str] = &[
    "monitor", "peers_changed", "received", "wake_us", "woken", "plan", "needs_feedback",
    "build", "metrics", "token", "place", "is_ordered", "tokens_of_prefix", "apply", "merge",
    "answer", "latest", "needs_record", "newer_version", "attempted", "join", "origin",
    "place_with", "next_state", "rebalances", "measured",
    "wants_pruning", "pruned", "keeps_concurrent", "is_counter", "is_set", "merge_values", "pick",
    "table_bytes", "refused", "heard", "verdict", "kept", "summary", "refined", "interval_ms",
    "change", "compare", "export", "import", "wanted_steps", "choose", "observes", "asked",
    "ended", "told", "most_attempts", "failed", "began", "succeeded", "stripped", "whole_token",
];

#[derive(Clone, Copy)]
pub(crate) struct Method(u8);

impl Method {
    pub(crate) const fn named(name: &str) -> Method {
        let mut place = 0;
        while !METHODS[place].eq_ignore_ascii_case(name) {
            place += 1;
        }
        Method(place as u8)
    }
}

/// The family and the name of each strategy that has been guarded.
static SUSPECTS: Mutex<Vec<(&str, &str)>> = Mutex::new(Vec::new());

/// A guarded strategy, by its place in [`SUSPECTS`].
#[derive(Clone, Copy)]
pub(crate) struct Suspect(u16);

thread_local! {
    static PANIC_PLACE: Cell<Option<String>> = const { Cell::new(None) };
}

impl Suspect {
    pub(crate) fn new(family: &'static str, name: &'static str) -> Suspect {
        static SET_UP: Once = Once::new();
        SET_UP.call_once(quiet_panics);
        let mut all = lock(&SUSPECTS);
        let place = all.iter().position(|it| *it == (family, name)).unwrap_or_else(|| {
            all.push((family, name));
            all.len() - 1
        });
        Suspect(place as u16)
    }

    fn breach(self, method: Method, kind: BreachKind, what: String) -> Breach {
        let (family, strategy) = lock(&SUSPECTS)[usize::from(self.0)];
        let (family, strategy) = (family.to_string(), strategy.to_string());
        let (method, what) = (METHODS[usize::from(method.0)].into(), what.into());
        Breach { family, strategy, method, kind, what, count: 1, traceback: Box::default() }
    }

    /// Counts a breach in the current scope.
    fn accuse(self, method: Method, kind: BreachKind, what: String) -> Breach {
        let breach = self.breach(method, kind, what);
        Scope::current().add_breach(&breach);
        breach
    }

    #[inline]
    pub(crate) fn try_call<T>(self, method: Method, call: impl FnOnce() -> T) -> Result<T, Breach> {
        let outer = calls::begin(self, method);
        let result = catch_unwind(AssertUnwindSafe(call));
        calls::end(outer);
        result.map_err(|payload| self.accuse_of_panic(method, &*payload))
    }

    fn accuse_of_panic(self, method: Method, payload: &(dyn Any + Send)) -> Breach {
        let mut breach = self.breach(method, BreachKind::Panic, panic_text(payload));
        breach.traceback = payload.downcast_ref::<Raised>().map_or("", |it| &it.traceback).into();
        Scope::current().add_breach(&breach);
        breach
    }

    #[inline]
    pub(crate) fn call<T>(self, method: Method, call: impl FnOnce() -> T) -> T {
        self.try_call(method, call).unwrap_or_else(|breach| breach.unwind())
    }
}

fn panic_text(payload: &(dyn Any + Send)) -> String {
    let text = (payload.downcast_ref::<String>().cloned())
        .or_else(|| payload.downcast_ref::<&str>().map(ToString::to_string))
        .or_else(|| payload.downcast_ref::<Breach>().map(ToString::to_string))
        .or_else(|| payload.downcast_ref::<Raised>().map(|it| it.what.clone()))
        .unwrap_or_else(|| "no message".to_string());
    let text = Vec::from_iter(text.split_whitespace()).join(" ");
    let short = String::from_iter(text.chars().take(300));
    let place = PANIC_PLACE.take().map(|it| format!(", at {it}")).unwrap_or_default();
    format!("{short}{}{place}", if short.len() < text.len() { "…" } else { "" })
}

/// A breach reports the panic of a guarded call once. The usual hook would print each one.
fn quiet_panics() {
    let print = panic::take_hook();
    let wants_backtrace = std::env::var_os("RUST_BACKTRACE").is_some_and(|it| it != "0");
    panic::set_hook(Box::new(move |info| {
        let is_guarded = calls::is_in_call();
        if is_guarded {
            PANIC_PLACE.set(info.location().map(|it| format!("{}:{}", it.file(), it.line())));
        }
        if !is_guarded || wants_backtrace {
            print(info);
        }
    }));
}
