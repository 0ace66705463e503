//! The list of backends.

use super::other_build::OtherBuilds;
use super::processes::Processes;
use super::simulated::Simulated;
use super::{Backend, Context};

pub fn backends(context: Context<'_>) -> Vec<Box<dyn Backend + '_>> {
    vec![
        Box::new(Processes::new(context)),
        Box::new(Simulated::new(context)),
        Box::new(OtherBuilds(context)),
    ]
}
