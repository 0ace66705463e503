//! Whether an open loop has left a backlog: much is unanswered at the end, and it has grown.
//!
//! An operation whose message was lost waits, too, but in no queue. So failed operations are left
//! out altogether, unless others of their kind show that a queue has filled.

use std::ops::Range;

/// An open loop has kept up if at most one in so many operations has no answer at the end.
const KEPT_UP: u64 = 100;

/// The usual wait is the lowest mean in one of so many parts of a trial, with its warm-up.
const SLICES: usize = 100;

/// The reads of a trial, or its writes.
pub struct Backlog {
    /// When the measured phase begins.
    from_ns: u64,
    served: Flow,
    failed: Flow,
    /// Operations of the measured phase that got no answer at all.
    unanswered: u64,
    /// Answers that came after the measured phase only because their request was sent late.
    pub held_back: u64,
    /// How many failed ones were still in flight at the end, and the sum of their waits.
    doomed: (u64, u64),
    /// The same of the acknowledged ones that were due in each slice.
    slices: [(u64, u64); SLICES],
    /// The longest recent wait of an acknowledged one, and its end.
    longest: Option<(u64, u64)>,
    /// The most that this was when something failed.
    near_failure: Option<(u64, u64)>,
}

/// What some operations did during the measured phase.
#[derive(Default)]
struct Flow {
    /// Answers, also to what was asked before it.
    answered: u64,
    /// Its operations that were not acknowledged.
    errors: u64,
    /// Those among them that were due in the last quarter, or got no answer.
    late_errors: u64,
    /// Operations in flight when each quarter began.
    in_flight: [u64; 4],
    /// For how long operations were in flight during each quarter, all together.
    waited_ns: [u64; 4],
    /// Operations that were due in each quarter.
    due: [u64; 4],
    /// Of those that were answered in each quarter: the sum of their waits, and of the squares.
    waits: [[f64; 2]; 4],
}

/// Whether a backlog has built up, of all parts together or of one. On a slow network much is in
/// flight, too, but that does not grow, and nothing fails.
pub fn has_built_up(parts: &[Backlog], due: u64, end_ns: u64) -> bool {
    // The few operations of one part must leave no doubt.
    let clearly_grows = |part: &Backlog| {
        let due = part.served.due.iter().chain(&part.failed.due).sum();
        judge(std::slice::from_ref(part), due, end_ns) == (true, true)
    };
    judge(parts, due, end_ns).0 || parts.iter().any(clearly_grows)
}

fn judge(parts: &[Backlog], mut due: u64, end_ns: u64) -> (bool, bool) {
    let (mut all, mut measured_ns) = (Flow::default(), 0);
    for part in parts {
        measured_ns = end_ns.saturating_sub(part.from_ns);
        all.add(&part.served);
        due = due.saturating_sub(part.held_back);
        if part.may_queue(measured_ns) {
            all.add(&part.failed);
            all.errors += part.unanswered;
            all.late_errors += part.unanswered;
        } else {
            due = due.saturating_sub(part.failed.errors);
        }
    }
    all.judge(due, measured_ns)
}

impl Backlog {
    pub fn new(from_ns: u64) -> Backlog {
        let (served, failed, unanswered, doomed, longest, near_failure) = Default::default();
        let slices = [(0, 0); SLICES];
        Backlog {
            from_ns,
            held_back: 0,
            served,
            failed,
            unanswered,
            doomed,
            slices,
            longest,
            near_failure,
        }
    }

    /// `waited`: from the intended start until the answer.
    pub fn answered(&mut self, waited: Range<u64>, is_served: bool, end_ns: u64) {
        let (judged, wait_ns) = (self.from_ns..end_ns, waited.end.saturating_sub(waited.start));
        let count = |tally: &mut (u64, u64)| *tally = (tally.0 + 1, tally.1 + wait_ns);
        if is_served {
            self.served.record(&waited, true, &judged);
            let slice = (waited.start / (end_ns / SLICES as u64).max(1)) as usize;
            count(&mut self.slices[slice.min(SLICES - 1)]);
            let recent = self.longest.filter(|(ns, at_ns)| at_ns + ns >= waited.end);
            self.longest = recent.max(Some((wait_ns, waited.end)));
        } else {
            self.failed.record(&waited, false, &judged);
            if waited.start < end_ns && end_ns <= waited.end {
                count(&mut self.doomed);
            }
            if judged.contains(&waited.start) {
                self.near_failure = self.near_failure.max(self.longest);
            }
        }
    }

    /// An operation of the measured phase got no answer at all.
    pub fn unanswered(&mut self) {
        self.unanswered += 1;
    }

