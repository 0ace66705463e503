//! `quorate new`: writes a crate with a strategy, its test and an experiment.

mod python;
mod source;

use crate::cli::output::print;
use anyhow::{Context, anyhow, ensure};
use quorate_strategies::registry::{AnyChoice, FAMILIES, SNAKE_CASE, is_snake_case};
use source::Source;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Write a crate with a small working strategy, its laws as a test, and an experiment
#[derive(Debug, clap::Args)]
pub struct Args {
    /// partitioning, conflict, compaction, detection, handoff, repair, selection or retry
    family: String,
    /// The name of the strategy, of the crate and of its binary, such as `my_detector`
    name: String,
    /// The folder to write. It must be new or empty [default: NAME]
    #[arg(long, value_name = "DIR")]
    dir: Option<PathBuf>,
    /// Where the crate finds quorate: a folder, or a git URL that may end in #COMMIT [default:
    /// where this program was installed from]
    #[arg(long, value_name = "PATH|URL")]
    quorate: Option<String>,
    /// Write a Python file in place of the crate. Not for handoff and repair
    #[arg(long, conflicts_with = "quorate")]
    python: bool,
}

struct Example {
    family: &'static str,
    /// What the files call the strategy.
    name: &'static str,
    strategy: &'static str,
    experiment: &'static str,
}

macro_rules! examples {
    ($($family:literal: $name:literal),*) => {
        [$(Example {
            family: $family,
            name: $name,
            strategy: include_str!(concat!("../../../examples/strategies/", $family, ".rs")),
            experiment: include_str!(concat!("../../../examples/strategies/", $family, ".yaml")),
        }),*]
    };
}

const EXAMPLES: [Example; FAMILIES.len()] = examples![
    "partitioning": "rendezvous", "conflict": "max_register", "compaction": "full_merge",
    "detection": "moving_average", "handoff": "records_then_keys", "repair": "hash_list",
    "selection": "fewest_open", "retry": "linear_backoff"
];

const LOCK: &str = include_str!("../../../Cargo.lock");
const LONGEST_NAME: usize = 64;
/// Cargo refuses a binary of such a name, or YAML takes it for something else than a text.
const RESERVED: [&str; 13] = [
    "build",
    "deps",
    "examples",
    "incremental",
    "true",
    "false",
    "null",
    "y",
    "n",
    "yes",
    "no",
    "on",
    "off",
];

fn check_strategy_name(family: &str, name: &str) -> anyhow::Result<()> {
    ensure!(
        is_snake_case(name) && name.len() <= LONGEST_NAME,
        "invalid name `{name}`; allowed: at most {LONGEST_NAME} {SNAKE_CASE}"
    );
    let is_built_in =
        |it: &AnyChoice| (it.family(), it.name()) == (family, name) && !it.is_outside();
    ensure!(
        !AnyChoice::all().iter().any(is_built_in),
        "`{name}` is a built-in {family} strategy; allowed: another name, such as `my_{name}`"
    );
    ensure!(!RESERVED.contains(&name), taken(name));
    Ok(())
}

/// The name of a crate must also differ from those of its dependencies.
fn check_name(family: &str, name: &str) -> anyhow::Result<()> {
    check_strategy_name(family, name)?;
    ensure!(!LOCK.contains(&format!("\nname = \"{name}\"\n")), taken(name));
    Ok(())
}

fn taken(name: &str) -> String {
    format!(
        "`{name}` means something else to Cargo or in YAML; allowed: a name such as `my_{name}`"
    )
}

/// The tables of a manifest that set the `dev` and `release` profiles, without their comments.
fn profiles(manifest: &str) -> String {
    let mut is_wanted = false;
    let lines = manifest.lines().filter(|line| {
        if line.starts_with('[') {
            is_wanted = line.starts_with("[profile.dev") || line.starts_with("[profile.release");
        }
        is_wanted && !line.starts_with('#')
    });
    Vec::from_iter(lines).join("\n").trim_end().to_string()
}

