//! A retry budget, as a token bucket: each operation earns a part of a retry.
//!
//! Unlike in Finagle's `RetryBudget`, savings do not expire, and time alone earns nothing.

use super::{Failed, Retrier};
use crate::{Entry, read};
use quorate_schema::of;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(super) const ENTRY: Entry<dyn Retrier> = Entry {
    name: "budget",
    about: "retries up to a share of all operations; bounds the added load, and so hides only \
            rare failures",
    paper: "Google's \"Site Reliability Engineering\", \"Handling Overload\": three attempts, and \
            10 % of retries, here as a token bucket",
    schema: of::<Settings>,
    build: |settings| {
        let settings: Settings = read(settings)?;
        Ok(Box::new(Budget { tokens: settings.burst.into(), settings }))
    },
};

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
struct Settings {
    /// Attempts per operation, including the first.
    #[schemars(range(min = 1, max = 1_000))]
    attempts: u32,
    /// Retries that each operation earns.
    #[schemars(range(min = 0.001, max = 10))]
    share: f64,
    /// Retries that can be saved up. The budget starts full.
    #[schemars(range(min = 1, max = 1_000_000))]
    burst: u32,
    /// Each pause is drawn from 0 up to this.
    #[schemars(range(max = 60_000))]
    pause_ms: u64,
}

impl Default for Settings {
    fn default() -> Self {
        Settings { attempts: 3, share: 0.1, burst: 100, pause_ms: 50 }
    }
}

struct Budget {
    settings: Settings,
    tokens: f64,
}

impl Retrier for Budget {
    fn most_attempts(&self) -> u32 {
        self.settings.attempts
    }

    fn began(&mut self, _: u64) {
        self.tokens = (self.tokens + self.settings.share).min(self.settings.burst.into());
    }

    fn failed(&mut self, attempt: Failed) -> Option<u64> {
        (attempt.attempts < self.settings.attempts && self.tokens >= 1.0).then(|| {
            self.tokens -= 1.0;
            attempt.jitter_us(self.settings.pause_ms * 1_000)
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::retry::Cause;

    #[test]
    fn an_outage_gets_the_savings_and_then_the_share() {
        let settings = Settings { share: 0.125, ..Settings::default() };
        let (mut budget, mut retries) = (Budget { settings, tokens: 100.0 }, 0);
        // Healthy operations save no more than `burst`.
        (0..10_000).for_each(|_| budget.began(0));
        for _ in 0..=8_000 {
            budget.began(0);
            let mut attempts = (1..).map(|it| Failed::new(0, it, 0, Cause::Overloaded, 0));
            retries += attempts.by_ref().map_while(|it| budget.failed(it)).count();
        }
        assert_eq!(retries, 100 + 1_000);
    }
}
