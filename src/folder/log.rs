//! Logs as a part of the server, so that a filter for `quorate_server` covers all that a node says.

macro_rules! info {
    ($($line:tt)+) => { tracing::info!(target: "quorate_server::folder", $($line)+) };
}

macro_rules! warning {
    ($($line:tt)+) => { tracing::warn!(target: "quorate_server::folder", $($line)+) };
}

pub(crate) use {info, warning as warn};
