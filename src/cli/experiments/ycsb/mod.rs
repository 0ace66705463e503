//! `quorate ycsb`: runs a workload with the arguments of YCSB's client.

mod built_in;
mod summary;

use super::experiment::{list, perform};
use crate::cli::arguments::CONNECTION;
use crate::cli::output::{print, say};
use crate::cli::program::BUILD;
use crate::cli::results::runs;
use anyhow::Context;
use clap::{CommandFactory, Parser};
use quorate_laboratory::{
    ENDED_BY_SIGINT, Phases, Plan, Source, check_capacity, plan_experiment, read_experiment,
};
use quorate_schema::text::excerpt;
use quorate_workloads::{Properties, Workload, WorkloadError};
use serde_json::{Value, json};
use std::ffi::OsString;
use std::hash::{BuildHasher, RandomState};
use std::path::PathBuf;
use std::process::ExitCode;

/// The longest phase that an experiment allows.
const UNLIMITED_S: f64 = 86_400.0;

/// The stores whose `servers` under `--set` act like `--servers`. For the others, existing scripts
/// rely on a load before each run.
const KEEP_RECORDS: [&str; 2] = ["quorate", "cassandra"];

/// Run a YCSB workload file on a new or an existing cluster, and print YCSB's summary
#[derive(Debug, clap::Args)]
#[command(after_help = options_help())]
pub struct Args {
    /// As for YCSB: -P FILE -p NAME=VALUE -threads N -target N
    #[arg(allow_hyphen_values = true, trailing_var_arg = true, required = true)]
    arguments: Vec<OsString>,
}

// Parsed in a second step, because clap has no long options with one dash.
#[derive(Debug, Parser)]
#[command(name = "quorate ycsb", no_binary_name = true, args_override_self = true)]
#[command(next_help_heading = "YCSB arguments")]
pub struct Options {
    /// `load` measures the loading, and `run` the workload. Without --servers, `run` loads first
    #[arg(value_parser = ["run", "load"])]
    phase: Option<String>,
    /// The store, as `quorate list target` names it
    #[arg(default_value = "quorate")]
    store: String,
    /// A properties file; later ones override earlier ones. `workloada` to `workloadf` are built
    /// in, unless there is a file of that name
    #[arg(short = 'P', value_name = "FILE")]
    files: Vec<PathBuf>,
    /// A property, which overrides the files
    #[arg(short = 'p', value_name = "NAME=VALUE")]
    properties: Vec<String>,
    /// Requests in flight; also -threads
    #[arg(long, value_name = "N")]
    threads: Option<String>,
    /// Operations per second; also -target
    #[arg(long, value_name = "N")]
    target: Option<String>,
    /// Draw the requests of an earlier run; also -p seed=N [default: a new seed]
    #[arg(long, value_name = "N")]
    seed: Option<String>,
    /// Print the rate, the p99 and the errors every 10 s, or as `status.interval` says
    #[arg(short = 's')]
    status: bool,
    /// Existing servers, which keep the records between `load` and `run`
    #[arg(long, value_name = "HOST:PORT", value_delimiter = ',', help_heading = CONNECTION)]
    servers: Vec<String>,
    /// Connect to them with TLS, and trust the CA certificates in this file
    #[arg(long, value_name = "FILE", requires = "servers", help_heading = CONNECTION)]
    tls_ca: Option<String>,
    /// Authenticate with this client certificate
    #[arg(long, value_name = "FILE", requires = "servers", help_heading = CONNECTION)]
    tls_cert: Option<String>,
    /// Private key of the client certificate
    #[arg(long, value_name = "FILE", requires = "servers", help_heading = CONNECTION)]
    tls_key: Option<String>,
    /// Authenticate with the token in this file
    #[arg(long, value_name = "FILE", requires = "servers", help_heading = CONNECTION)]
    token_file: Option<String>,
    /// Change a field of the experiment, such as `cluster.nodes=5`; repeatable
    #[arg(long = "set", value_name = "PATH=VALUE")]
    settings: Vec<String>,
    /// Folder of all results
    #[arg(long, value_name = "DIR", default_value = "results")]
    out: PathBuf,
    /// Check the workload, and start nothing
    #[arg(long)]
    dry_run: bool,
}

fn options_help() -> clap::builder::StyledStr {
    Options::command().help_template("{all-args}").disable_help_flag(true).render_help()
}

/// Without a new one, each run would ask for the keys that the last one has left in the caches.
fn seed(properties: &mut Properties) -> Result<u64, WorkloadError> {
    let Some(text) = properties.take("seed") else {
        return Ok(RandomState::new().hash_one("a new seed") >> 32);
    };
    let message = || format!("found `{}`; allowed: a whole number from 0", excerpt(&text));
    text.parse().map_err(|_| properties.error("seed", message()))
}

impl Options {
    fn properties(&self) -> anyhow::Result<Properties> {
        let mut all = Properties::default();
        self.files.iter().try_for_each(|file| built_in::read(&mut all, file))?;
        for property in &self.properties {
            let pair = property.split_once('=');
            let (name, value) =
                pair.with_context(|| format!("found -p {property}; allowed: NAME=VALUE"))?;
            all.set(name, value);
        }
        let runs = self.phase.as_ref().map(|phase| (phase == "run").to_string());
        for (name, value) in [
            ("threadcount", &self.threads),
            ("target", &self.target),
            ("dotransactions", &runs),
            ("seed", &self.seed),
        ] {
            if let Some(value) = value {
                all.set(name, value);
            }
        }
        Ok(all)
    }

