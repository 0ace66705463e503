//! Tests a property on random inputs, and shrinks an input on which it fails.
//!
//! A law that fails unwinds with a [`Failure`]. That bypasses the panic hook, so nothing is printed
//! for each of the many inputs that shrinking tries.

use crate::report::Failure;
use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::{Config, RngSeed, TestRunner};
use quorate_strategies::guard::{Breach, Scope};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// The most smaller inputs that are tried.
const SHRINK_STEPS: usize = 2_000;

/// Fails the running law unless the condition holds. The rest is a format string.
macro_rules! ensure {
    ($condition:expr, $($what:tt)+) => {
        let holds: bool = $condition;
        if !holds {
            $crate::property::fail($crate::report::Failure::new(format!($($what)+)));
        }
    };
}
pub(crate) use ensure;

pub(crate) fn fail(failure: Failure) -> ! {
    resume_unwind(Box::new(failure))
}

pub(crate) fn of_breach(breach: &Breach) -> Failure {
    let deed = Breach { count: 1, ..breach.clone() }.deed();
    let traceback = breach.traceback.to_string();
    Failure { is_breach: true, traceback, ..Failure::new(format!("it {deed}")) }
}

/// Runs `work`, and returns why it has failed. A breach counts even if the guard has made up for
/// it.
pub(crate) fn attempt<T>(work: impl FnOnce() -> T) -> Result<T, Failure> {
    let result = catch_unwind(AssertUnwindSafe(work));
    if let Some(breach) = Scope::current().take_breaches().first() {
        return Err(of_breach(breach));
    }
    result.map_err(|payload| match payload.downcast::<Failure>() {
        Ok(failure) => *failure,
        Err(other) => resume_unwind(other),
    })
}

fn runner() -> TestRunner {
    let mut config = Config { failure_persistence: None, ..Config::default() };
    if config.rng_seed == RngSeed::Random {
        config.rng_seed = RngSeed::Fixed(1);
    }
    TestRunner::new(config)
}

fn draw<S: Strategy>(inputs: &S, runner: &mut TestRunner) -> S::Tree {
    inputs.new_tree(runner).expect("no inputs are filtered")
}

/// So many random inputs, the same ones each time.
pub(crate) fn samples<S: Strategy>(count: u32, inputs: S) -> Vec<S::Value> {
    let mut runner = runner();
    (0..count).map(|_| draw(&inputs, &mut runner).current()).collect()
}

/// Tests `law` on random inputs. `describe` puts an input into lines, for a failure that brings no
/// example of its own.
pub(crate) fn for_all<S: Strategy>(
    cases: u32,
    inputs: S,
    describe: impl Fn(&S::Value) -> Vec<String>,
    law: impl Fn(S::Value),
) {
    let mut runner = runner();
    for _ in 0..cases {
        let mut tree = draw(&inputs, &mut runner);
        let Err(failure) = attempt(|| law(tree.current())) else { continue };
        let (input, failure) = shrink(&mut tree, failure, &law);
        fail(if failure.example.is_empty() { failure.with(describe(&input)) } else { failure });
    }
}

fn shrink<T: ValueTree>(
    tree: &mut T,
    failure: Failure,
    law: impl Fn(T::Value),
) -> (T::Value, Failure) {
    let mut smallest = (tree.current(), failure);
    let mut has_more = tree.simplify();
    for _ in 0..SHRINK_STEPS {
        if !has_more {
            break;
        }
        has_more = match attempt(|| law(tree.current())) {
            Ok(()) => tree.complicate(),
            Err(failure) => {
                smallest = (tree.current(), failure);
                tree.simplify()
            }
        };
    }
    smallest
}

/// Bytes as a short text in quotes.
pub(crate) fn quoted(bytes: &[u8]) -> String {
    format!("\"{}\"", bytes.escape_ascii())
}
