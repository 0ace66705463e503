//! A guard is a condition on the ratio of two runs. It fails if even the optimistic bounds are
//! significantly worse, and passes if even the pessimistic ones are within the ratio.

use super::setup::Obstacle;
use super::sides::{Change, End, Pair, Sides};
use super::{Difference, Line, ratio};
use crate::metric::Metric;
use crate::metric::recorded::ROUNDS_TO_INFORM_ALL;
use crate::verdict::Reason;
use quorate_checks::statistics::ALPHA;

/// `read.p99 > 1.1x`.
#[derive(Clone, Debug, PartialEq)]
pub struct Guard {
    pub(super) metric: Metric,
    is_more: bool,
    ratio: f64,
}

impl Guard {
    /// Whether both sides have its metric.
    pub fn is_compared(&self, difference: &Difference) -> bool {
        self.line(difference).is_some()
    }

    /// # Errors
    /// A sentence that says what is allowed.
    pub fn parse(text: &str) -> Result<Guard, String> {
        let allowed = "allowed: a figure and a ratio, such as `read.p99 > 1.1x` or `rate < 0.9x`";
        let Some(at) = text.find(['<', '>']) else {
            return Err(format!("`{text}` compares nothing; {allowed}"));
        };
        let ratio = text[at + 1..].trim().strip_suffix('x').and_then(|it| it.trim().parse().ok());
        let Some(ratio) = ratio.filter(|ratio: &f64| *ratio > 0.0) else {
            let hint =
                "`lost_writes > 1x` fails on new losses, and a fixed limit belongs in `expect`";
            return Err(format!("`{}` is no ratio; {allowed}; {hint}", text[at + 1..].trim()));
        };
        let metric = match text[..at].trim() {
            name if name == Metric::capacity().name() => Metric::rate(),
            name => Metric::parse(name)?,
        };
        let is_more = text[at..].starts_with('>');
        let is_good = metric.higher_is_better();
        if is_more == is_good && if is_good { ratio < 1.0 } else { ratio > 1.0 } {
            return Err(format!(
                "`{text}` is what you wish for, but a guard says what fails; {allowed}"
            ));
        }
        Ok(Guard { metric, is_more, ratio })
    }

    /// What is said of a guard that has failed. One cell is enough for that.
    pub fn failed(&self, difference: &Difference) -> String {
        let (name, relation) = (self.metric.title(), if self.is_more { "more" } else { "less" });
        let failed =
            format!("{name} was measured at {relation} than {} times what it was", self.ratio);
        let line = self.line(difference);
        if let Some(line) =
            line.filter(|it| it.is_capacity || it.verdict_on_missing_values().is_some())
        {
            let [before, after] = &line.shown;
            return format!("{failed}: it was {before}, and is {after}");
        }
        let cells = line.iter().flat_map(|it| &it.sides.cells);
        let (all, times) = (cells.clone().count(), Change::ratio);
        let beyond: Vec<_> = cells.filter(|it| self.is_beyond(times(it))).collect();
        let far = |it: &Change| if self.is_more { times(it) } else { -times(it) };
        // All ratios to 0 are alike.
        let size = |it: &Change| (it.means[1] - it.means[0]).abs();
        let order = |a, b| far(a).total_cmp(&far(b)).then(size(a).total_cmp(&size(b)));
        match beyond.iter().max_by(|a, b| order(a, b)) {
            Some(only) if all == 1 => format!("{failed}: it {}", only.words),
            Some(worst) => {
                format!("{failed} in {} of {all} cells: it {}", beyond.len(), worst.words)
            }
            None => failed,
        }
    }

