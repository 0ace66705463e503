//! Faults that an experiment orders over HTTP. Only a node started with `--allow-faults` takes
//! them.
//!
//! ```text
//!   PUT /v1/faults ─► Faults ─┬─► peers::FaultyLink  between each outbox and its socket
//!    lease ends ──────┘       ├─► disk::Faulty       below the engine
//!                             └─► Clocks
//! ```
//!
//! What the faults mean is in `quorate-faults`, which the simulator uses, too. Here they meet real
//! sockets, files and timers.

use super::clocks::Clocks;
use parking_lot::Mutex;
use quorate_engine::disk::{Disk, Faulty, Real};
use quorate_faults::{Conditions, Order};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;
use tokio::sync::Notify;

/// What only experiments and tests ask of a node.
#[derive(Clone, Copy, Debug, Default)]
pub struct UnderTest {
    /// Whoever reaches it over HTTP may spoil its links, its disk and its clocks.
    pub allow_faults: bool,
    /// The same, and a kill loses all that the engine has not synchronised.
    pub power_cuts: bool,
    /// It has never run, so it need not wait for writes that counted on a lost disk.
    pub first_start: bool,
}

/// What is wrong with this node at the moment.
pub struct Faults {
    pub conditions: Mutex<Conditions>,
    /// Grows with each change of the conditions.
    pub version: AtomicU64,
    disk: Arc<Faulty>,
    pub clocks: Clocks,
    /// No two nodes have the same, so that their links are not slow in step.
    pub seed: u64,
    /// When the conditions end, in true time. None: all is well.
    until_us: Mutex<Option<u64>>,
    renewed: Notify,
}

/// The clocks and the disk of a node, and who can spoil them if that is allowed.
pub fn start(test: UnderTest, seed: u64) -> (Clocks, Arc<dyn Disk>, Option<Arc<Faults>>) {
    if !test.allow_faults && !test.power_cuts {
        return (Clocks::start(), Arc::new(Real), None);
    }
    let clocks = Clocks::with_faults();
    let disk = Arc::new(Faulty::new(Arc::new(Real), seed, test.power_cuts));
    let faults = Arc::new(Faults {
        conditions: Mutex::default(),
        version: AtomicU64::new(0),
        disk: Arc::clone(&disk),
        clocks,
        seed,
        until_us: Mutex::new(None),
        renewed: Notify::new(),
    });
    tokio::spawn(Arc::clone(&faults).heal_in_time());
    (clocks, disk, Some(faults))
}

impl Faults {
    /// Ends the conditions when nobody renews them.
    async fn heal_in_time(self: Arc<Self>) {
        loop {
            let until_us = *self.until_us.lock();
            let Some(until_us) = until_us else {
                self.renewed.notified().await;
                continue;
            };
            tokio::select! {
                () = self.renewed.notified() => {}
                () = tokio::time::sleep(self.clocks.until(until_us)) => {
                    *self.until_us.lock() = None;
                    if let Err(error) = self.set(Conditions::default()).await {
                        tracing::error!("cannot end the faults of the disk: {error}");
                    }
                    tracing::info!("injected faults ended: their lease expired");
                }
            }
        }
    }

    pub async fn follow(&self, order: Order) -> Result<(), String> {
        let lease_us = Duration::from_millis(order.lease_ms.into()).as_micros() as u64;
        let healthy = order.conditions.are_healthy();
        *self.until_us.lock() = (!healthy).then(|| self.clocks.true_us() + lease_us);
        self.renewed.notify_one();
        self.set(order.conditions).await
    }

    async fn set(&self, conditions: Conditions) -> Result<(), String> {
        let before = std::mem::replace(&mut *self.conditions.lock(), conditions.clone());
        if before == conditions {
            return Ok(());
        }
        tracing::warn!("faults: {}", serde_json::to_string(&conditions).unwrap_or_default());
        self.version.fetch_add(1, Relaxed);
        if before.clock != conditions.clock {
            self.clocks.set_fault(conditions.clock);
        }
        if before.disk == conditions.disk {
            return Ok(());
        }
        // It may have to write what it had kept back.
        let disk = Arc::clone(&self.disk);
        let set = tokio::task::spawn_blocking(move || disk.set(conditions.disk));
        match set.await {
            Ok(set) => set.map_err(|error| error.to_string()),
            Err(error) => Err(error.to_string()),
        }
    }
}