    /// The fields of the experiment that are not about the workload.
    fn experiment(&self, properties: &mut Properties) -> anyhow::Result<Value> {
        let mut spec = json!({
            "name": "ycsb",
            "seed": seed(properties)?,
            "target": self.store,
            "phases": {"warm_up_s": 0},
            "retry_disturbed": 0,
        });
        if self.status {
            let name = "status.interval";
            let text = properties.take(name).unwrap_or("10".to_string());
            let seconds = text.parse::<f64>().ok().filter(|it| (0.0..=UNLIMITED_S).contains(it));
            let message = format!("found `{text}`; allowed: seconds, up to {UNLIMITED_S}");
            spec["status_s"] = seconds.ok_or_else(|| properties.error(name, message))?.into();
        }
        if !self.servers.is_empty() {
            spec["target"] = match &self.store[..] {
                "dynamodb" => json!({"dynamodb": {"endpoint": self.servers.join(",")}}),
                store => json!({store: {"servers": self.servers}}),
            };
            for (name, file) in [
                ("tls_ca", &self.tls_ca),
                ("tls_cert", &self.tls_cert),
                ("tls_key", &self.tls_key),
                ("token_file", &self.token_file),
            ] {
                file.iter().for_each(|it| spec["target"][&self.store][name] = json!(it));
            }
        }
        if !self.servers.is_empty() || self.sets_servers(&spec) {
            spec["stage"] = "run".into();
            if properties.take("dotransactions").is_some_and(|it| it.eq_ignore_ascii_case("false"))
            {
                spec["stage"] = "load".into();
                // The stage turns the whole workload into inserts.
                properties.set("dotransactions", "true");
            }
        }
        Ok(spec)
    }

    /// Whether `--set` names existing servers, as `--servers` does.
    fn sets_servers(&self, spec: &Value) -> bool {
        let of_target = self.settings.iter().filter(|it| it.starts_with("target")).cloned();
        let mut spec = spec.clone();
        spec["question"] = "Which target is it?".into();
        let source = Source { file: "ycsb".to_string(), text: spec.to_string() };
        // Planning reports what is wrong with the settings.
        read_experiment(&source, &Vec::from_iter(of_target)).is_ok_and(|it| {
            it.target.build().is_external() && KEEP_RECORDS.contains(&it.target.name())
        })
    }

    fn plan(&self, mut spec: Value, workload: &Workload) -> anyhow::Result<Plan> {
        let client = workload.client.clone().unwrap_or_default();
        spec["question"] = format!("How does the store perform under {}?", workload.name).into();
        spec["workload"] = json!(workload);
        let planned = |limit_s: Option<f64>| {
            let mut spec = spec.clone();
            limit_s.inspect(|it| spec["phases"]["measure_s"] = UNLIMITED_S.min(*it).into());
            let source = Source { file: "ycsb".to_string(), text: serde_yaml::to_string(&spec)? };
            let planned = read_experiment(&source, &self.settings)
                .and_then(|it| plan_experiment(&source, it, &[]));
            planned.map_err(|mut error| {
                error.line = None;
                anyhow::Error::from(error.with_settings(&self.settings))
            })
        };
        // Faults, shapes and searches set the count aside, so the trial needs a length of its own.
        let counted_s = client.operations.zip(client.target).map(|(all, rate)| all as f64 / rate);
        let usual_s = Phases::default().measure_s;
        let mut found = planned(client.max_s.or(counted_s.map(|it| it.max(usual_s))))?;
        let mut clients = found.0.trials.iter().map(|it| it.workload.client.as_ref());
        if client.max_s.is_none() && clients.all(|it| it.is_some_and(|it| it.operations.is_some()))
        {
            found = planned(Some(UNLIMITED_S))?;
        }
        found.1.iter().for_each(|warning| say(format!("quorate: warning: {warning}")));
        Ok(found.0)
    }
}

impl Args {
    /// The arguments, with two dashes before YCSB's long options.
    pub fn spelled_for_clap(self) -> impl Iterator<Item = OsString> {
        self.arguments.into_iter().map(|it| match it.to_str() {
            Some(long @ ("-threads" | "-target")) => OsString::from(format!("-{long}")),
            _ => it,
        })
    }
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let options = Options::parse_from(args.spelled_for_clap());
    let mut properties = options.properties()?;
    let (format, export) = (summary::Format::take(&mut properties)?, properties.take("exportfile"));
    let origin = options.files.first().map_or("workload".into(), |it| it.display().to_string());
    let spec = options.experiment(&mut properties)?;
    let plan = options.plan(spec, &properties.workload(&origin)?)?;
    if options.dry_run {
        check_capacity(&plan, &options.out)?;
        list(&plan, &[])?;
        return Ok(ExitCode::SUCCESS);
    }
    say(format!("seed {0}; `--seed {0}` draws these requests again", plan.spec.seed));
    let options = quorate_laboratory::Options {
        out: options.out,
        keep_data: false,
        resume: None,
        build: BUILD,
    };
    let Some((summary, code)) = perform(&plan, &options)? else {
        return Ok(ExitCode::from(ENDED_BY_SIGINT));
    };
    let lines: String = summary.run().trials.iter().map(|trial| format.lines(trial)).collect();
    let exported =
        export.map(|file| std::fs::write(&file, &lines).context(format!("cannot write {file}")));
    runs::show(&summary, false)?;
    print(format!("\n{lines}"))?;
    exported.transpose()?;
    Ok(code)
}
