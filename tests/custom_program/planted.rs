//! Strategies called `planted`, which are correct unless a setting names a mistake. Those whose
//! names begin with `late_` happen only under conditions that the laws do not create.

use quorate::Bytes;
use quorate::strategies::compaction::{Job, Picker, View};
use quorate::strategies::conflict::*;
use quorate::strategies::detection::{Detector, Verdict};
use quorate::strategies::partitioning::{Partitioner, Placement};
use quorate::strategies::retry::{Failed, Retrier};
use quorate::strategies::selection::{Candidate, Occasion, Selector};
use quorate::strategies::{Choice, Entry, Family, Token, Topology, read};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::hash::{BuildHasher, RandomState};

#[derive(Default, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
struct Settings {
    /// What goes wrong.
    mistake: String,
}

macro_rules! entry {
    ($name:literal, $strategy:expr) => {
        Entry {
            name: $name,
            about: "for tests",
            paper: "none",
            schema: quorate::schema::of::<Settings>,
            build: |settings| Ok(Box::new($strategy(read::<Settings>(settings)?.mistake))),
        }
    };
}

pub fn add_to(registry: quorate::Registry) -> quorate::Registry {
    registry
        .partitioning(entry!("planted", Places))
        .partitioning(entry!("maglev", Places))
        .compaction(entry!("planted", Picks))
        .selection(entry!("planted", |mistake| Selects(mistake, 0)))
        .detection(entry!("planted", |mistake| Detects(mistake, None, 0)))
        .detection(entry!("swim", |mistake| Detects(mistake, None, 0)))
        .retry(entry!("planted", Retries))
        .conflict(entry!("planted", Greatest))
        .conflict(entry!("planted_merge", greatest_value))
        .from_crate("planted", "0123456789ab")
}

fn usual<F: Family>() -> Box<F::Strategy> {
    Choice::<F>::default().build()
}

/// Returns no more, and leaves the cores to other tests.
fn hang() -> ! {
    loop {
        std::thread::park();
    }
}

/// With this variable, the program behaves as if its partitioner had been edited.
pub const EDITED: &str = "PLANTED_EDIT";

struct Places(String);

impl Partitioner for Places {
    fn token(&self, key: &[u8]) -> Token {
        let is_edited = std::env::var_os(EDITED).is_some();
        Token(quorate::strategies::partitioning::hash(key, is_edited.into()))
    }

    fn place(&self, topology: &Topology, replicas: usize) -> Placement {
        let (count, mut topology) = (topology.members.len(), topology.clone());
        let replicas = match &*self.0 {
            "two_owners" => replicas.min(2),
            "two_of_seventeen" if count == 17 => replicas.min(2),
            "late_two_owners" if count == 5 && topology.members[0].data_center == "late" => 2,
            _ => replicas,
        };
        if self.0 == "ignores_racks" {
            topology.members.iter_mut().for_each(|it| it.rack.clear());
        }
        usual::<quorate::strategies::Partitioning>().place(&topology, replicas)
    }
}

struct Picks(String);

impl Picker for Picks {
    fn pick(&self, view: &View<'_>) -> Option<Job> {
        // The tables of the laws have a few entries.
        let is_real = view.tables.iter().any(|it| it.entries > 200);
        let reason = "planted";
        let missing =
            Job { inputs: vec![0], output_level: 1, output_run: None, table_bytes: 1, reason };
        match &*self.0 {
            "missing_table" if !view.tables.is_empty() => Some(missing),
            "late_missing_table" if is_real => Some(Job { inputs: vec![u64::MAX], ..missing }),
            "late_panic" if is_real => panic!("too many entries"),
            _ => usual::<quorate::strategies::Compaction>().pick(view),
        }
    }

    fn metrics(&self) -> &'static [quorate::strategies::Metric] {
        quorate::strategies::compaction::JOB_METRICS
    }
}

/// With the number of its choices.
struct Selects(String, u32);

