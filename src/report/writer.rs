//! Writes the record of a run while it happens: one folder per finished trial.

use crate::error::ReportError;
use crate::metric::Metric;
use crate::record::{Measure, Provenance, Run, RunInfo, StrategyFinding, Trial};
use crate::render::render;
use crate::store::reader::read_every_trial;
use crate::store::{added, files, hlog, intervals, seal};
use crate::summary::Summary;
use std::collections::BTreeMap;
use std::fs::{self, File, TryLockError};
use std::path::{Path, PathBuf};

/// The folder of a run that is going on.
pub struct RunWriter {
    dir: PathBuf,
    info: RunInfo,
    /// When it was reopened, until that has brought a trial.
    reopened_utc: Option<String>,
    _lock: Lock,
}

/// Keeps other writers out of a folder, until it is dropped or the process ends.
struct Lock(File);

impl Lock {
    fn take(dir: &Path) -> Result<Lock, ReportError> {
        let folder = File::open(dir).map_err(ReportError::io("open", dir))?;
        match folder.try_lock() {
            Err(TryLockError::WouldBlock) => Err(ReportError::InUse { path: dir.to_path_buf() }),
            // A file system without locks can still hold a run.
            Ok(()) | Err(TryLockError::Error(_)) => Ok(Lock(folder)),
        }
    }
}

impl Drop for Lock {
    /// Closing is not enough: a child that is being started may have the folder open, too.
    fn drop(&mut self) {
        let _ = self.0.unlock();
    }
}

/// [`RunInfo::made_with`], and the file of the experiment.
fn made_with(info: &RunInfo, spec: &[u8]) -> BTreeMap<String, String> {
    let mut all = info.made_with.clone();
    all.insert(format!("the hash of {}", files::SPEC), seal::sum(spec).chars().take(16).collect());
    all
}

/// `results/<experiment>/<time>-<commit>`: where a run belongs. Sorted by name is sorted by time.
/// [`RunWriter::create_in`] adds a number where two runs began in the same second.
pub(crate) fn run_directory(results: &Path, info: &RunInfo) -> PathBuf {
    let keep = |text: &str| -> String {
        text.chars().filter(|c| c.is_ascii_alphanumeric() || *c == '-').collect()
    };
    let time: String =
        info.provenance.started_utc.chars().filter(|c| !matches!(c, '-' | ':')).collect();
    let (commit, state) = match info.provenance.commit.strip_suffix("-dirty") {
        Some(commit) => (commit, "-dirty"),
        None => (info.provenance.commit.as_str(), ""),
    };
    let short: String = keep(commit).chars().take(12).collect();
    results.join(files::file_name(&info.experiment)).join(format!("{}-{short}{state}", keep(&time)))
}

impl RunWriter {
    /// Creates the folder and writes what is known before the first trial. `resolved_spec` is the
    /// YAML that would run exactly this again. Fails when `dir` holds a run already.
    pub fn create(dir: &Path, info: &RunInfo, resolved_spec: &str) -> Result<Self, ReportError> {
        if dir.join(files::RUN).exists() {
            return Err(ReportError::AlreadyThere { path: dir.to_path_buf() });
        }
        for folder in [dir.to_path_buf(), dir.join(files::TRIALS), dir.join(files::LOGS)] {
            fs::create_dir_all(&folder).map_err(ReportError::io("create", &folder))?;
        }
        let _lock = Lock::take(dir)?;
        let made_with = made_with(info, resolved_spec.as_bytes());
        // Until `finish` the honest state of the run is that it did not get to its end.
        let info = RunInfo { interrupted: true, made_with, ..info.clone() };
        files::write_whole(&dir.join(files::SPEC), resolved_spec.as_bytes())?;
        files::write_json(&dir.join(files::RUN), &info)?;
        Ok(Self { dir: dir.to_path_buf(), info, reopened_utc: None, _lock })
    }

    /// Creates the folder of a new run below `results`: `run_directory`, or where another run
    /// that began in the same second has that name, the same with `-2`, `-3` and so on.
    pub fn create_in(
        results: &Path,
        info: &RunInfo,
        resolved_spec: &str,
    ) -> Result<Self, ReportError> {
        let dir = claim(&run_directory(results, info))?;
        Self::create(&dir, info, resolved_spec)
    }

