//! The command line: one file for each subcommand, with its `Args` and its `run`. A command reads
//! its arguments, calls one of the other crates, and prints the result.
//!
//! The modules are layers, and each uses only those above it in this table.
//!
//! | Module | Contents |
//! |---|---|
//! | `output` | Results, messages, progress, files and exit codes |
//! | `arguments` | What several commands take, such as the connection to a cluster |
//! | `program` | This build, and the strategies that another crate or Python adds to it |
//! | `keys` | `get`, `put`, `delete`, `increment`, `set` |
//! | `store` | `serve`, `dev`, `keyspace`, `redis`, `certs`, `users` |
//! | `transfer` | `scan`, `export`, `import`, `backup`, `restore` |
//! | `cluster` | `cluster` and its subcommands, `status`, `slow`, `hints` |
//! | `engine` | `engine`, for the folder of a stopped node |
//! | `strategies` | `list`, `new`, `laws` |
//! | `simulation` | `sim`, `compaction` |
//! | `results` | `results`, `report`, `plot`, `compare`, `check` |
//! | `experiments` | `experiment`, `ycsb`, `replay`, `init`, `agent`, `tied` |
//! | `help` | The groups and examples of `--help`; `man`, `completions` |
//! | `commands` | The enum of all commands, and `main` |
//!
//! # Invariants
//!
//! * Exit codes: 0 success; 1 it ran and failed, or the key was not found; 2 it could not run, or
//!   the arguments are invalid; 3 an experiment brought no verdict; 4 a partial backup or export
//!   has gaps; 130 it was interrupted.
//! * Standard output has only the result. With `--json` that is one JSON document. Everything else
//!   goes to standard error.
//! * An error of a request tells whether a write may have been done.
//! * A closed pipe is not an error. Output goes through `output`, because `println!` panics.

mod arguments;
mod cluster;
mod commands;
mod engine;
mod experiments;
mod help;
mod keys;
mod output;
mod program;
mod results;
mod simulation;
mod store;
mod strategies;
mod transfer;

pub use commands::main;

// For the generator of `docs/reference/commands.md`.
pub use arguments::CONNECTION;
pub use commands::definition;
pub use help::{GROUPS, examples, ycsb_arguments};