impl Selector for Selects {
    fn choose(&mut self, occasion: Occasion, candidates: &[Candidate]) -> usize {
        // The laws have three or five members.
        let is_late = occasion.members == 4;
        self.1 += 1;
        match &*self.0 {
            "wild_index" => 9,
            "unseeded" if self.1 > 1_000 => {
                RandomState::new().hash_one(0) as usize % candidates.len()
            }
            "process_id" => {
                (occasion.random % u64::from(std::process::id())) as usize % candidates.len()
            }
            "endless" => hang(),
            "aborts" => std::process::abort(),
            "late_wild_index" if is_late => 9,
            "late_endless" if is_late => hang(),
            "late_panic" if is_late => panic!("four is too many"),
            _ => 0,
        }
    }
}

/// With its last heartbeat, and their number.
struct Detects(String, Option<u64>, u32);

impl Detector for Detects {
    fn heard(&mut self, now_us: u64) {
        (self.1, self.2) = (Some(now_us), self.2 + 1);
        assert!(self.0 != "tires" || self.2 < 500, "enough");
    }

    fn verdict(&self, now_us: u64) -> Verdict {
        let is_recent = self.1.is_some_and(|us| now_us.saturating_sub(us) < 3_000_000);
        if is_recent || self.0 == "never_down" { Verdict::Up } else { Verdict::Down }
    }
}

struct Retries(String);

impl Retrier for Retries {
    fn most_attempts(&self) -> u32 {
        2
    }

    fn failed(&mut self, attempt: Failed) -> Option<u64> {
        // The operations of the laws take no time.
        assert!(self.0 != "late_panic" || attempt.elapsed_us == 0, "no time to lose");
        Some(1_000)
    }
}

fn greatest_value(mistake: String) -> impl Resolver {
    Merging::new(move |a, b| if mistake == "keeps_left" { a } else { a.max(b) }.to_vec())
}

/// A register of the greatest value, whose versions are like those of no built-in resolver: a
/// little-endian time and actor. It takes no deletes.
struct Greatest(String);

fn time_of(version: &[u8]) -> u64 {
    version.first_chunk().map_or(0, |it| u64::from_le_bytes(*it))
}

impl Resolver for Greatest {
    fn apply(
        &self,
        local: Option<&Record>,
        change: &Change,
        _: Option<&[u8]>,
        stamp: Stamp,
    ) -> Result<Issued, Refusal> {
        let Change::Put(payload) = change else {
            let (strategy, instead) = ("planted", "put a value");
            return Err(Refusal::WrongChange { strategy, change: "other change", instead });
        };
        let version = [stamp.time, stamp.actor].map(u64::to_le_bytes).concat();
        let own =
            Record::new(&[], &[Sibling { version: &version, payload: Some(payload.borrowed()) }]);
        let record = match (local, &*self.0) {
            (None, _) | (_, "forgets_local") => own,
            (Some(old), "drops_puts") => old.clone(),
            (Some(old), _) => self.merge(old, &own),
        };
        Ok(Issued { record, token: version.into() })
    }

    fn merge(&self, left: &Record, right: &Record) -> Record {
        let rank = |record: &Record| {
            let only = record.first()?;
            Some((only.payload?.value.to_vec(), only.version.to_vec()))
        };
        if self.0 == "keeps_left" || rank(left) >= rank(right) { left } else { right }.clone()
    }

    fn answer(&self, record: &Record, now_ms: u64) -> Answer {
        let Some(only) = record.first() else { return Answer::default() };
        Answer {
            values: Vec::from_iter(record.show(only, now_ms)),
            context: record.share(only.version),
        }
    }

    fn latest(&self, token: &[u8]) -> u64 {
        time_of(token)
    }

    fn join(&self, left: &[u8], right: &[u8]) -> Bytes {
        Bytes::copy_from_slice(if time_of(left) > time_of(right) { left } else { right })
    }

    fn keeps_concurrent(&self) -> bool {
        false
    }
}
