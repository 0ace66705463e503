//! A stable external merge sort. Its runs are unnamed files, so a crash leaves nothing behind.

use crate::EngineError;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::fs::File;
use std::io::{self, BufRead, BufReader, BufWriter, Read, Seek, Write};
use std::path::{Path, PathBuf};

const BUFFER_BYTES: usize = 4 << 20;
const IO_BYTES: usize = 32 << 10;
/// The number of runs of one size that are merged into a larger one.
const FAN_IN: usize = 128;

type Pair = (Vec<u8>, Vec<u8>);
type Run = Box<dyn Iterator<Item = io::Result<Pair>>>;

/// Sorts pairs by key. Pairs with equal keys keep their order.
pub struct Sorter {
    dir: PathBuf,
    limit: usize,
    buffer: Vec<Pair>,
    bytes: usize,
    /// Oldest first, each with the number of merges behind it.
    runs: Vec<(u32, Run)>,
}

impl Sorter {
    /// What does not fit into memory goes into `dir`.
    pub fn new(dir: &Path) -> Sorter {
        let dir = dir.to_path_buf();
        Sorter { dir, limit: BUFFER_BYTES, buffer: Vec::new(), bytes: 0, runs: Vec::new() }
    }

    pub fn push(&mut self, key: &[u8], value: &[u8]) -> Result<(), EngineError> {
        self.bytes += key.len() + value.len() + size_of::<Pair>();
        self.buffer.push((key.to_vec(), value.to_vec()));
        if self.bytes >= self.limit {
            self.spill().map_err(EngineError::io(&self.dir))?;
        }
        Ok(())
    }

    /// All pairs in order.
    pub fn finish(mut self) -> impl Iterator<Item = Result<Pair, EngineError>> {
        let last = self.take_buffer();
        let Sorter { dir, runs, .. } = self;
        let runs = runs.into_iter().map(|(_, run)| run).chain([last]).collect();
        merge(runs).map(move |pair| pair.map_err(EngineError::io(&dir)))
    }

    fn take_buffer(&mut self) -> Run {
        self.bytes = 0;
        self.buffer.sort_by(|a, b| a.0.cmp(&b.0));
        Box::new(std::mem::take(&mut self.buffer).into_iter().map(Ok))
    }

    fn spill(&mut self) -> io::Result<()> {
        let (mut merges, mut run) = (0, self.take_buffer());
        loop {
            self.runs.push((merges, store(&self.dir, run)?));
            let first = self.runs.partition_point(|(other, _)| *other > merges);
            if self.runs.len() - first < FAN_IN {
                return Ok(());
            }
            run = merge(self.runs.drain(first..).map(|(_, run)| run).collect());
            merges += 1;
        }
    }
}

/// Moves a run to the disk.
fn store(dir: &Path, run: Run) -> io::Result<Run> {
    let mut out = BufWriter::with_capacity(IO_BYTES, tempfile::tempfile_in(dir)?);
    for pair in run {
        for field in <[Vec<u8>; 2]>::from(pair?) {
            out.write_all(&u32::try_from(field.len()).map_err(io::Error::other)?.to_le_bytes())?;
            out.write_all(&field)?;
        }
    }
    let mut file = out.into_inner()?;
    file.rewind()?;
    let mut input = BufReader::with_capacity(IO_BYTES, file);
    Ok(Box::new(std::iter::from_fn(move || read_pair(&mut input).transpose())))
}

fn read_pair(input: &mut BufReader<File>) -> io::Result<Option<Pair>> {
    if input.fill_buf()?.is_empty() {
        return Ok(None);
    }
    let mut field = || {
        let mut length = [0; 4];
        input.read_exact(&mut length)?;
        let mut field = vec![0; u32::from_le_bytes(length) as usize];
        input.read_exact(&mut field).map(|()| field)
    };
    Ok(Some((field()?, field()?)))
}

fn merge(mut runs: Vec<Run>) -> Run {
    let mut heads = BinaryHeap::new();
    let mut to_advance = 0..runs.len();
    Box::new(std::iter::from_fn(move || {
        for index in &mut to_advance {
            match runs[index].next() {
                Some(Ok((key, value))) => heads.push(Reverse((key, index, value))),
                Some(Err(error)) => return Some(Err(error)),
                None => {}
            }
        }
        let Reverse((key, index, value)) = heads.pop()?;
        to_advance = index..index + 1;
        Some(Ok((key, value)))
    }))
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    #[test]
    fn the_order_is_that_of_a_stable_sort_in_memory() {
        let dir = tempfile::tempdir().unwrap();
        for count in [0, 1, 9, 3_000_u32] {
            let pair = |at: u32| (vec![(at * 37 % 101) as u8], (!at).to_be_bytes().to_vec());
            let mut pairs: Vec<Pair> = (0..count).map(pair).collect();
            let mut sorter = Sorter { limit: 400, ..Sorter::new(dir.path()) };
            pairs.iter().for_each(|(key, value)| sorter.push(key, value).unwrap());
            assert!(sorter.runs.len() < 2 * FAN_IN);
            pairs.sort_by(|a, b| a.0.cmp(&b.0));
            assert_eq!(sorter.finish().map(Result::unwrap).collect::<Vec<_>>(), pairs);
        }
        assert_eq!(dir.path().read_dir().unwrap().count(), 0);
    }
}
