//! `quorate users`: edit the users file, and create tokens.

use crate::cli::output::replace::{PUBLIC, lock, replace};
use crate::cli::output::{print, restrict_output, say};
use anyhow::{Context, ensure};
use quorate_security::{
    Fingerprint, Grant, Role, Secret, Subject, Timestamp, TokenHash, User, UserName, Users,
    read_text,
};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Manage the users and tokens in a users file
///
/// Changes rewrite the file without its comments. Copy it to every node, which then reloads it.
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    /// Add a user and print its token. Without a role, it can only read status and metrics
    Add {
        #[command(flatten)]
        entry: Entry,
        /// Allow reading the keys with this prefix, or all keys with ''; repeatable
        #[arg(long, value_name = "PREFIX")]
        read: Vec<String>,
        /// Allow reading and writing the keys with this prefix; repeatable
        #[arg(long, value_name = "PREFIX")]
        write: Vec<String>,
        /// Allow everything, including changes to the cluster
        #[arg(long)]
        admin: bool,
        #[command(flatten)]
        lifetime: Lifetime,
    },
    /// Create a further token for a user and print it
    Token {
        #[command(flatten)]
        entry: Entry,
        #[command(flatten)]
        lifetime: Lifetime,
    },
    /// Revoke all of a user's tokens except the newest
    Prune(Entry),
    /// Remove a user, which revokes its tokens and certificates for good
    Remove(Entry),
    /// Let a new certificate log in under a name that was removed once
    Allow {
        #[command(flatten)]
        entry: Entry,
        /// The certificate, in PEM
        certificate: PathBuf,
    },
    /// List the users and their roles
    List {
        /// The users file
        file: PathBuf,
    },
}

#[derive(Debug, clap::Args)]
struct Entry {
    /// The users file
    file: PathBuf,
    /// The user's name: lowercase letters, digits and hyphens
    name: UserName,
}

#[derive(Debug, clap::Args)]
struct Lifetime {
    /// Days until the token expires [default: it never does]
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..))]
    days: Option<u16>,
    /// When it expires: a date in UTC such as 2030-01-31, or a time such as 2030-01-31T12:00:00Z
    #[arg(long, value_name = "TIME", conflicts_with = "days")]
    expires: Option<Timestamp>,
}

impl Lifetime {
    fn add_token(&self, user: &mut User) -> anyhow::Result<Option<Secret>> {
        let (token, now) = (user.add_token()?, Timestamp::now());
        if let Some(expiry) = self.expires.or(self.days.map(|days| now.after_days(days))) {
            ensure!(expiry > now, "`--expires` is {expiry}; allowed: a time in the future");
            user.expiries.insert(TokenHash::of(token.expose()), expiry);
        } else if !user.expiries.is_empty() {
            say("warning: unlike an earlier token, this one never expires; see `--days`");
        }
        Ok(Some(token))
    }
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    const UNKNOWN: &str = "no such user";
    match args.command {
        Command::Add { entry, read, write, admin, lifetime } => entry.edit(|users, name| {
            ensure!(!users.users.contains_key(name), "exists already; edit its roles in the file");
            let read = read.into_iter().map(|prefix| Grant::new(Role::Read, prefix));
            let write = write.into_iter().map(|prefix| Grant::new(Role::Write, prefix));
            let grants = read.chain(write).chain(admin.then(|| Grant::new(Role::Admin, "")));
            if users.allowed_certificates.contains_key(name) {
                say(format!(
                    "the earlier certificates of {name} stay revoked; for a new one, run `quorate \
                     certs DIR --user {name} --renew` or `quorate users allow`"
                ));
            }
            let user = users.users.entry(name.clone()).or_default();
            user.grants.extend(grants);
            lifetime.add_token(user)
        }),
        Command::Token { entry, lifetime } => entry
            .edit(|users, name| lifetime.add_token(users.users.get_mut(name).context(UNKNOWN)?)),
        Command::Prune(entry) => entry.edit(|users, name| {
            let user = users.users.get_mut(name).context(UNKNOWN)?;
            user.tokens = Vec::from_iter(user.tokens.pop());
            Ok(None)
        }),
        Command::Remove(entry) => {
            entry.edit(|users, name| users.remove(name).context(UNKNOWN).map(|_| None))
        }
        Command::Allow { entry, certificate } => entry.edit(|users, name| {
            ensure!(users.users.contains_key(name), UNKNOWN);
            users.allow(name, fingerprint(&certificate, name)?);
            Ok(None)
        }),
        Command::List { file } => list(&file),
    }?;
    Ok(ExitCode::SUCCESS)
}

impl Entry {
    /// Saves a change, and prints the token that it has created.
    fn edit(
        &self,
        change: impl FnOnce(&mut Users, &UserName) -> anyhow::Result<Option<Secret>>,
    ) -> anyhow::Result<()> {
        let Entry { file, name } = self;
        let _lock = lock(&file.with_file_name("."))?;
        let mut users = if file.exists() { Users::load(file)? } else { Users::default() };
        let token =
            change(&mut users, name).with_context(|| format!("{}: {name}", file.display()))?;
        replace(file, &users.to_yaml(), PUBLIC)?;
        say(format!("wrote {}; copy it to every node", file.display()));
        if !users.allowed_certificates.is_empty() {
            say("a node of 0.4.0 rejects this file and keeps its old users; delete \
                 `allowed_certificates` from its copy, or upgrade it first");
        }
        let Some(token) = token else { return Ok(()) };
        restrict_output();
        print(format!("{}\n", token.expose()))
    }
}

fn fingerprint(file: &Path, name: &UserName) -> anyhow::Result<Fingerprint> {
    let (path, subject) = (file.display(), Subject::User(name.clone()));
    let found = Fingerprint::of_pem(&read_text(file)?).with_context(|| path.to_string())?;
    let (is_named, wanted) =
        (Subject::in_file(file).as_ref() == Some(&subject), subject.dns_name());
    ensure!(is_named, "{path} is not for this user; allowed: a certificate for {wanted}");
    Ok(found)
}

fn list(file: &Path) -> anyhow::Result<()> {
    let Users { users, allowed_certificates, .. } = Users::load(file)?;
    for (name, user) in users {
        let allowed = allowed_certificates.get(&name).map(|it| it.len());
        let allowed = allowed.map(|it| format!(", allowed certificates: {it}")).unwrap_or_default();
        let grants = user.grants.iter().map(|it| format!("{} {:?}, ", it.role, it.prefix));
        let expiries = user.tokens.iter().filter_map(|token| {
            let verb = if user.has_expired(token) { "expired" } else { "expires" };
            Some(format!(", one {verb} at {}", user.expiries.get(token)?))
        });
        let [grants, expiries] = [String::from_iter(grants), String::from_iter(expiries)];
        print(format!("{name}: {grants}tokens: {}{expiries}{allowed}\n", user.tokens.len()))?;
    }
    Ok(())
}
