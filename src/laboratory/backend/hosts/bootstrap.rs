//! Turns a shell on a host into an agent of this build, and copies the program there if needed.
//!
//! An interpreter cannot be copied. Its host needs it at the same path, or the package on its PATH.
//!
//! A shell reads ahead, so nothing is sent until the previous command has answered.

use super::agent::identity_of;
use super::agent::wire::{Inbox, MARK};
use super::link::Link;
use super::{Host, Reach};
use crate::common::shell::quoted;
use quorate_experiment::common::build::Build;
use quorate_experiment::common::error::Error;
use quorate_experiment::common::{program, python};

/// How long a login, or a wait in a scheduler's queue, may take.
const ANSWER_LIMIT_S: u32 = 120;
/// The program is copied in pieces, so that a slow link is not mistaken for a silent one.
const PIECE: usize = 4 << 20;

/// This program.
pub struct Program {
    bytes: Vec<u8>,
    /// See [`super::agent::identity`].
    identity: String,
    /// As `uname -sm` prints it.
    system: String,
}

impl Program {
    pub fn read(build: &Build) -> Result<Program, Error> {
        let (path, uname) = (program::file(), rustix::system::uname());
        let bytes = std::fs::read(&path).map_err(Error::io("read", &path))?;
        let system = [uname.sysname(), uname.machine()].map(|it| it.to_string_lossy()).join(" ");
        Ok(Program { identity: identity_of(build, &bytes), bytes, system })
    }
}

/// An identity's version with its commit, and its checksum.
fn parts(identity: &str) -> (&str, &str) {
    identity.rsplit_once(' ').unwrap_or_default()
}

struct Shell<'a> {
    link: Link,
    inbox: Inbox,
    stop: &'a dyn Fn() -> bool,
}

/// Starts the agent of a host. Also returns the address at which the launcher reached it, if known.
pub fn start(
    (name, command): (&str, &[String]),
    dir: Option<&str>,
    program: &Program,
    stop: &dyn Fn() -> bool,
) -> Result<(Host, Option<String>), Error> {
    let (link, inbox) = Link::open(name, command)?;
    let shell = Shell { link, inbox, stop };
    let address = shell.ask("set -- $SSH_CONNECTION", "${3:-$POD_IP}")?;
    shell.prepare(dir)?;
    let path = match python::interpreter() {
        Some(_) => shell.find_package(program)?,
        None => shell.find_or_copy(program)?,
    };
    // Hosts may share a file system, so each has a folder of its own.
    shell.link.send(format!("exec {path} agent --dir \"$d/host-{name}/runs\"\n").into_bytes());
    shell.answer()?;
    shell.link.listen(shell.inbox);
    let mut host = Host::new(name, Reach::Remote(shell.link));
    host.agent = host.describe()?;
    Ok((host, Some(address).filter(|it| !it.is_empty())))
}

impl Shell<'_> {
    fn answer(&self) -> Result<String, Error> {
        self.inbox.receive(ANSWER_LIMIT_S, self.stop).map_err(|why| match (self.stop)() {
            true => Error::Interrupted,
            false => self.link.error(&format!("the agent did not start: {why}")),
        })
    }

    /// Runs a command, and then expands `text`.
    fn ask(&self, command: &str, text: &str) -> Result<String, Error> {
        self.link.send(format!("{command}; echo \"{MARK}{text}\"\n").into_bytes());
        self.answer()
    }

    /// Sets `$d` to a private folder. Programs in it are run, so it must be the user's own.
    fn prepare(&self, dir: Option<&str>) -> Result<(), Error> {
        let parent = match dir.map(|it| (it, it.strip_prefix("~/"))) {
            Some((_, Some(rest))) => format!("~/{}", quoted(rest)),
            Some((dir, None)) => quoted(dir),
            None => "${TMPDIR:-/var/tmp}".to_string(),
        };
        let command = format!(
            r#"d={parent}/quorate-$(id -u); case $d in /*) ;; *) d=$PWD/$d;; esac; umask 077; \
               mkdir -p "$d" && [ -O "$d" ] && [ ! -L "$d" ] && chmod 700 "$d""#
        );
        match self.ask(&command, "$? $d")?.split_once(' ').unwrap_or_default() {
            ("0", _) => Ok(()),
            (_, dir) => Err(self.link.error(&format!(
                "{dir} cannot be created or is not yours; set `host_dir` to another folder"
            ))),
        }
    }

    /// The Python package with copies of our Python files, as words of the shell.
    fn find_package(&self, program: &Program) -> Result<String, Error> {
        let mut options = String::new();
        for file in python::files() {
            let folder = format!("\"$d/python-{}\"", file.short_hash());
            let copy = format!("{folder}/{}", quoted(file.name()));
            self.ask(&format!("mkdir -p {folder}"), "")?;
            self.copy(file.text.as_bytes(), &copy)?;
            options += &format!(" --python {copy}");
        }
        let same = Vec::from_iter(program::words().iter().map(|it| quoted(&it.to_string_lossy())));
        let (same, (version, _)) = (same.join(" "), parts(&program.identity));
        for command in [&same[..], "quorate"].map(|it| format!("{it}{options}")) {
            // What it says on standard error becomes a part of our error.
            let found = self.ask(&format!("i=$({command} agent --identify </dev/null)"), "$i")?;
            if parts(&found).0 == version {
                return Ok(command);
            }
        }
        Err(self.link.error(&format!(
            "it has no Python package of quorate {version}; install our wheel at the same path \
             as here, or put its `quorate` command on the PATH"
        )))
    }

    /// The program to run, as a word of the shell.
    fn find_or_copy(&self, program: &Program) -> Result<String, Error> {
        let (version, checksum) = parts(&program.identity);
        let identify = |path: &str, redirect: &str| {
            self.ask(&format!("i=$({path} agent --identify </dev/null {redirect})"), "$i")
        };
        let installed = identify("quorate", "2>/dev/null")?;
        let system = self.ask(":", "$(uname -sm)")?;
        if installed != program.identity && system == program.system {
            let copy = format!("\"$d/program-{checksum}\"");
            if identify(&copy, "2>/dev/null")? == program.identity {
                return Ok(copy);
            }
            self.copy(&program.bytes, &copy)?;
            if identify(&copy, "")? == program.identity {
                return Ok(copy);
            }
        }
        if parts(&installed).0 == version {
            return Ok("quorate".to_string());
        }
        let found = self.ask(":", "$(quorate --version </dev/null 2>/dev/null || echo none)")?;
        let why = match system == program.system {
            true => "a copy of this program does not run there".to_string(),
            false => format!("it runs {system}, and this program is built for {}", program.system),
        };
        Err(self
            .link
            .error(&format!("{why}; install quorate {version} on its PATH (found {found})")))
    }

    fn copy(&self, bytes: &[u8], to: &str) -> Result<(), Error> {
        let prune = r#"find "$d" -maxdepth 1 -name 'program-*' -mtime +7 -exec rm -f {} +"#;
        let begin = r#"t=$d/program-$(uname -n)-$$; : >"$t" || exit; trap 'rm -f "$t"' EXIT"#;
        self.ask(&format!("{prune}; {begin}"), "")?;
        for piece in bytes.chunks(PIECE) {
            // After a failure the shell must exit, or it would read the rest as commands.
            self.ask(&format!(r#"echo "{MARK}"; head -c {} >>"$t" || exit"#, piece.len()), "")?;
            self.link.send(piece.to_vec());
            self.answer()?;
        }
        self.ask(&format!(r#"chmod 700 "$t" && mv -f "$t" {to}"#), "").map(drop)
    }
}
