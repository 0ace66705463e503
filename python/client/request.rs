//! The class `Request`: an operation with checked arguments, which a client can run many times.

use crate::arguments::{self, Any, data, elements, invalid, optional_data, ttl_ms};
use crate::operation::{Admin, Operation, Work};
use bytes::Bytes;
use pyo3::prelude::*;
use pyo3::types::PyDict;
use quorate_api::atomic::{Atomic, Condition, Expiry, Update};
use quorate_api::order::Order;
use quorate_api::scan::{Detail, Scan};
use quorate_client::NewValue;
use quorate_strategies::conflict::{Answer, Payload, SetChange, Shown, Version};
use std::sync::Arc;

type Options<'py> = Bound<'py, PyDict>;

/// A request for `batch`. Each static method takes the arguments of the client's method of the
/// same name, and sends nothing.
#[pyclass(frozen, generic, module = "quorate.client")]
pub struct Request(pub Arc<Work>);

fn on_key(
    key: &Any<'_>,
    operation: Operation,
    context: Option<&[u8]>,
    options: Option<&Options<'_>>,
) -> PyResult<Request> {
    let (key, options) = (data("key", key)?, arguments::options(options, context)?);
    if key.is_empty() {
        return Err(invalid("`key` is empty; allowed: at least one byte"));
    }
    Ok(Request(Arc::new(Work::Data { key, operation, options })))
}

fn admin(admin: Admin) -> Request {
    Request(Arc::new(Work::Admin(admin)))
}

#[pymethods]
#[allow(clippy::too_many_arguments, reason = "they are Python's keyword arguments")]
impl Request {
    /// Reads the value of a key.
    #[staticmethod]
    #[pyo3(signature = (key, *, newest = false, **options))]
    fn get(key: &Any<'_>, newest: bool, options: Option<&Options<'_>>) -> PyResult<Request> {
        on_key(key, Operation::Get { newest }, None, options)
    }

    /// Reads a key with its siblings and its context.
    #[staticmethod]
    #[pyo3(signature = (key, *, newest = false, **options))]
    fn read(key: &Any<'_>, newest: bool, options: Option<&Options<'_>>) -> PyResult<Request> {
        on_key(key, Operation::Read { newest }, None, options)
    }

