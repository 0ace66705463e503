//! The folder of a backup.
//!
//! ```text
//!   backup.json        {"format": 1 or 2, "backup": the manifest, "sha256": of the manifest}
//!   part-000001.zst    one zstd frame of: length, key │ length, record │ …
//! ```
//!
//! Lengths have 32 bits, little-endian. The manifest is hashed as compact JSON with sorted keys. It
//! is replaced atomically, and lists only durable parts, so it always describes a valid beginning.
//!
//! Only a backup with gaps has format 2, which keeps earlier releases from taking it for whole.

use super::schema::Schema;
use anyhow::{Context, ensure};
use bytes::{Buf, BufMut, Bytes};
use quorate_api::scan::{Gap, GapKind, Page};
use quorate_strategies::conflict::Record;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{Read, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

/// Enough for millions of parts.
const MANIFEST_BYTES: u64 = 1 << 30;
const WHOLE_FORMAT: u64 = 1;
const PARTIAL_FORMAT: u64 = 2;
/// The manifest is rewritten once the parts that it lacks have so many times its size. So its cost
/// is linear in the size of the backup.
const PARTS_PER_MANIFEST: u64 = 100;
pub const MANIFEST: &str = "backup.json";

#[derive(Debug, Serialize, Deserialize)]
pub struct Manifest {
    /// Of the program that began it.
    pub version: String,
    pub source: Source,
    pub schema: Schema,
    pub started_at_ms: u64,
    /// None: the backup is incomplete.
    pub finished_at_ms: Option<u64>,
    /// Where the scan continues. None: it has ended.
    pub cursor: Option<String>,
    pub parts: Vec<Part>,
    /// The strategy of `schema.conflict` with all its settings. Earlier releases wrote none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub conflict_settings: Option<Value>,
    /// Which acknowledged writes its level may have missed, in sentences.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    #[serde(default, skip_serializing_if = "Shortfall::is_empty")]
    pub shortfall: Shortfall,
    /// The revision of the cluster's agreement up to which `schema` holds for all records. Earlier
    /// releases wrote none.
    #[serde(default)]
    pub revision: Option<u64>,
    /// The prefixes whose keyspace changed after some of their keys were saved. A backup with any
    /// is never finished. `schema` has their former keyspaces.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub overtaken: BTreeSet<String>,
}

/// What a partial backup or export could not read at its level.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Shortfall {
    pub gaps: Vec<Gap>,
    /// How many of its keys are unconfirmed.
    pub unconfirmed_keys: u64,
}

impl Shortfall {
    pub fn is_empty(&self) -> bool {
        self.gaps.is_empty()
    }

    pub fn add(&mut self, page: &Page) {
        page.gaps.iter().for_each(|gap| gap.clone().add_to(&mut self.gaps));
        self.unconfirmed_keys += u64::from(page.unconfirmed);
    }

    /// A clause such as `12.5 % of the ring is missing`.
    pub fn summary(&self) -> String {
        let part = |kind, what: &str| {
            let gaps = self.gaps.iter().filter(|it| it.kind == kind);
            let percent = 100.0 * gaps.map(Gap::share).reduce(|a, b| a + b)?.min(1.0);
            let below = if percent < 0.1 { "under " } else { "" };
            Some(format!("{below}{:.1} % of the ring {what}", percent.max(0.1)))
        };
        let keys = self.unconfirmed_keys;
        let parts = [
            part(GapKind::Missing, "is missing"),
            part(GapKind::Unconfirmed, "is unconfirmed"),
            part(GapKind::UnconfirmedLinearizable, "has no majority for linearizable keys"),
            (keys > 0).then(|| format!("{keys} keys may be outdated")),
        ];
        Vec::from_iter(parts.into_iter().flatten()).join(", ")
    }
}

/// What must stay the same when a backup is resumed.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub struct Source {
    pub cluster_id: String,
    pub prefix: String,
    pub level: String,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct Part {
    pub keys: u64,
    /// Of the compressed file.
    pub bytes: u64,
    sha256: String,
}

/// The records of the next part.
#[derive(Default)]
pub struct Unwritten {
    bytes: Vec<u8>,
    keys: u64,
}

impl Unwritten {
    pub fn push(&mut self, key: &[u8], record: &Record) {
        for field in [key, &record.bytes()[..]] {
            self.bytes.put_u32_le(field.len() as u32);
            self.bytes.extend_from_slice(field);
        }
        self.keys += 1;
    }

    pub fn is_full(&self) -> bool {
        self.bytes.len() >= 8 << 20
    }
}

pub struct Archive {
    pub folder: PathBuf,
    pub manifest: Manifest,
    /// The size of the manifest when it was last written, and of the parts since.
    manifest_bytes: u64,
    unlisted_bytes: u64,
}

