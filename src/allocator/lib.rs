//! Makes jemalloc the allocator of the program that links this crate.
//!
//! ```text
//!   Box, Vec, String ─► __rust_alloc, compiled here ─► jemalloc
//! ```
//!
//! Every allocation passes through functions that are compiled where the allocator is declared.
//! This crate is optimised, and that of the binary is not.
//!
//! # Caveats
//!
//! * A program has only one allocator. So no library may name this crate, or its users could not
//!   choose their own. Only `src/main.rs` does.
//! * Other programs declare `quorate::Allocator` themselves, and should be optimised.
//! * Without the feature `jemalloc`, the binary uses the system's allocator.

#[cfg(feature = "jemalloc")]
#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;
