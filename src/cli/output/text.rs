//! How wide the text on standard output may be, and how it shows sizes and strategies.

pub use quorate_report::text::{TextTable, wrap};
use quorate_strategies::registry::unmarked;
use serde_json::Value;

/// Used where neither the terminal nor `COLUMNS` tells a width.
const DEFAULT_WIDTH: usize = 100;

/// The terminal's width. None if standard output is a file or a pipe, or if the terminal does not
/// tell.
pub fn terminal_width() -> Option<usize> {
    terminal_size::terminal_size_of(std::io::stdout()).map(|(width, _)| width.0.into())
}

/// Where to wrap text: at the terminal's width, else at `COLUMNS`, else at 100; from 40 to 120.
pub fn width() -> usize {
    let configured = || std::env::var("COLUMNS").ok()?.parse().ok();
    terminal_width().or_else(configured).unwrap_or(DEFAULT_WIDTH).clamp(40, 120)
}

pub fn size(bytes: f64) -> String {
    match bytes / f64::from(1 << 20) {
        mib @ 1_024.0.. => format!("{:.1} GiB", mib / 1_024.0),
        mib => format!("{mib:.1} MiB"),
    }
}

/// A strategy's JSON in the style of YAML.
pub fn plain(strategy: &str) -> String {
    let mut strategy = unmarked(strategy);
    // `--json` has all of them.
    if let Ok(mut tree) = quorate_schema::json::read::<Value>(&strategy)
        && let Some(splits) = tree.pointer_mut("/ranges/splits")
    {
        *splits = format!("({} keys)", splits.as_array().map_or(0, Vec::len)).into();
        strategy = tree.to_string();
    }
    strategy.replace('"', "").replace(':', ": ").replace(',', ", ")
}
