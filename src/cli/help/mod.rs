//! What the help has besides the options: the groups of commands, the examples, and tips after a
//! slip. Also the commands that print it in other forms. All get the definition of the commands as
//! an argument.
//!
//! `docs/reference/commands.md` is generated from the same tables.

pub mod completions;
mod examples;
mod groups;
pub mod man;
pub mod slips;
#[cfg(test)]
mod tests;

pub use examples::examples;
pub use groups::GROUPS;

use crate::cli::experiments::ycsb;
use clap::builder::StyledStr;
use clap::{Command, CommandFactory};

/// The arguments of `quorate ycsb`, which it parses in a second step.
pub fn ycsb_arguments() -> Command {
    ycsb::Options::command()
}

/// Gives the definition of all commands the whole help.
pub fn complete(all: Command) -> Command {
    let heading = *all.get_styles().get_header();
    let template = format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{}{heading}Options:{heading:#}\n\
         {{options}}{{after-help}}",
        groups::listing(all.get_styles())
    );
    all.help_template(template).mut_subcommands(|it| with_examples("", it))
}

/// Puts the examples before the notes that end the help. `above` names the command's parents.
fn with_examples(above: &str, command: Command) -> Command {
    let path = format!("{above}{}", command.get_name());
    let (heading, all) = (*command.get_styles().get_header(), examples(&path));
    if all.is_empty() {
        return command;
    }
    let plural = if all.len() > 1 { "s" } else { "" };
    let mut text = format!("{heading}Example{plural}:{heading:#}");
    text.extend(all.iter().map(|it| format!("\n  # {}\n  quorate {}", it.purpose, it.arguments)));
    text.extend(command.get_after_help().map(|notes| format!("\n\n{}", notes.ansi())));
    let above = format!("{path} ");
    command.after_help(StyledStr::from(text)).mut_subcommands(|it| with_examples(&above, it))
}
