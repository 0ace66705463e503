//! `quorate sim --seeds N`: random scenarios under all invariants.

use super::page::{Page, time_us};
use super::sweep::{self, Counts, Failed, lap_s};
use crate::cli::arguments::Machines;
use crate::cli::output::{FAILED, print, say, sentence};
use crate::cli::program;
use crate::cli::strategies::laws;
use quorate_simulator::explore::{
    Coverage, Faults, FoundViolation, Plan, ScenarioOptions, Search, Shrunk, Stopped, Summary,
    excuses, guided_by, shrink,
};
use quorate_simulator::scenario::Statement;
use quorate_simulator::{Checks, Story};
use quorate_strategies::registry::is_snake_case;
use std::io::IsTerminal;
use std::process::ExitCode;
use std::time::{Duration, Instant, SystemTime};

/// Scenarios that shrinking may play.
const SHRINK_PLAYS: usize = 10_000;

#[derive(Debug, clap::Args)]
#[group(skip)]
#[command(next_help_heading = "Random exploration")]
pub struct Args {
    /// Run this many random scenarios and check invariants at every step
    #[arg(long, value_name = "NUMBER", conflicts_with = "script",
          value_parser = clap::value_parser!(u64).range(1..))]
    pub seeds: Option<u64>,
    /// Run a coverage-guided search for this long, e.g. `60s` or `10min`, and report unreached
    /// cases
    #[arg(long, value_name = "DURATION", conflicts_with_all = ["script", "seed", "seeds"],
          value_parser = |text: &str| time_us(text).map(Duration::from_micros))]
    pub explore: Option<Duration>,
    /// First seed
    #[arg(long, value_name = "NUMBER", default_value_t = 1, conflicts_with_all = ["seed", "fresh"])]
    first_seed: u64,
    /// Derive the first seed from the clock and print it; runs one seed unless --seeds is given
    #[arg(long, conflicts_with_all = ["script", "seed"])]
    pub fresh: bool,
    /// Nodes per cluster
    #[arg(long, value_name = "NUMBER", default_value_t = 5,
          value_parser = clap::value_parser!(u16).range(1..=1000))]
    nodes: u16,
    /// Replication factor [default: random, usually 3, and it may change]
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u8).range(1..=16))]
    n: Option<u8>,
    /// Fault types to choose from: a comma-separated list, `all` or `none`
    #[arg(long, value_name = "NAMES", default_value_t = Faults::default())]
    faults: Faults,
    /// Conflict strategy [default: random per seed]
    #[arg(long, value_name = "NAME")]
    conflict: Option<String>,
    /// Use this strategy in every scenario, such as 'selection=c3: {alpha: 0.5}'; repeatable
    /// [default: random per seed, also among those of another crate]
    #[arg(long = "strategy", value_name = "FAMILY=STRATEGY", conflicts_with = "script")]
    strategies: Vec<String>,
    /// Make all keys linearizable [default: one key in every fifth scenario]
    #[arg(long)]
    linearizable: bool,
    /// Give every scenario two or three data centres [default: every seventh]
    #[arg(long)]
    data_centers: bool,
    /// Continue after a violation and list all failing seeds
    #[arg(long)]
    keep_going: bool,
    /// Also list the pairs of features that never met
    #[arg(long, conflicts_with_all = ["script", "explore"])]
    coverage: bool,
    #[command(flatten)]
    pub machines: Machines,
}

impl Args {
    fn search(&self) -> anyhow::Result<Search> {
        let mut search = Search::from(ScenarioOptions {
            nodes: self.nodes,
            n: self.n.map(usize::from),
            faults: self.faults.clone(),
            conflict: self.conflict.clone().filter(|it| is_snake_case(it)),
            linearizable: self.linearizable,
            data_centers: self.data_centers,
        });
        let tuned = self.conflict.iter().filter(|it| !is_snake_case(it));
        for given in tuned.map(|it| format!("conflict={it}")).chain(self.strategies.clone()) {
            let choice = match given.split_once('=') {
                Some(("conflict", _)) if search.options.conflict.is_some() => {
                    Err("--conflict is given, too; allowed: one of them".to_string())
                }
                Some((family, text)) => laws::choice(family, text),
                None => Err("allowed: FAMILY=STRATEGY".to_string()),
            };
            let outcome = choice.and_then(|it| search.give(it));
            outcome.map_err(|why| anyhow::anyhow!("--strategy {given}: {why}"))?;
        }
        Ok(search)
    }

    /// Runs all of these seeds on this machine.
    pub fn play(&self, seeds: std::ops::Range<u64>) -> anyhow::Result<(Summary, Coverage)> {
        Ok(self.search()?.cover(seeds)?)
    }

