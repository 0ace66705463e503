//! States a trade-off: a sentence and a small table for the screen, and every lead for the page.

use super::compare::Lead;
use super::{Point, Scenario, Tradeoff};
use crate::collect::grouped;
use crate::text::Sheet;
use crate::words::{list, sentence_case};

/// The table has room for this many pairs of strategies, but for one in each scenario.
const MOST_PAIRS: usize = 6;

const METHOD: &str = "A strategy leads where one of its settings beats a point on the \
    other's curve in both metrics (Welch's test at 95 % confidence, Bonferroni-corrected). \
    Elsewhere, the tested settings do not separate the curves.";

impl Tradeoff {
    /// The main finding, or with several scenarios, who leads in how many.
    pub(super) fn result(&self) -> String {
        if let [only] = &self.scenarios[..] {
            return sentence(only, &self.finding(only));
        }
        let leaders = self.scenarios.iter().filter_map(|scenario| {
            let leads = scenario.leads();
            let first = leads.first()?.winner;
            leads.iter().all(|it| it.loser != first).then_some(first)
        });
        let each = grouped(leaders, |it| *it).into_iter();
        let each = list(each.map(|it| format!("{} in {}", self.name(it[0]), it.len())));
        let ([x, y], all) = (self.metrics.each_ref().map(|it| it.title()), self.scenarios.len());
        let has_curves = self.scenarios.iter().any(|it| self.compares_curves(it));
        match each.is_empty() {
            true if self.has_only_ends() && !has_curves => {
                format!("In each of {all} scenarios, the best {x} comes with a worse {y}.")
            }
            true => format!("At equal {x}, no strategy has a clear overall lead in {y}."),
            false => format!("At equal {x}, the lead in {y} goes to {each} of {all} scenarios."),
        }
    }

    fn has_only_ends(&self) -> bool {
        self.scenarios.len() > 1
            && self.scenarios.iter().all(|it| it.ends().is_some() && it.leads().is_empty())
    }

    /// The largest leads of the best curves, or else the ends. Empty if the sentence has them all.
    pub(super) fn table(&self) -> Sheet {
        let [x, y] = self.metrics.each_ref().map(|it| it.title());
        if self.has_only_ends() {
            let rows = self.scenarios.iter().filter_map(|scenario| {
                let ends = scenario.ends()?;
                let [first, second] = [0, 1].map(|axis| {
                    let (name, values) = self.end(ends[axis], axis);
                    format!("{name} {values}")
                });
                Some([scenario.name.clone(), first, second])
            });
            let headings = ["scenario", &format!("best {x}"), &format!("best {y}")];
            return Sheet::of(headings, &Vec::from_iter(rows));
        }
        if self.scenarios.iter().all(|it| it.leads().is_empty()) {
            return Sheet::default();
        }
        let most = (MOST_PAIRS / self.scenarios.len().max(1)).max(1);
        let (mut rows, mut are_said) = (Vec::new(), self.scenarios.len() == 1);
        for scenario in &self.scenarios {
            let leads = scenario.leads();
            are_said &= self.main_leads(&leads).len() <= 1 && self.compares_curves(scenario);
            let row = |cells: [String; 4]| {
                let [leader, rival, range, example] = cells;
                [scenario.name.clone(), leader, rival, range, example]
            };
            // Curves that cross have a row for each direction.
            for pair in pairs(&leads).into_iter().take(most) {
                rows.extend(grouped(pair, |it| it.winner).into_iter().map(|it| {
                    let [own, other] = [it[0].winner, it[0].loser].map(|it| self.name(it));
                    row([own, other, self.range(it[0]), self.example(it[0])])
                }));
            }
            if leads.is_empty() && self.scenarios.len() > 1 {
                rows.push(row(["none is clear", "", "", ""].map(String::from)));
            }
        }
        let (x, y) = (format!("at equal {x}"), format!("{y}, for example"));
        Sheet::of(["scenario", "leader", "ahead of", &x, &y], if are_said { &[] } else { &rows })
    }

    /// A sentence for each lead and for the ends of each scenario, and then the method.
    pub fn details(&self) -> Vec<String> {
        let of = |scenario: &Scenario| -> Vec<String> {
            let leads = scenario.leads().into_iter().map(|it| self.lead(&it));
            let all = leads.chain(scenario.ends().map(|it| self.ends(it)));
            all.map(|it| sentence(scenario, &it)).collect()
        };
        self.scenarios.iter().flat_map(of).chain([METHOD.to_string()]).collect()
    }

    pub fn warning(&self) -> Option<String> {
        let (first, others) = self.omitted.split_first()?;
        let more =
            if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
        Some(format!("The trade-off omits {first}{more}."))
    }

