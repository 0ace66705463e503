//! The credentials of a target. Settings only say where they are, so no result file has them.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Credentials that the runner has read, on their way to the load generators.
#[derive(Clone, Default, Serialize, Deserialize)]
pub struct Secrets {
    credentials: Value,
    /// They must not be used to create a table.
    pub needs_table: bool,
}

pub fn pack(credentials: &impl Serialize) -> Secrets {
    Secrets { credentials: serde_json::json!(credentials), needs_table: false }
}

pub fn unpack<T: DeserializeOwned>(secrets: &Secrets) -> Result<T, String> {
    quorate_schema::json::from_value::<T>(&secrets.credentials)
        .map_err(|_| "the credentials are of another target".to_string())
}

/// None if it is unset or empty.
pub fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|it| !it.is_empty())
}

/// An argument for the record of a run. A property that no workload uses is for one of YCSB's
/// bindings, which take credentials in that way. Each of `ignored` begins with such a name.
pub fn redacted(argument: String, ignored: &[&String]) -> String {
    let Some((before, _)) = argument.split_once('=') else { return argument };
    let name = before.strip_prefix("-p").unwrap_or(before).trim().to_lowercase();
    match ignored.iter().any(|it| it.split(' ').next() == Some(&name)) {
        true => format!("{before}=REDACTED"),
        false => argument,
    }
}
