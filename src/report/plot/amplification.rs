//! What compaction strategies cost, over the data written.

use super::axis::Axis;
use super::figure::{Figure, Sample};
use super::panel::{DataPoint, Panel, Series, share_y};
use super::style;
use crate::amplification::{Line, Point};

const WIDTH: f64 = 1.8;
const GIB: f64 = 1_073_741_824.0;

/// The heading of a panel, the name of its y axis, and the value of a point.
type Plotted = (&'static str, &'static str, fn(&Point) -> f64);

const PANELS: [Plotted; 4] = [
    ("Writes", "write amplification", Point::writes),
    ("Reads", "runs that a short scan merges", |point| point.runs),
    ("Space, mean", "space amplification", |point| point.space),
    ("Space, worst", "space amplification", |point| point.worst_space),
];

const NOTE: &str = "Writes: bytes flushed and compacted over bytes that clients wrote, from the \
                    beginning. Space: bytes of the tables over those of live entries; at worst \
                    with inputs and outputs of running jobs.";

/// Four panels: writing, reading, and space in the mean and at worst.
pub(super) fn figure(about: &str, lines: &[Line]) -> Figure {
    let end = lines.iter().flat_map(|line| &line.points).map(|point| point.user_bytes / GIB);
    let x = Axis::linear_to("data written (GiB)", end.fold(0.0, f64::max), 5);
    let panel = |(index, (heading, name, value)): (usize, &Plotted)| {
        let series = lines.iter().enumerate().map(|(number, line)| series(number, line, *value));
        let mut panel = Panel::new(heading.to_string(), x.clone(), series.collect());
        share_y(std::slice::from_mut(&mut panel), |values| Axis::fitting(name, values));
        Panel { empty: "nothing was written".into(), show_x: index >= 2, ..panel }
    };
    let entry = |(number, line): (usize, &Line)| {
        (line.label.clone(), Sample::Plain(style::line(number), WIDTH))
    };
    Figure {
        name: "amplification".into(),
        title: "What compaction costs".into(),
        question: about.into(),
        source: format!("quorate {} · compaction on metadata", env!("CARGO_PKG_VERSION")),
        panels: PANELS.iter().enumerate().map(panel).collect(),
        columns: 2,
        panel_height: 220.0,
        legend: lines.iter().enumerate().map(entry).collect(),
        notes: vec![NOTE.into()],
    }
}

fn series(number: usize, line: &Line, value: fn(&Point) -> f64) -> Series {
    let point = |it: &Point| DataPoint::at(it.user_bytes / GIB, value(it));
    Series::new(style::line(number), line.points.iter().map(point).collect(), WIDTH)
}
