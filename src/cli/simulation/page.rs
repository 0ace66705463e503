//! `quorate sim --page`: which scenario becomes a page, and where that may be written.

use crate::cli::output::replace::{PUBLIC, replace};
use crate::cli::output::say;
use anyhow::{Context, anyhow, ensure};
use quorate_simulator::text::{DURATION, format_duration, parse_duration};
use quorate_simulator::{Narrowing, PAGE_START, PageError, Story};
use std::ffi::OsString;
use std::fs::File;
use std::io::{ErrorKind, Read};
use std::os::unix::ffi::OsStringExt;
use std::path::{Path, PathBuf};

#[derive(Debug, clap::Args)]
#[group(skip)]
#[command(next_help_heading = "Page")]
pub struct Args {
    /// Write a web page that steps through the scenario; after a search, through the smallest
    /// scenario of the first violation. It replaces only an earlier page
    #[arg(long, value_name = "FILE")]
    page: Option<PathBuf>,
    /// Leave out what happens before this virtual time, e.g. `1500ms`
    #[arg(long, value_name = "TIME", requires = "page", value_parser = time_us)]
    page_from: Option<u64>,
    /// Leave out what happens after this virtual time
    #[arg(long, value_name = "TIME", requires = "page", value_parser = time_us)]
    page_until: Option<u64>,
    /// Leave out all other keys; repeatable
    #[arg(long, value_name = "KEY", requires = "page")]
    page_key: Vec<OsString>,
    /// Leave out heartbeats and gossip
    #[arg(long, requires = "page")]
    page_no_heartbeats: bool,
}

pub(super) fn time_us(text: &str) -> Result<u64, String> {
    parse_duration(text).ok_or_else(|| format!("allowed: {DURATION}"))
}

/// A page that is to be written.
pub struct Page<'a> {
    path: &'a Path,
    narrowing: Narrowing,
}

impl Args {
    /// Refuses at once what would fail, or destroy a file, after a long search.
    pub fn page(&self) -> anyhow::Result<Option<Page<'_>>> {
        let Some(path) = &self.page else { return Ok(None) };
        let (from_us, until_us) = (self.page_from.unwrap_or(0), self.page_until);
        if let Some(until_us) = until_us {
            let [from, until] = [from_us, until_us].map(|us| format_duration(us as f64));
            ensure!(from_us < until_us, "--page-until {until}: allowed: a time after {from}");
        }
        require_place(path).with_context(|| format!("--page {}", path.display()))?;
        let keys = self.page_key.iter().map(|key| key.clone().into_vec().into()).collect();
        let omits_heartbeats = self.page_no_heartbeats;
        Ok(Some(Page { path, narrowing: Narrowing { from_us, until_us, keys, omits_heartbeats } }))
    }
}

fn require_place(path: &Path) -> anyhow::Result<()> {
    const ALLOWED: &str = "allowed: a new file, an empty one, or an earlier page";
    ensure!(path != Path::new("-"), "found standard output; {ALLOWED}");
    match path.metadata() {
        Ok(found) if found.is_file() => {
            let mut start = Vec::new();
            File::open(path)?.take(PAGE_START.len() as u64).read_to_end(&mut start)?;
            let is_free = start.is_empty() || start == PAGE_START.as_bytes();
            ensure!(is_free, "found another kind of file, which would be lost; {ALLOWED}");
        }
        Ok(_) => anyhow::bail!("found a folder or a special file; {ALLOWED}"),
        Err(error) if error.kind() == ErrorKind::NotFound => {
            let is_folder = path.as_os_str().as_encoded_bytes().ends_with(b"/");
            ensure!(!is_folder, "found the name of a folder; {ALLOWED}");
        }
        Err(error) => return Err(error.into()),
    }
    let path = path.canonicalize().or_else(|_| std::path::absolute(path))?;
    let folder = path.parent().unwrap_or(&path);
    ensure!(folder.is_dir(), "there is no folder {}; create it first", folder.display());
    let probe = tempfile::tempfile_in(folder);
    probe.map(drop).with_context(|| format!("cannot write to the folder {}", folder.display()))
}

impl Page<'_> {
    pub fn render(&self, story: &Story) -> Result<String, PageError> {
        story.page(&self.narrowing)
    }

    pub fn write(&self, rendered: Result<String, PageError>) -> anyhow::Result<()> {
        let page = rendered.map_err(|error| self.refusal(error))?;
        // A search takes long enough for another file to appear.
        require_place(self.path).with_context(|| format!("--page {}", self.path.display()))?;
        replace(self.path, &page, PUBLIC)?;
        say(format!("Wrote {}.", self.path.display()));
        Ok(())
    }

    /// The error, with the option that helps.
    pub fn refusal(&self, error: PageError) -> anyhow::Error {
        let advice = match error {
            PageError::TooLarge { .. } => {
                ". Narrow it with --page-from, --page-until, --page-key or --page-no-heartbeats"
            }
            PageError::TooManyNodes(_) => ". Set fewer with `cluster nodes=`, or with --nodes",
            _ => "",
        };
        anyhow!("--page {}: {error}{advice}", self.path.display())
    }

    pub fn skip(&self, why: &str) {
        say(format!("{} was not written: {why}.", self.path.display()));
    }
}
