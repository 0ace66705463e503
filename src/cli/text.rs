//! How wide the text on standard output may be.

pub(super) use quorate_report::text::{TextTable, wrap};
use std::io::IsTerminal;

/// Used where neither the terminal nor `COLUMNS` tells a width.
const DEFAULT_WIDTH: usize = 100;

/// The terminal's width. None if standard output is a file or a pipe, or if the terminal does not
/// tell.
pub(super) fn terminal_width() -> Option<usize> {
    let out = std::io::stdout();
    let size = out.is_terminal().then(|| rustix::termios::tcgetwinsize(&out).ok()).flatten()?;
    (size.ws_col > 0).then_some(size.ws_col.into())
}

/// Where to wrap text: at the terminal's width, else at `COLUMNS`, else at 100; from 40 to 120.
pub(super) fn width() -> usize {
    let configured = || std::env::var("COLUMNS").ok()?.parse().ok();
    terminal_width().or_else(configured).unwrap_or(DEFAULT_WIDTH).clamp(40, 120)
}
