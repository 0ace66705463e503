//! A guard fails if a figure has changed and was measured beyond some ratio. It passes if the
//! change is surely within that.

use super::sides::{Change, Flattered, parted};
use super::{Difference, Line, NOT_SIMULATED, ratio};
use crate::answer::{Figure, MANY_EMPTY, MOST_OUTAGE};

/// `read.p99 > 1.1x`.
#[derive(Clone, Debug, PartialEq)]
pub struct Guard {
    pub(super) figure: Figure,
    is_more: bool,
    ratio: f64,
}

impl Guard {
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
        let figure = Figure::parse(text[..at].trim())?;
        let is_more = text[at..].starts_with('>');
        let is_good = figure == Figure::Rate;
        if is_more == is_good && if is_good { ratio < 1.0 } else { ratio > 1.0 } {
            return Err(format!(
                "`{text}` is what you wish for, but a guard says what fails; {allowed}"
            ));
        }
        Ok(Guard { figure, is_more, ratio })
    }

    /// What is said of a guard that has failed. One cell is enough for that.
    pub fn failed(&self, difference: &Difference) -> String {
        let (name, relation) = (self.figure.title(), if self.is_more { "more" } else { "less" });
        let failed =
            format!("{name} was measured at {relation} than {} times what it was", self.ratio);
        let cells = difference.lines.iter().filter(|it| it.figure == name).flat_map(|it| &it.cells);
        let (all, times) = (cells.clone().count(), |it: &Change| it.means[1] / it.means[0]);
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
        let (name, worse) = (self.figure.title(), usize::from(self.is_more));
        let passed = format!("the guard against {name} {relation} {}x has passed", self.ratio);
        let cells = difference.lines.iter().filter(|it| it.figure == name).flat_map(|it| &it.cells);
        let open: Vec<_> = cells.filter(|it| self.is_beyond(it.interval[worse])).collect();
        let far = |it: &Change| it.interval[worse].ln().abs();
        let Some(worst) = open.iter().max_by(|a, b| far(a).total_cmp(&far(b))) else {
            return passed;
        };
        format!(
            "{passed} for the mean of the cells, but {} of them have too few `repeats` to tell \
             alone: it {}, where the ratio may be {}",
            open.len(),
            worst.words,
            ratio(worst.interval[worse])
        )
    }

    /// [`Guard::fails`], if the trials can be trusted.
    pub(super) fn is_broken(&self, difference: &Difference) -> Result<bool, String> {
        let name = self.figure.title();
        let Some(line) = difference.lines.iter().find(|line| line.figure == name) else {
            let all: Vec<&str> = difference.lines.iter().map(|it| it.figure.as_str()).collect();
            return Err(format!("{name} is not in both runs; there are: {}", all.join(", ")));
        };
        let is_in_rounds = self.figure == Figure::Measure(crate::measure::ROUNDS_TO_INFORM_ALL);
        let forbids = |note: &&String| {
            [NOT_SIMULATED, super::ONE_RING].contains(&note.as_str())
                || is_in_rounds && note.contains("gossip_interval_ms:")
        };
        if let Some(why) = difference.notes.iter().find(forbids) {
            return Err(format!("{name} cannot be compared: {why}"));
        }
        line.too_few.clone().filter(|_| line.is_capacity).map_or(Ok(()), Err)?;
        let beyond = |ratio| self.is_beyond(ratio);
        let ([before, after], worst) = (&line.shown, line.alone[usize::from(self.is_more)]);
        let has_three = line.cells.iter().all(|it| it.repeats >= 3);
        let fails = match line.ratio {
            _ if self.is_more && line.is_new => true,
            _ if line.by_cell.iter().any(|ratio| *ratio != 1.0 && beyond(*ratio)) => true,
            _ if has_three && self.has_parted(&line.cells) => true,
            // Rates above the highest one fail, and two searches try different ones.
            Some(_) if line.is_capacity && !beyond(worst) => return Ok(false),
            _ if line.is_capacity => {
                let advice = "the rates that calm trials kept and missed leave its limit open; \
                              more `repeats` or other rates may tell";
                return Err(format!("{name} went from {before} to {after}, but {advice}"));
            }
            Some(ratio) if line.is_real || !beyond(ratio) => beyond(ratio),
            None if line.has_zeros => self.has_parted(&line.cells),
            None if !beyond(line.after / line.before) => false,
            _ => {
                let advice = format!("chance cannot be told; {}", difference.advice());
                return Err(format!("{name} went from {before} to {after}, but {advice}"));
            }
        };
        // A busy machine can also make an operation quicker, or cheaper.
        let run = match difference.disturbed.map(|cells| cells > 0) {
            [_, _, true] => Some("each"),
            [_, true, _] => Some("the later"),
            [true, _, _] => Some("the earlier"),
            _ => None,
        };
        // Only calm trials bound a capacity.
        if let Some(run) = run.filter(|_| self.figure.is_timed() && !line.is_capacity) {
            let advice = format!("some cell of {run} run has no calm trial; measure it again");
            return Err(format!("{name} went from {before} to {after}, but {advice}"));
        }
        if !fails && (difference.missing > 0 || line.is_missing) {
            let what = if line.is_missing { "it in some trials" } else { "some cells" };
            return Err(format!("{name} cannot be compared: the later run lacks {what}"));
        }
        if let Some(Flattered { why, other_ratios, other_cells }) =
            line.flattered.as_ref().filter(|_| fails)
            && !(line.is_new || other_ratios.iter().any(|it| beyond(*it)))
            && !self.has_parted(other_cells)
        {
            return Err(format!("{name} went from {before} to {after}, but {why}"));
        }
        if fails { Ok(true) } else { self.is_ruled_out(line, difference).map(|()| false) }
    }

    fn has_parted(&self, cells: &[Change]) -> bool {
        parted(cells, |it| self.is_beyond(it.extremes[usize::from(!self.is_more)])).is_some()
    }

    fn is_beyond(&self, ratio: f64) -> bool {
        if self.is_more { ratio > self.ratio } else { ratio < self.ratio }
    }

    /// A figure is not shown to be good by being noisy, by failing, or by the other cells.
    fn is_ruled_out(&self, line: &Line, difference: &Difference) -> Result<(), String> {
        let name = &line.figure;
        // What fails has no latency, nor what a closed loop has never asked.
        let most = [
            (Figure::FailedOfKind, self.figure.most_failed()),
            (Figure::Outage, MOST_OUTAGE),
            (Figure::Measure(crate::measure::NOT_FOUND_SHARE), MANY_EMPTY),
        ];
        let has_grown = |(figure, most): (Figure, f64)| {
            let line = difference.lines.iter().find(|line| line.figure == figure.title())?;
            let is_own = difference.removes && matches!(figure, Figure::Measure(_));
            // Stalls hide these also if both runs have them.
            let is_hidden = matches!(self.figure, Figure::Latency { .. } | Figure::Failed);
            let times = if figure == Figure::Outage && is_hidden {
                0.0
            } else if is_own {
                4.0
            } else {
                1.0
            };
            let cell = line.cells.iter().find(|it| it.means[1] > times * it.means[0] + most)?;
            Some(format!("{name} cannot be compared: {} {}", figure.words(), cell.words))
        };
        let own = self.figure.failures().map(|it| (it, self.figure.most_failed()));
        let most = most.into_iter().chain(own);
        let most = most.filter(|(it, _)| *it != self.figure || *it == Figure::Outage);
        let mut most =
            most.filter(|(it, _)| self.figure != Figure::Failed || *it == Figure::Outage);
        if let Some(why) = most.find_map(has_grown) {
            return Err(why);
        }
        line.too_few.clone().map_or(Ok(()), Err)?;
        let (worse, [before, after]) = (usize::from(self.is_more), &line.shown);
        let may_be_beyond = |it: &&Change| {
            let by_trials = line.has_zeros && !it.is_same;
            self.is_beyond(if by_trials { it.extremes[worse] } else { it.ratios[worse] })
        };
        let (worst, went) = (line.alone[worse], format!("went from {before} to {after}"));
        let doubt = match (line.ratio, line.cells.iter().find(may_be_beyond)) {
            (Some(_), _) if self.is_beyond(worst) => {
                format!("{went}, but the ratio may be {}", ratio(worst))
            }
            (_, Some(cell)) => {
                format!("{}, which may or may not be beyond {} times", cell.words, self.ratio)
            }
            (None, _) if !line.has_zeros && line.before != line.after => {
                format!("{went}, but chance cannot be told")
            }
            _ => return Ok(()),
        };
        Err(format!("{name} {doubt}; {}", difference.advice()))
    }
}
