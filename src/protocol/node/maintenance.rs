//! Drives the jobs that keep this node's disk and its summary in order, and reports on all jobs.

use crate::context::StepContext;
use crate::health::view::View;
use crate::{Effect, Input, Node, Now, Ticket};
use bytes::Bytes;
use quorate_api::cluster::STRIPPING;
use quorate_api::jobs::{Cost, Job, Progress};

impl Node {
    /// What each background job has read, sent and written.
    pub fn job_costs(&self) -> Vec<(Job, Cost)> {
        self.jobs.costs()
    }

    /// The background jobs that have run for a second or more.
    pub fn running_jobs(&self) -> Vec<Progress> {
        self.jobs.progress()
    }

    /// The percentage of a core that an open [`Effect::Scan`] and the other scans of background
    /// jobs should use while requests come. None: a client waits for this scan.
    pub fn background_percent(&self, scan: Ticket) -> Option<u32> {
        (!self.replica.is_listing(scan)).then(|| self.jobs.core_percent())
    }

    /// About how many bytes of tombstones and expired values wait for the next pass.
    pub fn due_bytes(&self) -> u64 {
        self.backlog.due_bytes()
    }

    /// Lets each job take its turn at a judgement.
    pub(super) fn tend_jobs(&mut self, now: Now, out: &mut Vec<Effect>) {
        self.jobs.is_judging = true;
        self.floor.load(out);
        self.summary.advance_scrub(&self.settings, now.wall_us);
        self.go_on_summarizing(now, out);
        // While blocks arrive, they pay for the states of their ranges.
        if !self.receiver.has_blocks() && !self.replica.is_loading() {
            self.summary.catch_up();
        }
        self.go_on_packing(now, out);
        self.go_on_cleaning(now, out);
        self.with_census(now, out, crate::coordinator::census::Census::go_on);
        self.begin_stripping(now, out);
        let (coordinator, replica, mut ctx) = self.split(now, out);
        replica.tend(&mut ctx);
        if ctx.keyspaces.is_purging() {
            self.go_on_purging(now, out);
        } else {
            coordinator.tend(&mut ctx);
        }
        self.go_on_bootstrapping(now, out);
        self.tell_complete();
        self.decide(now, out, |it, view, _| it.record_loss(view));
        self.decide(now, out, crate::epochs::Epochs::offer_features);
        self.tend_keyspaces(now, out);
        let (view, summary) = (view!(self), &self.summary);
        self.epochs.refine(&view, || summary.wanted_refinement());
        self.propose(now, out);
        self.jobs.is_judging = false;
        self.observe_jobs(now.mono_us);
    }

    fn begin_stripping(&mut self, now: Now, out: &mut Vec<Effect>) {
        let is_due = self.replica.stripping.is_due(now) && self.epochs.is_active(STRIPPING);
        let (view, grace_ms) = (view!(self), self.settings.timing.grace_ms());
        self.passed_time
            .follow((now, grace_ms), view.is_ahead, is_due, || view.slowest_clock_us(now));
        if is_due && !self.time.is_ahead() {
            let (_, replica, ctx) = self.split(now, out);
            replica.stripping.begin(&ctx);
        }
    }

    fn observe_jobs(&mut self, now_us: u64) {
        let pass = |job| (job, self.summary.running().filter(|it| it.0 == job).map(|it| it.1));
        let search = self.epochs.fenced().and(self.replica.search.progress(self.epoch()));
        let own = [
            pass(Job::Summary),
            pass(Job::Scrub),
            (Job::Cleanup, self.cleanup.progress()),
            (Job::Census, self.census.progress()),
            (Job::Search, search),
            (Job::Purge, self.purger.progress()),
            (Job::StreamIn, self.receiver.bootstrap().map(|it| it.progress())),
        ];
        for (job, done) in own.into_iter().chain(self.coordinator.progress()) {
            self.jobs.observe(job, now_us, done);
        }
    }

    fn go_on_summarizing(&mut self, now: Now, out: &mut Vec<Effect>) {
        // Their removals take no latch.
        let discards = self.receiver.discard.as_ref().is_some_and(|it| it.is_removing());
        if !self.is_purging() && !self.cleanup.is_removing() && !discards {
            out.extend(self.summary.read_next(now.mono_us, &self.jobs, self.replica.unsaved()));
        }
    }

    pub(super) fn summarized(
        &mut self,
        now: Now,
        page: Result<Vec<(Bytes, Bytes)>, String>,
        out: &mut Vec<Effect>,
    ) {
        self.jobs.read(self.summary.running().map_or(Job::Summary, |it| it.0), now.mono_us, &page);
        let (_, replica, mut ctx) = self.split(now, out);
        replica.find_unnoted(&mut ctx, page.as_deref().unwrap_or_default());
        let keyspaces = &self.keyspaces;
        self.summary
            .add(now.mono_us, page.ok(), |key, it| keyspaces.protocol_at(key).digest(key, it));
        self.go_on_summarizing(now, out);
    }

    fn go_on_cleaning(&mut self, now: Now, out: &mut Vec<Effect>) {
        // An empty node in the first epoch may have been restored from a later one.
        if self.cleanup.is_done() || self.is_bootstrapping() && self.epoch() == 1 {
            return;
        }
        let mut cleanup = std::mem::take(&mut self.cleanup);
        let (_, replica, mut ctx) = self.split(now, out);
        cleanup.go_on(&mut ctx, |ctx: &StepContext| !replica.changes_what_it_gave_away(ctx));
        self.cleanup = cleanup;
    }

    /// Handles the result of the cleanup's storage operation.
    pub(super) fn cleaned(&mut self, now: Now, result: Input, out: &mut Vec<Effect>) {
        let mut cleanup = std::mem::take(&mut self.cleanup);
        // A scan that has failed is tried again at the next judgement.
        let goes_on = !matches!(result, Input::Scanned { result: Err(_), .. });
        match result {
            Input::Scanned { result, .. } => cleanup.scanned(&mut self.split(now, out).2, result),
            Input::Saved { result: Ok(()), .. } if !self.replica.read_only => cleanup.saved(),
            _ => self.replica.read_only = true,
        }
        self.cleanup = cleanup;
        if goes_on {
            self.go_on_cleaning(now, out);
        }
        self.tell_complete();
    }
}