    fn name(&self, strategy: &str) -> String {
        self.aliases.name(strategy)
    }

    /// Without two curves to compare, the two ends are the trade-off.
    fn compares_curves(&self, scenario: &Scenario) -> bool {
        scenario.curves.iter().filter(|it| it.front().len() > 1).count() > 1
            || scenario.ends().is_none()
    }

    /// The most important one.
    fn finding(&self, scenario: &Scenario) -> String {
        if scenario.curves.iter().map(|it| it.points.len()).sum::<usize>() < 2 {
            return "fewer than two settings qualify, so nothing was compared".to_string();
        }
        let [x, y] = self.metrics.each_ref().map(|it| it.title());
        let ends = scenario.ends().filter(|_| !self.compares_curves(scenario));
        let found = ends.map(|it| self.ends(it));
        let found = found.or_else(|| self.main_leads(&scenario.leads()).into_iter().next());
        found.unwrap_or_else(|| match scenario.curves.len() {
            1 => format!("the tested settings show no significant trade-off of {y} against {x}"),
            _ => format!("the tested settings show no clear lead in {y} at equal {x}"),
        })
    }

    /// The largest lead of each pair of strategies. A winner's further rivals share a sentence.
    fn main_leads(&self, leads: &[Lead<'_>]) -> Vec<String> {
        let reverse =
            |of: &Lead<'_>| leads.iter().find(|it| (it.loser, it.winner) == (of.winner, of.loser));
        let firsts = pairs(leads).into_iter().map(|it| it[0]);
        let finding = |leads: Vec<&Lead<'_>>| {
            let lead = self.lead(leads[0]);
            match (reverse(leads[0]), &leads[1..]) {
                // Curves that cross belong in one sentence: half of it would mislead.
                (Some(it), _) => {
                    format!("{lead}, but {} leads {}", self.name(it.winner), self.range(it))
                }
                (None, []) => lead,
                (None, [it]) => {
                    format!("{lead}; it also leads {} {}", self.name(it.loser), self.range(it))
                }
                (None, more) => {
                    let rivals = list(more.iter().map(|it| self.name(it.loser)));
                    format!("{lead}; it also leads {rivals}, each in some range")
                }
            }
        };
        let sentences = grouped(firsts, |it| (it.winner, reverse(it).map(|_| it.loser)));
        sentences.into_iter().map(finding).collect()
    }

    fn lead(&self, lead: &Lead<'_>) -> String {
        let [x, y] = &self.metrics;
        format!(
            "at equal {} {}, {} has a {} {} than {} (for example {})",
            x.title(),
            self.range(lead),
            self.name(lead.winner),
            if y.higher_is_better() { "higher" } else { "lower" },
            y.title(),
            self.name(lead.loser),
            self.example(lead)
        )
    }

    fn example(&self, lead: &Lead<'_>) -> String {
        lead.example.map(|point| self.metrics[1].show(point.at[1].value)).join(" against ")
    }

    fn range(&self, lead: &Lead<'_>) -> String {
        let ([a, b], x) = (lead.range.map(|point| point.at[0].value), &self.metrics[0]);
        format!("from {} to {}", x.number(a.min(b)), x.show(a.max(b)))
    }

    /// The name of a point, and its values with that on `axis` first.
    fn end(&self, Point { variant, at, .. }: &Point, axis: usize) -> (String, String) {
        let settings = variant.settings.iter().map(|(name, value)| format!(" {name} {value}"));
        let name = self.name(&variant.strategy) + &settings.collect::<String>();
        let [own, cost] = [axis, 1 - axis].map(|it| self.metrics[it].show(at[it].value));
        (name.trim().into(), format!("({own}, with {} {cost})", self.metrics[1 - axis].title()))
    }

    fn ends(&self, ends: [&Point; 2]) -> String {
        let [first, second] = [0, 1].map(|axis| {
            let (metric, (name, values)) = (&self.metrics[axis], self.end(ends[axis], axis));
            let best = if metric.higher_is_better() { "highest" } else { "lowest" };
            format!("{name} has the {best} {} {values}", metric.title())
        });
        format!("of the tested settings, {first}, while {second}")
    }
}

/// The leads within each pair of strategies, in both directions.
fn pairs<'l, 'a>(leads: &'l [Lead<'a>]) -> Vec<Vec<&'l Lead<'a>>> {
    grouped(leads, |it| (it.winner.min(it.loser), it.winner.max(it.loser)))
}

fn sentence(scenario: &Scenario, finding: &str) -> String {
    match scenario.name.as_str() {
        "" => format!("{}.", sentence_case(finding)),
        name => format!("{}: {finding}.", sentence_case(name)),
    }
}
