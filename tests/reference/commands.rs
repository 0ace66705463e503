//! The page of the commands, from the definition that parses them.

use super::{publish, table};
use clap::{Arg, Command};
use quorate::cli::{CONNECTION, GROUPS, definition, examples, ycsb_arguments};

/// Help as Markdown: outside of backticks, `<`, `*` and `[` stand for themselves.
fn escaped(help: impl ToString) -> String {
    let help = help.to_string();
    let parts = help.split('`').enumerate().map(|(index, part)| match index % 2 {
        0 => part.replace('<', "\\<").replace('*', "\\*").replace('[', "\\["),
        _ => part.to_string(),
    });
    Vec::from_iter(parts).join("`")
}

fn spelling(argument: &Arg) -> String {
    let id = argument.get_id().as_str().to_uppercase();
    let values = argument.get_value_names().map_or(id, |names| names.join(" "));
    let short = argument.get_short().map(|it| format!("-{it}"));
    let flags = short.into_iter().chain(argument.get_long().map(|it| format!("--{it}")));
    let value = match argument.get_action().takes_values() {
        false => String::new(),
        true if argument.is_require_equals_set() => format!("[={values}]"),
        true => format!(" {values}"),
    };
    format!("`{}`", (Vec::from_iter(flags).join(", ") + &value).trim())
}

fn meaning(argument: &Arg) -> String {
    let mut parts = Vec::from_iter(argument.get_long_help().or(argument.get_help()).map(escaped));
    if argument.get_action().takes_values() {
        let values = argument.get_possible_values();
        let values = Vec::from_iter(values.iter().map(|it| format!("`{}`", it.get_name())));
        parts.extend((!values.is_empty()).then(|| format!("Values: {}", values.join(", "))));
        let default = argument.get_default_values().first();
        let default = default.filter(|_| !argument.is_hide_default_value_set());
        parts.extend(default.map(|it| format!("Default: `{}`", it.display())));
    }
    parts.extend(argument.get_env().map(|it| format!("Variable: `{}`", it.display())));
    Vec::from_iter(parts.iter().map(|it| it.trim_end_matches('.').replace('\n', " "))).join(". ")
}

fn is_of_connection(argument: &Arg) -> bool {
    argument.get_help_heading() == Some(CONNECTION)
}

fn arguments(command: &Command, wanted: fn(&Arg) -> bool) -> String {
    let mut shown = Vec::from_iter(command.get_arguments().filter(|it| wanted(it)));
    shown.retain(|it| !it.is_hide_set() && it.get_id() != "help" && it.get_id() != "version");
    shown.sort_by_key(|it| !it.is_positional());
    table(["Argument", "Meaning"], shown.into_iter().map(|it| [spelling(it), meaning(it)]))
}

fn link(path: &str) -> String {
    format!("[`{path}`](#quorate-{})", path.replace(' ', "-"))
}

/// A command and its subcommands.
fn section(path: &str, command: &Command) -> String {
    let about = escaped(command.get_long_about().or(command.get_about()).unwrap());
    let about = about.split("\n\n").map(|it| format!("{}.\n\n", it.trim_end_matches('.')));
    let level = "#".repeat(2 + path.split(' ').count());
    let mut text = format!("{level} quorate {path}\n\n{}", String::from_iter(about));
    let below = || command.get_subcommands().filter(|it| it.get_name() != "help");
    let path_of = |it: &Command| format!("{path} {}", it.get_name());
    if command.has_subcommands() {
        let names = Vec::from_iter(below().map(|it| link(&path_of(it))));
        text += &format!("Subcommands: {}.\n\n", names.join(", "));
    } else {
        let usage = command.clone().render_usage().to_string();
        let all = examples(path).into_iter();
        let all = all.map(|it| format!("# {}\nquorate {}\n", it.purpose, it.arguments));
        let usage = usage.trim_start_matches("Usage: ");
        text += &format!("Usage: `{usage}`\n\n```sh\n{}```\n\n", String::from_iter(all));
    }
    // The notes of `ycsb` are the help of its arguments.
    let mut second = (path == "ycsb").then(ycsb_arguments);
    second.iter_mut().for_each(Command::build);
    let own = second.as_ref().unwrap_or(command);
    // It connects to other stores too, with options of its own.
    text += &arguments(own, if second.is_some() { |_| true } else { |it| !is_of_connection(it) });
    if command.get_arguments().any(is_of_connection) {
        text += "It also takes the [connection options](#connection-options).\n\n";
    }
    text.extend(own.get_after_help().map(|it| format!("{}\n\n", escaped(it))));
    text.extend(below().map(|it| section(&path_of(it), it)));
    text
}

#[test]
fn commands() {
    let mut all = definition();
    all.build();
    let names = |group: usize| GROUPS[group].commands.iter().filter(|it| it.0 != "help");
    let mut text = "`quorate help COMMAND` prints the same in a terminal.\n\n".to_string();
    let rows = GROUPS.iter().enumerate().map(|(index, group)| {
        [group.title.to_string(), Vec::from_iter(names(index).map(|it| link(it.0))).join(", ")]
    });
    text += &table(["To", "Use"], rows);
    text += &format!("{}\n\n", escaped(all.get_after_help().unwrap()));
    text += &format!("Every command takes this option:\n\n{}", arguments(&all, |_| true));
    text += &format!("## {CONNECTION}\n\nThe commands that talk to a running cluster take these.");
    text += &format!("\n\n{}", arguments(all.find_subcommand("get").unwrap(), is_of_connection));
    for (index, group) in GROUPS.iter().enumerate() {
        text += &format!("## {}\n\n", group.title);
        text.extend(names(index).map(|it| section(it.0, all.find_subcommand(it.0).unwrap())));
    }
    publish("commands", "Commands", &text);
}
