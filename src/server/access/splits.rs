//! Hides the splits of `ranges` that a user may not read, for they are beginnings of real keys.
//!
//! Clients route by the splits. So each hidden one gets a stand-in, which sorts like it among the
//! keys that the user may read, and says nothing else.

use quorate_strategies::partitioning::{key_of_text, text_of_key};
use quorate_strategies::{Choice, Partitioning};
use serde_json::{Value, json};

/// The partitioner as a user of these prefixes sees it. None: it has nothing to hide.
pub fn hidden(choice: &Choice<Partitioning>, readable: &[String]) -> Option<Choice<Partitioning>> {
    let splits = choice.settings().get("splits")?.as_array().filter(|it| !it.is_empty())?;
    let shown = splits.iter().zip(0..).map(|(split, index)| {
        let key = split.as_str().and_then(key_of_text).unwrap_or_default();
        match readable.iter().any(|it| key.starts_with(it.as_bytes())) {
            true => split.clone(),
            false => text_of_key(&stand_in(&key, index, readable)).into(),
        }
    });
    let with = |splits: Value| {
        let mut settings = choice.settings().clone();
        settings.insert("splits".into(), splits);
        quorate_schema::json::from_value(&json!({ choice.name(): settings })).ok()
    };
    // Very long prefixes make too long stand-ins. Any node serves a request that is misrouted.
    Some(with(shown.collect()).or_else(|| with(json!([]))).unwrap_or_default())
}

/// Comes just after all readable keys that are less than the split.
fn stand_in(split: &[u8], index: u16, readable: &[String]) -> Vec<u8> {
    let below = readable.iter().map(String::as_bytes).filter(|it| *it < split);
    let after = below.filter_map(<[u8]>::split_last).map(|(last, rest)| {
        // UTF-8 has no byte 255.
        [rest, &[last + 1]].concat()
    });
    [&after.max().unwrap_or_default()[..], &[0], &index.to_be_bytes()].concat()
}

#[cfg(test)]
mod tests {
    #![allow(clippy::unwrap_used)]
    use super::*;
    use quorate_strategies::Topology;

    fn ranges(splits: &[&str]) -> Choice<Partitioning> {
        serde_json::from_value(json!({"ranges": {"splits": splits}})).unwrap()
    }

    #[test]
    fn a_user_routes_readable_keys_as_before_and_sees_no_others() {
        let real = ranges(&["adam", "ca", "cart:m", "patient:ada", "patient:bob", "us", "zoe"]);
        let readable = ["user:", "cart:", "cart:a", "queue/"].map(String::from);
        let shown = hidden(&real, &readable).unwrap();
        let text = json!(shown).to_string();
        assert!(text.contains("cart:m"), "{text}");
        assert!(["ada", "bob", "zoe"].iter().all(|it| !text.contains(it)), "{text}");
        let [real, shown] = [real, shown].map(|it| it.build());
        let placement = real.place(&Topology::first(8, 1), 1);
        for key in ["cart:", "cart:a1", "cart:m", "cart:zz", "queue/1", "user:", "user:9"] {
            let owners = [&real, &shown].map(|it| placement.owners(it.token(key.as_bytes())));
            assert_eq!(owners[0], owners[1], "{key}");
        }
    }

    #[test]
    fn a_prefix_that_leaves_no_room_for_stand_ins_hides_all() {
        let shown = hidden(&ranges(&["secret"]), &["a".repeat(256)]).unwrap();
        assert_eq!(shown, ranges(&[]));
    }
}
