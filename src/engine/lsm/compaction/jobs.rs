//! Asks the compaction strategy for jobs, checks them, and knows which jobs are running.

use super::Compactor;
use super::spans::{Request, Rewrite};
use crate::lsm::shared::SharedState;
use crate::lsm::version::{LevelTable, Version};
use crate::table::{Origin, Table};
use quorate_strategies::compaction::{Job, View};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

/// How often to check whether the store is quiet.
const QUIET_INTERVAL: Duration = Duration::from_secs(10);
/// A store is quiet if less than a 64th of a memtable was written within this interval.
const QUIET_PART: u64 = 64;

/// Tells when to ask the compaction strategy for a job. The lock of
/// [`Signals`](crate::lsm::signals::Signals) protects it.
#[derive(Debug, Default)]
pub struct Schedule {
    /// Whether to ask the strategy for a job now.
    pub due: bool,
    /// Whether there are few writes at present. Some strategies then start jobs that they would
    /// delay otherwise.
    pub quiet: bool,
    /// When `quiet` was last checked, and how many bytes the log had written until then.
    pub checked: Option<(Instant, u64)>,
    /// The number of threads that run a job.
    pub running: usize,
}

impl Schedule {
    pub fn is_idle(&self) -> bool {
        !self.due && self.running == 0
    }

    /// Checks once per interval whether the store is quiet. `logged_bytes` is how much the log has
    /// written since the engine was opened.
    pub(crate) fn check_quiet(&mut self, logged_bytes: u64, memtable_bytes: u64) {
        let now = Instant::now();
        let (when, before) = *self.checked.get_or_insert((now, logged_bytes));
        if now.duration_since(when) >= QUIET_INTERVAL {
            self.quiet = logged_bytes - before < memtable_bytes / QUIET_PART;
            self.checked = Some((now, logged_bytes));
        }
    }
}

/// The inputs and outputs of all running jobs.
#[derive(Default)]
pub struct RunningJobs {
    inputs: BTreeSet<u64>,
    outputs: Vec<Output>,
    /// Set if the strategy has found no job, and nothing has changed since.
    pub is_idle: bool,
    /// Set after a job of the strategy did not fit on the disk.
    pub pause: Option<super::space::Pause>,
    /// The span that is being rewritten.
    pub request: Option<Request>,
    /// Whether the span comes before the strategy. They take turns, so that neither starves.
    is_spans_turn: bool,
}

impl RunningJobs {
    pub fn may_make_room(&self) -> bool {
        !self.inputs.is_empty() || !self.is_idle
    }

    pub fn is_busy(&self, id: u64) -> bool {
        self.inputs.contains(&id)
    }
}

/// Where a running job will put its SSTables.
struct Output {
    /// The first input, which identifies the job.
    job: u64,
    level: u32,
    run: Option<u64>,
    first_key: Vec<u8>,
    last_key: Vec<u8>,
    origin: Origin,
}

impl Output {
    fn of(job: &Job, inputs: &[LevelTable]) -> Self {
        let tables = || inputs.iter().map(|input| &*input.table);
        Output {
            job: job.inputs[0],
            level: job.output_level,
            run: job.output_run,
            first_key: tables().map(Table::first_key).min().unwrap_or_default().to_vec(),
            last_key: tables().map(Table::last_key).max().unwrap_or_default().to_vec(),
            origin: origin_of(inputs),
        }
    }

    /// Whether both together could break an invariant of their level. This needs no common input:
    /// one job may fill a gap between two inputs of the other.
    fn collides(&self, other: &Output) -> bool {
        self.level == other.level
            && self.first_key <= other.last_key
            && other.first_key <= self.last_key
            && ((self.run.is_some() && self.run == other.run)
                || interleave(self.origin, other.origin))
    }
}

pub(crate) fn origin_of(inputs: &[LevelTable]) -> Origin {
    inputs.iter().map(|input| input.table.origin()).reduce(Origin::union).unwrap_or_default()
}

/// Whether neither is newer throughout.
pub(crate) fn interleave(a: Origin, b: Origin) -> bool {
    a.min_sequence <= b.max_sequence && b.min_sequence <= a.max_sequence
}

/// A job that was checked. While this value exists, no other job can use its inputs. It holds no
/// version, since that would keep the files that other jobs make obsolete.
pub struct ClaimedJob<'a> {
    compactor: &'a Compactor,
    pub job: Job,
    /// Set if the job belongs to a span.
    pub rewrite: Option<Rewrite>,
    /// The inputs that still have to be merged.
    pub inputs: Vec<LevelTable>,
}

impl ClaimedJob<'_> {
    /// The SSTables outside the job that may have older entries of the keys in `inputs`.
    pub fn older_outside(&self, version: &Version, inputs: &[LevelTable]) -> Version {
        let (oldest, level) = (origin_of(inputs).min_sequence, self.job.output_level);
        let own: BTreeSet<u64> = self.job.inputs.iter().copied().collect();
        let overlapping = inputs.iter().flat_map(|input| overlapping(version, input));
        Version::part(overlapping.filter(|other| {
            let beneath = other.level > level
                || (other.level == level && other.table.max_sequence() < oldest);
            beneath && !own.contains(&other.table.id())
        }))
    }
}

fn overlapping(version: &Version, with: &LevelTable) -> impl Iterator<Item = LevelTable> {
    version.within(with.table.first_key(), with.table.last_key())
}

