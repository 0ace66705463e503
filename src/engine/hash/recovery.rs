//! Opens the folder of an engine. Reads the manifest, and then the keys of all data files, oldest
//! first.

use super::file::{self, DataFile, Reader, Writer};
use super::hint;
use super::keydir::KeyDir;
use super::manifest::{FILES, Manifest, Sealed};
use super::store::{Options, Store};
use crate::EngineError;
use crate::disk::{Folder, Mode};
use std::io::ErrorKind;
use std::sync::Arc;

pub const LOCK: &str = "LOCK";

/// Opens a folder. Files are deleted only after all were checked.
pub fn open(folder: Folder, options: Options) -> Result<Store, EngineError> {
    let names = folder.list()?;
    let mut manifest = match Manifest::load(&folder)? {
        Some(manifest) => {
            // If the process has crashed before, the newest manifest may not be durable yet. A
            // power failure would bring back the old one, which does not list the files with later
            // commits.
            folder.sync()?;
            manifest
        }
        None => create(&folder, &names, options.store)?,
    };
    if manifest.active > 0 {
        seal_active(&folder, &mut manifest)?;
    }
    let mut keydir = KeyDir::default();
    for sealed in &manifest.sealed {
        let has_hint = names.contains(&hint::name(sealed.number));
        load(&folder, &manifest, &mut keydir, *sealed, has_hint)?;
    }
    let number = 1 + names.iter().filter_map(|name| number_of(name)).max().unwrap_or(0);
    let id = (manifest.store, number);
    let active = DataFile::open(&folder, &file::data_name(number), id, Mode::Create)?;
    manifest.update(&folder, |manifest| manifest.active = number)?;
    let orphans = names.iter().filter(|name| {
        name.ends_with(".tmp") || number_of(name).is_some_and(|number| !manifest.names(number))
    });
    orphans.for_each(|name| folder.remove(name));
    Ok(Store::new(folder, options, keydir, Writer::new(active), manifest))
}

/// The number in the name of a data file or a hint file.
fn number_of(name: &str) -> Option<u32> {
    let stem = name.strip_suffix(".log").or_else(|| name.strip_suffix(".hint"))?;
    stem.parse().ok()
}

/// Creates the manifest of a new store. Fails if the folder already has data files.
fn create(folder: &Folder, names: &[String], store: u64) -> Result<Manifest, EngineError> {
    let is_ours = |name: &String| name == LOCK || name.ends_with(".tmp");
    if let Some(name) = names.iter().find(|name| !is_ours(name)) {
        let what = match number_of(name) {
            Some(_) => format!("{FILES} is missing, but there is data: {name}"),
            None => format!("not a folder of this engine, and not empty: it holds {name}"),
        };
        return Err(EngineError::refused(folder.path(), what));
    }
    let manifest = Manifest { store, sealed: Vec::new(), active: 0 };
    manifest.save(folder)?;
    Ok(manifest)
}

pub fn open_file(folder: &Folder, store: u64, number: u32) -> Result<DataFile, EngineError> {
    let file = DataFile::open(folder, &file::data_name(number), (store, number), Mode::Read);
    file.map_err(|error| match error {
        EngineError::Io { path, source } if source.kind() == ErrorKind::NotFound => {
            let what = format!("it is missing, but {FILES} names it");
            EngineError::Refused { path, what }
        }
        error => error,
    })
}

/// Closes the active file of an engine that has crashed. Its end is that of the last complete
/// batch.
pub(crate) fn seal_active(folder: &Folder, manifest: &mut Manifest) -> Result<(), EngineError> {
    let file = open_file(folder, manifest.store, manifest.active)?;
    let sealed = Sealed { number: manifest.active, bytes: file.find_end()? };
    // Readers will see these entries, so they must be durable first.
    file.handle.sync()?;
    manifest.active = 0;
    manifest.sealed.extend((sealed.bytes > 0).then_some(sealed));
    Ok(())
}

/// Adds the entries of a data file to the index. Uses its hint file if there is one.
fn load(
    folder: &Folder,
    manifest: &Manifest,
    keydir: &mut KeyDir,
    sealed: Sealed,
    has_hint: bool,
) -> Result<(), EngineError> {
    let file = Arc::new(open_file(folder, manifest.store, sealed.number)?);
    let bytes = file.handle.bytes()?;
    if bytes < u64::from(sealed.bytes) {
        let expected = format!("a file of {} bytes", sealed.bytes);
        return Err(EngineError::corrupt(file.handle.path(), bytes, &expected, "its end"));
    }
    keydir.add_file(Arc::clone(&file));
    let mut apply = |key: &[u8], kind, location| keydir.apply(key, kind, location);
    if has_hint && hint::read(folder, manifest.store, sealed, &mut apply)? {
        keydir.update_file(sealed.number, |file| file.has_hint = true);
        return Ok(());
    }
    let mut reader = Reader::new(&file, sealed.bytes);
    while let Some(entry) = reader.next()? {
        apply(entry.change.key, entry.change.item.kind, entry.location);
    }
    Ok(())
}
