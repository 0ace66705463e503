//! Gives each strategy one colour and one marker, the same in every figure and every run.

use super::style::{self, LineStyle};
use crate::group::distinct;
use crate::trial::{Cell, Trial};
use crate::variant::Variants;
use quorate_strategies::{Compaction, Conflict, Detection, Family, Handoff, Partitioning, Repair};

pub(super) struct Palette<'a> {
    variants: Variants<'a>,
    strategies: Vec<String>,
    styles: Vec<LineStyle>,
}

impl<'a> Palette<'a> {
    pub fn of(trials: &'a [Trial]) -> Self {
        let variants = Variants::of(trials);
        let mut strategies =
            distinct(trials.iter().map(|trial| variants.get(&trial.cell).strategy));
        strategies.sort();
        Self { variants, styles: by_name(&strategies), strategies }
    }

    pub fn strategy(&self, name: &str) -> LineStyle {
        let index = self.strategies.iter().position(|it| it == name);
        index.map_or(style::line(0), |index| self.styles[index])
    }

    /// A style for each line, given one of its cells. Lines of one strategy differ in their dashes.
    /// In a run with only one strategy, they also differ in colour and marker.
    pub fn lines<'c>(&self, cells: impl Iterator<Item = &'c Cell>) -> Vec<LineStyle> {
        let names: Vec<String> = cells.map(|cell| self.variants.get(cell).strategy).collect();
        if self.strategies.len() == 1 {
            return by_name(&names);
        }
        let line = |(index, name): (usize, &String)| {
            self.strategy(name).variation(names[..index].iter().filter(|it| *it == name).count())
        };
        names.iter().enumerate().map(line).collect()
    }
}

/// Distinct styles. The first name that mentions a registered strategy gets that strategy's style.
pub(super) fn by_name(names: &[String]) -> Vec<LineStyle> {
    let mut numbers: Vec<Option<usize>> = Vec::new();
    for name in names {
        let own = name.split(' ').find_map(registered);
        numbers.push(own.filter(|_| !numbers.contains(&own)));
    }
    let mut free = (0..).filter(|number| !numbers.contains(&Some(*number)));
    numbers.iter().filter_map(|own| own.or_else(|| free.next())).map(style::line).collect()
}

/// The position of a strategy in its family.
fn registered(name: &str) -> Option<usize> {
    fn position<F: Family>(name: &str) -> Option<usize> {
        F::entries().iter().position(|entry| entry.name == name)
    }
    position::<Partitioning>(name)
        .or_else(|| position::<Conflict>(name))
        .or_else(|| position::<Compaction>(name))
        .or_else(|| position::<Detection>(name))
        .or_else(|| position::<Handoff>(name))
        .or_else(|| position::<Repair>(name))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_strategy_keeps_its_style_whatever_it_is_compared_with() {
        let many = by_name(&["custom", "leveled", "unified a", "unified b"].map(String::from));
        let few = by_name(&["unified", "leveled"].map(String::from));
        assert_eq!(few, [many[2], many[1]]);
        assert_eq!(distinct(many.iter().map(|style| style.marker)).len(), 4);
    }
}
