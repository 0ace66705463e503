//! Reading through [`super::Input`] gives what the format gives alone.
#![allow(clippy::unwrap_used)]

use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::num::NonZeroU8;

#[derive(Debug, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct All {
    name: String,
    some: Option<NonZeroU8>,
    pair: (i16, f32),
    by_id: BTreeMap<u64, Id>,
    at: SocketAddr,
    kinds: Vec<Kind>,
    either: Either,
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
struct Id(u32);

#[derive(Debug, PartialEq, Serialize, Deserialize)]
enum Kind {
    Plain,
    One(bool),
    Two(char, u8),
    Named { big: u64 },
}

#[derive(Debug, PartialEq, Serialize, Deserialize)]
#[serde(untagged)]
enum Either {
    Word(String),
    Numbers(Vec<i64>),
}

/// Both JSON and YAML. Its words are apart, so that one can be replaced.
const TEXT: &str = r#"{ "name": "a" , "some": 1 , "pair": [ -2 , 0.5 ] , "by_id": { "7": 8 } ,
    "at": "127.0.0.1:1" , "kinds": [ "Plain" , { "One": true } , { "Two": [ "x" , 3 ] } ,
    { "Named": { "big": 9 } } ] , "either": [ 4 ] }"#;
const WORDS: [&str; 12] =
    ["", "0", "-1", "300", "1.5", "null", "true", "\"b\"", "\"name\":", "\"Plain\"", "{}", "[]"];

#[test]
fn every_kind_of_value_is_read() {
    let all: All = serde_json::from_str(TEXT).unwrap();
    assert_eq!(crate::json::read::<All>(TEXT).unwrap(), all);
    assert_eq!(crate::json::from_value::<All>(&serde_json::json!(all)).unwrap(), all);
    assert_eq!(crate::yaml::read::<All>(&serde_yaml::to_string(&all).unwrap()).unwrap(), all);
}

proptest! {
    #![proptest_config(ProptestConfig {
        rng_seed: RngSeed::Fixed(1),
        ..ProptestConfig::with_cases(2_000)
    })]

    #[test]
    fn a_mistake_has_the_same_place_and_kind(at: prop::sample::Index, word in 0..WORDS.len()) {
        let mut words = Vec::from_iter(TEXT.split(' ').filter(|it| !it.is_empty()));
        *at.get_mut(&mut words) = WORDS[word];
        let text = words.join(" ");
        let said = |it: serde_yaml::Error| it.to_string();
        let yaml = crate::yaml::read_loosely::<All>(&text).map_err(said);
        prop_assert_eq!(yaml, serde_yaml::from_str(&text).map_err(said));
        let place = |it: serde_json::Error| (it.line(), it.column());
        let json = crate::json::read::<All>(&text).map_err(place);
        prop_assert_eq!(json, serde_json::from_str(&text).map_err(place));
    }
}