    /// What is said of a guard that has passed.
    pub fn passed(&self, difference: &Difference) -> String {
        let relation = if self.is_more { '>' } else { '<' };
        let (name, worse) = (self.metric.title(), usize::from(self.is_more));
        let passed = format!("the guard against {name} {relation} {}x has passed", self.ratio);
        if self.is_more == self.metric.higher_is_better() {
            let (name, other) = (self.metric.name(), if self.is_more { '<' } else { '>' });
            let usual = format!("{name} {other} {}x", ratio(1.0 / self.ratio));
            return format!(
                "warning: {passed}, but only an improvement fails it; `{usual}` fails a regression"
            );
        }
        let cells = difference
            .lines
            .iter()
            .filter(|it| it.metric == self.metric)
            .flat_map(|it| &it.sides.cells);
        let open: Vec<_> = cells.filter(|it| self.is_beyond(it.interval(ALPHA)[worse])).collect();
        let far = |it: &Change| it.interval(ALPHA)[worse].ln().abs();
        let Some(worst) = open.iter().max_by(|a, b| far(a).total_cmp(&far(b))) else {
            return passed;
        };
        format!(
            "{passed} for the mean of the cells, but {} of them have too few `repeats` to tell \
             alone: it {}, where the ratio may be {}",
            open.len(),
            worst.words,
            ratio(worst.interval(ALPHA)[worse])
        )
    }

    /// Whether the difference is significant and beyond the ratio.
    ///
    /// # Errors
    /// If the metric is not in both runs, or if they are inconclusive. A guard must not pass then.
    pub fn fails(&self, difference: &Difference) -> Result<bool, String> {
        let name = self.metric.title();
        let Some(line) = self.line(difference) else {
            let all: Vec<&str> = difference.lines.iter().map(|it| it.figure.as_str()).collect();
            return Err(format!("{name} is not in both runs; there are: {}", all.join(", ")));
        };
        let refuse = |why: &str| Err(format!("{name} cannot be compared: {why}"));
        if let Some(obstacle) = difference
            .trust
            .obstacles
            .iter()
            .copied()
            .find(|it| *it != Obstacle::OtherRounds || self.metric == ROUNDS_TO_INFORM_ALL)
        {
            return refuse(obstacle.note());
        }
        let second = difference.trust.with_disturbed.as_ref().and_then(|it| self.line(it));
        let (reason, cell) = match (self.decide(line), &difference.trust.unsound) {
            (Ok(true), _) => return Ok(true),
            (_, Some(why)) => return refuse(why),
            // Two searches try different rates.
            _ if difference.missing > 0 && !line.is_capacity => {
                return refuse("the later run lacks some cells");
            }
            (Ok(_), _) if second.is_none_or(|it| self.decide(it) == Ok(false)) => return Ok(false),
            (Ok(_), _) => (Reason::Disturbed, None),
            (Err(open), _) => open,
        };
        let lacks_trials = matches!(reason, Reason::NearLimit | Reason::FewRepeats);
        let advice = difference.trust.advice.as_deref().filter(|_| lacks_trials);
        let advice = advice.or(line.advice.filter(|_| reason == Reason::RateBracket));
        let ([before, after], advice) = (&line.shown, advice.unwrap_or(reason.advice()));
        let cell = cell.map(|it| format!(" ({it})")).unwrap_or_default();
        Err(format!(
            "no verdict on {name}, which was {before} and is {after}: {reason}{cell}. {advice}"
        ))
    }

