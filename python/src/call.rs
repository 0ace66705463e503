//! Calls the methods of a Python strategy. An exception, or a result of the wrong type, unwinds to
//! the strategy's guard.

use crate::threads;
use pyo3::prelude::*;
use pyo3::types::{PyDict, PyTuple};
use quorate_strategies::Metric;
use quorate_strategies::guard::{Raised, Scope};
use quorate_strategies::metric::PYTHON_TIME;
use std::time::Instant;

pub const LOADER: &str = "quorate.strategies._loader";

/// An object of a strategy's class, from which its adapter is built.
pub struct Instance<'py> {
    pub object: Bound<'py, PyAny>,
    /// The methods that its class defines. For all others, Python is not entered.
    pub methods: Bound<'py, PyDict>,
    pub name: &'static str,
    pub metrics: &'static [Metric],
}

impl Instance<'_> {
    pub fn optional(&self, name: &str) -> PyResult<Option<Method>> {
        Ok(self.methods.get_item(name)?.map(|it| Method(it.unbind())))
    }

    pub fn required(&self, name: &str) -> PyResult<Method> {
        Ok(Method(self.object.getattr(name)?.unbind()))
    }

    pub fn flag(&self, name: &str) -> PyResult<bool> {
        self.object.getattr(name)?.extract()
    }
}

/// A method with its object.
pub struct Method(Py<PyAny>);

/// `call!(method, |py| (arguments,), "what it may return", read)`, where `read` converts the
/// result. Without the last two, the result is ignored.
macro_rules! call {
    ($method:expr, |$py:ident| (), $allowed:expr, $read:expr) => {
        $method.call(|$py| Ok(pyo3::types::PyTuple::empty($py)), $allowed, $read)
    };
    ($method:expr, |$py:ident| $arguments:expr) => {
        call!($method, |$py| $arguments, "anything", |_| Ok(()))
    };
    ($method:expr, |$py:ident| $arguments:expr, $allowed:expr, $read:expr) => {
        $method.call(|$py| pyo3::IntoPyObject::into_pyobject($arguments, $py), $allowed, $read)
    };
}
pub(crate) use call;

impl Method {
    pub fn call<T>(
        &self,
        arguments: impl FnOnce(Python<'_>) -> PyResult<Bound<'_, PyTuple>>,
        allowed: &str,
        read: impl FnOnce(&Bound<'_, PyAny>) -> PyResult<T>,
    ) -> T {
        // Simulations and laws have scopes of their own, and their results must repeat.
        let began = (!Scope::is_entered()).then(Instant::now);
        let outcome = threads::enter(|py| {
            let method = self.0.bind(py);
            let result = arguments(py).and_then(|it| method.call1(it));
            let result = result.map_err(|error| raised(py, error))?;
            read(&result).map_err(|error| wrong_result(method, &result, allowed, error))
        });
        began.inspect(|it| PYTHON_TIME.record(it.elapsed().as_secs_f64() * 1e3));
        outcome.unwrap_or_else(|raised| raised.unwind())
    }
}

#[cold]
pub fn raised(py: Python<'_>, error: PyErr) -> Raised {
    explained(py.import(LOADER).and_then(|it| it.call_method1("explain", (error.into_value(py),))))
}

#[cold]
fn wrong_result(
    method: &Bound<'_, PyAny>,
    result: &Bound<'_, PyAny>,
    allowed: &str,
    error: PyErr,
) -> Raised {
    let arguments = (method, result, allowed, error.into_value(method.py()));
    explained(
        method.py().import(LOADER).and_then(|it| it.call_method1("explain_result", arguments)),
    )
}

fn explained(texts: PyResult<Bound<'_, PyAny>>) -> Raised {
    let texts = texts.and_then(|it| it.extract());
    let (what, traceback) = texts.unwrap_or_else(|error| (error.to_string(), error.to_string()));
    Raised { what, traceback }
}
