//! Turns what was measured into files that people read: a summary, CSV tables and plots.
//!
//! ```text
//!              RunWriter                                    render
//!   Trial ──► trials/<id>/trial.json, *.hlog ──► Run ──┬──► *.csv, tidy/   every number
//! RunInfo ──► run.json                                 ├──► summary.txt    for people
//!    spec ──► spec.yaml                                ├──► answer.json    the verdict
//!              (written once)                           ├──► report.html    one page about it
//!                                                       └──► plots/*        SVG, PNG, PDF, CSV
//!                                                            (can be made again)
//! ```
//!
//! [`RunWriter`] records each trial. [`render`] makes everything else from these files alone, so
//! `quorate report` shows an old run exactly as it was shown first.
//!
//! The modules are layers. Each uses only those above it, and other crates import from them:
//!
//! | Module | Job |
//! |---|---|
//! | `collect`, `words`, `number`, `text`, `error` | Helpers that know nothing of runs |
//! | `record` | Trials and runs as plain data, and which trials count |
//! | `metric` | The registry: each metric's unit, direction and scale, and how to obtain it |
//! | `store` | The files of a run, and reading them |
//! | `tidy` | The tidy table, and its views by cell and by choice |
//! | `verdict` | The answer to the experiment's question, and the rate search |
//! | `compare` | Two runs, or two sides of one, and guards |
//! | `tables`, `summary` | Tables as text, CSV, Markdown and LaTeX |
//! | `plot`, `page` | Figures, and `report.html` |
//! | `render`, `writer`, `listing` | Whole folders |
//!
//! Invariants:
//!
//! * **Files in, files out.** Nothing here asks a node, a clock or the machine. Rendering a folder
//!   twice gives the same bytes.
//! * **A file or a trial is whole or absent.** It is written under a hidden name and then renamed.
//!   `run.json` says `interrupted` until the run is finished.
//! * **A finished run is sealed**: one whose record was changed since, or whose format is another
//!   one, is refused.
//! * **Histograms are kept whole**, in a format that other tools read. Percentiles are never
//!   averaged: repeats show as median and spread.
//! * **A metric has one value.** Tables, figures and sentences all take it from the registry.
//! * **Labels are output.** Decisions go by a fault's kind and a metric's row.
//! * **The three outcomes stay apart.** Only acknowledged operations have latencies; failed and
//!   unknown ones are counted beside them.
//!
//! # Caveats: what is left out, and what it would take
//!
//! * Results of two backends are compared by their medians alone.
//! * A run is read into memory whole, about 200 KiB for each histogram of each trial.

mod collect;
pub mod compare;
mod error;
pub mod listing;
pub mod metric;
pub mod number;
mod page;
pub mod plot;
pub mod record;
mod render;
#[cfg(test)]
mod sample;
pub mod store;
mod summary;
mod tables;
#[cfg(test)]
mod tests;
pub mod text;
pub mod tidy;
pub mod verdict;
mod words;
mod writer;

pub use error::ReportError;
pub use record::Selection;
pub use render::{render, render_with};
pub use store::read;
pub use summary::Summary;
pub use tables::overview::Presentation;
pub use writer::RunWriter;
