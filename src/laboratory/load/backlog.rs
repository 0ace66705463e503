//! Whether an open loop has left a backlog: much is unanswered at the end, and it has grown.

use std::ops::Range;

/// An open loop has kept up if at most one in so many operations has no answer at the end.
const KEPT_UP: u64 = 100;

#[derive(Default)]
pub struct Backlog {
    /// When the measured phase begins.
    from_ns: u64,
    /// Answers during it, also to what was asked before it.
    answered: u64,
    /// Its operations that were not acknowledged.
    errors: u64,
    /// Those among them that were due in the last quarter, or got no answer.
    late_errors: u64,
    /// Those among them that were still in flight at the end.
    doomed: u64,
    /// How long those have waited, together.
    doomed_ns: u64,
    /// How many operations were acknowledged at first, and the sum of their waits.
    opening: (u64, u64),
    /// The longest recent wait of a later one, and its end.
    longest: Option<(u64, u64)>,
    /// The most that this was when something failed.
    near_failure: Option<(u64, u64)>,
    /// Operations in flight when each quarter began.
    in_flight: [u64; 4],
    /// For how long operations were in flight during each quarter, all together.
    waited_ns: [u64; 4],
    /// Operations that were due in each quarter.
    due: [u64; 4],
    /// Of those that were answered in each quarter: the sum of their waits, and of the squares.
    waits: [[f64; 2]; 4],
}

impl Backlog {
    pub fn new(from_ns: u64) -> Backlog {
        Backlog { from_ns, ..Backlog::default() }
    }

    /// `waited`: from the intended start until the answer.
    pub fn answered(&mut self, waited: Range<u64>, is_served: bool, end_ns: u64) {
        let judged = self.from_ns..end_ns;
        self.answered += u64::from(judged.contains(&waited.end));
        self.errors += u64::from(!is_served && judged.contains(&waited.start));
        let quarter_ns = judged.end.saturating_sub(judged.start) / 4;
        self.late_errors += u64::from(!is_served && waited.start >= judged.start + 3 * quarter_ns);
        if !is_served && waited.start < end_ns && end_ns <= waited.end {
            self.doomed += 1;
            self.doomed_ns += waited.end - waited.start;
        }
        if judged.contains(&waited.start) {
            let ((count, sum_ns), wait_ns) =
                (self.opening, waited.end.saturating_sub(waited.start));
            if !is_served {
                self.near_failure = self.near_failure.max(self.longest);
            } else if count == 0 || waited.start < judged.start + quarter_ns / 25 {
                self.opening = (count + 1, sum_ns + wait_ns);
            } else {
                let recent = self.longest.filter(|(ns, at_ns)| at_ns + ns >= waited.end);
                self.longest = recent.max(Some((wait_ns, waited.end)));
            }
        }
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

    /// An operation of the measured phase got no answer at all.
    pub fn unanswered(&mut self) {
        self.errors += 1;
        self.late_errors += 1;
    }

    /// Whether a backlog has built up. On a slow network much is in flight, too, but that does not
    /// grow, and nothing fails.
    pub fn has_built_up(&self, due: u64, end_ns: u64, parts: &[Backlog]) -> bool {
        self.judge(due, end_ns, parts).0
    }

    /// What waits in vain for its deadline is in no queue, unless others of its kind have
    /// got through after nearly as long shortly before. A queue does that while it fills.
    fn may_queue(&self, end_ns: u64) -> bool {
        let least_ns = end_ns.saturating_sub(self.from_ns) / KEPT_UP / 2;
        let near_ns = self.doomed_ns / self.doomed.max(1) / 3 * 2;
        let before = self.opening.1.checked_div(self.opening.0);
        let is_slower = |(before, (after, _))| after > near_ns.max(before + before / 2 + least_ns);
        self.errors > 0 && before.zip(self.near_failure).is_none_or(is_slower)
    }

    /// The same for a part of the load. Its few operations must leave no doubt.
    pub fn clearly_grows(&self, end_ns: u64) -> bool {
        self.judge(self.due.iter().sum(), end_ns, std::slice::from_ref(self)) == (true, true)
    }

    /// Whether there is a backlog, and whether it grew in each quarter or to a tenth of the load.
    fn judge(&self, due: u64, end_ns: u64, parts: &[Backlog]) -> (bool, bool) {
        let measured_ns = end_ns.saturating_sub(self.from_ns);
        let may_queue = parts.iter().any(|it| it.may_queue(end_ns));
        let in_vain: u64 =
            parts.iter().filter(|it| !it.may_queue(end_ns)).map(|it| it.doomed).sum();
        let missing = due.saturating_sub(self.answered + in_vain);
        let [first, early, _, late] = self.in_flight;
        let last = first + missing;
        let is_clearly_above = |before: u64| last > before + 3 * before.isqrt() + 3;
        // Group commits make a sawtooth of single instants, and a rising load has more in flight.
        // So what counts is the mean wait of an operation in each quarter.
        let wait_ns = [0, 1, 2, 3].map(|at| self.waited_ns[at] / self.due[at].max(1));
        // Half of what a steady backlog of that size would add in each.
        let step_ns = (measured_ns / 8 / due.max(1)) * missing;
        let rises = wait_ns.windows(2).all(|it| it[0] + step_ns < it[1]);
        let is_steady = rises && is_clearly_above(early);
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
        let overflows = fails && self.late_errors > 0 && may_queue;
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
