//! The credentials of a target. Settings only say where they are, so no result file has them.

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Credentials that the runner has read, on their way to the load generators.
#[derive(Clone, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Secrets(Value);

pub fn pack(credentials: &impl Serialize) -> Secrets {
    Secrets(serde_json::json!(credentials))
}

pub fn unpack<T: DeserializeOwned>(secrets: &Secrets) -> Result<T, String> {
    T::deserialize(&secrets.0).map_err(|_| "the credentials are of another target".to_string())
}

/// None if it is unset or empty.
pub fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|it| !it.is_empty())
}

/// An argument for the record of a run. YCSB's bindings take credentials as `-p NAME=VALUE`.
pub fn redacted(argument: String) -> String {
    let words = ["password", "passwd", "secret", "secretkey", "accesskey", "token"];
    match argument.split_once('=') {
        Some((name, _)) if words.iter().any(|it| name.to_lowercase().ends_with(it)) => {
            format!("{name}=REDACTED")
        }
        _ => argument,
    }
}
