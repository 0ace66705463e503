//! The `quorate` binary: the library's entry point with the built-in strategies.

use quorate_allocator as _;

fn main() -> std::process::ExitCode {
    quorate::main(quorate::Registry::new())
}
