//! Names the command or option that a user has probably meant, where its spelling is no clue.

use crate::cli::experiments::shipped::EXPERIMENTS;
use clap::Command;
use clap::error::{ContextKind, ContextValue, Error, ErrorKind};
use std::borrow::Cow;
use std::ffi::OsString;

/// Stands for every word.
pub(super) const ANY: &str = "*";

/// The command so far, the words that it does not know, their purpose, and the command for that.
pub(super) const SLIPS: &[(&str, &[&str], &str, &str)] = &[
    ("", &["del", "rm", "remove", "unset"], "delete a key", "delete KEY"),
    ("", &["write", "insert", "update", "add"], "write a value", "put KEY VALUE"),
    ("", &["read", "cat", "show"], "read a key", "get KEY"),
    ("", &["incr", "incrby", "decr", "decrement"], "change a counter", "increment KEY [BY]"),
    ("", &["ls", "keys"], "list keys", "scan"),
    ("", &["ls", "runs"], "list the runs of experiments", "results"),
    ("", &["ls", "strategies"], "list strategies", "list"),
    ("", &["run", "bench", "benchmark"], "run an experiment", "experiment FILE"),
    ("", &["run", "server", "start", "node", "daemon"], "run a node", "serve"),
    ("", &["run", "server", "start", "up", "demo"], "run a local cluster", "dev"),
    ("", &["resume", "continue"], "continue an experiment", "experiment --resume DIR"),
    (
        "",
        &["stop", "shutdown", "down"],
        "stop a node, press Ctrl-C or send it SIGTERM. To check first that this is safe",
        "cluster can-stop ID",
    ),
    ("", &["info", "health", "ping", "nodes", "members"], "see the nodes", "status"),
    ("", &["simulate", "simulator"], "run a scenario", "sim --script FILE"),
    ("", &["dump"], "save all keys", "export"),
    ("", &["load"], "load keys", "import FILE"),
    ("", &["version"], "see the version", "--version"),
    ("set", &[ANY], "write a value", "put KEY VALUE"),
    ("cluster", &["add"], "add a node", "cluster join ID"),
    ("cluster", &["rm", "delete", "decommission"], "remove a node", "cluster leave ID"),
    ("cluster", &["ls", "list", "info", "nodes"], "see the nodes", "cluster status"),
    ("cluster", &["start", "up"], "run a local cluster", "dev"),
    ("keyspace", &["add", "new"], "add a keyspace", "keyspace create NAME"),
    ("keyspace", &["rm", "del", "delete", "remove"], "remove a keyspace", "keyspace drop NAME"),
    ("keyspace", &["ls", "show"], "see the keyspaces", "keyspace list"),
    ("users", &["create", "new"], "add a user", "users add FILE NAME"),
    ("users", &["rm", "del", "delete"], "remove a user", "users remove FILE NAME"),
    ("users", &["ls", "show"], "see the users", "users list FILE"),
];

/// What other programs call an option, its purpose, and its name and value here.
const OPTIONS: [(&[&str], &str, &str, &str); 2] = [
    (
        &["-r", "-w", "--r", "--w", "--consistency", "--consistency-level", "--cl", "--quorum"],
        "choose how many replicas must answer",
        "level",
        "LEVEL",
    ),
    (
        &["-H", "--host", "--port", "--server", "--address", "--addr", "--url", "--endpoint"],
        "name the cluster",
        "cluster",
        "HOST:PORT",
    ),
];

/// The endings of a file that stands in the place of a command, a purpose, and the command for it.
const FILES: [(&[&str], &str, &str); 3] = [
    (&[".yaml", ".yml"], "run an experiment", "experiment"),
    (&[".yaml", ".yml"], "run a node", "serve --config"),
    (&[".qs"], "run a scenario", "sim --script"),
];

/// Adds tips to the refusal of an unknown command or argument. `line` begins with the program.
pub fn advise(mut error: Error, line: &[OsString], all: &Command) -> Error {
    let refused = match error.kind() {
        ErrorKind::InvalidSubcommand => ContextKind::InvalidSubcommand,
        ErrorKind::UnknownArgument => ContextKind::InvalidArg,
        _ => return error,
    };
    let Some(ContextValue::String(word)) = error.get(refused).cloned() else { return error };

    let (path, command) = resolve(all, line.iter().skip(1).map_while(|it| it.to_str()));
    let (tips, is_sure) = match refused {
        ContextKind::InvalidSubcommand => for_command(&path, command, &word),
        _ => (Vec::from_iter(for_argument(&path, command, &word)), true),
    };
    if tips.is_empty() {
        return error;
    }
    // A name that only looks alike would distract from these.
    if is_sure {
        error.remove(ContextKind::SuggestedSubcommand);
        error.remove(ContextKind::SuggestedArg);
    }
    let tips = tips.into_iter().map(Into::into).collect();
    error.insert(ContextKind::Suggested, ContextValue::StyledStrs(tips));
    error
}

/// The tips for an unknown word after `path`, and whether they are about this very word.
fn for_command(path: &str, command: &Command, word: &str) -> (Vec<String>, bool) {
    let is_listed = |words: &[&str]| words.iter().any(|it| it.eq_ignore_ascii_case(word));
    let slips = SLIPS.iter().filter(|it| it.0 == path && (is_listed(it.1) || it.1 == [ANY]));
    let mut tips = Vec::from_iter(slips.clone().map(|it| format!("to {}: quorate {}", it.2, it.3)));
    let guesses = slips.filter(|it| it.1 == [ANY]).count();
    let parents = command.get_subcommands().filter(|it| it.find_subcommand(word).is_some());
    let parents = parents.map(Command::get_name);
    tips.extend(parents.map(|it| format!("'{word}' is a subcommand: quorate {it} {word}")));
    if path.is_empty() {
        let files = FILES.iter().filter(|it| it.0.iter().any(|end| word.ends_with(end)));
        tips.extend(files.map(|it| format!("to {}: quorate {} {}", it.1, it.2, quoted(word))));
        let built_in = EXPERIMENTS.iter().find(|it| it.0 == word);
        tips.extend(built_in.map(|_| format!("to run that experiment: quorate experiment {word}")));
    }
    let is_sure = tips.len() > guesses;
    (tips, is_sure)
}

/// The tip for an argument that the command at `path` does not take.
fn for_argument(path: &str, command: &Command, word: &str) -> Option<String> {
    if path == "serve" && !word.starts_with('-') {
        return Some(format!("to run a node from a file: quorate serve --config {}", quoted(word)));
    }
    let (_, purpose, name, value) = OPTIONS.iter().find(|it| it.0.contains(&word))?;
    let has_it = command.get_arguments().any(|it| it.get_long() == Some(name));
    has_it.then(|| format!("to {purpose}: --{name} {value}"))
}

fn quoted(word: &str) -> Cow<'_, str> {
    shlex::try_quote(word).unwrap_or_default()
}

/// The command that the first words name, with its path. `help` names none.
pub(super) fn resolve<'a, 'b>(
    all: &'a Command,
    words: impl Iterator<Item = &'b str>,
) -> (String, &'a Command) {
    let (mut path, mut command) = (Vec::new(), all);
    for word in words.filter(|it| *it != "help") {
        let Some(below) = command.find_subcommand(word) else { break };
        path.push(below.get_name());
        command = below;
    }
    (path.join(" "), command)
}
