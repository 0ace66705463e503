//! Keeps web pages away from a node without users.
//!
//! A browser sends the requests of any page to any address, but says where they come from. A page
//! can also point its own name at the node (DNS rebinding), and then only that name shows it.

use super::Denied;
use axum::http::{HeaderMap, HeaderValue, header};
use quorate_api::shortened;
use quorate_config::NodeConfig;
use std::net::{Ipv4Addr, Ipv6Addr};

/// Refuses a request that a page of another origin has made.
pub fn check_origin(headers: &HeaderMap) -> Result<(), Denied> {
    let is_own = |origin: &HeaderValue| {
        let host = text(origin).split_once("://").map(|it| it.1);
        host.zip(headers.get(header::HOST)).is_some_and(|(a, b)| a.eq_ignore_ascii_case(text(b)))
    };
    // Browsers send `Sec-Fetch-Site` only over TLS and to loopback. Unlike the comparison with
    // `Host`, it also holds behind a proxy.
    let is_allowed = match headers.get("sec-fetch-site") {
        Some(site) => site == "same-origin" || site == "none",
        None => headers.get(header::ORIGIN).is_none_or(is_own),
    };
    let why = "this node has no users, so it refuses the requests of other web pages; set \
               `cluster.users`, and send a token";
    if is_allowed { Ok(()) } else { Err(Denied::Forbidden(why.into())) }
}

/// Refuses a name that anyone may have pointed at the node. Without TLS, a browser speaks HTTP/1
/// and always sends `Host`.
pub fn check_host(headers: &HeaderMap, config: &NodeConfig) -> Result<(), Denied> {
    let Some(host) = headers.get(header::HOST) else { return Ok(()) };
    let name = without_port(text(host));
    let is_same = |known: &str| relative(known).eq_ignore_ascii_case(relative(name));
    if is_ip_address(name) || is_same("localhost") || config.hosts().any(is_same) {
        return Ok(());
    }
    let name = shortened(name.to_string());
    Err(Denied::Forbidden(format!(
        "this node has no users, so it answers only under its own names; if {name:?} is one, add \
         it to `cluster.http_hosts`"
    )))
}

fn text(value: &HeaderValue) -> &str {
    value.to_str().unwrap_or_default()
}

fn without_port(host: &str) -> &str {
    let parts = host.rsplit_once(':').filter(|it| it.1.bytes().all(|it| it.is_ascii_digit()));
    parts.map_or(host, |it| it.0)
}

fn relative(name: &str) -> &str {
    name.strip_suffix('.').unwrap_or(name)
}

fn is_ip_address(host: &str) -> bool {
    let bracketed = host.strip_prefix('[').and_then(|it| it.strip_suffix(']'));
    bracketed.map_or(host.parse::<Ipv4Addr>().is_ok(), |it| it.parse::<Ipv6Addr>().is_ok())
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use proptest::prelude::*;

    fn headers(all: &[(&'static str, &str)]) -> HeaderMap {
        all.iter().map(|(name, value)| (name.parse().unwrap(), value.parse().unwrap())).collect()
    }

    fn answers(host: &str) -> bool {
        let members = serde_json::json!([{"id": 1, "grpc": "n1:1", "http": "web.n1.:2"}]);
        let file = serde_json::json!({"id": 1, "data": "d", "members": members});
        let mut config: NodeConfig = serde_json::from_value(file).unwrap();
        config.cluster.http_hosts.push("KV.example".into());
        check_host(&headers(&[("host", host)]), &config).is_ok()
    }

    #[test]
    fn only_addresses_and_configured_names_are_answered() {
        for own in ["10.0.0.1", "[::1]", "LocalHost", "n1", "web.n1", "kv.example."] {
            assert!(answers(own) && answers(&format!("{own}:80")), "{own}");
        }
        for other in ["", "n2", "a.kv.example", "localhost:1@a", "[a]", "::1", "n1:x", "é"] {
            assert!(!answers(other), "{other}");
        }
    }

    #[test]
    fn only_its_own_page_and_programs_are_served() {
        for (sent, is_served) in [
            (&[][..], true),
            (&[("sec-fetch-site", "none")], true),
            (&[("sec-fetch-site", "same-origin"), ("origin", "https://proxy")], true),
            (&[("origin", "http://localhost:7201")], true),
            (&[("origin", "http://localhost:3000")], false),
            (&[("origin", "null")], false),
            (&[("sec-fetch-site", "same-site")], false),
            (&[("sec-fetch-site", "cross-site")], false),
        ] {
            let all = headers(&[sent, &[("host", "localhost:7201")]].concat());
            assert_eq!(check_origin(&all).is_ok(), is_served, "{sent:?}");
        }
    }

    proptest! {
        #[test]
        fn no_name_in_another_domain_is_answered(
            host in r"(localhost|127\.0\.0\.1|n1|kv\.example|[ -~]{0,9})\.test\.?(:[0-9]{0,5})?",
        ) {
            prop_assert!(!answers(&host));
        }
    }
}
