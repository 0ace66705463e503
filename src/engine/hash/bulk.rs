//! Reads and writes the data files of a closed engine, without building its index.

use super::file::{CHUNK_BYTES, DataFile, Reader, Writer, data_name};
use super::manifest::{FILES, Manifest};
use super::recovery::{LOCK, open_file, seal_active};
use super::store::Options;
use crate::EngineError;
use crate::bulk::Visit;
use crate::disk::{Folder, Mode};
use crate::entry::Kind;
use crate::wal::Change;
use quorate_config::HashConfig;

/// Visits every change, oldest first.
pub fn read(folder: &Folder, visit: &mut Visit<'_>) -> Result<(), EngineError> {
    let _lock = folder.acquire(LOCK)?;
    let missing = || EngineError::refused(folder.path(), format!("{FILES} is missing"));
    let mut manifest = Manifest::load(folder)?.ok_or_else(missing)?;
    if manifest.active > 0 {
        seal_active(folder, &mut manifest)?;
    }
    for sealed in manifest.sealed {
        let file = open_file(folder, manifest.store, sealed.number)?;
        let mut reader = Reader::new(&file, sealed.bytes);
        while let Some(entry) = reader.next()? {
            let Change { key, item } = entry.change;
            if visit(key, (item.kind == Kind::Value).then_some(item.value))?.is_break() {
                return Ok(());
            }
        }
    }
    Ok(())
}

/// Writes the files of a new engine. The manifest comes last.
pub struct Loader {
    folder: Folder,
    manifest: Manifest,
    file_bytes: u64,
    open: Option<Writer>,
}

impl Loader {
    pub fn create(folder: Folder, config: &HashConfig) -> Result<Loader, EngineError> {
        folder.create()?;
        let Options { store, file_bytes, .. } = Options::new(config);
        let manifest = Manifest { store, sealed: Vec::new(), active: 0 };
        Ok(Loader { folder, manifest, file_bytes, open: None })
    }

    pub fn put(&mut self, key: &[u8], value: &[u8]) -> Result<(), EngineError> {
        let writer = match &mut self.open {
            Some(writer) => writer,
            none => {
                let number = self.manifest.sealed.len() as u32 + 1;
                let (name, id) = (data_name(number), (self.manifest.store, number));
                none.insert(Writer::new(DataFile::open(&self.folder, &name, id, Mode::Create)?))
            }
        };
        writer.append(&Change::put(key, value), true);
        if u64::from(writer.offset) >= self.file_bytes {
            self.seal()?;
        } else if writer.buffer.len() >= CHUNK_BYTES {
            writer.write(false)?;
        }
        Ok(())
    }

    fn seal(&mut self) -> Result<(), EngineError> {
        if let Some(mut writer) = self.open.take() {
            writer.write(false)?;
            writer.sync()?;
            self.manifest.sealed.push(writer.sealed());
        }
        Ok(())
    }

    pub fn finish(mut self) -> Result<(), EngineError> {
        self.seal()?;
        self.manifest.save(&self.folder)
    }
}
