//! A hash of all that the hashes of a summary depend on. A journal of other terms does not count.

use super::RecordSummary;
use crate::Settings;
use xxhash_rust::xxh3::xxh3_64;

const FORMAT: u32 = 1;

impl RecordSummary {
    /// `locks`: the prefixes of linearizable keys, whose records are hashed differently.
    fn terms_of(&self, settings: &Settings, locks: &[String]) -> u64 {
        let terms = serde_json::json!([FORMAT, settings.id, settings.repair, self.steps, locks]);
        xxh3_64(terms.to_string().as_bytes())
    }

    /// Call it after a change of the refinement or the keyspaces.
    pub fn follow_terms(&mut self, settings: &Settings, locks: &[String]) {
        let terms = self.terms_of(settings, locks);
        if std::mem::replace(&mut self.terms, terms) != terms {
            self.journal.iter_mut().for_each(|it| it.forget_all());
        }
    }
}