    /// What waits until its deadline is in no queue, unless others of its kind have
    /// got through after nearly as long shortly before. A queue does that while it fills.
    fn may_queue(&self, measured_ns: u64) -> bool {
        let mean = |(count, sum_ns): &(u64, u64)| sum_ns.checked_div(*count);
        let near_ns = mean(&self.doomed).unwrap_or_default() / 3 * 2;
        let usual = self.slices.iter().filter_map(mean).min();
        let least_ns = measured_ns / KEPT_UP / 2;
        let is_slower = |(usual, (after, _))| after > near_ns.max(usual + usual / 2 + least_ns);
        self.failed.errors + self.unanswered > 0
            && usual.zip(self.near_failure).is_none_or(is_slower)
    }
}

impl Flow {
    fn record(&mut self, waited: &Range<u64>, is_served: bool, judged: &Range<u64>) {
        self.answered += u64::from(judged.contains(&waited.end));
        self.errors += u64::from(!is_served && judged.contains(&waited.start));
        let quarter_ns = judged.end.saturating_sub(judged.start) / 4;
        self.late_errors += u64::from(!is_served && waited.start >= judged.start + 3 * quarter_ns);
        for quarter in 0..4 {
            let at_ns = judged.start + quarter as u64 * quarter_ns;
            self.in_flight[quarter] += u64::from(waited.start < at_ns && at_ns <= waited.end);
            self.due[quarter] += u64::from((at_ns..at_ns + quarter_ns).contains(&waited.start));
            self.waited_ns[quarter] +=
                waited.end.min(at_ns + quarter_ns).saturating_sub(waited.start.max(at_ns));
            if (at_ns..at_ns + quarter_ns).contains(&waited.end) {
                let wait = waited.end.saturating_sub(waited.start) as f64;
                let [sum, squares] = self.waits[quarter];
                self.waits[quarter] = [sum + wait, squares + wait * wait];
            }
        }
    }

    fn add(&mut self, other: &Flow) {
        self.answered += other.answered;
        self.errors += other.errors;
        self.late_errors += other.late_errors;
        for at in 0..4 {
            self.in_flight[at] += other.in_flight[at];
            self.waited_ns[at] += other.waited_ns[at];
            self.due[at] += other.due[at];
            self.waits[at] = [0, 1].map(|it| self.waits[at][it] + other.waits[at][it]);
        }
    }

    /// Whether there is a backlog, and whether it grew in each quarter or to a tenth of the load.
    fn judge(&self, due: u64, measured_ns: u64) -> (bool, bool) {
        let missing = due.saturating_sub(self.answered);
        let [first, early, _, late] = self.in_flight;
        let last = first + missing;
        let is_clearly_above = |before: u64| last > before + 3 * before.isqrt() + 3;
        // Group commits make a sawtooth of single instants, and a rising load has more in flight.
        // So what counts is the mean wait of an operation in each quarter.
        let wait_ns = [0, 1, 2, 3].map(|at| self.waited_ns[at] / self.due[at].max(1));
        // Half of what a steady backlog of that size would add in each.
        let step_ns = (measured_ns / 8 / due.max(1)) * missing;
        let rises = wait_ns.windows(2).all(|it| it[0] + step_ns < it[1]);
        // On top of a long queue, the counts of two instants vary too much to tell.
        let is_steady = rises && (is_clearly_above(early) || missing > due / 20 + 3);
        let is_level = wait_ns[2].abs_diff(wait_ns[3]) < step_ns;
        // A burst at the end leaves more in flight, too, but nothing waits longer.
        // An earlier stall is no measure of what is usual.
        let usual_ns = if wait_ns[2] > 2 * wait_ns[1] { wait_ns[1] } else { wait_ns[2] };
        let is_burst = wait_ns[3] > 0 && 10 * wait_ns[3] <= 11 * usual_ns;
        let is_late = is_clearly_above(late) && !is_burst;
        let is_delay = last > 2 * first && self.is_delay(6.0 * step_ns as f64);
        let is_large = missing > due / 10 + 3 && !is_level && !is_delay;
        let grows = is_steady || is_large || is_late && !is_delay;
        let fails = self.errors > due / KEPT_UP;
        // A full queue fails to the end, unlike a fault that is over.
        let overflows = fails && self.late_errors > 0;
        (missing > due / KEPT_UP && (grows || overflows), is_steady || is_large && !fails)
    }

    /// Ever more operations may take a slow way. But in a queue each of them waits longer, too.
    /// They weigh by their waits, so that the quick ones do not count. Waits below `least_ns`
    /// explain nothing.
    fn is_delay(&self, least_ns: f64) -> bool {
        let [.., before, after] = self.waits.map(|[sum, squares]| squares / sum);
        after > least_ns && (0.9..1.1).contains(&(after / before))
    }
}
