//! What compaction strategies cost, over the data written.

use super::axis::Axis;
use super::figure::{Figure, Sample};
use super::palette;
use super::panel::{DataPoint, Panel, Series, share_y};
use super::style::LineStyle;
use crate::amplification::{Line, Point};

const WIDTH: f64 = 1.8;
const GIB: f64 = 1_073_741_824.0;

/// The heading of a panel, the name of its y axis, and the value of a point.
type Plotted = (&'static str, &'static str, fn(&Point) -> f64);

const PANELS: [Plotted; 4] = [
    ("Writes", "write amplification", Point::writes),
    ("Reads", "sorted runs per scan", |point| point.runs),
    ("Space, mean", "space amplification", |point| point.space),
    ("Space, peak", "space amplification", |point| point.worst_space),
];

const NOTE: &str = "Write amplification is the bytes flushed and compacted per byte written by \
                    clients. Space amplification is the size of the tables divided by that of the \
                    live data; its peak includes running compactions.";

/// Four panels: writing, reading, and space in the mean and at worst.
pub(super) fn figure(about: &str, lines: &[Line]) -> Figure {
    let styles = palette::by_name(&lines.iter().map(|it| it.label.clone()).collect::<Vec<_>>());
    let end = lines.iter().flat_map(|line| &line.points).map(|point| point.user_bytes / GIB);
    let x = Axis::linear_to("data written (GiB)", end.fold(0.0, f64::max), 5);
    let panel = |(index, (heading, name, value)): (usize, &Plotted)| {
        let series =
            lines.iter().enumerate().map(|(number, line)| series(styles[number], line, *value));
        let mut panel = Panel::new(heading.to_string(), x.clone(), series.collect());
        share_y(std::slice::from_mut(&mut panel), |values| Axis::fitting(name, values));
        Panel { empty: "nothing was written".into(), show_x: index >= 2, ..panel }
    };
    let entry =
        |(number, line): (usize, &Line)| (line.label.clone(), Sample::Plain(styles[number], WIDTH));
    Figure {
        name: "amplification".into(),
        title: "Amplification by compaction strategy".into(),
        on_page: false,
        source: format!("quorate {}; compaction model.", env!("CARGO_PKG_VERSION")),
        panels: PANELS.iter().enumerate().map(panel).collect(),
        columns: 2,
        panel_height: 130.0,
        legend: lines.iter().enumerate().map(entry).collect(),
        notes: vec![format!("{about}."), NOTE.into()],
    }
}

fn series(style: LineStyle, line: &Line, value: fn(&Point) -> f64) -> Series {
    let point = |it: &Point| DataPoint::at(it.user_bytes / GIB, value(it));
    Series::new(style, line.points.iter().map(point).collect(), WIDTH)
}
