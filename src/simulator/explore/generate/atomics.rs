//! Weaves bursts of atomic operations on one more linearizable key into a scenario.

use super::Generator;
use crate::WALL_START_US;
use crate::scenario::atomic::CONDITIONS;
use crate::scenario::{ClientRequest, Statement};
use bytes::Bytes;
use quorate_api::Operation;
use quorate_api::atomic::{Atomic, Condition, Expiry, Update};

impl Generator {
    pub fn add_atomics(&mut self, key: &str) {
        if !self.chance(75) {
            return;
        }
        let kinds: [fn(&mut Self) -> Operation; 3] =
            [Self::addition, |it| it.lease().into(), |it| it.any_atomic().into()];
        let (draw, burst) = (self.pick(&kinds), self.pick(&[1, 2, 4]));
        for statement in std::mem::take(&mut self.body) {
            let is_request = super::is_plain_request(&statement);
            self.body.push(statement);
            if !is_request || !self.chance(60) {
                continue;
            }
            // Requests to one node share a round.
            let node = self.node();
            for _ in 0..self.range(1..=burst) {
                let operation = if self.chance(20) { Operation::Get } else { draw(self) };
                let mut request = ClientRequest::new(node, key.to_string(), operation);
                request.timeout_ms = self.chance(10).then(|| self.pick(&[5, 50, 500]));
                request.background = true;
                self.body.push(Statement::Request(request));
            }
        }
    }

    pub fn addition(&mut self) -> Operation {
        let amount = self.range(1..=1_000_000) as i64;
        if amount % 3 == 0 {
            Operation::Sum(amount)
        } else {
            Atomic::new(Update::Add(amount)).into()
        }
    }

    fn holder(&mut self) -> Bytes {
        self.range(1..=4).to_string().into()
    }

    fn lease_time(&mut self) -> Expiry {
        Expiry::AfterMs(self.log_uniform(1, self.round_us / 200))
    }

    /// Acquires, renews or releases it.
    fn lease(&mut self) -> Atomic {
        let (value, expiry) = (self.holder(), self.lease_time());
        match self.range(1..=4) {
            1 => Atomic::new(Update::Expire(expiry)).only_if(Condition::Equals(value)),
            2 => Atomic::new(Update::Delete).only_if(Condition::Equals(value)),
            _ => Atomic::new(Update::Put { value, expiry }).only_if(Condition::Absent),
        }
    }

    fn any_atomic(&mut self) -> Atomic {
        let (value, after) = (self.holder(), self.lease_time());
        let at = Expiry::AtMs(WALL_START_US / 1_000 + self.log_uniform(300, 30_000));
        let expiry = self.pick(&[after, after, at, Expiry::Keep, Expiry::Never]);
        let update = match self.range(1..=7) {
            1 => Update::Delete,
            2 => Update::Append(value),
            3 => Update::Add(self.range(1..=1_000_000) as i64),
            4 | 5 => Update::Expire(expiry),
            _ => Update::Put { value, expiry },
        };
        let condition = CONDITIONS.into_iter().nth(self.range(0..=13) as usize);
        let atomic = Atomic::new(update).only_if(condition.map_or(Condition::Always, |it| it.1));
        atomic.returning_previous(self.chance(70))
    }
}
