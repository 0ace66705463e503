//! `quorate new --python`: a file with a strategy, and an experiment that names it.

use super::{Example, check_strategy_name, print, write};
use anyhow::anyhow;
use std::path::Path;

macro_rules! sources {
    ($($family:literal),*) => {
        [$(($family, include_str!(concat!("../../../../examples/strategies/", $family, ".py")))),*]
    };
}

const SOURCES: [(&str, &str); 6] =
    sources!["partitioning", "conflict", "compaction", "detection", "selection", "retry"];

/// `moving_average` becomes `MovingAverage`.
fn class_name(name: &str) -> String {
    let capital = |word: &str| {
        let (first, rest) = word.split_at(word.len().min(1));
        first.to_uppercase() + rest
    };
    name.split('_').map(capital).collect()
}

pub(super) fn run(example: &Example, name: &str, dir: &Path) -> anyhow::Result<()> {
    let family = example.family;
    let (_, source) = SOURCES.iter().find(|it| it.0 == family).ok_or_else(|| {
        let allowed = SOURCES.map(|it| it.0).join(", ");
        anyhow!("a {family} strategy must be written in Rust; allowed with --python: {allowed}")
    })?;
    check_strategy_name(family, name)?;
    let mut class = class_name(name);
    // It must not hide what the file imports, or a constant of the language.
    let mut words = source.split(|it: char| !it.is_alphanumeric());
    if class != class_name(example.name) && (class == "None" || words.any(|it| it == class)) {
        class += "Strategy";
    }
    let source = source.replace(&class_name(example.name), &class).replace(example.name, name);
    let (file, experiment) = (format!("{name}.py"), example.experiment.replace(example.name, name));
    let experiment = experiment.replacen("\nquestion:", &format!("\npython: {file}\nquestion:"), 1);
    write(dir, &[(&file, source), ("experiment.yaml", experiment)])?;
    let dir = dir.to_string_lossy();
    let dir = shlex::try_quote(&dir)?;
    print(format!(
        "Wrote the {family} strategy `{name}` to {dir}.\nEdit {file} there. To test and measure it \
         with the command of the Python package:\n\n  \
         cd {dir}\n  quorate laws --python {file}\n  quorate experiment experiment.yaml\n"
    ))
}
