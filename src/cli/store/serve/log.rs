//! The log of a node, whose filter can change while it runs.

use anyhow::Context;
use std::collections::BTreeMap;
use std::io::{self, Write};
use std::sync::{Mutex, PoisonError};
use std::{env, panic};
use tracing_subscriber::filter::{LevelFilter, Targets};
use tracing_subscriber::prelude::*;
use tracing_subscriber::{Registry, reload};

/// Replaces the filter.
pub type Handle = reload::Handle<Targets, Registry>;

/// `QUORATE_LOG`, else the setting, else `info`.
pub fn filter(setting: Option<&str>) -> anyhow::Result<Targets> {
    let refused = |source: &str, found: &str| {
        format!(
            "{source}: found `{found}`; expected a filter, e.g. `warn` or `quorate_server=debug`"
        )
    };
    if let Ok(wanted) = env::var("QUORATE_LOG") {
        return wanted.parse().with_context(|| refused("QUORATE_LOG", &wanted));
    }
    let wanted = setting.unwrap_or("info");
    // A misspelt level would be read as the name of a module, and silence the log.
    let is_clear =
        wanted.split(',').all(|it| it.contains('=') || it.parse::<LevelFilter>().is_ok());
    wanted.parse().ok().filter(|_| is_clear).with_context(|| refused("cluster.log", wanted))
}

/// Logs to standard error, as text or JSON.
pub fn start(filter: Targets, json: bool) -> Handle {
    let (filter, handle) = reload::Layer::new(filter);
    let log = tracing_subscriber::registry().with(filter);
    let lines = tracing_subscriber::fmt::layer().with_writer(|| Entries(io::stderr()));
    // The node outlives its terminal, and reporting a failed write there would panic.
    let lines = lines.log_internal_errors(false);
    match json {
        true => log.with(lines.json()).init(),
        false => log.with(lines.with_ansi(false).with_target(false)).init(),
    }
    thin_out_panics();
    handle
}

/// Takes one entry in each write, and indents its further lines. So a name or a message from
/// elsewhere cannot pass for an entry of its own.
struct Entries<W>(W);

impl<W: Write> Write for Entries<W> {
    fn write(&mut self, entry: &[u8]) -> io::Result<usize> {
        let text = String::from_utf8_lossy(entry);
        let text = text.trim_end_matches('\n').replace('\n', "\n  ").replace('\r', r"\r");
        self.0.write_all((text + "\n").as_bytes()).map(|()| entry.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

/// Prints ever fewer of the panics of one place. The engine `btree` catches one at each read of a
/// damaged page.
fn thin_out_panics() {
    let (print, counts) = (panic::take_hook(), Mutex::new(BTreeMap::<_, u64>::new()));
    panic::set_hook(Box::new(move |info| {
        let mut counts = counts.lock().unwrap_or_else(PoisonError::into_inner);
        let count = counts.entry(info.location().map(ToString::to_string)).or_default();
        *count += 1;
        if count.is_power_of_two() {
            print(info);
        }
    }));
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_text_begins_an_entry_of_its_own() {
        let mut log = Entries(Vec::new());
        assert!(log.write_all(b"INFO rack a\nWARN b\rWARN c\n").is_ok());
        assert_eq!(log.0, b"INFO rack a\n  WARN b\\rWARN c\n");
    }
}
