//! Writes that depend on what a key holds. The node refuses them where they could lose an update.

use super::{CallOptions, Client, NewValue};
use bytes::Bytes;
use quorate_api::guard::{GUARDS, Guarded, Writes};
use quorate_api::{Failure, Operation};
use quorate_strategies::conflict::{Answer, Shown};

impl Client {
    /// Stores a value if a linearizable key has this version, or no value if `version` is empty.
    ///
    /// # Errors
    /// As with [`Client::put`]. [`Failure::OtherVersion`] if the condition does not hold, and
    /// [`Failure::Invalid`] if the key is not linearizable.
    pub async fn put_if(
        &self,
        key: Bytes,
        version: Bytes,
        new: NewValue,
        options: &CallOptions,
    ) -> Result<Bytes, Failure> {
        let put = Operation::from(new).needing(Writes::Conditional);
        self.write_guarded(key, put, version, options).await
    }

    /// Deletes a linearizable key if it has this version.
    ///
    /// # Errors
    /// As with [`Client::put_if`].
    pub async fn delete_if(
        &self,
        key: Bytes,
        version: Bytes,
        options: &CallOptions,
    ) -> Result<Bytes, Failure> {
        let delete = Operation::Delete.needing(Writes::Conditional);
        self.write_guarded(key, delete, version, options).await
    }

    /// Reads a key, and replaces its siblings with what `merge` makes of them. No concurrent write
    /// is lost: it stays as a sibling, or on a linearizable key it makes the update fail. The read
    /// and the write each get the whole timeout. Returns the version token of the write.
    ///
    /// A new value without a TTL expires when the old one would have, or the last of the siblings.
    ///
    /// # Errors
    /// As with [`Client::put`]. [`Failure::OtherVersion`] if another client wrote a linearizable
    /// key in between. [`Failure::Invalid`] if the key keeps only one of two concurrent writes, as
    /// under `lww`.
    pub async fn update(
        &self,
        key: Bytes,
        merge: impl FnOnce(&[Shown]) -> NewValue,
        options: &CallOptions,
    ) -> Result<Bytes, Failure> {
        let read = self.begin_update(key.clone(), options).await?;
        let new = merge(&read.values);
        self.finish_update(key, &read, new, options).await
    }

    /// The read of [`Client::update`], for a caller that cannot merge within a closure.
    ///
    /// # Errors
    /// As with [`Client::update`].
    pub async fn begin_update(&self, key: Bytes, options: &CallOptions) -> Result<Answer, Failure> {
        self.require_guards().await?;
        self.read(key, Operation::Get.needing(Writes::Lossless), options).await
    }

    /// The write of [`Client::update`]. `read` is the answer of [`Client::begin_update`].
    ///
    /// # Errors
    /// As with [`Client::update`].
    pub async fn finish_update(
        &self,
        key: Bytes,
        read: &Answer,
        new: NewValue,
        options: &CallOptions,
    ) -> Result<Bytes, Failure> {
        let expiries = read.values.iter().map(|it| it.payload.expires_at_ms);
        let latest = expiries.max_by_key(|ms| ms.unwrap_or(u64::MAX));
        let kept_expiry = latest.filter(|_| new.ttl_ms.is_none());
        let put = Guarded { needs: Writes::Lossless, kept_expiry, operation: new.into() };
        self.write_guarded(key, put.into(), read.context.clone(), options).await
    }

    async fn write_guarded(
        &self,
        key: Bytes,
        operation: Operation,
        context: Bytes,
        options: &CallOptions,
    ) -> Result<Bytes, Failure> {
        self.require_guards().await?;
        self.write(key, operation, &CallOptions { context: Some(context), ..options.clone() }).await
    }

    async fn require_guards(&self) -> Result<(), Failure> {
        self.shared.has_guards.get_or_try_init(|| self.require_support(GUARDS)).await.copied()
    }
}
