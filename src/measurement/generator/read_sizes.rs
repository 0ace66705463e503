//! What reads return: siblings, and bytes of metadata and of values.

use quorate_report::metric::recorded::{
    METADATA_BYTES, RECORDS_PER_SCAN, SIBLINGS_PER_READ, VALUE_BYTES,
};
use quorate_report::record::Measure;
use quorate_strategies::conflict::Answer;

/// Totals over the reads that found a value.
#[derive(Debug, Default)]
pub struct ReadSizes {
    reads: u64,
    values: usize,
    metadata_bytes: usize,
    value_bytes: usize,
    scans: u64,
    scanned: u64,
}

impl ReadSizes {
    pub fn record(&mut self, Answer { values, context }: &Answer) {
        if values.is_empty() {
            return;
        }
        let versions = values.iter().map(|it| &it.version.0).filter(|it| *it != context);
        self.reads += 1;
        self.values += values.len();
        self.metadata_bytes += context.len() + versions.map(|it| it.len()).sum::<usize>();
        self.value_bytes += values.iter().map(|it| it.payload.value.len()).sum::<usize>();
    }

    pub fn record_scan(&mut self, records: u32) {
        self.scans += 1;
        self.scanned += u64::from(records);
    }

    pub fn measures(&self) -> Vec<Measure> {
        let totals = [
            (SIBLINGS_PER_READ, self.values),
            (METADATA_BYTES, self.metadata_bytes),
            (VALUE_BYTES, self.value_bytes),
        ];
        totals
            .iter()
            .filter_map(|(it, total)| it.ratio(*total as f64, self.reads))
            .chain(RECORDS_PER_SCAN.ratio(self.scanned as f64, self.scans))
            .collect()
    }
}
