//! Scans, and the restoring of records.

use super::calls::request;
use super::{CallOptions, Client};
use bytes::Bytes;
use quorate_api::cluster::{BOUNDED_SCANS, InactiveFeature, PARTIAL_SCANS, SCANS};
use quorate_api::scan::{Page, Scan};
use quorate_api::{Failure, Operation};
use quorate_strategies::conflict::Record;

impl Client {
    /// Reads one page of keys in token order, which under `partitioning: ranges` is key order.
    /// Continue with [`Scan::at`] until a page has no cursor.
    ///
    /// ```no_run
    /// # use quorate_client::{CallOptions, Client, Detail, Scan};
    /// # async fn count(client: &Client) -> Result<usize, quorate_api::Failure> {
    /// let (mut next, mut users) = (Some(Scan::new("user:", 1_000, Detail::Keys)), 0);
    /// while let Some(scan) = next {
    ///     let page = client.scan(&scan, &CallOptions::default()).await?;
    ///     users += page.entries.len();
    ///     next = page.cursor.map(|cursor| scan.at(cursor));
    /// }
    /// # Ok(users)
    /// # }
    /// ```
    ///
    /// # Errors
    /// If the last attempt failed, or a member's release has no scans. The cursor stays valid.
    pub async fn scan(&self, scan: &Scan, options: &CallOptions) -> Result<Page, Failure> {
        self.scan_from(Bytes::new(), scan, options).await
    }

    /// Like [`Client::scan`], but without a cursor the page begins at the token of `start`.
    ///
    /// # Errors
    /// As with [`Client::scan`].
    pub async fn scan_from(
        &self,
        start: Bytes,
        scan: &Scan,
        options: &CallOptions,
    ) -> Result<Page, Failure> {
        self.require_scans().await?;
        for (is_used, feature, known) in [
            (scan.partial, PARTIAL_SCANS, &self.shared.has_partial_scans),
            (scan.is_bounded(), BOUNDED_SCANS, &self.shared.has_bounded_scans),
        ] {
            if is_used {
                known.get_or_try_init(|| self.require_of_coordinators(feature)).await?;
            }
        }
        let request = request(start, Operation::Scan(Box::new(scan.clone())), options);
        Page::of_reply(self.call(request, options.route).await?)
    }

    /// Merges a record from a scan into a key that has the same conflict strategy. A linearizable
    /// key takes it only if it was never written.
    ///
    /// # Errors
    /// As with [`Client::put`]. It is safe to repeat this call after any failure.
    pub async fn restore(
        &self,
        key: Bytes,
        record: Record,
        options: &CallOptions,
    ) -> Result<(), Failure> {
        self.require_scans().await?;
        self.call(request(key, Operation::Restore(record), options), options.route).await.map(drop)
    }

    /// Asks the members until it has once found that all of them understand these requests.
    async fn require_scans(&self) -> Result<(), Failure> {
        self.shared.has_scans.get_or_try_init(|| self.require_support(SCANS)).await.copied()
    }

    /// Only the coordinator must understand this, so members that are down do not matter.
    async fn require_of_coordinators(&self, feature: &str) -> Result<(), Failure> {
        let members = self.describe_all().await.nodes;
        let support = members.iter().filter_map(|(id, answer)| {
            Some((*id, Some(answer.as_ref().ok()?.hello.features.contains(feature))))
        });
        let inactive = InactiveFeature::new(feature, support);
        if inactive.old.is_empty() {
            return Ok(());
        }
        Err(Failure::Refused {
            acks: 0,
            needed: 0,
            reason: inactive.to_string(),
            maybe_done: false,
        })
    }
}
