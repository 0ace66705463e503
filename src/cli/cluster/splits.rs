//! `quorate cluster splits`.

use crate::cli::arguments::open;
use crate::cli::output::{print, say};
use anyhow::ensure;
use quorate_admin::lines::sample;
use quorate_schema::text::Text;
use quorate_strategies::partitioning::{RANGES_MAX, splits_of};
use std::path::PathBuf;
use std::process::ExitCode;

/// Derive the splits of `partitioning: ranges` from sample keys; this needs no cluster
///
/// Prints the setting for `cluster.strategies` in the files of a new cluster. Each range gets the
/// same number of the sample's keys.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// One key per line, as `quorate scan` prints them, or the JSON Lines of an export; `-` is
    /// standard input
    #[arg(default_value = "-")]
    file: PathBuf,
    /// The number of ranges. Allow at least ten for each node that the cluster will ever have
    #[arg(long, default_value_t = 256)]
    #[arg(value_parser = clap::value_parser!(u32).range(2..=i64::from(RANGES_MAX)))]
    ranges: u32,
}

pub fn run(Args { file, ranges }: Args) -> anyhow::Result<ExitCode> {
    let keys = sample(Text::new(open(&file)?))?;
    let (count, splits) = (keys.len(), splits_of(keys, ranges));
    ensure!(count >= 2, "found {count} different keys; allowed: at least 2, one per line");
    let made = splits.len() + 1;
    if made < ranges as usize {
        say(format!(
            "warning: {made} ranges instead of {ranges}: the keys are too few or too long"
        ));
    }
    let line = |split: &String| format!("      - {}\n", quoted(split));
    let list = String::from_iter(splits.iter().map(line));
    print(format!("partitioning:\n  ranges:\n    splits:\n{list}"))?;
    say(format!("{made} ranges from a sample of {count} keys"));
    Ok(ExitCode::SUCCESS)
}

/// A split has no control characters, so YAML takes the rest as it is.
fn quoted(split: &str) -> String {
    format!("'{}'", split.replace('\'', "''"))
}
