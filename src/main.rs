//! The `quorate` binary: the library's entry point with the built-in strategies.

#[global_allocator]
static ALLOCATOR: quorate::Allocator = quorate::Allocator;

fn main() -> std::process::ExitCode {
    quorate::main(quorate::Registry::new())
}
