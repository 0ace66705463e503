//! The figure that the experiment asks for: a bar for each choice at each load, and its trials.

use super::axis::Axis;
use super::figure::{Figure, Sample};
use super::ledger::THICKNESS;
use super::panel::{Bar, DataPoint, Panel, Series};
use super::percentiles::capital;
use super::style::{self, LineStyle};
use crate::answer::{self, Answer, Outcome, Table};
use crate::group::{deciding, is_disturbed};
use crate::reader::Run;
use crate::trial::Trial;

const BEST: (u8, u8, u8) = (0xe6, 0x9f, 0x00);
const MEETS: (u8, u8, u8) = (0x56, 0xb4, 0xe9);
const MISSES: (u8, u8, u8) = (0xc9, 0xcd, 0xd1);
/// More rows are a table.
const MOST_ROWS: usize = 40;
/// A dot beyond so many times the longest bar would leave no room for the bars.
const OFF_SCALE: f64 = 5.0;
const OFF_SCALE_NOTE: &str = " A hollow dot at the edge is off scale: its row has the value.";

/// None without an `answer`, and for offered rates, which have figures of their own.
pub(super) fn figure(run: &Run, answer: &Answer) -> Option<Figure> {
    let (asked, table) =
        (run.info.answer.as_ref()?.goal().ok()?.figure, Table::of(&run.trials, false));
    if asked == answer::Figure::Rate && table.is_open() {
        return None;
    }
    let (mut labels, mut bars, mut series) = (Vec::new(), Vec::new(), Vec::new());
    let dots = LineStyle { colour: style::INK, ..style::line(0) };
    for (place, load) in table.loads.iter().enumerate() {
        labels.extend((place > 0).then(String::new));
        for (rank, judged) in answer.choices.iter().enumerate() {
            let trials = &table.choices.iter().find(|it| it.name == judged.name)?.at[place];
            let (values, row) = (table.values(&asked, trials), labels.len() as f64);
            let middle = asked.middle(&values);
            let name = format!("{}, {}", table.load_name(load), judged.name);
            let shown = middle.map_or("no data".to_string(), |it| asked.show_median(it, trials));
            let trouble = trouble(&deciding(trials));
            let is_out = answer.is_out(judged);
            let missed = judged.failures.first().map(|_| if is_out { "out" } else { "in doubt" });
            let marks = trouble.as_deref().into_iter().chain(missed);
            let marks: String = marks.map(|mark| format!(" ({mark})")).collect();
            labels.push(format!("{}{marks}: {shown}", name.trim_start_matches(", ")));
            let colour = if is_out { MISSES } else { MEETS };
            let has_won = rank == 0 && answer.outcome == Outcome::Best && answer.choices.len() > 1;
            let colour = if has_won { BEST } else { colour };
            let y = (row - THICKNESS / 2.0, row + THICKNESS / 2.0);
            bars.extend(middle.map(|to| Bar { x: (0.0, to), y, colour }));
            for value in values {
                let disturbed = is_disturbed(trials);
                let point = DataPoint { marker: true, disturbed, ..DataPoint::at(value, row) };
                series.push(Series::new(dots, vec![point], 1.0));
            }
        }
    }
    if !(2..=MOST_ROWS).contains(&(table.loads.len() * answer.choices.len())) {
        return None;
    }
    let mut x = Axis::linear(&asked.title(), most_on_scale(&bars, &series), 4);
    let off =
        if mark_off_scale(&asked, x.to, &mut series, &mut labels) { OFF_SCALE_NOTE } else { "" };
    x.ticks
        .iter_mut()
        .skip(1)
        .for_each(|(value, label)| *label = asked.show(*value).replace(" operations", ""));
    let has_doubts = answer.outcome == Outcome::Undecided
        || answer.choices.iter().any(|it| it.is_unshown)
        || answer.choices.iter().any(|it| !it.failures.is_empty() && !answer.is_out(it));
    let meets = if has_doubts { "met the conditions, or may have" } else { "met the conditions" };
    let kinds = [
        ("the answer", BEST),
        (if run.info.has_limits() { meets } else { "compared" }, MEETS),
        ("out: missed a condition at some load, or is untested", MISSES),
    ];
    let kinds = kinds.into_iter().filter(|(_, colour)| bars.iter().any(|it| it.colour == *colour));
    let legend = kinds.map(|(name, colour)| (name.to_string(), Sample::Area(colour))).collect();
    let panel = Panel { y: Axis::rows(labels), bars, ..Panel::new(String::new(), x, series) };
    let figure = Figure::new(&run.info, "answer".into(), &capital(&asked.title()), vec![panel]);
    let middle = if asked.is_averaged() { "mean" } else { "median" };
    let how = format!("A dot is a trial that counts; a bar is their {middle}.{off}");
    let notes = vec![format!("{} {}", answer.sentence, answer.sure), how];
    Some(Figure { panel_height: figure.panels[0].y.height(), legend, notes, ..figure })
}

/// `SATURATED`, or `SATURATED in 1 of 3`.
fn trouble(trials: &[&Trial]) -> Option<String> {
    let what = trials.iter().find_map(|trial| trial.trouble())?;
    let (some, all) = (trials.iter().filter_map(|it| it.trouble()).count(), trials.len());
    Some(if some < all { format!("{what} in {some} of {all}") } else { what.to_string() })
}

fn most_on_scale(bars: &[Bar], dots: &[Series]) -> f64 {
    let longest = bars.iter().map(|bar| bar.x.1).fold(0.0, f64::max);
    let values = dots.iter().flat_map(|it| &it.points).map(|point| point.x);
    values.filter(|it| longest == 0.0 || *it <= OFF_SCALE * longest).fold(longest, f64::max)
}

/// Makes the dots beyond `end` hollow, and adds their values to their rows. False: there is none.
fn mark_off_scale(
    asked: &answer::Figure,
    end: f64,
    dots: &mut [Series],
    rows: &mut [String],
) -> bool {
    let mut has_any = false;
    // The axis may end a rounding error below the highest value.
    for point in dots.iter_mut().flat_map(|it| &mut it.points).filter(|it| it.x > end * 1.001) {
        rows[point.y as usize] += &format!("; off scale: {}", asked.show(point.x));
        (point.hollow, has_any) = (true, true);
    }
    has_any
}
