//! The settings of the Redis port.

use crate::ClusterConfig;
use quorate_api::keyspace::Keyspace;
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