impl Drop for ClaimedJob<'_> {
    fn drop(&mut self) {
        let mut running = self.compactor.running.lock();
        for id in &self.job.inputs {
            running.inputs.remove(id);
        }
        running.outputs.retain(|output| output.job != self.job.inputs[0]);
        running.is_idle = false;
        if let Some(rewrite) = self.rewrite.as_mut() {
            running.is_spans_turn = false;
            running.request.iter_mut().for_each(|request| request.job_ended(rewrite));
        }
    }
}

impl Compactor {
    /// Takes the next job of the strategy or of the span, and reserves its inputs.
    pub fn claim(&self, shared: &SharedState) -> Option<ClaimedJob<'_>> {
        let quiet = shared.signals.lock().compactions.quiet;
        let running = &mut *self.running.lock();
        let version = Arc::clone(&shared.versions.current().version);
        let claimed = [running.is_spans_turn, !running.is_spans_turn].into_iter().find_map(|it| {
            if it {
                self.claim_rewrite(running, &version)
            } else {
                self.claim_picked(shared, running, &version, quiet)
            }
        });
        running.is_idle |= claimed.is_none();
        claimed
    }

    fn claim_picked(
        &self,
        shared: &SharedState,
        running: &mut RunningJobs,
        version: &Version,
        quiet: bool,
    ) -> Option<ClaimedJob<'_>> {
        running.pause.take_if(|pause| pause.is_over(shared));
        if running.pause.is_some() {
            return None;
        }
        let mut tables: Vec<_> = version.tables().map(|table| table.meta()).collect();
        let expired_s = shared.options.expired_s.load(Relaxed);
        for table in &mut tables {
            // Nobody knows when the others may go.
            for (by_s, _) in table.expiry.iter_mut().filter(|(by_s, _)| *by_s > expired_s) {
                *by_s = u64::MAX;
            }
            table.busy = running.is_busy(table.id);
        }
        let view = View { tables: &tables, now_s: (shared.options.now_s)(), quiet };
        let picked = self.picker.pick(&view);
        let is_picked = picked.is_some();
        let job = picked.or_else(|| collect_garbage(version, running))?;
        let inputs = check(version, &job, |id| running.is_busy(id))
            .inspect_err(|what| {
                if is_picked {
                    self.picker.refused(&job, what);
                }
                tracing::error!(?job, what, "a compaction strategy broke its contract");
            })
            .ok()?;
        let claimed = self.reserve(running, job, inputs)?;
        running.is_spans_turn = true;
        Some(claimed)
    }

    /// Starts a job that has passed [`check`]. None: it must wait until another job has ended.
    pub fn reserve(
        &self,
        running: &mut RunningJobs,
        job: Job,
        inputs: Vec<LevelTable>,
    ) -> Option<ClaimedJob<'_>> {
        let output = Output::of(&job, &inputs);
        if running.outputs.iter().any(|other| other.collides(&output)) {
            return None;
        }
        running.outputs.push(output);
        running.inputs.extend(&job.inputs);
        Some(ClaimedJob { compactor: self, job, rewrite: None, inputs })
    }
}

/// Finds a job that rewrites a single SSTable, because it uses files of large values that are
/// mostly garbage.
fn collect_garbage(version: &Version, running: &RunningJobs) -> Option<Job> {
    let is_idle = |id| !running.is_busy(id);
    let LevelTable { level, run, table } = version.most_garbage_references(is_idle)?;
    Some(Job {
        inputs: vec![table.id()],
        output_level: level,
        output_run: Some(run),
        table_bytes: u64::MAX,
        reason: "it points into files of large values that are mostly dead",
    })
}

/// Checks a job, and returns its inputs. All inputs must exist, and no other job may use them.
/// After the job, a lookup must still find the newest entry of each key first.
pub fn check(
    version: &Version,
    job: &Job,
    is_busy: impl Fn(u64) -> bool,
) -> Result<Vec<LevelTable>, String> {
    let wanted: BTreeSet<u64> = job.inputs.iter().copied().collect();
    if wanted.is_empty() || wanted.len() < job.inputs.len() {
        return Err("inputs are none or named twice".to_string());
    }
    let is_input = |table: &LevelTable| wanted.contains(&table.table.id());
    let inputs: Vec<LevelTable> = version.tables().filter(is_input).collect();
    if inputs.len() < wanted.len() {
        return Err("an input does not exist".to_string());
    }
    if let Some(id) = job.inputs.iter().find(|id| is_busy(**id)) {
        return Err(format!("table {id} is busy"));
    }
    let origin = origin_of(&inputs);
    for input in &inputs {
        for other in overlapping(version, input).filter(|other| !is_input(other)) {
            let was_newer = is_before(&other, input.level, input.table.max_sequence());
            let is_newer = is_before(&other, job.output_level, origin.max_sequence);
            let is_clear =
                other.level != job.output_level || !interleave(other.table.origin(), origin);
            if was_newer != is_newer || !is_clear {
                let id = other.table.id();
                return Err(format!("table {id} would change sides with its output"));
            }
        }
    }
    Ok(inputs)
}

/// Whether a lookup searches `table` before an SSTable at `level` with `max_sequence`.
pub fn is_before(table: &LevelTable, level: u32, max_sequence: u64) -> bool {
    (table.level, std::cmp::Reverse(table.table.max_sequence()))
        < (level, std::cmp::Reverse(max_sequence))
}
