//! Notices calls of strategies that do not return.
//!
//! The guard in `quorate-strategies` notes each running call, but has no thread and no clock. Here
//! one thread looks at those calls ten times a second. It counts its own looks and reads no clock,
//! so a process that was stopped for a while is not taken to hang.
//!
//! ```text
//!   a guarded call ─► its thread's slot ◄─ look ─ the watchdog ─► a breach, in the call's scope
//! ```
//!
//! [`apart`] runs work on a thread of its own, so that its caller can go on after a hang.
//!
//! # Caveats
//!
//! Nothing is noticed before [`start`] or [`apart`]. The command line, a node and the Python
//! package start the thread if they have strategies of other crates.

use quorate_strategies::guard::{Breach, Call, Scope, caught, running_calls};
use std::ops::RangeBounds;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::sync::{LazyLock, Mutex, MutexGuard, Once, PoisonError};
use std::thread::Builder;
use std::time::Duration;

/// Sets another time limit for one call, in seconds.
pub const TIMEOUT_VARIABLE: &str = "QUORATE_STRATEGY_TIMEOUT_S";
const USUAL_TIMEOUT: Duration = Duration::from_secs(10);
const LOOK: Duration = Duration::from_millis(100);
/// That of a main thread.
const STACK_BYTES: usize = 8 << 20;

/// How long a call may take.
///
/// # Errors
/// If the variable is invalid. The usual limit then applies.
pub fn timeout() -> Result<Duration, String> {
    let Some(text) = std::env::var_os(TIMEOUT_VARIABLE).filter(|it| !it.is_empty()) else {
        return Ok(USUAL_TIMEOUT);
    };
    let text = text.to_string_lossy();
    let seconds = text.trim().parse().ok().filter(|it| (1..=86_400).contains(it));
    let refused = || format!("{TIMEOUT_VARIABLE}: found `{text}`; allowed: 1 to 86400");
    seconds.map(Duration::from_secs).ok_or_else(refused)
}

static LIMIT: LazyLock<Duration> = LazyLock::new(|| timeout().unwrap_or(USUAL_TIMEOUT));

/// The calls of the last look, and for how long each had been seen.
static SEEN: Mutex<Vec<(Call, Duration)>> = Mutex::new(Vec::new());

fn seen() -> MutexGuard<'static, Vec<(Call, Duration)>> {
    SEEN.lock().unwrap_or_else(PoisonError::into_inner)
}

fn look() {
    let mut seen = seen();
    let aged = |call: Call| {
        let age = seen.iter().find(|it| it.0 == call).map_or(Duration::ZERO, |it| it.1 + LOOK);
        (call, age)
    };
    let calls = Vec::from_iter(running_calls().into_iter().map(aged));
    seen.clone_from(&calls);
    // The listener of a breach may ask which calls wait.
    drop(seen);
    calls.iter().filter(|it| it.1 == *LIMIT).for_each(|it| it.0.report_hang(LIMIT.as_secs()));
}

/// Starts the thread, unless it runs.
pub fn start() {
    static STARTED: Once = Once::new();
    let watch = || loop {
        std::thread::sleep(LOOK);
        look();
    };
    // Without this thread, only a call that hangs goes unnoticed.
    STARTED.call_once(|| drop(Builder::new().name("strategy-watch".into()).spawn(watch)));
}

fn running_for(ages: impl RangeBounds<Duration>) -> Option<Call> {
    seen().iter().find(|it| ages.contains(&it.1) && it.0.is_running()).map(|it| it.0.clone())
}

/// A call in this process that has passed the limit, and still runs.
pub fn hanging() -> Option<Breach> {
    running_for(*LIMIT..).map(|it| it.hang(LIMIT.as_secs()))
}

/// Whether some call takes long, but has not passed the limit yet.
pub fn is_waiting() -> bool {
    running_for(LOOK..*LIMIT).is_some()
}

/// What became of work that ran [`apart`].
pub struct Apart<T> {
    /// None if a breach has ended it, or a call hangs.
    pub result: Option<T>,
    pub scope: Scope,
}

/// Runs `work` in a new scope and on a new thread, and waits for it. A thread cannot be stopped, so
/// one that hangs is left behind, and uses a core until the process ends.
///
/// # Panics
/// If `work` panics outside a guarded call, or if no thread can be started.
pub fn apart<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Apart<T> {
    start();
    let (scope, (done, results)) = (Scope::attended(), channel());
    let own = scope.clone();
    let run = move || drop(done.send(own.enter(|| caught(work)).ok()));
    let thread = Builder::new().stack_size(STACK_BYTES).spawn(run).expect("a thread can start");
    loop {
        match results.recv_timeout(LOOK) {
            Ok(result) => return Apart { result, scope },
            Err(RecvTimeoutError::Timeout) if scope.has_hang() => {
                return Apart { result: None, scope };
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) => {
                std::panic::resume_unwind(thread.join().expect_err("it has sent no result"));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[should_panic(expected = "not of a strategy")]
    fn another_panic_is_not_blamed_on_a_strategy() {
        apart(|| panic!("not of a strategy"));
    }
}
