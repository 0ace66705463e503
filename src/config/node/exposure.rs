//! Who can reach a node, and under which names.

use crate::{Address, NodeConfig};

impl NodeConfig {
    /// Where the node listens, on all its ports.
    fn listeners(&self) -> impl Iterator<Item = &Address> {
        self.listens_at().into_iter().flat_map(<[_; 2]>::from).chain(self.listen.redis.as_ref())
    }

    /// An address at which other machines would get full access that nobody has granted.
    pub fn unprotected(&self) -> Option<&Address> {
        self.listeners().find(|it| self.cluster.is_private() && !it.is_loopback())
    }

    /// The hosts that the file names as those of the cluster.
    pub fn hosts(&self) -> impl Iterator<Item = &str> {
        let members = self.members.iter().flat_map(|it| [&it.grpc, &it.http]);
        let named = members.chain(self.listeners()).map(Address::host);
        named.chain(self.cluster.http_hosts.iter().map(String::as_str))
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use crate::{NodeConfig, Sources};

    fn load(overrides: &[&str]) -> NodeConfig {
        let overrides = overrides.iter().map(|it| it.parse().unwrap()).collect();
        Sources { overrides, ..Sources::default() }.load().unwrap()
    }

    #[test]
    fn each_port_beyond_loopback_needs_users_or_a_trusted_network() {
        let tls = "cluster.tls={ca: a, certificate: b, key: c}";
        let inside = ["127.0.0.9", "[::1]", "[::ffff:127.0.0.1]", "LocalHost"];
        let beyond = ["0.0.0.0", "[::]", "192.0.2.1", "db1", "localhost.example"];
        for port in ["grpc", "http", "redis"] {
            for host in inside.into_iter().chain(beyond) {
                let listen = &*format!("listen.{port}='{host}:1'");
                let is_open =
                    |more: &[&str]| load(&[&[listen], more].concat()).unprotected().is_some();
                assert_eq!(
                    [is_open(&[]), is_open(&[tls])],
                    [beyond.contains(&host); 2],
                    "{listen}"
                );
                assert!(!is_open(&["cluster.trusted_network=true"]));
                assert!(!is_open(&[tls, "cluster.users=u"]));
            }
        }
    }

    #[test]
    fn settings_that_earlier_releases_refuse_are_written_only_if_set() {
        for (name, value) in [("trusted_network", "true"), ("http_hosts", "[a]")] {
            let has = |set: &[&str]| serde_yaml::to_string(&load(set)).unwrap().contains(name);
            assert!(has(&[&format!("cluster.{name}={value}")]) && !has(&[]));
        }
    }
}
