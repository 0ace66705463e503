//! `quorate laws`: runs the property tests of strategies.

use crate::cli::output::{FAILED, print, print_json};
use anyhow::{anyhow, bail};
use quorate_laboratory::{check_laws, check_laws_here};
use quorate_laws::Report;
use quorate_strategies::registry::{AnyChoice, FAMILIES};
use serde_json::{Value, json};
use std::process::ExitCode;

/// Test strategies against the laws of their families
///
/// A strategy that breaks a law of safety is ruled out of experiments. A quality, such as moving
/// the least data, is only reported.
#[derive(Debug, clap::Args)]
#[command(after_help = "Exit codes: 0 all are safe; 1 one is broken; 2 they could not run.")]
pub struct Args {
    /// A family, or the name of a strategy [default: the strategies that another crate has added;
    /// without any, all]
    #[arg(value_name = "FAMILY")]
    family: Option<String>,
    /// A strategy of that family, as in an experiment: `c3` or 'c3: {alpha: 0.5}'
    #[arg(value_name = "STRATEGY")]
    strategy: Option<String>,
    /// Print one JSON document instead of text
    #[arg(long)]
    json: bool,
    /// For another process of this program: run the laws here, and print one line of JSON.
    #[arg(long, hide = true, requires = "strategy")]
    one_line: bool,
    /// For another process of this program: print the results of a fixed series of calls.
    #[arg(long, hide = true, requires = "strategy")]
    transcript: bool,
}

/// Reads a strategy with its settings from the command line.
pub fn choice(family: &str, text: &str) -> Result<AnyChoice, String> {
    let value: Value = quorate_schema::yaml::read_loosely(text)
        .map_err(|_| format!("found `{text}`; allowed: NAME, or 'NAME: {{SETTING: VALUE}}'"))?;
    AnyChoice::read(family, value)
}

impl Args {
    fn choices(&self) -> anyhow::Result<Vec<AnyChoice>> {
        let Some(word) = &self.family else {
            return Ok(Some(AnyChoice::outside())
                .filter(|it| !it.is_empty())
                .unwrap_or_else(AnyChoice::all));
        };
        if let Some(text) = &self.strategy {
            return Ok(vec![choice(word, text).map_err(|why| anyhow!(why))?]);
        }
        let all = AnyChoice::all();
        let is_meant = |it: &&AnyChoice| it.family() == word || it.name() == word;
        let meant = Vec::from_iter(all.iter().filter(is_meant).cloned());
        if meant.is_empty() {
            let mut known = FAMILIES.to_vec();
            known.extend(all.iter().filter(|it| it.is_outside()).map(AnyChoice::name));
            bail!(quorate_schema::unknown("family or strategy", word, &known));
        }
        Ok(meant)
    }
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let choices = args.choices()?;
    if args.transcript || args.one_line {
        let result = match args.transcript {
            true => json!(quorate_laws::transcript(&choices[0]).map_err(|it| it.what)),
            false => json!(check_laws_here(&choices[0])),
        };
        print(format!("\n{result}\n"))?;
        return Ok(ExitCode::SUCCESS);
    }
    let (mut documents, mut are_safe) = (Vec::new(), true);
    for (place, choice) in choices.iter().enumerate() {
        let (report, family, label) = (check_laws(choice)?, choice.family(), choice.label());
        let is_safe = report.as_ref().is_ok_and(Report::is_safe);
        let (mut document, text) = match report {
            Ok(report) => (json!(report), report.to_string()),
            Err(crash) => (
                json!({"family": family, "strategy": label, "laws": [], "error": crash}),
                format!("The {family} strategy `{label}` {crash}.\n"),
            ),
        };
        (document["is_safe"], are_safe) = (is_safe.into(), are_safe && is_safe);
        documents.push(document);
        if !args.json {
            print(format!("{}{text}", if place > 0 { "\n" } else { "" }))?;
        }
    }
    if args.json {
        print_json(&documents.into())?;
    }
    Ok(if are_safe { ExitCode::SUCCESS } else { ExitCode::from(FAILED) })
}