    /// The command that replays a seed, with the options that are not the default.
    fn replay(&self, seed: u64) -> String {
        let usual = ScenarioOptions::default();
        let mut command = format!("{} sim --seed {seed}", program::name());
        if self.nodes != usual.nodes {
            command += &format!(" --nodes {}", self.nodes);
        }
        if let Some(n) = self.n {
            command += &format!(" --n {n}");
        }
        if self.faults != usual.faults {
            command += &format!(" --faults {}", self.faults);
        }
        if self.data_centers {
            command += " --data-centers";
        }
        if self.linearizable {
            command += " --linearizable";
        }
        let strategies = self.strategies.iter().map(|it| ("--strategy", it));
        for (flag, value) in self.conflict.iter().map(|it| ("--conflict", it)).chain(strategies) {
            command += &format!(" {flag} {}", shlex::try_quote(value).unwrap_or_default());
        }
        command
    }
}

/// Explores for some time, and tells what was reached.
fn guided(args: &Args, first: u64, most: Duration, page: Option<Page>) -> anyhow::Result<ExitCode> {
    let began = Instant::now();
    let progress = std::io::stderr().is_terminal();
    let mut guided = guided_by(first, args.search()?);
    let mut known = 0;
    while began.elapsed() < most && (args.keep_going || guided.violations.is_empty()) {
        guided.explore()?;
        if progress && guided.marks.len() > known {
            known = guided.marks.len();
            say(format!("{} scenarios, {known} marks", guided.scenarios));
        }
    }
    let times = Times { real_s: began.elapsed().as_secs_f64(), cpu_s: lap_s() };
    print("reached, first in scenario\n")?;
    let mut marks: Vec<_> = guided.marks.iter().collect();
    marks.sort_by_key(|(_, scenario)| **scenario);
    for (mark, scenario) in marks {
        print(format!("  {scenario:>8}  {mark}\n"))?;
    }
    for branch in guided.never_reached() {
        print(format!("     never  {}\n", branch.name()))?;
    }
    let mut stories = Vec::new();
    for (number, plan, found) in guided.violations.values() {
        print(format!("\nScenario {number}: {}\n", describe(found)))?;
        print(format!("The same command with `--first-seed {first}` finds it again.\n"))?;
        let shrunk = smallest(plan, found, None)?;
        stories.extend(shrunk.map(|it| story(format!("Scenario {number}, shrunk"), it)));
    }
    let (count, broken) = (guided.scenarios, guided.violations.len());
    print(totals(&format!("{count} scenarios"), broken, &(&guided.totals).into(), &times))?;
    page.inspect(|page| show_violation(page, stories.first()));
    conclude(&args.search()?, broken)
}

/// Explores; `seed` names one seed.
pub fn run(args: &Args, seed: Option<u64>, page: Option<Page>) -> anyhow::Result<ExitCode> {
    if let Some(page) = &page {
        Story::admit(args.nodes).map_err(|error| page.refusal(error))?;
    }
    let first = match (seed, args.fresh) {
        (Some(seed), _) => seed,
        (None, true) => fresh(),
        (None, false) => args.first_seed,
    };
    if args.fresh {
        print(format!("Fresh seed {first}.\n"))?;
    }
    if let Some(most) = args.explore {
        return guided(args, first, most, page);
    }
    let count = if seed.is_some() { 1 } else { args.seeds.unwrap_or(1) };
    let seeds = first..first.saturating_add(count);
    let began = Instant::now();
    let progress = std::io::stderr().is_terminal();
    let search = args.search()?;
    let swept = sweep::run(args, seeds, |summary| {
        if progress {
            let violations = summary.violations.len();
            say(format!("{} of {count} seeds, {violations} violated an invariant", summary.seeds));
        }
        args.keep_going || summary.violations.is_empty()
    });
    if let Some(Stopped::Breach { seed, breach }) =
        swept.as_ref().err().and_then(|it| it.downcast_ref())
    {
        let stop = if breach.traceback.is_empty() { "." } else { "" };
        print(format!("Seed {seed}: {breach}{stop}\n`{}` plays it again.\n", args.replay(*seed)))?;
        page.inspect(|page| page.skip("a strategy is broken"));
        return Ok(ExitCode::from(FAILED));
    }
    let summary = swept?;
    let times = Times { real_s: began.elapsed().as_secs_f64(), cpu_s: summary.cpu_s };
    let (mut shrunk, mut stories) = (Vec::new(), Vec::new());
    for Failed { seed, invariant, description } in &summary.violations {
        print(format!("\nSeed {seed}: {description}\n"))?;
        // The first of each kind. The others can be replayed one by one.
        if !shrunk.contains(&invariant)
            && let Some((_, found)) = args.play(*seed..seed + 1)?.0.violations.first()
        {
            shrunk.push(invariant);
            let plan = search.generate(*seed)?;
            let statements = smallest(&plan, found, Some(&args.replay(*seed)))?;
            stories.extend(statements.map(|it| story(format!("Seed {seed}, shrunk"), it)));
        }
    }
    let (seeds, broken) = (format!("{} seeds", summary.seeds), summary.violations.len());
    match page {
        Some(page) if args.seeds.is_none() && broken == 0 => {
            let whole = story(format!("Seed {first}"), search.generate(first)?.statements()?);
            page.write(page.render(&whole))?;
        }
        Some(page) => show_violation(&page, stories.first()),
        None => {}
    }
    print(totals(&seeds, broken, &summary.counts, &times))?;
    for (strategy, count) in search.draws(first..first + summary.seeds) {
        print(format!("drawn       {strategy} in {count} seeds\n"))?;
    }
    match args.coverage {
        true => print(format!("\n{}", summary.coverage))?,
        false => print(format!("\n{}", excuses(&summary.coverage)))?,
    }
    conclude(&search, broken)
}