    /// Goes on with a run that did not get to its end. Returns also its finished trials; one that
    /// was cut is removed, and measured again. `now` is what a new run would begin with.
    ///
    /// # Errors
    /// Also if the run is being written, or was made with something else. It is not touched then.
    pub fn reopen(dir: &Path, now: &RunInfo) -> Result<(Self, Vec<Trial>), ReportError> {
        let _lock = Lock::take(dir)?;
        let Run { info, mut trials, .. } = read_every_trial(dir)?;
        let spec = dir.join(files::SPEC);
        let spec = fs::read(&spec).map_err(ReportError::io("read", &spec))?;
        for (what, is) in made_with(now, &spec) {
            let was = info.made_with.get(&what).map_or("not recorded", String::as_str).to_string();
            if was != is {
                return Err(ReportError::NotTheSame { path: dir.to_path_buf(), what, was, is });
            }
        }
        seal::unseal(dir)?;
        for cut in trials.extract_if(.., |trial| trial.cut) {
            let path = dir.join(files::TRIALS).join(&cut.id);
            fs::remove_dir_all(&path).map_err(ReportError::io("remove", &path))?;
        }
        let reopened_utc = Some(now.provenance.started_utc.clone());
        Ok((Self { dir: dir.to_path_buf(), info, reopened_utc, _lock }, trials))
    }

    /// The folder of the run.
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// Where the log of `node` during the trial `id` belongs. The folder exists.
    pub fn log_path(&self, id: &str, node: &str) -> PathBuf {
        self.dir.join(files::LOGS).join(format!(
            "{}-{}.log",
            files::file_name(id),
            files::file_name(node)
        ))
    }

    /// Where the history of the trial `id` belongs.
    pub fn history_path(&self, id: &str) -> PathBuf {
        self.dir.join(files::TRIALS).join(id).join(files::HISTORY)
    }

    /// Records a trial that has ended. It is on disk, whole, when this returns.
    pub fn add(&mut self, trial: &Trial) -> Result<(), ReportError> {
        check(trial)?;
        let path = self.dir.join(files::TRIALS).join(&trial.id);
        if path.exists() {
            return Err(invalid(trial, "a trial of this id was written before"));
        }
        if let Some(time) = self.reopened_utc.take() {
            self.info.resumed_utc.push(time);
            self.info.interrupted = true;
            files::write_json(&self.dir.join(files::RUN), &self.info)?;
        }
        let hidden = files::stage(&path)?;
        files::write_json(&hidden.join(files::TRIAL), trial)?;
        write_histograms(&hidden, trial)?;
        added::write(&hidden, trial)?;
        let rates =
            [(files::OFFERED, &trial.offered_per_s), (files::ATTEMPTS, &trial.attempts_per_s)];
        for (name, rates) in rates.into_iter().filter(|it| !it.1.is_empty()) {
            files::write_json(&hidden.join(name), rates)?;
        }
        if !trial.judged.history.is_empty() {
            files::write_whole(&hidden.join(files::HISTORY), &trial.judged.history)?;
        }
        files::publish(&hidden, &path)
    }

    /// Writes down what another build was, the first time that it ran a trial.
    pub fn name_build(&mut self, name: &str, provenance: &Provenance) -> Result<(), ReportError> {
        if self.info.builds.contains_key(name) {
            return Ok(());
        }
        self.info.builds.insert(name.to_string(), provenance.clone());
        files::write_json(&self.dir.join(files::RUN), &self.info)
    }

    /// Writes down which stores have no trials, and why.
    pub fn name_skipped(&mut self, skipped: &BTreeMap<String, String>) {
        self.info.skipped.clone_from(skipped);
    }

    /// Writes down which strategies are broken or lack a quality.
    pub fn write_findings(&self, all: &[StrategyFinding]) -> Result<(), ReportError> {
        if all.is_empty() {
            Ok(())
        } else {
            files::write_json(&self.dir.join(files::STRATEGIES), &all)
        }
    }

    /// Keeps a Python file with strategies. `name` has no folder.
    pub fn write_python(&self, name: &str, text: &str) -> Result<(), ReportError> {
        let folder = self.dir.join(files::PYTHON_FOLDER);
        fs::create_dir_all(&folder).map_err(ReportError::io("create", &folder))?;
        files::write_whole(&folder.join(name), text.as_bytes())
    }

    /// Gives a reopened run an experiment file with more trials, which it then lacks.
    pub fn extend(&mut self, resolved_spec: &str) -> Result<(), ReportError> {
        self.info.made_with = made_with(&self.info, resolved_spec.as_bytes());
        self.info.interrupted = true;
        files::write_whole(&self.dir.join(files::SPEC), resolved_spec.as_bytes())?;
        files::write_json(&self.dir.join(files::RUN), &self.info)
    }

