//! Measures this node's requests and data by token, while another node plans a rebalance.
//!
//! It counts the requests to its replica for the asked time. Meanwhile it reads the ranges of which
//! it is the first owner, so that the members together read one copy of all data. Both give a
//! bounded number of samples. At other times nothing is counted.

use crate::cluster::routing::Routing;
use crate::cluster::storage::{self, SYSTEM_PREFIX};
use crate::context::StepContext;
use crate::io::tickets::CENSUS;
use crate::jobs::walk::Walk;
use bytes::Bytes;
use quorate_api::Message;
use quorate_api::jobs::Job;
use quorate_api::rebalance::{Finding, Measure, Measured, SAMPLES_MAX, WINDOW_MS_MAX};
use quorate_strategies::NodeId;
use std::sync::Arc;
use xxhash_rust::xxh3::xxh3_64_with_seed;

/// A measurement that nobody has asked about for so long is given up.
const FORGOTTEN_US: u64 = 5_000_000;

#[derive(Default)]
pub(crate) struct Census {
    count: Option<Box<Count>>,
    /// The disk has a scan, and whether that is of the present count.
    scan: Option<bool>,
}

struct Count {
    asker: NodeId,
    question: Measure,
    asked_us: u64,
    ends_us: u64,
    requests: Requests,
    walk: Walk,
    sizes: Sizes,
    failure: Option<String>,
}

impl Count {
    fn is_over(&self, now_us: u64) -> bool {
        self.failure.is_some() || now_us >= self.ends_us && self.walk.position().is_none()
    }

    fn finding(&self, now_us: u64) -> Finding {
        match &self.failure {
            Some(why) => Finding::Unreadable(why.clone()),
            None if !self.is_over(now_us) => Finding::NotYet,
            None => {
                Finding::Samples { bytes: self.sizes.0.clone(), requests: self.requests.samples() }
            }
        }
    }
}

impl Census {
    /// Begins to measure, or answers. A second asker waits until the first has been served.
    pub fn asked(&mut self, ctx: &mut StepContext, asker: NodeId, question: Measure) {
        let (now_us, own) = (ctx.now.mono_us, ctx.settings.id);
        if question.epoch != ctx.routing.epoch() {
            return;
        }
        let is_same = |it: &Count| (it.asker, it.question) == (asker, question);
        let may_go =
            |it: &mut Box<Count>| !is_same(it) && (it.asker == asker || it.is_over(now_us));
        if let Some(former) = self.count.take_if(may_go) {
            let answer = Measured::new(former.question.id, former.finding(now_us));
            ctx.send(former.asker, Message::Measured(answer));
        }
        let count = self.count.get_or_insert_with(|| {
            self.scan = self.scan.and(Some(false));
            let first = ctx.routing.tokens(|owners, _| owners.first() == Some(&own));
            Box::new(Count {
                asker,
                question,
                asked_us: now_us,
                ends_us: now_us + u64::from(question.window_ms.min(WINDOW_MS_MAX)) * 1_000,
                requests: Requests { seed: question.id ^ own.0, ..Requests::default() },
                walk: Walk::records(Arc::new(first)),
                sizes: Sizes::default(),
                failure: None,
            })
        });
        let mut finding = Finding::NotYet;
        if is_same(count) {
            (count.asked_us, finding) = (now_us, count.finding(now_us));
        }
        ctx.send(asker, Message::Measured(Measured::new(question.id, finding)));
    }

    /// A message has arrived. A listing counts once, where it begins.
    #[inline]
    pub fn note(&mut self, routing: &Routing, now_us: u64, message: &Message) {
        let Some(count) = self.count.as_mut().filter(|it| now_us < it.ends_us) else { return };
        let token = match message {
            Message::Apply { request, .. }
            | Message::Merge { request, .. }
            | Message::Prepare { request, .. }
            | Message::Accept { request, .. }
            | Message::Read { request }
                if !request.key.starts_with(SYSTEM_PREFIX) =>
            {
                routing.partitioner().token(&request.key)
            }
            Message::List(request) => storage::token(&request.after),
            _ => return,
        };
        count.requests.add(token.0);
    }

