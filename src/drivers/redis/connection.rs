//! Requests as Redis commands, and connections for administration.

use crate::tasks::{failed, found, written};
use bytes::Bytes;
use quorate_api::{Operation, Reply, Request};
use redis::aio::{ConnectionManager, ConnectionManagerConfig};
use redis::io::tcp::TcpSettings;
use redis::{Client, Cmd, InfoDict, IntoConnectionInfo, RedisResult, Value};
use std::net::SocketAddr;
use std::time::Duration;

const VERSION_LIMIT: Duration = Duration::from_secs(2);

/// Disables Nagle's algorithm, as hiredis and the clients of the other targets do.
fn client(address: SocketAddr) -> RedisResult<Client> {
    let info = (address.ip().to_string(), address.port()).into_connection_info()?;
    Client::open(info.set_tcp_settings(TcpSettings::default().set_nodelay(true)))
}

/// Opens a connection that pipelines requests and reconnects when it breaks.
pub async fn open(address: SocketAddr) -> RedisResult<ConnectionManager> {
    let config = ConnectionManagerConfig::new().set_response_timeout(None).set_number_of_retries(0);
    ConnectionManager::new_with_config(client(address)?, config).await
}

/// The version of a running server. Valkey also reports a `redis_version`, for old clients.
pub fn version(address: SocketAddr) -> Option<String> {
    let mut connection = client(address).ok()?.get_connection_with_timeout(VERSION_LIMIT).ok()?;
    connection.set_read_timeout(Some(VERSION_LIMIT)).ok()?;
    let info: InfoDict = redis::cmd("INFO").arg("server").query(&mut connection).ok()?;
    let valkey = info.get::<String>("valkey_version").map(|it| format!("Valkey {it}"));
    valkey.or_else(|| info.get("redis_version"))
}

/// None if the operation is not supported.
pub fn command(request: &Request) -> Option<Cmd> {
    let (mut command, key) = (Cmd::new(), &*request.key);
    match &request.operation {
        Operation::Get => command.arg("GET").arg(key),
        Operation::Put { value, ttl_ms, .. } => {
            command.arg("SET").arg(key).arg(&**value).arg(ttl_ms.map(|ms| ("PX", ms)))
        }
        Operation::Delete => command.arg("DEL").arg(key),
        _ => return None,
    };
    Some(command)
}

/// Converts the response to a [`command`]. An error means that it was not executed, unless it has
/// the code by which quorate reports an unknown outcome.
pub fn reply(response: Value) -> Reply {
    match response.extract_error() {
        Ok(Value::Nil) => found(None),
        Ok(Value::BulkString(value)) => found(Some(Bytes::from(value))),
        Ok(Value::Okay | Value::Int(_)) => written(),
        Ok(other) => failed(format!("unexpected response {other:?}"), true),
        // Errors are counted by their text, so leave out the slot.
        Err(error) if error.redirect_node().is_some() => failed("the slot has moved", false),
        Err(error) => failed(&error, error.code() == Some("UNCERTAIN")),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn nagles_algorithm_is_off() {
        let client = super::client(([127, 0, 0, 1], 1).into()).expect("the address is valid");
        assert!(client.get_connection_info().tcp_settings().nodelay());
    }
}