    fn line<'a>(&self, difference: &'a Difference) -> Option<&'a Line> {
        difference.lines.iter().find(|it| it.metric == self.metric)
    }

    /// Whether the guard fails; or why that is unknown, and in which cell.
    fn decide(&self, line: &Line) -> Result<bool, (Reason, Option<String>)> {
        let (metric, worse) = (&self.metric, usize::from(self.is_more));
        if let Some(bracket) = line.bracket {
            let bracket = bracket.map_err(|it| (it, None))?;
            return match line.ratio {
                _ if self.is_any_beyond(line.by_cell) => Ok(true),
                Some(_) if !self.is_beyond(bracket[worse]) => Ok(false),
                _ => Err((Reason::RateBracket, None)),
            };
        }
        if self.is_more
            && line.failing_cell().is_some_and(|it| it.biases[1] != Some(Reason::Disturbed))
        {
            return Ok(true);
        }
        let ends: [End; 2] = [|it| it.low, |it| it.high];
        let mut values = line.pairs.iter().flat_map(|it| &it.samples).flat_map(|it| &it.bounds);
        if values.any(|it| it.low < 0.0) {
            return Err((Reason::Negative, None));
        }
        let share = line.sides.share;
        let (good, bad) = (ends[1 - worse], ends[worse]);
        let fair = line.pairs.iter().filter(|it| it.biases[0].is_none() && !it.is_cut(0));
        if self.is_exceeded(&Sides::of(metric, fair, [bad, good], share), line.level) {
            return Ok(true);
        }
        let find = |of: &dyn Fn(&Pair) -> Option<Reason>| {
            line.pairs.iter().find_map(|it| Some((of(it)?, Some(it.name.clone()))))
        };
        let untested =
            |it: &Pair| it.biases[1].or(it.samples[1].untested).or(it.samples[0].untested);
        find(&untested).map_or(Ok(()), Err)?;
        let pessimistic = Sides::of(metric, &line.pairs, [good, bad], share);
        let is_bounded = pessimistic.cells.len() == line.pairs.len();
        let Some(open) =
            self.doubt(&pessimistic).or((!is_bounded).then_some((Reason::NotMeasured, None)))
        else {
            return Ok(false);
        };
        let censoring = |it: &Pair| {
            it.biases[0].or(it.samples.iter().flat_map(|it| &it.bounds).find_map(|it| it.reason))
        };
        Err(find(&censoring).unwrap_or(open))
    }

    /// In all cells together, or in one alone.
    fn is_exceeded(&self, sides: &Sides, level: f64) -> bool {
        let has_ranks = sides.has_zeros || sides.cells.iter().all(|it| it.repeats >= 3);
        let nearest = usize::from(!self.is_more);
        self.is_more && sides.is_new(&self.metric)
            || sides.test.as_ref().is_some_and(|it| it.p() <= level && self.is_beyond(it.ratio()))
            || self.is_any_beyond(sides.by_cell(&self.metric).0)
            || has_ranks && sides.parted(|it| self.is_beyond(it.extremes[nearest])).is_some()
    }

    /// Why the ratio may be exceeded. Good cells do not vouch for a bad one.
    fn doubt(&self, sides: &Sides) -> Option<(Reason, Option<String>)> {
        let (worse, level) = (usize::from(self.is_more), ALPHA * sides.share);
        let worst = |it: &Change| match self.metric.adds_up() {
            _ if sides.has_zeros && !it.is_same => it.extremes[worse],
            // In an arithmetic mean, a large cell hides how much a small one varies.
            true => it.interval(level)[worse],
            false => it.ratio(),
        };
        let cell = sides
            .cells
            .iter()
            .find(|it| self.is_beyond(worst(it)))
            .map(|it| format!("it {}", it.words));
        match sides.test.as_ref().map(|it| <[f64; 2]>::from(it.interval(level))[worse]) {
            None if !sides.has_zeros && sides.means[0] != sides.means[1] => {
                Some((Reason::FewRepeats, None))
            }
            Some(end) if self.is_beyond(end) => {
                Some((Reason::NearLimit, Some(format!("the ratio may be {}", ratio(end)))))
            }
            _ => cell.map(|it| (Reason::NearLimit, Some(it))),
        }
    }

    fn is_any_beyond(&self, by_cell: [f64; 2]) -> bool {
        by_cell.into_iter().any(|it| it != 1.0 && self.is_beyond(it))
    }

    fn is_beyond(&self, ratio: f64) -> bool {
        if self.is_more { ratio > self.ratio } else { ratio < self.ratio }
    }
}
