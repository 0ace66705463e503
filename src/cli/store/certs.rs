//! `quorate certs`: create and renew the certificates of a cluster.

use crate::cli::arguments::node_id;
use crate::cli::output::replace::{PRIVATE, PUBLIC, lock, replace};
use crate::cli::output::{print, say};
use anyhow::{Context, ensure};
use quorate_security::{Authority, Fingerprint, Grant, Role, Subject, UserName, Users, read_text};
use quorate_strategies::NodeId;
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::ExitCode;

/// Create a certificate authority, certificates and the first users of a cluster
///
/// Run it again on the same folder to add nodes or users. Only `--renew` replaces files.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Folder for the files; created if missing
    #[arg(value_name = "DIR")]
    folder: PathBuf,
    /// Issue certificates for nodes 1 to N [default: 3 in a new folder]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..=10_000))]
    nodes: Option<u64>,
    /// Issue a certificate for this node; repeatable
    #[arg(long, value_name = "ID", value_parser = node_id)]
    node: Vec<NodeId>,
    /// Issue a client certificate for this user; repeatable
    #[arg(long, value_name = "NAME")]
    user: Vec<UserName>,
    /// DNS name or IP address at which HTTP and gRPC clients reach the nodes; repeatable. They are
    /// remembered in hosts.txt
    #[arg(long, value_name = "HOST", value_delimiter = ',')]
    host: Vec<String>,
    /// Days until the certificates expire
    #[arg(long, default_value_t = 365)]
    #[arg(value_parser = clap::value_parser!(i16).range(1..=i64::from(Authority::DAYS)))]
    days: i16,
    /// Replace the named certificates and their keys, or all if none is named. Keeps the CA and
    /// the tokens
    #[arg(long)]
    renew: bool,
}

const HOSTS: &str = "hosts.txt";
const USERS: &str = "users.yaml";
const LOOPBACK: &str = "localhost 127.0.0.1 ::1";

/// Name, contents and mode.
type NewFile = (String, String, u32);

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    let folder = &args.folder;
    let [certificate, key] = ["ca.crt", "ca.key"].map(|name| folder.join(name));
    ensure!(key.exists() || !args.renew, "cannot renew: {} does not exist", key.display());
    let created = std::fs::create_dir_all(folder);
    created.with_context(|| format!("cannot create {}", folder.display()))?;
    let _lock = lock(folder)?;
    let is_new = !certificate.exists() && !key.exists();
    let mut files = Vec::new();
    let authority =
        if is_new { args.found(&mut files)? } else { Authority::load(&certificate, &key)? };
    let (hosts, mut subjects) = (args.hosts()?, args.subjects(is_new)?);
    subjects.retain(|it| args.renew || !folder.join(format!("{it}.crt")).exists());
    let mut logins = Vec::new();
    for subject in &subjects {
        let issued = authority.issue(subject, &hosts, args.days)?.certificate;
        let (certificate, key) = issued.context("the authority has issued no certificate")?;
        if let Subject::User(name) = subject {
            logins.push((name, Fingerprint::of_pem(&certificate)?));
        }
        files.push((format!("{subject}.key"), key.expose().into(), PRIVATE));
        files.push((format!("{subject}.crt"), certificate, PUBLIC));
    }
    // Nothing is written until all is known to be valid.
    for path in files.iter().map(|(name, ..)| folder.join(name)) {
        ensure!(args.renew || !path.exists(), "{} exists; move it away", path.display());
    }
    files.extend(args.allowing(&logins)?);
    if subjects.iter().any(|it| matches!(it, Subject::Node(_))) {
        files.push((HOSTS.into(), hosts.join("\n") + "\n", PUBLIC));
    }
    files.iter().try_for_each(|(name, text, mode)| replace(&folder.join(name), text, *mode))?;
    if files.is_empty() {
        say("nothing to create; `--renew` replaces certificates");
    }
    for (name, ..) in &files {
        print(format!("{}\n", folder.join(name).display()))?;
    }
    Ok(ExitCode::SUCCESS)
}

impl Args {
    /// Creates the authority, and the first users unless there are some.
    fn found(&self, files: &mut Vec<NewFile>) -> anyhow::Result<Authority> {
        if let Some(other) = self.existing()?.first() {
            let folder = self.folder.display();
            anyhow::bail!("{folder} has {other}.crt but no ca.crt; name a new folder");
        }
        let authority = Authority::generate()?;
        files.push(("ca.key".into(), authority.key().expose().into(), PRIVATE));
        files.push(("ca.crt".into(), authority.certificate().into(), PUBLIC));
        if !self.folder.join(USERS).exists() {
            let (mut users, all) = (Users::default(), Grant::new(Role::Admin, ""));
            for (name, grants) in [("admin", vec![all]), ("monitor", vec![])] {
                let token = users.add(name.parse().map_err(anyhow::Error::msg)?, grants)?;
                files.push((format!("{name}.token"), format!("{}\n", token.expose()), PRIVATE));
            }
            files.push((USERS.into(), users.to_yaml(), PUBLIC));
        }
        Ok(authority)
    }

    /// The folder's users file, if it must list new certificates because their names were removed.
    fn allowing(&self, logins: &[(&UserName, Fingerprint)]) -> anyhow::Result<Option<NewFile>> {
        let path = self.folder.join(USERS);
        if logins.is_empty() || !path.exists() {
            return Ok(None);
        }
        let (mut users, mut has_changed) = (Users::load(&path)?, false);
        for (name, certificate) in logins {
            has_changed |= users.users.contains_key(name) && users.allow(name, *certificate);
        }
        Ok(has_changed.then(|| (USERS.into(), users.to_yaml(), PUBLIC)))
    }

    fn subjects(&self, is_new: bool) -> anyhow::Result<Vec<Subject>> {
        let count = self.nodes.unwrap_or(if is_new && self.node.is_empty() { 3 } else { 0 });
        let nodes = (1..=count).map(NodeId).chain(self.node.iter().copied()).map(Subject::Node);
        let users = self.user.iter().cloned().chain(is_new.then(UserName::admin));
        let mut all: Vec<_> = nodes.chain(users.map(Subject::User)).collect();
        if all.is_empty() {
            all = self.existing()?;
        }
        all.sort();
        all.dedup();
        Ok(all)
    }

    /// The owners of the certificates that the folder has under their usual names.
    fn existing(&self) -> anyhow::Result<Vec<Subject>> {
        let owner = |path: PathBuf| {
            let name = path.file_name()?.to_str()?.strip_suffix(".crt")?;
            Subject::in_file(&path).filter(|it| it.to_string() == name)
        };
        Ok(self.folder.read_dir()?.filter_map(|entry| owner(entry.ok()?.path())).collect())
    }

    /// Those of earlier calls, and the new ones.
    fn hosts(&self) -> anyhow::Result<Vec<String>> {
        let path = self.folder.join(HOSTS);
        let known = if path.exists() { read_text(&path)? } else { LOOPBACK.to_string() };
        let all = known.split_whitespace().map(String::from).chain(self.host.iter().cloned());
        Ok(Vec::from_iter(BTreeSet::from_iter(all)))
    }
}
