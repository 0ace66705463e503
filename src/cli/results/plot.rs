//! `quorate plot`: draws one figure from saved runs.

use crate::cli::output::{print, say};
use quorate_report::Selection;
use quorate_report::plot::{self, Description, Kind, PlotError, Scale, Whiskers};
use serde::de::{DeserializeOwned, IntoDeserializer, value};
use std::path::PathBuf;
use std::process::ExitCode;

/// Draw a figure from saved runs, as SVG, PNG or PDF
#[derive(Debug, clap::Args)]
#[command(after_help = "A run's tidy/columns.csv lists its columns, and so does the error for an \
                        unknown one. The caption goes to standard output.")]
pub struct Args {
    /// The folders of the runs; results/quorum stands for the newest run in it
    #[arg(value_name = "RUN", required = true)]
    runs: Vec<PathBuf>,
    /// A .svg, .png or .pdf file. The plotted numbers go to a .csv file of the same name
    #[arg(long, value_name = "FILE")]
    out: PathBuf,
    /// line, bars, points, cdf, tail, timeline, tradeoff or ledger. The default follows from --x
    #[arg(long, value_parser = word::<Kind>)]
    kind: Option<Kind>,
    /// A setting, a metric, node, node_rank, second or after_ms. Default: a row for each cell
    #[arg(long, value_name = "COLUMN")]
    x: Option<String>,
    /// Metrics, each in its own panel. For cdf and tail, operation types
    #[arg(long, value_name = "COLUMNS", value_delimiter = ',')]
    y: Vec<String>,
    /// Settings whose values are series; `metric` overlays the metrics of one unit
    #[arg(long, value_name = "COLUMNS", value_delimiter = ',')]
    by: Vec<String>,
    /// Settings whose values are panels
    #[arg(long, value_name = "COLUMNS", value_delimiter = ',')]
    panels: Vec<String>,
    /// Keep only matching trials, such as quorum=2,2 or 'nodes>=10'; repeatable
    #[arg(long = "where", value_name = "FILTER")]
    filters: Vec<String>,
    /// linear or log. Default: log if the values span decades
    #[arg(long, value_name = "SCALE", value_parser = word::<Scale>)]
    x_scale: Option<Scale>,
    /// The same for y
    #[arg(long, value_name = "SCALE", value_parser = word::<Scale>)]
    y_scale: Option<Scale>,
    /// Rename a series, panel, row or metric, such as 'R=1 W=1' Weak; repeatable
    #[arg(long, num_args = 2, value_names = ["OLD", "NEW"], allow_hyphen_values = true)]
    rename: Vec<String>,
    /// Name of the x axis
    #[arg(long, value_name = "TEXT", allow_hyphen_values = true)]
    x_label: Option<String>,
    /// Name of the y axis
    #[arg(long, value_name = "TEXT", allow_hyphen_values = true)]
    y_label: Option<String>,
    /// Replace the title
    #[arg(long, value_name = "TEXT", allow_hyphen_values = true)]
    title: Option<String>,
    /// Leave out the title
    #[arg(long, conflicts_with = "title")]
    no_title: bool,
    /// Default: 8.5, one column of a two-column paper
    #[arg(long, value_name = "CM")]
    width_cm: Option<f64>,
    /// Default: what the panels need
    #[arg(long, value_name = "CM")]
    height_cm: Option<f64>,
    /// Panels side by side
    #[arg(long, value_name = "NUMBER")]
    columns: Option<usize>,
    /// range (the default: lowest to highest trial), ci (95 % confidence interval) or none
    #[arg(long, value_name = "KIND", value_parser = word::<Whiskers>)]
    whiskers: Option<Whiskers>,
    /// Width of a timeline's intervals, in whole seconds. Default: 1
    #[arg(long, value_name = "SECONDS")]
    bin_s: Option<u32>,
    /// Count disturbed trials, too
    #[arg(long)]
    all_trials: bool,
}

/// Reads a value as `figures` spells it.
fn word<T: DeserializeOwned>(text: &str) -> Result<T, value::Error> {
    T::deserialize(text.to_lowercase().into_deserializer())
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let mut it = Description::default();
    (it.kind, it.x, it.y) = (args.kind, args.x, args.y);
    (it.by, it.panels, it.filters) = (args.by, args.panels, args.filters);
    (it.x_scale, it.y_scale) = (args.x_scale, args.y_scale);
    (it.x_label, it.y_label) = (args.x_label, args.y_label);
    (it.width_cm, it.height_cm, it.columns) = (args.width_cm, args.height_cm, args.columns);
    (it.whiskers, it.bin_s) = (args.whiskers, args.bin_s);
    it.title = args.title.or(args.no_title.then(String::new));
    it.rename = args.rename.chunks_exact(2).map(|it| (it[0].clone(), it[1].clone())).collect();
    let runs = Vec::from_iter(args.runs.iter().map(|it| super::runs::newest(it)));
    let drawn = match plot::draw(&runs, &it, Selection::of(args.all_trials), &args.out) {
        Err(
            PlotError::Invalid { field, message, .. } | PlotError::Unsuited { field, message, .. },
        ) => {
            anyhow::bail!("--{}: {message}", field.replace('_', "-"))
        }
        drawn => drawn?,
    };
    drawn.warnings.iter().for_each(|it| say(format!("quorate: warning: {it}")));
    say(format!("wrote {} and {}", args.out.display(), drawn.numbers.display()));
    print(format!("{}\n", drawn.caption))?;
    Ok(ExitCode::SUCCESS)
}