    /// Stores a value.
    #[staticmethod]
    #[pyo3(signature = (
        key, value, *, ttl = None, context = None, content_type = "", flags = 0, **options
    ))]
    fn put(
        key: &Any<'_>,
        value: &Any<'_>,
        ttl: Option<f64>,
        context: Option<&[u8]>,
        content_type: &str,
        #[pyo3(from_py_with = arguments::flags)] flags: u32,
        options: Option<&Options<'_>>,
    ) -> PyResult<Request> {
        let content_type = Bytes::copy_from_slice(content_type.as_bytes());
        let (value, ttl_ms) = (data("value", value)?, ttl_ms(ttl)?);
        let new = NewValue { value, content_type, flags, ttl_ms };
        on_key(key, Operation::Put(new), context, options)
    }

    /// Deletes a key.
    #[staticmethod]
    #[pyo3(signature = (key, *, context = None, **options))]
    fn delete(
        key: &Any<'_>,
        context: Option<&[u8]>,
        options: Option<&Options<'_>>,
    ) -> PyResult<Request> {
        on_key(key, Operation::Delete, context, options)
    }

    /// Adds to a counter or to a linearizable number.
    #[staticmethod]
    #[pyo3(signature = (key, by = 1, **options))]
    fn increment(
        key: &Any<'_>,
        #[pyo3(from_py_with = arguments::by)] by: i64,
        options: Option<&Options<'_>>,
    ) -> PyResult<Request> {
        on_key(key, Operation::Increment(by), None, options)
    }

    /// Reads a counter or a linearizable number.
    #[staticmethod]
    #[pyo3(signature = (key, **options))]
    fn get_counter(key: &Any<'_>, options: Option<&Options<'_>>) -> PyResult<Request> {
        on_key(key, Operation::GetCounter, None, options)
    }

    /// Reads a set.
    #[staticmethod]
    #[pyo3(signature = (key, **options))]
    fn get_set(key: &Any<'_>, options: Option<&Options<'_>>) -> PyResult<Request> {
        on_key(key, Operation::GetSet, None, options)
    }

    /// Adds and removes elements of a set.
    #[staticmethod]
    #[pyo3(signature = (key, *, add = None, remove = None, context = None, **options))]
    fn change_set(
        key: &Any<'_>,
        add: Option<&Any<'_>>,
        remove: Option<&Any<'_>>,
        context: Option<&[u8]>,
        options: Option<&Options<'_>>,
    ) -> PyResult<Request> {
        let change = SetChange { add: elements("add", add)?, remove: elements("remove", remove)? };
        on_key(key, Operation::ChangeSet(change), context, options)
    }

    /// Replaces the value of a linearizable key if it is the expected one.
    #[staticmethod]
    #[pyo3(signature = (key, expected, value, *, ttl = None, **options))]
    fn compare_and_set(
        key: &Any<'_>,
        expected: Option<&Any<'_>>,
        value: Option<&Any<'_>>,
        ttl: Option<f64>,
        options: Option<&Options<'_>>,
    ) -> PyResult<Request> {
        let expiry = ttl_ms(ttl)?.map_or(Expiry::Default, Expiry::AfterMs);
        let expected = optional_data("expected", expected)?;
        let update = match optional_data("value", value)? {
            Some(value) => Update::Put { value, expiry },
            None if expected.is_some() => Update::Delete,
            None => return Err(invalid("`expected` and `value` are None; allowed: one of them")),
        };
        let condition = expected.map_or(Condition::Absent, Condition::Equals);
        on_key(key, Operation::Swap(Atomic::new(update).only_if(condition)), None, options)
    }

    /// Reads one page of a scan.
    #[staticmethod]
    #[pyo3(signature = (
        prefix = None, *, start = None, end = None, values = true, page_size = 1000, cursor = None,
        **options
    ))]
    fn scan_page(
        prefix: Option<&Any<'_>>,
        start: Option<&Any<'_>>,
        end: Option<&Any<'_>>,
        values: bool,
        #[pyo3(from_py_with = arguments::page_size)] page_size: u32,
        cursor: Option<&[u8]>,
        options: Option<&Options<'_>>,
    ) -> PyResult<Request> {
        let bytes = |name, given| optional_data(name, given).map(Option::unwrap_or_default);
        let detail = if values { Detail::Values } else { Detail::Keys };
        let scan = Scan::new(bytes("prefix", prefix)?, page_size, detail)
            .between(bytes("start", start)?, bytes("end", end)?)
            .at(Bytes::copy_from_slice(cursor.unwrap_or_default()));
        let (operation, options) = (Operation::Scan(scan), arguments::options(options, None)?);
        Ok(Request(Arc::new(Work::Data { key: Bytes::new(), operation, options })))
    }

    #[staticmethod]
    #[pyo3(signature = (key, **options))]
    fn _begin_update(key: &Any<'_>, options: Option<&Options<'_>>) -> PyResult<Request> {
        on_key(key, Operation::BeginUpdate, None, options)
    }

    /// `siblings` has the content type, the flags and the expiry of each value that was read.
    #[staticmethod]
    #[pyo3(signature = (key, value, ttl, context, siblings, **options))]
    fn _finish_update(
        key: &Any<'_>,
        value: &Any<'_>,
        ttl: Option<f64>,
        context: &[u8],
        siblings: Vec<(String, u32, Option<f64>)>,
        options: Option<&Options<'_>>,
    ) -> PyResult<Request> {
        let shown = |(content_type, flags, expires_at): (String, u32, Option<f64>)| {
            let expires_at_ms = expires_at.map(|seconds| (seconds * 1_000.0).round() as u64);
            let (value, content_type) = (Bytes::new(), content_type.into());
            let payload = Payload { value, content_type, flags, expires_at_ms };
            Shown { payload, version: Version::default() }
        };
        let values = Vec::from_iter(siblings.into_iter().map(shown));
        let Payload { content_type, flags, .. } =
            values.first().map(|it| it.payload.clone()).unwrap_or_default();
        let (value, ttl_ms) = (data("value", value)?, ttl_ms(ttl)?);
        let read = Answer { values, context: Bytes::copy_from_slice(context) };
        let new = NewValue { value, content_type, flags, ttl_ms };
        on_key(key, Operation::FinishUpdate(read, new), None, options)
    }

    #[staticmethod]
    fn _batch(requests: Vec<PyRef<'_, Request>>) -> Request {
        Request(Arc::new(Work::Batch(requests.iter().map(|it| it.0.clone()).collect())))
    }

    #[staticmethod]
    fn _connect() -> Request {
        admin(Admin::Connect)
    }

    #[staticmethod]
    fn _keyspaces() -> Request {
        admin(Admin::Keyspaces)
    }

    /// `definition` is JSON, with the fields of a node file.
    #[staticmethod]
    fn _create_keyspace(definition: &str) -> PyResult<Request> {
        // By way of a value, so that an error names no position in text that the user never saw.
        let value = serde_json::from_str(definition).map_err(invalid)?;
        Ok(admin(Admin::CreateKeyspace(serde_json::from_value(value).map_err(invalid)?)))
    }

    #[staticmethod]
    fn _drop_keyspace(name: String, delete_data: bool) -> Request {
        admin(Admin::Order(Order::DropKeyspace { name, deletes_data: delete_data }))
    }
}
