//! A scan of a workload: one operation, however many pages it takes.

use quorate_api::Operation;
use quorate_api::scan::{Detail, LIMIT_MAX, Page, Scan};
use quorate_strategies::conflict::Answer;

#[derive(Clone, Copy, Debug, Default)]
pub struct Scanning {
    wanted: u32,
    pub records: u32,
    /// It has returned a value that was not written for its key.
    pub is_invalid: bool,
}

impl Scanning {
    pub fn new(wanted: u32) -> Scanning {
        Scanning { wanted, ..Scanning::default() }
    }

    pub fn first_page(&self) -> Operation {
        Operation::Scan(Box::new(self.rest()))
    }

    fn rest(&self) -> Scan {
        Scan::new("", (self.wanted - self.records).min(LIMIT_MAX), Detail::Values)
    }

    /// Counts a page, and returns the request for the next one if records are missing.
    pub fn next_page(
        &mut self,
        answer: &Answer,
        is_genuine: impl Fn(&[u8], &[u8]) -> bool,
    ) -> Option<Operation> {
        let Some(page) = Page::unpack(answer) else {
            self.is_invalid = true;
            return None;
        };
        self.records += page.entries.len() as u32;
        for entry in &page.entries {
            let mut values = entry.answer.values.iter();
            self.is_invalid |= !values.all(|it| is_genuine(&entry.key, &it.payload.value));
        }
        let cursor = page.cursor.filter(|_| self.records < self.wanted)?;
        Some(Operation::Scan(Box::new(self.rest().at(cursor))))
    }
}