impl Archive {
    /// Writes nothing yet.
    pub fn new(folder: &Path, manifest: Manifest) -> Archive {
        Archive { folder: folder.to_path_buf(), manifest, manifest_bytes: 0, unlisted_bytes: 0 }
    }

    pub fn open(folder: &Path) -> anyhow::Result<Archive> {
        let path = folder.join(MANIFEST);
        let manifest = parse_manifest(crate::cli::open(&path)?);
        let manifest = manifest.with_context(|| path.display().to_string())?;
        Ok(Archive::new(folder, manifest))
    }

    /// Whether `backup --partial` has left gaps. Then a key that it lacks may have existed.
    pub fn is_partial(&self) -> bool {
        !self.manifest.shortfall.is_empty()
    }

    /// Fails if a change of its keyspaces has overtaken it.
    pub fn check_not_overtaken(&self) -> anyhow::Result<()> {
        let Some(prefix) = self.manifest.overtaken.first() else { return Ok(()) };
        anyhow::bail!(
            "the backup in {} has failed, because the keyspace of {prefix:?} changed while it ran; \
             name a new folder. `quorate export --from DIR --partial` reads what it holds",
            self.folder.display()
        )
    }

    /// What it may lack although it is complete, in sentences for `warning: …`.
    pub fn caveats(&self) -> Vec<String> {
        let Manifest { warnings, shortfall, .. } = &self.manifest;
        let partial =
            self.is_partial().then(|| format!("the backup is partial: {}", shortfall.summary()));
        warnings.iter().cloned().chain(partial).collect()
    }

    pub fn keys(&self) -> u64 {
        self.manifest.parts.iter().map(|part| part.keys).sum()
    }

    pub fn part_path(&self, index: usize) -> PathBuf {
        self.folder.join(format!("part-{:06}.zst", index + 1))
    }

    /// Stores these records as a part, and the manifest if that is due.
    pub fn append(&mut self, records: &mut Unwritten) -> anyhow::Result<()> {
        self.write_part(records)?;
        if self.unlisted_bytes >= PARTS_PER_MANIFEST * self.manifest_bytes {
            self.write_manifest()?;
        }
        Ok(())
    }

    /// Stores these records as a part if there are any, and then the manifest.
    pub fn commit(&mut self, records: &mut Unwritten) -> anyhow::Result<()> {
        self.write_part(records)?;
        self.write_manifest()
    }

    /// Removes the parts that an interrupted backup has written since its last manifest.
    pub fn remove_unlisted(&self) -> anyhow::Result<()> {
        let paths = (self.manifest.parts.len()..).map(|index| self.part_path(index));
        // The last one first, so that the rest is found after another interruption.
        for path in Vec::from_iter(paths.take_while(|it| it.exists())).iter().rev() {
            let removed = std::fs::remove_file(path);
            removed.with_context(|| format!("cannot remove {}", path.display()))?;
        }
        Ok(())
    }

    fn write_part(&mut self, records: &mut Unwritten) -> anyhow::Result<()> {
        if records.keys > 0 {
            let packed = zstd::bulk::compress(&records.bytes, 1)?;
            self.write(&self.part_path(self.manifest.parts.len()), &packed)?;
            let (keys, bytes) = (std::mem::take(&mut records.keys), packed.len() as u64);
            self.manifest.parts.push(Part { keys, bytes, sha256: sha256(&packed) });
            self.unlisted_bytes += bytes;
            records.bytes.clear();
        }
        Ok(())
    }

    fn write_manifest(&mut self) -> anyhow::Result<()> {
        let mut backup = serde_json::to_value(&self.manifest)?;
        let sha256 = hash_manifest(&mut backup);
        let format = if self.is_partial() { PARTIAL_FORMAT } else { WHOLE_FORMAT };
        let document = json!({ "format": format, "sha256": sha256, "backup": backup });
        let text = format!("{document:#}\n");
        self.write(&self.folder.join(MANIFEST), text.as_bytes())?;
        (self.manifest_bytes, self.unlisted_bytes) = (text.len() as u64, 0);
        Ok(())
    }

    fn write(&self, path: &Path, bytes: &[u8]) -> anyhow::Result<()> {
        let write = || {
            let temporary = self.folder.join("backup.partial");
            let mut file = File::options()
                .write(true)
                .create(true)
                .truncate(true)
                .mode(0o600)
                .open(&temporary)?;
            file.write_all(bytes)?;
            file.sync_all()?;
            std::fs::rename(&temporary, path)?;
            File::open(&self.folder)?.sync_all()
        };
        write().with_context(|| format!("cannot write {}", path.display()))
    }

    /// Passes every key and record to `each`. A part is checked before any of it is passed.
    pub fn read(
        &self,
        mut each: impl FnMut(Bytes, Record) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        for index in 0..self.manifest.parts.len() {
            for (key, record) in self.read_part(index)? {
                each(key, record)?;
            }
        }
        Ok(())
    }

