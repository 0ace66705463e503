//! A slow processor: a process is stopped for a part of each short period.
//!
//! If this program is killed, the process dies with it, stopped or not.

use quorate_measurement::injection::schedule::PERIOD;
use rustix::process::{Pid, Signal, WaitId, WaitIdOptions, kill_process, waitid};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;

#[derive(Debug)]
pub struct Throttle {
    ended: Arc<AtomicBool>,
    thread: Option<JoinHandle<()>>,
}

impl Throttle {
    /// Lets a process run for this share of the time.
    pub fn start(process: Pid, share: f64) -> Throttle {
        let ended = Arc::new(AtomicBool::new(false));
        let is_over = Arc::clone(&ended);
        let thread = std::thread::spawn(move || {
            while !is_over.load(Ordering::Relaxed) {
                signal_child(process, Signal::STOP);
                std::thread::sleep(PERIOD.mul_f64(1.0 - share));
                signal_child(process, Signal::CONT);
                std::thread::sleep(PERIOD.mul_f64(share));
            }
        });
        Throttle { ended, thread: Some(thread) }
    }
}

/// Signals only a child of this process: the id of a reaped one may have been reused.
fn signal_child(child: Pid, signal: Signal) {
    let peek = WaitIdOptions::EXITED | WaitIdOptions::NOHANG | WaitIdOptions::NOWAIT;
    if waitid(WaitId::Pid(child), peek).is_ok() {
        let _ = kill_process(child, signal);
    }
}

/// The process goes on at full speed.
impl Drop for Throttle {
    fn drop(&mut self) {
        self.ended.store(true, Ordering::Relaxed);
        // A thread that panicked has said so.
        self.thread.take().map(JoinHandle::join);
    }
}

#[cfg(all(test, target_os = "linux"))]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use std::process::Command;
    use std::time::Duration;

    #[test]
    fn a_process_stands_still_now_and_then_until_the_throttle_ends() {
        let mut sleeper = Command::new("sleep").arg("600").spawn().unwrap();
        let state = || {
            let stat = std::fs::read_to_string(format!("/proc/{}/stat", sleeper.id())).unwrap();
            stat.rsplit(") ").next().unwrap().chars().next().unwrap()
        };
        let throttle = Throttle::start(Pid::from_child(&sleeper), 0.5);
        for wanted in ['T', 'S', 'T'] {
            while state() != wanted {
                std::thread::sleep(Duration::from_millis(1));
            }
        }
        drop(throttle);
        assert_ne!(state(), 'T');
        sleeper.kill().unwrap();
        sleeper.wait().unwrap();
    }
}