    /// Reads the next page if the budget of background jobs allows it.
    pub fn go_on(&mut self, ctx: &mut StepContext) {
        let (now_us, epoch) = (ctx.now.mono_us, ctx.routing.epoch());
        self.count.take_if(|it| it.question.epoch != epoch || now_us > it.asked_us + FORGOTTEN_US);
        if let Some(count) = self.count.as_mut().filter(|it| it.failure.is_none())
            && self.scan.is_none()
            && ctx.jobs.allows(now_us)
            && let Some(scan) = count.walk.scan(CENSUS, ctx.jobs.page())
        {
            ctx.out.push(scan);
            self.scan = Some(true);
        }
    }

    pub fn scanned(&mut self, ctx: &mut StepContext, page: Result<Vec<(Bytes, Bytes)>, String>) {
        ctx.jobs.read(Job::Census, ctx.now.mono_us, &page);
        let is_current = self.scan.take() == Some(true);
        match (self.count.as_mut().filter(|_| is_current), page) {
            (Some(count), Ok(mut page)) => {
                count.walk.turn(&mut page);
                page.retain(|(place, _)| !storage::subject(place).starts_with(SYSTEM_PREFIX));
                for (place, record) in page {
                    count.sizes.add(storage::token(&place).0, (place.len() + record.len()) as u64);
                }
            }
            (Some(count), Err(why)) => count.failure = Some(why),
            (None, _) => {}
        }
        self.go_on(ctx);
    }

    pub fn progress(&self) -> Option<f64> {
        let walk = &self.count.as_ref().filter(|it| it.failure.is_none())?.walk;
        walk.position().map(|_| walk.done())
    }
}

/// A uniform sample of the tokens of all requests (Vitter's algorithm R).
#[derive(Default)]
struct Requests {
    tokens: Vec<u64>,
    seen: u64,
    seed: u64,
}

impl Requests {
    fn add(&mut self, token: u64) {
        self.seen += 1;
        if self.tokens.len() < SAMPLES_MAX {
            return self.tokens.push(token);
        }
        let place = xxh3_64_with_seed(&self.seen.to_le_bytes(), self.seed) % self.seen;
        self.tokens.get_mut(place as usize).into_iter().for_each(|it| *it = token);
    }

    /// Their amounts add up to all requests.
    fn samples(&self) -> Vec<(u64, u64)> {
        let up_to = |place: u64| self.seen * place / self.tokens.len() as u64;
        self.tokens.iter().zip(0..).map(|(it, at)| (*it, up_to(at + 1) - up_to(at))).collect()
    }
}

/// Runs of records, each with its last token and its bytes; and the bytes at which a run is full.
#[derive(Default)]
struct Sizes(Vec<(u64, u64)>, u64);

impl Sizes {
    /// The tokens ascend.
    fn add(&mut self, token: u64, bytes: u64) {
        let Sizes(runs, full) = self;
        match runs.last_mut().filter(|it| it.1 < *full) {
            Some(open) => *open = (token, open.1 + bytes),
            None => runs.push((token, bytes)),
        }
        if runs.len() == SAMPLES_MAX {
            *runs = runs.as_chunks().0.iter().map(|[low, high]| (high.0, low.1 + high.1)).collect();
            *full = runs.iter().map(|it| it.1).sum::<u64>() / runs.len() as u64;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// All of it, and the share below the token 1,000.
    fn amounts(samples: &[(u64, u64)]) -> (u64, f64) {
        assert!(samples.len() <= SAMPLES_MAX);
        let below = |limit| samples.iter().filter(|it| it.0 < limit).map(|it| it.1).sum::<u64>();
        (below(u64::MAX), below(1_000) as f64 / below(u64::MAX) as f64)
    }

    #[test]
    fn few_samples_stand_for_many_requests_and_records() {
        let (mut requests, mut sizes) = (Requests::default(), Sizes::default());
        for number in 0..100_000 {
            requests.add(if number % 4 == 0 { 7 } else { 1_000 + number });
            sizes.add(number, if number < 1_000 { 990 } else { 10 });
        }
        let (requests, sizes) = (amounts(&requests.samples()), amounts(&sizes.0));
        assert!(requests.0 == 100_000 && (requests.1 - 0.25).abs() < 0.03, "{requests:?}");
        assert!(sizes.0 == 1_980_000 && (sizes.1 - 0.5).abs() < 0.005, "{sizes:?}");
    }
}
