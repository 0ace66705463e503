//! The settings of the Redis port.

use crate::{Address, ClusterConfig, NodeConfig, has_port};
use quorate_api::keyspace::Keyspace;
use quorate_schema::OutOfRange;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum Profile {
    Redis,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RedisMulti {
    #[default]
    Refuse,
    Batch,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RedisCounts {
    #[default]
    Refuse,
    Estimate,
}

impl ClusterConfig {
    /// Adds the keyspace that `profile` stands for, unless it is there.
    pub fn apply_profile(&mut self) {
        let is_missing = self.keyspaces.iter().all(|it| it.redis_databases().is_none());
        if self.profile == Some(Profile::Redis) && is_missing {
            self.keyspaces.push(Keyspace::for_redis(true));
        }
    }
}

impl NodeConfig {
    pub(crate) fn check_redis(&self, grpc: &Address, http: &Address) -> Result<(), OutOfRange> {
        let Some(redis) = &self.listen.redis else { return Ok(()) };
        if redis.meets(grpc) || redis.meets(http) {
            let allowed = format!("another port than those of gRPC, {grpc}, and HTTP, {http}");
            return Err(OutOfRange::new("listen.redis", redis, allowed));
        }
        has_port("listen.redis", redis)
    }
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use crate::{NodeConfig, Override, Sources};

    #[test]
    fn the_redis_address_is_checked_and_written_only_if_set() {
        let load = |address: Option<&str>| {
            let overrides = vec![Override::new("listen.redis", address)];
            Sources { overrides, ..Sources::default() }.load()
        };
        for address in [None, Some("127.0.0.1:7301")] {
            let text = serde_yaml::to_string(&load(address).unwrap()).unwrap();
            assert_eq!(text.contains("redis"), address.is_some());
            let again: NodeConfig = serde_yaml::from_str(&text).unwrap();
            assert_eq!(again.listen.redis.as_ref().map(ToString::to_string).as_deref(), address);
        }
        for bad in ["0.0.0.0:7101", "127.0.0.1:7201", "127.0.0.1:0"] {
            assert!(load(Some(bad)).unwrap_err().to_string().contains("`listen.redis` is"));
        }
    }
}
