//! Tests of whole runs, through all layers.

mod added;
mod answers;
mod hidden_losses;
mod measures;
mod rates_of_error;
mod runs;
mod values;
