//! What became of the acknowledged writes: a bar for each cell, with a part for each fate.

use super::axis::Axis;
use super::figure::{Figure, Sample};
use super::panel::{Bar, Panel};
use crate::group::{self, Names};
use crate::ledger::{self, bars, colour, legend};
use crate::reader::Run;

/// How much of its row a bar fills.
pub(super) const THICKNESS: f64 = 0.7;

/// The figure, where writes were followed.
pub(super) fn figures(run: &Run) -> Vec<Figure> {
    let bars = bars(&group::groups(&run.trials), &Names::of(&run.trials));
    if bars.iter().all(|it| it.parts.is_empty()) {
        return Vec::new();
    }
    let label = |bar: &ledger::Bar| format!("{}, {}: {}", bar.choice, bar.load, bar.lost);
    let rows = || (0..).map(f64::from).zip(&bars);
    let y = Axis::rows(bars.iter().map(label).collect(), 230.0);
    let parts = rows().flat_map(|(row, bar)| {
        let half = THICKNESS / 2.0;
        bar.parts.iter().map(move |part| Bar {
            x: (part.from, part.from + part.width),
            y: (row - half, row + half),
            colour: colour(part.fate),
        })
    });
    let x = Axis::linear("acknowledged writes (%)", 100.0, 5);
    let panel = Panel { y, bars: parts.collect(), ..Panel::new(String::new(), x, Vec::new()) };
    let fates = legend(&bars);
    let legend = fates.iter().map(|it| (it.fate.to_string(), Sample::Area(colour(it.fate))));
    let panel_height = panel.y.height();
    let figure =
        Figure::new(&run.info, "ledger".to_string(), "Outcome of acknowledged writes", vec![panel]);
    let meanings = fates.iter().map(|it| format!("{}: {}", it.fate, it.fate.about()));
    let meanings = format!("From left to right, {}.", meanings.collect::<Vec<_>>().join("; "));
    let notes = vec![ledger::finding(&bars), meanings];
    vec![Figure { panel_height, legend: legend.collect(), notes, ..figure }]
}
