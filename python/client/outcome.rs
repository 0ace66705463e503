//! How a request has ended, and the Python result or exception for that.

use crate::arguments::Any;
use bytes::Bytes;
use futures_util::FutureExt;
use pyo3::IntoPyObjectExt;
use pyo3::exceptions::PyException;
use pyo3::prelude::*;
use pyo3::sync::PyOnceLock;
use pyo3::types::{PyBytes, PyFrozenSet, PyTuple, PyType};
use quorate_api::Failure;
use quorate_api::keyspace::Keyspace;
use quorate_api::scan::Page;
use quorate_client::ClientError;
use quorate_strategies::conflict::{Answer, Shown};
use quorate_strategies::guard::Breach;
use quorate_strategies::{Family, Partitioning};
use std::panic::AssertUnwindSafe;

const ERRORS: &str = "quorate.errors";
const RESULTS: &str = "quorate.client.results";

pub type Outcome = Result<Done, Failed>;

pub enum Done {
    Nothing,
    /// The only value of this key.
    Value(Answer, Bytes),
    Record(Answer, Bytes),
    Context(Bytes),
    Number(Option<i128>),
    Flag(bool),
    Set(Vec<String>, Bytes),
    Page(Page),
    Keyspaces(Vec<Keyspace>),
    Batch(Vec<Outcome>),
}

pub struct Failed {
    pub class: Class,
    pub message: String,
}

/// The classes of `quorate.errors`. All but the first mean "not done".
pub enum Class {
    OutcomeUnknown,
    Unavailable,
    Refused,
    RateLimited,
    /// With the key's present context.
    Conflict(Bytes),
    Closed,
}

impl From<Failure> for Failed {
    fn from(failure: Failure) -> Failed {
        let message = failure.to_string();
        let class = match failure {
            _ if failure.outcome() == quorate_api::Outcome::Unknown => Class::OutcomeUnknown,
            _ if failure.may_be_retried() => Class::Unavailable,
            Failure::OtherVersion { context } => Class::Conflict(context),
            Failure::RateLimited { .. } => Class::RateLimited,
            _ => Class::Refused,
        };
        Failed { class, message }
    }
}

impl From<ClientError> for Failed {
    fn from(error: ClientError) -> Failed {
        let class = match error {
            ClientError::Undecided { .. } => Class::OutcomeUnknown,
            ClientError::NoSeed { .. }
            | ClientError::NoMember { .. }
            | ClientError::Unreachable { .. } => Class::Unavailable,
            ClientError::TwoClusters { .. }
            | ClientError::Replaced { .. }
            | ClientError::BadStatus { .. }
            | ClientError::NotAMember { .. }
            | ClientError::Refused { .. } => Class::Refused,
        };
        Failed { class, message: error.to_string() }
    }
}

/// Turns a panic of `work`, or an exception in a Python strategy, into its failure.
pub fn contained<T>(
    work: impl Future<Output = Result<T, Failed>>,
    writes: bool,
) -> impl Future<Output = Result<T, Failed>> {
    let failed = move |panic: Box<dyn std::any::Any + Send>| {
        let breach = panic.downcast_ref::<Breach>();
        // A partitioner is asked before each attempt, and only what was not done gets another.
        let is_unsent = breach.is_some_and(|it| it.family == Partitioning::NAME);
        let class = if writes && !is_unsent { Class::OutcomeUnknown } else { Class::Refused };
        let other = || "the client has panicked; see standard error".to_string();
        Err(Failed { class, message: breach.map_or_else(other, Breach::to_string) })
    };
    AssertUnwindSafe(work).catch_unwind().map(move |it| it.unwrap_or_else(failed))
}

impl Failed {
    pub fn into_error(self, py: Python<'_>) -> PyErr {
        let Failed { class, message } = self;
        let create = || {
            let errors = py.import(ERRORS)?;
            match class {
                Class::OutcomeUnknown => errors.call_method1("OutcomeUnknown", (message,)),
                Class::Unavailable => errors.call_method1("Unavailable", (message,)),
                Class::Refused => errors.call_method1("Refused", (message,)),
                Class::RateLimited => errors.call_method1("RateLimited", (message,)),
                Class::Conflict(now) => errors.call_method1("Conflict", (message, &now[..])),
                Class::Closed => errors.call_method1("Closed", (message,)),
            }
        };
        create().map_or_else(|error| error, PyErr::from_value)
    }
}

/// The result, or the exception to raise.
pub fn raised(py: Python<'_>, outcome: Outcome) -> PyResult<Any<'_>> {
    outcome.map_err(|it| it.into_error(py))?.into_python(py)
}

/// The result, or the exception as an object.
pub fn returned(py: Python<'_>, outcome: Outcome) -> Any<'_> {
    raised(py, outcome).unwrap_or_else(|error| as_object(py, error))
}

fn as_object(py: Python<'_>, error: PyErr) -> Any<'_> {
    error.into_value(py).into_bound(py).into_any()
}

impl Done {
    fn into_python(self, py: Python<'_>) -> PyResult<Any<'_>> {
        let results = || py.import(RESULTS);
        match self {
            Done::Nothing => Ok(py.None().into_bound(py)),
            Done::Value(answer, key) => match answer.values.as_slice() {
                [] => Ok(py.None().into_bound(py)),
                [only] => Ok(PyBytes::new(py, &only.payload.value).into_any()),
                // It raises `Siblings`.
                _ => record(py, &key, &answer)?.getattr("value"),
            },
            Done::Record(answer, key) => record(py, &key, &answer),
            Done::Context(context) => Ok(PyBytes::new(py, &context).into_any()),
            Done::Number(number) => number.into_bound_py_any(py),
            Done::Flag(flag) => flag.into_bound_py_any(py),
            Done::Set(elements, context) => {
                results()?.call_method1("SetValue", (PyFrozenSet::new(py, elements)?, &context[..]))
            }
            Done::Page(page) => {
                let records = page.entries.iter().map(|it| record(py, &it.key, &it.answer));
                let records = PyTuple::new(py, records.collect::<PyResult<Vec<_>>>()?)?;
                results()?.call_method1("Page", (records, page.cursor.as_deref()))
            }
            Done::Keyspaces(all) => serde_json::json!(all).to_string().into_bound_py_any(py),
            Done::Batch(all) => {
                // An interrupt during a conversion is no outcome of that request.
                let result = |outcome| match raised(py, outcome) {
                    Err(it) if it.is_instance_of::<PyException>(py) => Ok(as_object(py, it)),
                    other => other,
                };
                all.into_iter().map(result).collect::<PyResult<Vec<_>>>()?.into_bound_py_any(py)
            }
        }
    }
}

fn record<'py>(py: Python<'py>, key: &[u8], answer: &Answer) -> PyResult<Any<'py>> {
    static RECORD: PyOnceLock<Py<PyType>> = PyOnceLock::new();
    static SIBLING: PyOnceLock<Py<PyType>> = PyOnceLock::new();
    let sibling = |Shown { payload, .. }: &Shown| {
        let content_type = String::from_utf8_lossy(&payload.content_type);
        let expires_at = payload.expires_at_ms.map(|ms| ms as f64 / 1_000.0);
        let fields = (&payload.value[..], content_type, payload.flags, expires_at);
        SIBLING.import(py, RESULTS, "Sibling")?.call1(fields)
    };
    let siblings = answer.values.iter().map(sibling).collect::<PyResult<Vec<_>>>()?;
    let fields = (key, PyTuple::new(py, siblings)?, &answer.context[..]);
    RECORD.import(py, RESULTS, "Record")?.call1(fields)
}
