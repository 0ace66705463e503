//! The tables of the help agree with the parser.
#![allow(clippy::unwrap_used)]

use super::slips::{ANY, SLIPS, advise, resolve};
use super::*;
use crate::cli::arguments::CONNECTION;
use crate::cli::commands::{Cli, Command as Subcommand, definition, has_python_option};
use crate::cli::experiments::ycsb;
use crate::cli::program::python;
use clap::Parser;
use clap::error::ErrorKind;
use std::ffi::OsString;

/// The words that a shell passes to the program.
fn line(arguments: &str) -> Vec<OsString> {
    let words = shlex::split(&format!("quorate {arguments}")).unwrap().into_iter();
    words.take_while(|it| it != ">" && it != "|").map(OsString::from).collect()
}

/// The exit code and the text with which the parser ends.
fn said(arguments: &str) -> (i32, String) {
    let line = line(arguments);
    let error = advise(Cli::try_parse_from(&line).unwrap_err(), &line, &definition());
    (error.exit_code(), error.to_string())
}

/// Each command below this one that is not hidden, with its path.
fn below(above: &str, command: &Command) -> Vec<(String, Command)> {
    let shown = command.get_subcommands().filter(|it| !it.is_hide_set());
    let each = shown.map(|it| {
        let path = format!("{above}{}", it.get_name());
        [vec![(path.clone(), it.clone())], below(&format!("{path} "), it)].concat()
    });
    each.flatten().collect()
}

#[test]
fn every_command_is_in_exactly_one_group() {
    let mut all = Cli::command();
    all.build();
    let shown = all.get_subcommands().filter(|it| !it.is_hide_set());
    let mut defined = Vec::from_iter(shown.map(Command::get_name));
    let mut grouped = Vec::from_iter(GROUPS.iter().flat_map(|it| it.commands).map(|it| it.0));
    defined.sort_unstable();
    grouped.sort_unstable();
    assert_eq!(grouped, defined);
}

#[test]
fn the_help_lists_each_group_within_80_columns() {
    let ((code, help), listing) =
        (said("--help"), groups::listing(&clap::builder::Styles::plain()));
    assert!(code == 0 && help.contains(&listing) && help.contains("--python"), "{help}");
    assert!(listing.lines().all(|it| it.len() <= 80), "{listing}");
    assert_eq!(said("").0, 2);
}

#[test]
fn the_help_of_every_command_has_an_example_and_keeps_its_notes() {
    for (path, _) in below("", &definition()) {
        let help = said(&format!("help {path}")).1;
        assert!(help.contains(&format!("\n  quorate {path}")), "{help}");
    }
    assert!(said("check -h").1.contains("Exit codes: 0 no violation"));
}

#[test]
fn every_example_parses_and_is_shown() {
    let all = definition();
    for (_, arguments) in examples::ALL {
        let (_, line) = python::split(line(arguments), has_python_option);
        let parsed = Cli::try_parse_from(line).unwrap_or_else(|it| panic!("{arguments}: {it}"));
        if let Subcommand::Ycsb(ycsb) = parsed.command {
            ycsb::Options::try_parse_from(ycsb.spelled_for_clap()).unwrap();
        }
        let path = resolve(&all, arguments.split(' ')).0;
        assert!(examples(&path).iter().any(|it| it.arguments == *arguments), "{arguments}");
    }
}

#[test]
fn the_options_of_a_connection_have_one_heading() {
    let mut found = 0;
    for (path, command) in
        [below("", &definition()), vec![("ycsb".into(), ycsb_arguments())]].concat()
    {
        let names = ["cluster", "single-address", "local-dc", "timeout-ms", "tls-ca", "token-file"];
        let has_name = |it: &&clap::Arg| it.get_long().is_some_and(|it| names.contains(&it));
        for option in command.get_arguments().filter(has_name) {
            assert_eq!(option.get_help_heading(), Some(CONNECTION), "{path} {option:?}");
            found += 1;
        }
    }
    assert!(found > 100, "{found}");
}

#[test]
fn a_slip_is_refused_with_the_command_that_was_meant() {
    for (arguments, tip) in [
        ("set k v", "to write a value: quorate put KEY VALUE"),
        ("set k v --ttl 5", "quorate put KEY VALUE"),
        ("set ad k v", "a similar subcommand exists: 'add'"),
        ("del k", "quorate delete KEY"),
        ("DEL k", "quorate delete KEY"),
        ("help rm", "quorate delete KEY"),
        ("ls", "quorate scan"),
        ("run quorum.yaml", "quorate experiment FILE"),
        ("server", "quorate serve"),
        ("repair", "quorate cluster repair"),
        ("cluster add n4", "quorate cluster join"),
        ("experimnt", "'experiment'"),
        ("resume", "quorate experiment --resume DIR"),
        ("resume", "quorate hints resume"),
        ("stop", "Ctrl-C"),
        ("serve n1.yaml", "quorate serve --config n1.yaml"),
        ("quorum.yaml", "quorate experiment quorum.yaml"),
        ("smoke", "quorate experiment smoke"),
        ("'my story.qs'", "quorate sim --script 'my story.qs'"),
        ("get k -r 1", "--level LEVEL"),
        ("put k v -w 3", "--level LEVEL"),
        ("set add k e --consistency=all", "--level LEVEL"),
        ("get k --host db1", "--cluster HOST:PORT"),
        ("get k --levl all", "'--level'"),
    ] {
        let (code, text) = said(arguments);
        assert!(code == 2 && text.contains(tip), "{arguments}: {text}");
    }
    assert!(!said("ls").1.contains("similar") && !said("stop").1.contains("similar"));
    assert!(!said("get k -r 1").1.contains("-- -r"));
    assert!(!said("list --host db1").1.contains("--cluster"), "it has no such option");
    assert!(!said("set add k").1.contains("tip"), "it is a command, which lacks its elements");
}

#[test]
fn no_slip_is_a_command_and_each_tip_is_one() {
    for (path, words, _, meant) in SLIPS {
        for word in words.iter().map(|it| if *it == ANY { "key" } else { *it }) {
            assert!(said(&format!("{path} {word}")).1.contains(meant), "{path} {word}");
        }
        let names = meant.split(' ').take_while(|it| !it.contains(char::is_uppercase));
        let names =
            Vec::from_iter(names.filter(|it| !["--script", "--resume"].contains(it))).join(" ");
        let kind = Cli::try_parse_from(line(&format!("{names} --help"))).unwrap_err().kind();
        assert!(matches!(kind, ErrorKind::DisplayHelp | ErrorKind::DisplayVersion), "{meant}");
    }
}
