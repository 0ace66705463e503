//! How two sets of trials are paired and tested.

use crate::record::{Cell, LEVEL_LABEL, Run};

#[derive(Clone, Copy, Debug)]
pub(super) struct Terms {
    /// Of the significance level.
    pub share: f64,
    /// The trials are those of one run, and took turns.
    pub is_interleaved: bool,
    /// Whether N, R, W and the name of the level belong to the change, and so tell no cells apart.
    changed: [bool; 4],
}

impl Terms {
    pub fn of_runs(runs: [&Run; 2]) -> Terms {
        let [a, b] = runs.map(|it| it.design.share_of_level());
        Terms { share: a.min(b), is_interleaved: false, changed: [false; 4] }
    }

    /// The first look has half of the level, so that all looks together stay within it.
    pub fn of_sides(sides: [&Run; 2]) -> Terms {
        let is_fixed = |is_same: fn(&Cell, &Cell) -> bool| {
            let mut neighbours = sides.iter().flat_map(|it| it.trials.windows(2));
            neighbours.all(|it| is_same(&it[0].cell, &it[1].cell))
        };
        let changed = [
            is_fixed(|a, b| a.n == b.n),
            is_fixed(|a, b| a.r == b.r),
            is_fixed(|a, b| a.w == b.w),
            is_fixed(|a, b| a.labels.get(LEVEL_LABEL) == b.labels.get(LEVEL_LABEL)),
        ];
        Terms { share: sides[0].design.share_of_level() / 2.0, is_interleaved: true, changed }
    }

    /// What a cell has in common with its counterpart.
    pub fn key(&self, cell: &Cell) -> Cell {
        let mut key = Cell { repeat: 0, ..cell.clone() };
        for (count, is_changed) in
            [&mut key.n, &mut key.r, &mut key.w].into_iter().zip(self.changed)
        {
            *count = if is_changed { 0 } else { *count };
        }
        key.labels.retain(|name, _| !self.changed[3] || name != LEVEL_LABEL);
        key
    }
}