fn story(title: String, statements: Vec<Statement>) -> Story {
    Story { title, statements: (1..).zip(statements).collect(), checks: Checks::Invariants }
}

/// A page that cannot be written leaves the exit code to the violation.
fn show_violation(page: &Page, shrunk: Option<&Story>) {
    match shrunk.map(|story| page.write(page.render(story))) {
        None => page.skip("there is no violation to show; --seed shows one scenario"),
        Some(Err(error)) => say(format!("quorate: {}", sentence(&error))),
        Some(Ok(())) => {}
    }
}

/// The checker judges another crate's resolver by its own `merge`, which is sound only if its laws
/// hold.
fn conclude(search: &Search, violations: usize) -> anyhow::Result<ExitCode> {
    let mut is_sound = violations == 0;
    for resolver in search.outside_resolvers().iter().filter(|_| violations == 0) {
        let failure = match quorate_laboratory::check_laws(resolver)? {
            Ok(report) if report.is_safe() => continue,
            Ok(report) => report.to_string(),
            Err(crash) => format!("The conflict strategy `{}` {crash}.\n", resolver.label()),
        };
        print(format!(
            "\nThese scenarios show nothing, because a resolver breaks its laws.\n{failure}"
        ))?;
        is_sound = false;
    }
    Ok(if is_sound { ExitCode::SUCCESS } else { ExitCode::from(FAILED) })
}

/// Below 2^32, so that people can type it.
fn fresh() -> u64 {
    let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    u64::from(since.subsec_nanos()) ^ (since.as_secs() << 16 & u64::from(u32::MAX))
}

struct Times {
    real_s: f64,
    cpu_s: f64,
}

pub fn describe(found: &FoundViolation) -> String {
    let at_s = found.at_us as f64 / 1e6;
    format!("after {at_s:.6} s and {} events, {}", found.event, found.violation)
}

/// Prints the shrunk scenario as a script that can be kept, and returns it. `replay`: the command
/// that plays the whole.
fn smallest(
    plan: &Plan,
    found: &FoundViolation,
    replay: Option<&str>,
) -> anyhow::Result<Option<Vec<Statement>>> {
    let again = replay.map_or(String::new(), |replay| format!(" `{replay}` plays it again."));
    say(format!("Shrinking the scenario, which can take minutes.{again}"));
    let Some(shrunk) = shrink(plan, found.violation.invariant, SHRINK_PLAYS) else {
        print(format!("It did not happen again. {}\n", replay.unwrap_or_default()))?;
        return Ok(None);
    };
    let Shrunk { statements, violation, plays } = shrunk;
    let script: String = statements.iter().map(|statement| format!("{statement}\n")).collect();
    let whole = replay.map_or(String::new(), |replay| format!(", and `{replay}` the whole one"));
    print(format!(
        "Smallest scenario found in {plays} plays; `{} sim --check --script FILE` plays it\
         {whole}.\n\n# {}\n{script}\n",
        program::name(),
        describe(&violation)
    ))?;
    Ok(Some(statements))
}

fn totals(played: &str, broken: usize, totals: &Counts, times: &Times) -> String {
    let Counts { events, simulated_us, packets_lost, outcomes, faults } = totals;
    let simulated_s = *simulated_us as f64 / 1e6;
    let faults: Vec<String> =
        faults.iter().map(|(fault, count)| format!("{fault} {count}")).collect();
    let per = |amount: f64, seconds: f64| amount / seconds.max(1e-9);
    format!(
        "\n{played}, {broken} violated an invariant\n\
         simulated   {simulated_s:.0} s, {:.0} for each real second\n\
         events      {events}, {:.0} a second on one core\n\
         requests    {} done, {} certainly not done, {} unknown\n\
         faults      {}; {packets_lost} packets lost\n",
        per(simulated_s, times.real_s),
        per(*events as f64, times.cpu_s),
        outcomes[0],
        outcomes[1],
        outcomes[2],
        if faults.is_empty() { "none".to_string() } else { faults.join(", ") },
    )
}
