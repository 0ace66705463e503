//! Makes jemalloc the allocator of the program that links this crate.
//!
//! Every allocation passes through functions that are compiled where the allocator is declared.
//! This crate is optimised, and that of the binary is not.

#[global_allocator]
static ALLOCATOR: tikv_jemallocator::Jemalloc = tikv_jemallocator::Jemalloc;
