//! The files of an agent's nodes.

use super::Agent;
use bytes::Bytes;
use quorate_experiment::common::error::Error;
use quorate_experiment::stores::cassandra::server::paused_s;
use std::fs;
use std::fs::File;
use std::io::{Read, Seek, SeekFrom, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::PathBuf;

/// The most bytes that one read returns.
const CHUNK: u64 = 4 << 20;

impl Agent {
    pub(super) fn create_dir(&self, path: PathBuf) -> Result<(), Error> {
        fs::create_dir_all(&path).map_err(Error::io("create", &path))
    }

    pub(super) fn remove_dir(&self, path: PathBuf) -> Result<(), Error> {
        fs::remove_dir_all(&path).map_err(Error::io("remove", &path))
    }

    /// All files below `dir`, relative to it.
    pub(super) fn list_files(&self, dir: PathBuf) -> Result<Vec<PathBuf>, Error> {
        let mut files = Vec::new();
        for entry in fs::read_dir(&dir).map_err(Error::io("read", &dir))? {
            let entry = entry.map_err(Error::io("read", &dir))?;
            let (name, path) = (PathBuf::from(entry.file_name()), entry.path());
            match path.is_dir() {
                true => files.extend(self.list_files(path)?.iter().map(|it| name.join(it))),
                false => files.push(name),
            }
        }
        Ok(files)
    }

    pub(super) fn file_length(&self, path: PathBuf) -> Result<u64, Error> {
        Ok(fs::metadata(&path).map_err(Error::io("read", &path))?.len())
    }

    /// The allocated size of a file, or of all below a folder. They may vanish meanwhile.
    pub(super) fn used_bytes(&self, path: PathBuf) -> Result<u64, Error> {
        match fs::read_dir(&path) {
            Ok(entries) => entries.flatten().map(|it| self.used_bytes(it.path())).sum(),
            Err(_) => Ok(fs::metadata(&path).map_or(0, |it| it.blocks() * 512)),
        }
    }

    pub(super) fn gc_paused_s(&self, log: PathBuf) -> Result<f64, Error> {
        Ok(paused_s(&fs::read_to_string(&log).map_err(Error::io("read", &log))?))
    }

    /// Empty at the end of the file.
    pub(super) fn read_file(&self, path: PathBuf, offset: u64) -> Result<Bytes, Error> {
        let mut bytes = Vec::new();
        let read = File::open(&path).and_then(|mut file| {
            file.seek(SeekFrom::Start(offset))?;
            file.take(CHUNK).read_to_end(&mut bytes)
        });
        read.map(|_| bytes.into()).map_err(Error::io("read", &path))
    }

    /// Only the owner may read the file.
    pub(super) fn write_file(&self, path: PathBuf, contents: Bytes) -> Result<(), Error> {
        let file = File::options().write(true).create(true).truncate(true).mode(0o600).open(&path);
        file.and_then(|mut it| it.write_all(&contents)).map_err(Error::io("write", &path))
    }
}