    /// Checks one part, and returns its keys and records.
    pub fn read_part(&self, index: usize) -> anyhow::Result<Vec<(Bytes, Record)>> {
        let path = self.part_path(index);
        let packed = std::fs::read(&path).with_context(|| crate::cli::cannot_read(&path))?;
        let records = parse_part(&self.manifest.parts[index], &packed);
        records.with_context(|| format!("{} is damaged", path.display()))
    }
}

fn sha256(bytes: &[u8]) -> String {
    Sha256::digest(bytes).iter().map(|byte| format!("{byte:02x}")).collect()
}

fn hash_manifest(manifest: &mut Value) -> String {
    manifest.sort_all_objects();
    sha256(manifest.to_string().as_bytes())
}

fn parse_manifest(input: impl Read) -> anyhow::Result<Manifest> {
    let text = quorate_schema::text::read(input, MANIFEST_BYTES).context("damaged")?;
    let mut document: Value = serde_json::from_str(&text).context("damaged")?;
    let format = document["format"].as_u64().context("damaged: it names no `format`")?;
    ensure!(
        (WHOLE_FORMAT..=PARTIAL_FORMAT).contains(&format),
        "backup format {format}; this release reads formats {WHOLE_FORMAT} and {PARTIAL_FORMAT}"
    );
    let mut manifest = document["backup"].take();
    ensure!(document["sha256"] == hash_manifest(&mut manifest), "damaged: wrong checksum");
    let manifest: Manifest = serde_json::from_value(manifest)?;
    let is_consistent = (format == WHOLE_FORMAT) == manifest.shortfall.is_empty();
    ensure!(is_consistent, "damaged: its contents are not those of format {format}");
    Ok(manifest)
}

fn parse_part(part: &Part, packed: &[u8]) -> anyhow::Result<Vec<(Bytes, Record)>> {
    let (found, expected) = (packed.len() as u64, part.bytes);
    ensure!(found == expected, "it has {found} bytes; expected {expected}");
    ensure!(sha256(packed) == part.sha256, "wrong checksum");
    let (mut input, mut records) = (Bytes::from(zstd::decode_all(packed)?), Vec::new());
    while !input.is_empty() {
        records.push((field(&mut input)?, Record::decode(field(&mut input)?)?));
    }
    let (found, expected) = (records.len() as u64, part.keys);
    ensure!(found == expected, "it has {found} keys; expected {expected}");
    Ok(records)
}

fn field(input: &mut Bytes) -> anyhow::Result<Bytes> {
    let length = input.try_get_u32_le()? as usize;
    ensure!(length <= input.len(), "a record is cut short");
    Ok(input.split_to(length))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn fixture(name: &str) -> Archive {
        Archive::open(&Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures").join(name))
            .unwrap()
    }

    #[test]
    fn a_flipped_bit_in_any_byte_of_the_fixtures_is_detected() {
        let check = |path: PathBuf, is_valid: &dyn Fn(&[u8]) -> bool| {
            let bytes = std::fs::read(path).unwrap();
            assert!(is_valid(&bytes));
            for index in 0..bytes.len() {
                let mut damaged = bytes.clone();
                damaged[index] ^= 1 << (index % 8);
                assert!(!is_valid(&damaged), "byte {index}");
            }
        };
        for archive in ["backup-1", "backup-2"].map(fixture) {
            check(archive.folder.join(MANIFEST), &|bytes| parse_manifest(bytes).is_ok());
            check(archive.part_path(0), &|it| parse_part(&archive.manifest.parts[0], it).is_ok());
        }
    }

    #[test]
    fn manifests_are_under_two_percent_of_the_bytes_and_unlisted_parts_are_removed() {
        let folder = tempfile::tempdir().unwrap();
        let manifest = Manifest { parts: Vec::new(), ..fixture("backup-1").manifest };
        let mut archive = Archive::new(folder.path(), manifest);
        let noise = Vec::from_iter((0..2_048_u32).flat_map(|it| Sha256::digest(it.to_le_bytes())));
        let (mut records, mut manifest_bytes) = (Unwritten::default(), 0);
        while archive.manifest.parts.len() < 200 || archive.unlisted_bytes == 0 {
            records.push(&noise, &Record::default());
            archive.append(&mut records).unwrap();
            manifest_bytes += if archive.unlisted_bytes == 0 { archive.manifest_bytes } else { 0 };
        }
        let part_bytes: u64 = archive.manifest.parts.iter().map(|it| it.bytes).sum();
        assert!(50 * (manifest_bytes + archive.manifest_bytes) < part_bytes, "{manifest_bytes}");
        let resumed = Archive::open(folder.path()).unwrap();
        let listed = resumed.manifest.parts.len();
        assert!((150..archive.manifest.parts.len()).contains(&listed), "{listed}");
        resumed.remove_unlisted().unwrap();
        assert_eq!(folder.path().read_dir().unwrap().count(), listed + 1);
        resumed.read(|_, _| Ok(())).unwrap();
    }
}