fn files(example: &Example, name: &str, source: &Source) -> Vec<(&'static str, String)> {
    let more = match example.family {
        "compaction" => "cargo run --release -- compaction            # a model of a large store",
        "retry" => "cargo run --release -- experiment experiment.yaml --set backend=processes",
        _ => "cargo run --release -- sim --seeds 500       # random clusters with faults",
    };
    let fill = |text: &str| {
        let text = text.replace("@NAME@", name).replace("@FAMILY@", example.family);
        let text = text.replace("@PROFILES@", &profiles(include_str!("../../../Cargo.toml")));
        text.replace("@MORE@", more).replace("@SOURCE@", &source.to_string())
    };
    vec![
        ("Cargo.toml", fill(include_str!("new/template/Cargo.toml.txt"))),
        ("Cargo.lock", LOCK.to_string()),
        ("README.md", fill(include_str!("new/template/README.md.txt"))),
        ("build.rs", fill(include_str!("new/template/build.rs.txt"))),
        ("src/main.rs", fill(include_str!("new/template/main.rs.txt"))),
        ("src/strategy.rs", example.strategy.replace(example.name, name)),
        ("tests/laws.rs", fill(include_str!("new/template/laws.rs.txt"))),
        ("experiment.yaml", example.experiment.replace(example.name, name)),
        (".gitignore", "/target\n/results\n".to_string()),
        ("rustfmt.toml", include_str!("../../../rustfmt.toml").to_string()),
        (".cargo/config.toml", include_str!("../../../.cargo/config.toml").to_string()),
        (".cargo/jemalloc.mk", include_str!("../../../.cargo/jemalloc.mk").to_string()),
    ]
}

fn write(dir: &Path, files: &[(&str, String)]) -> anyhow::Result<()> {
    let is_used = |it: &fs::DirEntry| it.file_name() != ".git";
    let used = dir.read_dir().into_iter().flatten().flatten().find(is_used);
    ensure!(
        used.is_none(),
        "{} is not empty; allowed: a new or empty folder (`--dir`)",
        dir.display()
    );
    for (name, text) in files {
        let path = dir.join(name);
        let written = path.parent().map_or(Ok(()), fs::create_dir_all);
        let written = written.and_then(|()| fs::write(&path, text));
        written.with_context(|| format!("cannot write {}", path.display()))?;
    }
    Ok(())
}

pub fn run(Args { family, name, dir, quorate, python }: Args) -> anyhow::Result<ExitCode> {
    let example = EXAMPLES.iter().find(|it| it.family == family);
    let example =
        example.ok_or_else(|| anyhow!(quorate_schema::unknown("family", &family, FAMILIES)))?;
    let dir = dir.unwrap_or_else(|| PathBuf::from(&name));
    if python {
        return python::run(example, &name, &dir).map(|()| ExitCode::SUCCESS);
    }
    check_name(&family, &name)?;
    let source = quorate.map_or_else(Source::of_this_program, |it| Source::given(&it))?;
    write(&dir, &files(example, &name, &source))?;
    let dir = dir.to_string_lossy();
    let dir = shlex::try_quote(&dir)?;
    print(format!(
        "Wrote the {family} strategy `{name}` to {dir}, with quorate = {source}.\n\
         Edit src/strategy.rs there. To test and measure it:\n\n  \
         cd {dir}\n  cargo test --release\n  cargo run --release -- experiment experiment.yaml\n"
    ))?;
    Ok(ExitCode::SUCCESS)
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn each_family_gets_its_name_our_profiles_and_no_placeholder() {
        for (example, family) in EXAMPLES.iter().zip(FAMILIES) {
            assert_eq!(example.family, *family);
            let files = files(example, "mine", &Source::Registry);
            let text = |name| &files.iter().find(|it| it.0 == name).unwrap().1;
            assert!(text("src/strategy.rs").contains("name: \"mine\","), "{family}");
            assert!(text("experiment.yaml").contains(": [mine, "), "{family}");
            let manifest = text("Cargo.toml");
            assert!(manifest.contains("[profile.release]\nlto = \"off\""), "{manifest}");
            assert!(!manifest.contains("profile.edit") && !manifest.contains("[[test]]"));
            assert!(files.iter().all(|it| it.1 == LOCK || !it.1.contains('@')), "{family}");
        }
    }

    #[test]
    fn a_name_that_would_not_build_is_refused() {
        assert!(check_name("detection", "vnodes").is_ok());
        for (name, said) in [
            ("My-Detector", "lower-case"),
            ("../up", "lower-case"),
            ("heartbeat", "built-in"),
            ("serde", "my_serde"),
            ("no", "my_no"),
        ] {
            let error = check_name("detection", name).unwrap_err().to_string();
            assert!(error.contains(said), "{error}");
        }
    }

    #[test]
    fn nothing_is_overwritten() {
        let dir = tempfile::tempdir().unwrap();
        write(dir.path(), &[("src/a", "first".to_string())]).unwrap();
        assert!(write(dir.path(), &[("src/a", "second".to_string())]).is_err());
        assert_eq!(fs::read_to_string(dir.path().join("src/a")).unwrap(), "first");
    }
}
