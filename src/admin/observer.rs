//! How work tells its caller of progress, notes and warnings.

use crate::error::Error;
use quorate_api::scan::Page;

/// Hears what happens while the work goes on. It is called from several threads.
pub trait Observer: Send + Sync {
    /// A sentence on what the work has done, or waits for.
    fn note(&self, text: &str);

    /// A sentence on how the result may differ from what the user expects.
    fn warn(&self, text: &str);

    /// A partial export goes on without so many keys, because of this error.
    fn miss(&self, keys: u64, error: Error);

    /// A pass over many keys begins. It ends when its meter is dropped.
    fn begin(&self, pass: Pass) -> Box<dyn Meter>;
}

/// What is done to each key.
#[derive(Clone, Copy, Debug)]
pub enum Pass {
    Backup,
    Check,
    Restore,
    Import,
    Export,
}

/// Shows the progress of one pass. It may be called for every key.
pub trait Meter {
    /// So many keys are done. `share`: how much of the whole that is, if it is known.
    fn show(&mut self, keys: u64, share: Option<f64>);
}

/// Counts the keys of a pass.
pub(crate) struct Progress {
    meter: Box<dyn Meter>,
    pub keys: u64,
}

impl Progress {
    pub fn new(observer: &dyn Observer, pass: Pass) -> Progress {
        Progress { meter: observer.begin(pass), keys: 0 }
    }

    pub fn add(&mut self, keys: u64, share: Option<f64>) {
        self.keys += keys;
        self.meter.show(self.keys, share);
    }

    pub fn add_page(&mut self, page: &Page) {
        let share = page.cursor.as_deref().map_or(1.0, quorate_protocol::cursor::share_of_ring);
        self.add(page.entries.len() as u64, Some(share));
    }
}