    /// Ends the run and draws it. `interrupted`: it ended before its last trial.
    pub fn finish(mut self, interrupted: bool) -> Result<Summary, ReportError> {
        self.info.interrupted = interrupted;
        files::write_json(&self.dir.join(files::RUN), &self.info)?;
        seal::seal(&self.dir)?;
        render(&self.dir)
    }
}

/// Creates `dir` or its first free numbered neighbour, which is then nobody else's.
fn claim(dir: &Path) -> Result<PathBuf, ReportError> {
    if let Some(parent) = dir.parent() {
        fs::create_dir_all(parent).map_err(ReportError::io("create", parent))?;
    }
    let name = dir.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let mut candidate = dir.to_path_buf();
    for number in 2_u64.. {
        match fs::create_dir(&candidate) {
            Ok(()) => break,
            Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => {
                candidate = dir.with_file_name(format!("{name}-{number}"));
            }
            Err(error) => return Err(ReportError::io("create", &candidate)(error)),
        }
    }
    Ok(candidate)
}

fn write_histograms(dir: &Path, trial: &Trial) -> Result<(), ReportError> {
    let kinds = || trial.operations.iter();
    let response = kinds().map(|o| (o.kind.as_str(), &o.response));
    let service = kinds().map(|o| (o.kind.as_str(), &o.service));
    let nodes = trial.by_node.iter().map(|(name, histogram)| (name.as_str(), histogram));
    let lag = [("lag", &trial.schedule.lag)].into_iter();
    let s = (trial.start_ms, trial.measured_s);
    let logs = [
        (files::RESPONSE, hlog::encode(response, "response time by kind of operation", s)),
        (files::SERVICE, hlog::encode(service, "service time by kind of operation", s)),
        (files::BY_NODE, hlog::encode(nodes, "response time by coordinating node", s)),
        (files::LAG, hlog::encode(lag, "schedule lag of all operations", s)),
    ];
    let by_second = intervals::FILES.into_iter().enumerate();
    let by_second = by_second
        .filter(|_| !trial.judged.seconds.is_empty())
        .map(|(file, name)| (name, intervals::encode(trial, file)));
    for (name, text) in logs.into_iter().chain(by_second).chain(intervals::encode_subjects(trial)) {
        let path = dir.join(name);
        files::write_whole(&path, &text.map_err(ReportError::io("encode", &path))?)?;
    }
    Ok(())
}

/// What the formats cannot carry is refused here, before a file is touched.
fn check(trial: &Trial) -> Result<(), ReportError> {
    if !files::is_name(&trial.id) {
        return Err(invalid(trial, &format!("its id must be {}", files::NAME_LETTERS)));
    }
    if !(trial.measured_s.is_finite() && trial.measured_s >= 0.0) {
        return Err(invalid(trial, "its measured time must be a number of seconds from 0"));
    }
    if let Some(reason) = trial.measures.iter().find_map(Measure::problem) {
        return Err(invalid(trial, &reason));
    }
    let is_added = |name: &String| Metric::find(name).is_some_and(|it| it.is_added());
    if let Some(name) = trial.values.keys().find(|name| !is_added(name)) {
        return Err(invalid(
            trial,
            &format!("it has a value of `{name}`, which was not registered"),
        ));
    }
    let mut named = std::collections::BTreeSet::new();
    if let Some(twice) = trial.measures.iter().find(|measure| !named.insert(&measure.name)) {
        return Err(invalid(trial, &format!("the measure `{}` stands twice", twice.name)));
    }
    let kinds = trial.operations.iter().map(|operation| &operation.kind);
    if let Some(name) = kinds.chain(trial.by_node.keys()).find(|name| !hlog::is_tag(name)) {
        return Err(invalid(trial, &format!("the name `{name}` has a comma, a blank or nothing")));
    }
    let mut seen = std::collections::BTreeSet::new();
    if let Some(twice) = trial.operations.iter().find(|operation| !seen.insert(&operation.kind)) {
        return Err(invalid(trial, &format!("the operation `{}` stands twice", twice.kind)));
    }
    Ok(())
}

fn invalid(trial: &Trial, reason: &str) -> ReportError {
    ReportError::InvalidTrial { id: trial.id.clone(), reason: reason.to_string() }
}
