//! The names of keys.

use indexmap::IndexSet;

#[derive(Debug, Default)]
pub struct Keys {
    names: IndexSet<Box<str>>,
    /// The number of each name, rising.
    numbers: Vec<u32>,
    /// Of all names.
    pub bytes: usize,
}

impl Keys {
    /// The position of a name among all, in the order in which they came.
    pub fn place(&mut self, name: &str) -> u32 {
        let place = self.names.get_index_of(name).unwrap_or_else(|| {
            self.bytes += name.len();
            self.names.insert_full(name.into()).0
        });
        place as u32
    }

    /// Gives each name one of these numbers, and returns them by position.
    pub fn number(&mut self, rising: impl Iterator<Item = u32>) -> &[u32] {
        self.numbers = rising.take(self.names.len()).collect();
        &self.numbers
    }

    pub fn count(&self) -> usize {
        self.names.len()
    }

    pub fn at(&self, place: u32) -> &str {
        &self.names[place as usize]
    }

    pub fn name(&self, number: u32) -> Option<&str> {
        Some(&self.names[self.numbers.binary_search(&number).ok()?])
    }
}
