//! `quorate cluster` with one file for each subcommand, and `status`, `slow` and `hints`: the
//! commands that operate a cluster. `quorate_admin` makes their decisions.

mod can_stop;
mod cancel;
mod compact;
pub mod hints;
mod init;
mod join;
mod leave;
mod plan;
mod rebalance;
mod recover;
mod relocate;
mod repair;
mod set;
mod settings;
pub mod slow;
mod splits;
pub mod status;
mod wait;

use crate::cli::arguments::node_id;
use quorate_strategies::NodeId;
use std::process::ExitCode;

/// Add, remove and replace nodes, and repair their data
#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, clap::Subcommand)]
enum Command {
    Init(init::Args),
    Plan(plan::Args),
    Splits(splits::Args),
    /// Add a node: write its configuration file and run it in the foreground
    Join(join::Args),
    /// Replace a lost node: write the new node's configuration file and run it in the foreground
    Replace {
        /// The lost node, e.g. n3
        #[arg(value_parser = node_id)]
        lost: NodeId,
        #[command(flatten)]
        new: join::Args,
    },
    #[command(visible_alias = "remove")]
    Leave(leave::Args),
    Cancel(cancel::Args),
    Rebalance(rebalance::Args),
    Recover(recover::Args),
    Repair(repair::Args),
    Compact(compact::Args),
    Set(set::Args),
    Settings(settings::Args),
    Status(status::Args),
    Wait(wait::Args),
    CanStop(can_stop::Args),
}

pub fn run(args: Args) -> anyhow::Result<ExitCode> {
    match args.command {
        Command::Init(args) => init::run(args),
        Command::Plan(args) => plan::run(args),
        Command::Splits(args) => splits::run(args),
        Command::Join(new) => join::run(new, None),
        Command::Replace { lost, new } => join::run(new, Some(lost)),
        Command::Rebalance(args) => rebalance::run(args),
        Command::Recover(args) => recover::run(args),
        Command::Set(args) => set::run(args),
        Command::Settings(args) => settings::run(args),
        Command::Compact(args) => compact::run(args),
        Command::Status(args) => status::run(args),
        Command::Wait(args) => wait::run(args),
        Command::CanStop(args) => can_stop::run(args),
        Command::Leave(args) => leave::run(args),
        Command::Cancel(args) => cancel::run(args),
        Command::Repair(args) => repair::run(args),
    }
}
