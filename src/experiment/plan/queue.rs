//! The trials of a run as they come: those of the plan, and those that results ask for.

use super::names::{numbered_title, title};
use super::{Plan, Planned};
use quorate_report::record::{Mode, RunInfo, Trial};
use quorate_report::verdict::search::RateSearch;

pub struct Queue<'a> {
    plan: &'a Plan,
    /// The trials of the plan, and then those that were added.
    work: Vec<Planned>,
    next: usize,
    /// The repeats that were added later. Each batch begins when all trials before it have run.
    batches: std::vec::IntoIter<Vec<Planned>>,
    /// The places in `work` of the trials that repeat a disturbed one.
    retries: Vec<usize>,
    /// How long the work may get through retries.
    most: usize,
    /// What the search for the highest rate has tried. With a shape, a cell has another rate.
    searched: Vec<(f64, Trial)>,
}

impl<'a> Queue<'a> {
    pub fn new(plan: &'a Plan) -> Queue<'a> {
        let (work, batches) = (plan.trials.clone(), plan.added().into_iter());
        let (retries, searched) = (Vec::new(), Vec::new());
        let mut queue = Queue { plan, work, next: 0, batches, retries, most: 0, searched };
        queue.allow_retries();
        queue
    }

    /// A machine that is never calm makes the trials ahead a sixth more for each of
    /// `retry_disturbed`, or so many more if that is larger.
    fn allow_retries(&mut self) {
        let retries = self.plan.spec.retry_disturbed as usize;
        self.most = self.work.len() + retries.max(self.ahead().len() * retries / 6);
    }

    fn begin_batch_if_idle(&mut self) {
        if self.ahead().is_empty()
            && let Some(batch) = self.batches.next()
        {
            self.work.extend(batch);
            self.allow_retries();
        }
    }

    /// The place of the next trial in the run, from 0.
    pub fn place(&self) -> usize {
        self.next
    }

    /// What progress calls the trial at this place. Its total never changes during a run, so
    /// retries are counted apart, and a search has none.
    pub fn title(&self, place: usize) -> String {
        let (planned, retries) =
            (&self.work[place], self.retries.partition_point(|it| *it <= place));
        if self.plan.spec.searches_rate() {
            return format!("trial {} {}", place + 1, title(planned));
        } else if self.retries.contains(&place) {
            return format!("retry {retries}, of a disturbed trial: {}", title(planned));
        }
        let waiting: usize = self.batches.as_slice().iter().map(Vec::len).sum();
        numbered_title(place + 1 - retries, self.work.len() - self.retries.len() + waiting, planned)
    }

    /// The next trial and all that are known to follow it.
    pub fn ahead(&self) -> &[Planned] {
        &self.work[self.next..]
    }

    /// Goes past the next trial, which has no result.
    pub fn skip(&mut self) {
        self.next += 1;
        self.begin_batch_if_idle();
    }

    /// Goes past the next trial, and adds those that its result asks for.
    pub fn follow(&mut self, info: &RunInfo, trial: &Trial) {
        let planned = self.work[self.next].clone();
        self.next += 1;
        if self.plan.spec.searches_rate() && planned.has_cpu_cost() {
            self.search(info, trial, &planned);
        } else {
            self.repeat_disturbed(trial, &planned);
        }
        self.begin_batch_if_idle();
    }

    /// Plans the next trial in the search for a choice's highest rate, behind those of the others.
    fn search(&mut self, info: &RunInfo, trial: &Trial, planned: &Planned) {
        let (Mode::Open { .. }, Some(rate)) = (planned.cell.mode, planned.load.rate) else {
            return;
        };
        self.searched.push((rate, trial.clone()));
        self.searched.iter_mut().for_each(|(_, trial)| trial.judged.history = Vec::new());
        let (choice, spec) = (planned.cell.at_any_rate(), &self.plan.spec);
        let all = self.searched.iter().map(|(rate, trial)| (*rate, trial));
        let own: Vec<_> = all.filter(|(_, it)| it.cell.at_any_rate() == choice).collect();
        let (repeats, retries) = (spec.repeats as usize, spec.retry_disturbed as usize);
        let next = RateSearch(self.plan.spec.search).after(info, &own, repeats, retries);
        let Some((rate, repeat)) = next else { return };
        let mut next = planned.clone();
        let times = rate / planned.load.rate.unwrap_or(rate);
        let count = &mut next.workload.operation_count;
        *count = ((*count as f64 * times).round() as u64).max(1);
        (next.cell.repeat, next.load.rate) = (repeat, Some(rate));
        next.cell.mode = next.load.offered(spec.phases.measure_s);
        self.work.push(self.plan.seeded(next, 0));
    }

    /// Puts a disturbed trial at the end of the work, where the disturbance may be over.
    fn repeat_disturbed(&mut self, trial: &Trial, planned: &Planned) {
        let retries = self.plan.spec.retry_disturbed as usize;
        let runs = self.runs_of(planned);
        if trial.is_disturbed() && runs <= retries && self.work.len() < self.most {
            self.retry(planned);
        }
    }

    fn runs_of(&self, planned: &Planned) -> usize {
        self.work.iter().filter(|other| other.cell == planned.cell).count()
    }

    fn retry(&mut self, planned: &Planned) {
        self.retries.push(self.work.len());
        self.work.push(self.plan.seeded(planned.clone(), self.runs_of(planned)));
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use crate::settings::parse::Source;

    fn plan(yaml: &str) -> Plan {
        let source = Source { file: "x".into(), text: format!("name: x\nquestion: y\n{yaml}") };
        let spec = crate::settings::parse::read_experiment(&source, &[]).unwrap();
        crate::plan::matrix::plan_experiment(&source, spec, &[]).unwrap().0
    }

    #[test]
    fn a_retry_changes_neither_the_number_of_a_trial_nor_the_total() {
        let plan = plan("repeats: 2\nload: {rate: 100}");
        let mut queue = Queue::new(&plan);
        queue.retry(&plan.trials[0]);
        for (place, start) in ["trial 1/2 ", "trial 2/2 ", "retry 1, "].into_iter().enumerate() {
            assert!(queue.title(place).starts_with(start), "{}", queue.title(place));
        }
    }

    #[test]
    fn a_search_names_no_total() {
        let plan = plan("answer: {highest: rate}\nload: {mode: open}");
        let title = Queue::new(&plan).title(0);
        assert!(title.starts_with("trial 1 "), "{title}");
    }
}
