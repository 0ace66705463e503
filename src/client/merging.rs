//! Calls for keys that several clients write at once: siblings and sets.

use super::{CallOptions, Client};
use bytes::Bytes;
use quorate_api::{Failure, Operation};
use quorate_strategies::conflict::{Answer, SetChange, Shown};

impl Client {
    /// Reads only the sibling with the latest timestamp. The context covers all siblings.
    ///
    /// # Errors
    /// As with [`Client::get`].
    pub async fn get_newest(&self, key: Bytes, options: &CallOptions) -> Result<Answer, Failure> {
        self.read(key, Operation::GetNewest, options).await
    }

    /// Reads a key, and returns what `merge` makes of its siblings, with the context that covers
    /// them. `merge` gets no values if the key was not found.
    ///
    /// # Errors
    /// As with [`Client::get`].
    pub async fn get_merged<T>(
        &self,
        key: Bytes,
        merge: impl FnOnce(&[Shown]) -> T,
        options: &CallOptions,
    ) -> Result<(T, Bytes), Failure> {
        let Answer { values, context } = self.get(key, options).await?;
        Ok((merge(&values), context))
    }

    /// The sorted elements of a set, and the context for a later remove.
    ///
    /// # Errors
    /// As with [`Client::get`], or if the key holds another kind of value.
    pub async fn get_set(
        &self,
        key: Bytes,
        options: &CallOptions,
    ) -> Result<(Vec<String>, Bytes), Failure> {
        let answer = self.get(key, options).await?;
        let no_set = || Failure::Invalid("the key holds a value that is not a set".into());
        Ok((answer.elements().ok_or_else(no_set)?, answer.context))
    }

    /// Adds and removes elements of a set. A remove affects the adds that the context covers, or
    /// without one those that a read finds.
    ///
    /// # Errors
    /// As with [`Client::put`].
    pub async fn change_set(
        &self,
        key: Bytes,
        change: SetChange,
        options: &CallOptions,
    ) -> Result<Bytes, Failure> {
        self.write(key, Operation::Set(change), options).await
    }
}
