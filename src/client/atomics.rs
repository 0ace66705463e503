//! Atomic read-modify-write of linearizable keys.

use super::calls::{request, unexpected_reply};
use super::{CallOptions, Client};
use bytes::Bytes;
use quorate_api::atomic::{ATOMICS, Atomic, Report};
use quorate_api::{Failure, Reply};

impl Client {
    /// Applies an update at most once, if its condition holds.
    ///
    /// # Errors
    /// As with [`Client::put`], or if the key is not linearizable.
    pub async fn atomic(
        &self,
        key: Bytes,
        atomic: Atomic,
        options: &CallOptions,
    ) -> Result<Report, Failure> {
        self.shared.has_atomics.get_or_try_init(|| self.require_support(ATOMICS)).await?;
        let report = match self.call(request(key, atomic.into(), options), options.route).await? {
            Reply::Read(answer) => Report::unpack(&answer),
            _ => None,
        };
        report.ok_or_else(|| unexpected_reply("an atomic operation", true))
    }
}
