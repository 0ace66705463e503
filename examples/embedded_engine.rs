//! Uses the LSM engine as an ordered key-value store inside a program, without a cluster.
//!
//! `cargo run --example embedded_engine -- DIR`

use quorate::engine::{self, EngineConfig, LsmConfig, SyncPolicy, Write};
use quorate::strategies::{Choice, Compaction};
use std::error::Error;
use std::io;
use std::ops::Bound::{Excluded, Included};
use std::path::Path;

fn main() -> Result<(), Box<dyn Error>> {
    let dir = std::env::args_os().nth(1).ok_or("usage: embedded_engine DIR")?;
    run(Path::new(&dir), &mut io::stdout())
}

pub fn run(dir: &Path, out: &mut impl io::Write) -> Result<(), Box<dyn Error>> {
    let config = EngineConfig::Lsm(LsmConfig { sync: SyncPolicy::Always, ..LsmConfig::default() });
    let compaction = Choice::<Compaction>::named("leveled")?;

    let store = engine::open(&config, dir, compaction.build())?;
    // A batch is atomic. With `SyncPolicy::Always` it is durable when `commit` returns.
    store.commit(vec![
        Write::Put { key: "stock:tea".into(), value: "12".into() },
        Write::Put { key: "stock:milk".into(), value: "3".into() },
        Write::Put { key: "price:tea".into(), value: "450".into() },
    ])?;

    // All keys with the prefix `stock:`, in order. `;` is the byte after `:`.
    for (key, value) in store.scan(Included(b"stock:"), Excluded(b"stock;"), 100)? {
        writeln!(out, "{} = {}", key.escape_ascii(), value.escape_ascii())?;
    }
    Ok(store.close()?)
}
