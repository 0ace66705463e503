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

use crate::error::{BackupError, During, FormatError, Result, Step};
use crate::transfer::Schema;
use bytes::{Buf, BufMut, Bytes};
use quorate_api::scan::{Gap, GapKind, Page};
use quorate_platform::private::FILE_MODE;
use quorate_strategies::conflict::Record;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};
use std::collections::BTreeSet;
use std::fs::File;
use std::io::{Read, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use tempfile::Builder;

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

    pub(crate) fn add(&mut self, page: &Page) {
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
pub(crate) struct Unwritten {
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
    pub(crate) fn new(folder: &Path, manifest: Manifest) -> Archive {
        Archive { folder: folder.to_path_buf(), manifest, manifest_bytes: 0, unlisted_bytes: 0 }
    }

    pub(crate) fn open(folder: &Path) -> Result<Archive> {
        let path = folder.join(MANIFEST);
        let file = File::open(&path).during(|| Step::Read(path.clone()))?;
        let manifest = parse_manifest(file).during(|| Step::ParseManifest(path))?;
        Ok(Archive::new(folder, manifest))
    }

    /// Whether `backup --partial` has left gaps. Then a key that it lacks may have existed.
    pub fn is_partial(&self) -> bool {
        !self.manifest.shortfall.is_empty()
    }

    /// Fails if a change of its keyspaces has overtaken it.
    pub(crate) fn check_not_overtaken(&self) -> Result<()> {
        let Some(prefix) = self.manifest.overtaken.first() else { return Ok(()) };
        Err(BackupError::Overtaken { folder: self.folder.clone(), prefix: prefix.clone() }.into())
    }

    /// What it may lack although it is complete, in sentences for `warning: …`.
    pub(crate) fn caveats(&self) -> Vec<String> {
        let Manifest { warnings, shortfall, .. } = &self.manifest;
        let partial =
            self.is_partial().then(|| format!("the backup is partial: {}", shortfall.summary()));
        warnings.iter().cloned().chain(partial).collect()
    }

    pub fn keys(&self) -> u64 {
        self.manifest.parts.iter().map(|part| part.keys).sum()
    }

    pub(crate) fn part_path(&self, index: usize) -> PathBuf {
        self.folder.join(format!("part-{:06}.zst", index + 1))
    }

    /// Stores these records as a part, and the manifest if that is due.
    pub(crate) fn append(&mut self, records: &mut Unwritten) -> Result<()> {
        self.write_part(records)?;
        if self.unlisted_bytes >= PARTS_PER_MANIFEST * self.manifest_bytes {
            self.write_manifest()?;
        }
        Ok(())
    }

    /// Stores these records as a part if there are any, and then the manifest.
    pub(crate) fn commit(&mut self, records: &mut Unwritten) -> Result<()> {
        self.write_part(records)?;
        self.write_manifest()
    }

    /// Removes the parts that an interrupted backup has written since its last manifest.
    pub(crate) fn remove_unlisted(&self) -> Result<()> {
        let paths = (self.manifest.parts.len()..).map(|index| self.part_path(index));
        // The last one first, so that the rest is found after another interruption.
        for path in Vec::from_iter(paths.take_while(|it| it.exists())).iter().rev() {
            std::fs::remove_file(path).during(|| Step::Remove(path.clone()))?;
        }
        Ok(())
    }

    fn write_part(&mut self, records: &mut Unwritten) -> Result<()> {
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

    fn write_manifest(&mut self) -> Result<()> {
        let mut backup = serde_json::to_value(&self.manifest).map_err(FormatError::Fields)?;
        let sha256 = hash_manifest(&mut backup);
        let format = if self.is_partial() { PARTIAL_FORMAT } else { WHOLE_FORMAT };
        let document = json!({ "format": format, "sha256": sha256, "backup": backup });
        let text = format!("{document:#}\n");
        self.write(&self.folder.join(MANIFEST), text.as_bytes())?;
        (self.manifest_bytes, self.unlisted_bytes) = (text.len() as u64, 0);
        Ok(())
    }

    /// The temporary file has a fixed name, so that killed backups leave no more than one.
    fn write(&self, path: &Path, bytes: &[u8]) -> Result<()> {
        let create = |path: &Path| {
            File::options().write(true).create(true).truncate(true).mode(FILE_MODE).open(path)
        };
        let write = || {
            let mut file = Builder::new()
                .prefix("backup.partial")
                .rand_bytes(0)
                .make_in(&self.folder, create)?;
            file.as_file_mut().write_all(bytes)?;
            file.as_file().sync_all()?;
            file.persist(path)?;
            File::open(&self.folder)?.sync_all()
        };
        write().during(|| Step::Write(path.to_path_buf()))
    }

    /// Passes every key and record to `each`. A part is checked before any of it is passed.
    pub(crate) fn read(&self, mut each: impl FnMut(Bytes, Record) -> Result<()>) -> Result<()> {
        for index in 0..self.manifest.parts.len() {
            for (key, record) in self.read_part(index)? {
                each(key, record)?;
            }
        }
        Ok(())
    }

    /// Checks one part, and returns its keys and records.
    pub(crate) fn read_part(&self, index: usize) -> Result<Vec<(Bytes, Record)>> {
        let path = self.part_path(index);
        let packed = std::fs::read(&path).during(|| Step::Read(path.clone()))?;
        parse_part(&self.manifest.parts[index], &packed).during(|| Step::ParsePart(path))
    }
}

fn sha256(bytes: &[u8]) -> String {
    hex::encode(Sha256::digest(bytes))
}

fn hash_manifest(manifest: &mut Value) -> String {
    manifest.sort_all_objects();
    sha256(manifest.to_string().as_bytes())
}

fn parse_manifest(input: impl Read) -> Result<Manifest, FormatError> {
    let text = quorate_schema::text::read(input, MANIFEST_BYTES).map_err(FormatError::NoText)?;
    let mut document: Value = quorate_schema::json::read(&text).map_err(FormatError::NoJson)?;
    let format = document["format"].as_u64().ok_or(FormatError::NoFormat)?;
    let known = [WHOLE_FORMAT, PARTIAL_FORMAT];
    if !known.contains(&format) {
        return Err(FormatError::UnknownFormat { found: format, known });
    }
    let mut manifest = document["backup"].take();
    if document["sha256"] != hash_manifest(&mut manifest) {
        return Err(FormatError::ManifestChecksum);
    }
    let manifest: Manifest =
        quorate_schema::json::from_value(&manifest).map_err(FormatError::Fields)?;
    let is_consistent = (format == WHOLE_FORMAT) == manifest.shortfall.is_empty();
    if is_consistent { Ok(manifest) } else { Err(FormatError::OtherFormat(format)) }
}

fn parse_part(part: &Part, packed: &[u8]) -> Result<Vec<(Bytes, Record)>, FormatError> {
    let (found, expected) = (packed.len() as u64, part.bytes);
    if found != expected {
        return Err(FormatError::PartBytes { found, expected });
    } else if sha256(packed) != part.sha256 {
        return Err(FormatError::PartChecksum);
    }
    let mut input = Bytes::from(zstd::decode_all(packed).map_err(FormatError::Compression)?);
    let mut records = Vec::new();
    while !input.is_empty() {
        records.push((field(&mut input)?, Record::decode(field(&mut input)?)?));
    }
    let (found, expected) = (records.len() as u64, part.keys);
    if found == expected { Ok(records) } else { Err(FormatError::PartKeys { found, expected }) }
}

fn field(input: &mut Bytes) -> Result<Bytes, FormatError> {
    let length = input.try_get_u32_le()? as usize;
    if length <= input.len() { Ok(input.split_to(length)) } else { Err(FormatError::CutShort) }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn fixture(name: &str) -> Archive {
        let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/fixtures");
        Archive::open(&fixtures.join(name)).unwrap()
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
