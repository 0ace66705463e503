//! A table whose ids are never used twice. It holds requests and storage operations in progress.

/// The lowest bits of an id are the number of a slot. The others are a sequence number.
const SLOT_BITS: u32 = 20;
const SLOT_MASK: u64 = (1 << SLOT_BITS) - 1;

/// Finds values by id, without hashing. Slots are reused, but ids are not.
///
/// The caller chooses where the sequence starts. Each incarnation of a node starts somewhere else,
/// so that a late answer to its earlier incarnation matches no request of this one.
#[derive(Debug)]
pub(crate) struct Table<T> {
    slots: Vec<Slot<T>>,
    free: Vec<u32>,
    sequence: u64,
}

#[derive(Debug)]
struct Slot<T> {
    id: u64,
    value: Option<T>,
}

impl<T> Table<T> {
    pub fn new(sequence: u64) -> Self {
        Table { slots: Vec::new(), free: Vec::new(), sequence }
    }

    pub fn len(&self) -> usize {
        self.slots.len() - self.free.len()
    }

    /// Adds a value and returns its id, which is never 0. The caller must ensure that the table has
    /// at most 2^20 values.
    pub fn insert(&mut self, value: T) -> u64 {
        let slot = self.free.pop().unwrap_or_else(|| {
            self.slots.push(Slot { id: 0, value: None });
            self.slots.len() as u32 - 1
        });
        assert!(u64::from(slot) <= SLOT_MASK, "a table holds at most 2^20 entries");
        self.sequence = self.sequence.wrapping_add(1);
        if self.sequence << SLOT_BITS == 0 {
            self.sequence = 1;
        }
        let id = (self.sequence << SLOT_BITS) | u64::from(slot);
        self.slots[slot as usize] = Slot { id, value: Some(value) };
        id
    }

    /// Gives a value a new id. The old one names nothing from then on.
    pub fn renew(&mut self, id: u64) -> Option<u64> {
        self.remove(id).map(|value| self.insert(value))
    }

    pub fn get(&self, id: u64) -> Option<&T> {
        self.slots.get((id & SLOT_MASK) as usize).filter(|slot| slot.id == id)?.value.as_ref()
    }

    pub fn get_mut(&mut self, id: u64) -> Option<&mut T> {
        let slot = self.slots.get_mut((id & SLOT_MASK) as usize)?;
        if slot.id == id { slot.value.as_mut() } else { None }
    }

    pub fn contains(&self, id: u64) -> bool {
        let slot = self.slots.get((id & SLOT_MASK) as usize);
        slot.is_some_and(|slot| slot.id == id && slot.value.is_some())
    }

    pub fn values(&self) -> impl Iterator<Item = &T> {
        self.slots.iter().filter_map(|slot| slot.value.as_ref())
    }

    /// The ids of all values.
    pub fn ids(&self) -> Vec<u64> {
        self.slots.iter().filter(|slot| slot.value.is_some()).map(|slot| slot.id).collect()
    }

    pub fn remove(&mut self, id: u64) -> Option<T> {
        let index = (id & SLOT_MASK) as usize;
        let slot = self.slots.get_mut(index).filter(|slot| slot.id == id)?;
        let value = slot.value.take()?;
        self.free.push(index as u32);
        Some(value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_slot_is_used_again_and_its_old_id_names_nothing() {
        let mut table = Table::new(7);
        let first = table.insert("first");
        assert_eq!(table.remove(first), Some("first"));
        let second = table.insert("second");
        assert_eq!(first & SLOT_MASK, second & SLOT_MASK);
        assert_eq!(table.get_mut(first), None);
        assert_eq!(table.remove(first), None);
        assert!(table.contains(second) && !table.contains(first));
        assert_eq!(table.len(), 1);
    }

    #[test]
    fn another_incarnation_gives_other_ids() {
        let (mut former, mut present) = (Table::new(1_000), Table::new(2_000));
        let late = former.insert(());
        present.insert(());
        assert!(!present.contains(late));
    }

    #[test]
    fn the_sequence_wraps_without_giving_out_zero() {
        let mut table = Table::new(u64::MAX >> SLOT_BITS);
        assert_ne!(table.insert(()), 0);
    }
}
