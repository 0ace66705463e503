//! When a fault is there, within a measured phase.

use super::{Fault, Kill, Pause, Span};

/// The times at which a fault may be there, whatever is drawn.
pub fn widest(fault: &Fault, measure_s: f64) -> Vec<Span> {
    let mut fault = fault.clone();
    if let Fault::Kill(Kill { jitter_s, restart_after_s, .. })
    | Fault::Stop(Kill { jitter_s, restart_after_s, .. }) = &mut fault
    {
        *restart_after_s = restart_after_s.map(|after_s| after_s + *jitter_s);
        *jitter_s = 0.0;
    }
    if let Fault::Pause(Pause { jitter_s, for_s, .. }) = &mut fault {
        *for_s += std::mem::take(jitter_s);
    }
    fault.trouble().spans(measure_s, 0)
}

/// When two faults may first be there at once.
pub fn overlap(a: &Fault, b: &Fault, measure_s: f64) -> Option<f64> {
    let (a, b) = (widest(a, measure_s), widest(b, measure_s));
    let meet = |a: &Span, b: &Span| {
        let at_s = a.0.max(b.0);
        let ends = |span: &Span| span.1.is_none_or(|end_s| end_s > at_s);
        (ends(a) && ends(b)).then_some(at_s)
    };
    a.iter().find_map(|a| b.iter().find_map(|b| meet(a, b)))
}
