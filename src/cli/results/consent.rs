//! The one consent that a saved result needs before it runs code, or reaches outside its folder.
//!
//! The result may be somebody else's. Its checksums prove nothing, since its author wrote them.

use crate::cli::output::say;
use crate::cli::program::python;
use anyhow::bail;
use quorate_laboratory::{Reach, Source, reach};
use std::path::{Path, PathBuf};

#[derive(Debug, clap::Args)]
pub struct Consent {
    /// Let a saved result run its code and commands, and use the hosts, servers and files that it
    /// names. Without this, they are only listed
    #[arg(long)]
    trust: bool,
    /// The same for its Python files alone
    #[arg(long, hide = true)]
    run_python: bool,
}

/// How far a command takes an experiment.
#[derive(Clone, Copy, PartialEq)]
pub enum Use {
    Plan,
    Run,
}

/// Whether an experiment's file lies in the folder of a run, or is a link to one that does.
pub fn is_saved(source: &Source) -> bool {
    let file = Path::new(&source.file);
    let is_in_run = |file: &Path| file.with_file_name("run.json").exists();
    is_in_run(file) || file.canonicalize().is_ok_and(|it| is_in_run(&it))
}

impl Consent {
    /// Says what a saved experiment would do, and then loads its Python files. `settings` and the
    /// Python files in `given` are the user's own.
    ///
    /// # Errors
    /// If that needs a consent that was not given. Nothing has happened then.
    pub fn admit(
        &self,
        (source, settings): (&Source, &[String]),
        given: &[PathBuf],
        purpose: Use,
    ) -> anyhow::Result<()> {
        let code = python::named((source, settings), given);
        let mut all = reach(source, settings);
        all.retain(|it| purpose == Use::Run || !it.needs_trial);
        let is_allowed = self.trust || all.is_empty() && (self.run_python || code.is_empty());
        let of_code = code.iter().map(|path| Reach {
            effect: "run this Python file",
            field: "python".into(),
            value: path.to_string_lossy().into(),
            needs_trial: false,
        });
        // Escaped, so that no text of the result can pose as a line of its own.
        let list =
            String::from_iter(of_code.chain(all).map(|Reach { effect, field, value, .. }| {
                format!("\n  {effect}\n      {}: {value}", field.escape_debug())
            }));
        let file = source.file.escape_debug();
        if !is_allowed {
            bail!(
                "{file} is part of a result. With your permissions, it would{list}\n\
                 Nothing was done. If you accept all of that, pass `--trust` (see \
                 docs/testbed/shared-results.md)"
            );
        } else if !list.is_empty() {
            say(format!("quorate: {file} is trusted to{list}"));
        }
        python::load_named(source, &code, given)
    }
}
