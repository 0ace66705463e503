//! What trials and their stores are called.

use super::Planned;
use quorate_report::record::{Cell, Mode, TARGET_LABEL};

/// `ycsb_a R=1 W=3 strategies.conflict=lww, open loop at 3000/s`.
pub fn title(planned: &Planned) -> String {
    let Cell { workload, r, w, mode, repeat, labels, .. } = &planned.cell;
    let mode = match mode {
        Mode::Closed { outstanding } => format!("closed loop of {outstanding}"),
        Mode::Open { rate } => format!("open loop at {rate}/s"),
        Mode::Idle => "without load".to_string(),
    };
    let labels: String = labels.iter().map(|(name, value)| format!(" {name}={value}")).collect();
    let repeat = if *repeat > 1 { format!(", repeat {repeat}") } else { String::new() };
    match planned.cell.mode {
        Mode::Idle => format!("{mode}{labels}{repeat}"),
        _ if planned.target.build().level().is_some() => {
            format!("{workload}{labels}, {mode}{repeat}")
        }
        _ => format!("{workload} R={r} W={w}{labels}, {mode}{repeat}"),
    }
}

/// What tables call the store of a trial.
pub fn store_name(planned: &Planned) -> String {
    let label = planned.cell.labels.get(TARGET_LABEL).cloned();
    label.unwrap_or_else(|| planned.target.name().to_string())
}

/// Names the folder of a trial by its place in the plan.
pub fn id(index: usize) -> String {
    format!("{:03}", index + 1)
}

/// `trial 3/30 ycsb_a R=1 W=3, open loop at 3000/s`.
pub fn numbered_title(number: usize, of: usize, planned: &Planned) -> String {
    format!("trial {number}/{of} {}", title(planned))
}
