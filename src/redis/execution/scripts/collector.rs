//! Keeps garbage from using up the memory of a script.
//!
//! Lua 5.1 collects in small steps, and not at all when an allocation fails. A few large temporary
//! strings would reach the limit before the first of them is freed.

use mlua::Lua;
use std::cell::Cell;

pub struct Collector {
    most_bytes: usize,
    /// With more memory in use than this, all garbage is collected at once.
    due_bytes: Cell<usize>,
}

impl Collector {
    pub fn new(most_bytes: usize) -> Collector {
        Collector { most_bytes, due_bytes: Cell::new(most_bytes / 2) }
    }

    pub fn keep_room(&self, lua: &Lua) {
        // At the limit of nested calls there is no room to call the collector. That is no error of
        // the script, and a later call tries again.
        if lua.used_memory() > self.due_bytes.get() && lua.gc_collect().is_ok() {
            let live = lua.used_memory();
            // A script that really needs most of its memory must not spend its time here.
            let step = (self.most_bytes.saturating_sub(live) / 2).max(self.most_bytes / 8);
            self.due_bytes.set(live + step);
        }
    }
}
