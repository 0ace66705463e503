//! Where a node is reached: a DNS name or an IP address, and a port.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::net::SocketAddr;

const ALLOWED: &str =
    "a name or an IP address with a port, such as node1.example:7101, 10.0.0.1:7101 or [::1]:7101";

/// `node1.example:7101`, `10.0.0.1:7101` or `[::1]:7101`. A name is resolved at each connection, so
/// the machine behind it may change.
#[derive(
    Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
#[serde(try_from = "String", into = "String")]
pub struct Address {
    /// In lower case; an IPv6 address in brackets.
    host: String,
    port: u16,
}

impl Address {
    pub fn port(&self) -> u16 {
        self.port
    }

    /// The name or the IP address, in lower case.
    pub fn host(&self) -> &str {
        &self.host
    }

    /// Whether only its own machine reaches it. Other names than `localhost` may resolve to
    /// anything.
    pub fn is_loopback(&self) -> bool {
        let is_loopback = |it: SocketAddr| it.ip().to_canonical().is_loopback();
        self.host == "localhost" || self.to_string().parse().is_ok_and(is_loopback)
    }

    /// `0.0.0.0` or `[::]`: all interfaces of a machine. One can listen there, but not connect.
    pub fn is_unspecified(&self) -> bool {
        self.host == "0.0.0.0" || self.host == "[::]"
    }

    /// Whether two listeners of one machine would want the same port.
    pub fn meets(&self, other: &Address) -> bool {
        let overlap = self.host == other.host || self.is_unspecified() || other.is_unspecified();
        self.port == other.port && overlap
    }
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.host, self.port)
    }
}

impl From<SocketAddr> for Address {
    fn from(address: SocketAddr) -> Self {
        let host = match address {
            SocketAddr::V4(v4) => v4.ip().to_string(),
            SocketAddr::V6(v6) => format!("[{}]", v6.ip()),
        };
        Address { host, port: address.port() }
    }
}

impl From<Address> for String {
    fn from(address: Address) -> Self {
        address.to_string()
    }
}

impl TryFrom<String> for Address {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        if let Ok(address) = text.parse::<SocketAddr>() {
            return Ok(address.into());
        }
        let parts = text.rsplit_once(':').filter(|(host, _)| is_name(host));
        let port = parts.and_then(|(_, port)| port.parse().ok());
        match (parts, port) {
            (Some((host, _)), Some(port)) => Ok(Address { host: host.to_ascii_lowercase(), port }),
            _ => Err(format!("found `{text}`; allowed: {ALLOWED}")),
        }
    }
}

/// Whether this can be the name of a machine (RFC 1123, section 2.1, and `_`, which container
/// platforms use). The last part of a name is no number: `10.0.0.300` is a mistake.
pub(crate) fn is_name(host: &str) -> bool {
    // An absolute name ends with a dot, which makes the resolver skip its search domains.
    let host = host.strip_suffix('.').unwrap_or(host);
    let is_part = |part: &str| {
        let allowed = |it: u8| it.is_ascii_alphanumeric() || it == b'-' || it == b'_';
        (1..=63).contains(&part.len())
            && part.bytes().all(allowed)
            && !part.starts_with('-')
            && !part.ends_with('-')
    };
    let last = host.rsplit('.').next().unwrap_or_default();
    host.len() <= 253 && host.split('.').all(is_part) && last.parse::<u64>().is_err()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;

    fn address(text: &str) -> Result<Address, String> {
        Address::try_from(text.to_string())
    }

    #[test]
    fn names_and_ip_addresses_are_read_and_written() {
        for text in [
            "10.0.0.1:7101",
            "[::1]:7101",
            "localhost:1",
            "a.example.:1",
            "quorate-0.my_app.svc:65535",
        ] {
            assert_eq!(address(text).unwrap().to_string(), text);
        }
        assert_eq!(address("Node1:7101"), address("node1:7101"));
    }

    #[test]
    fn what_is_no_address_is_refused() {
        let long = format!("{}:1", "a".repeat(64));
        for text in [
            "",
            "7101",
            "node1",
            "node1:",
            ":7101",
            "node1:http",
            "node1:70000",
            "10.0.0.300:1",
            "-a:1",
            "a..b:1",
            "a..:1",
            ".:1",
            "10.0.0.1.:1",
            "a b:1",
            "::1:7101",
            "http://node1:7101",
            long.as_str(),
        ] {
            let refused = address(text).unwrap_err();
            assert!(
                refused.starts_with(&format!("found `{text}`; allowed: a name or")),
                "{refused}"
            );
        }
    }

    #[test]
    fn listeners_meet_on_one_port_of_one_interface_or_of_all() {
        let meet = |a: &str, b: &str| address(a).unwrap().meets(&address(b).unwrap());
        assert!(meet("a:1", "a:1") && meet("0.0.0.0:1", "127.0.0.1:1") && meet("a:1", "[::]:1"));
        assert!(!meet("a:1", "a:2") && !meet("a:1", "b:1") && !meet("0.0.0.0:1", "0.0.0.0:2"));
    }
}
