//! `cjson`. `tests/redis/test_scripts.py` compares it with that of Valkey.

use super::*;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus as Random;
use serde_json::{Value as Json, json};

fn with_text(source: &'static str, text: impl Into<Bytes>) -> Value {
    reply(&Script { arguments: vec![text.into()], ..script(source) }, Patience::Endless, 16 << 20)
}

#[test]
fn an_array_with_a_hole_stays_an_array() {
    let cleared = "local list = cjson.decode('[7,8,9]') list[2] = nil return cjson.encode(list)";
    assert_eq!(run(cleared), "$10|[7,null,9]|");
    assert_eq!(run("return cjson.encode({[2] = 1})"), "$8|[null,1]|");
    assert!(run("return cjson.encode({[11] = 1})").contains("excessively sparse array"));
}

#[test]
fn nesting_ends_at_1000_levels() {
    on_a_worker(|| {
        let again = "return cjson.encode(cjson.decode(ARGV[1]))";
        for (open, close) in [("[", "]"), ("{\"a\":", "}")] {
            let nested = |depth| format!("{}1{}", open.repeat(depth), close.repeat(depth));
            assert_eq!(with_text(again, nested(1000)), Value::bulk(nested(1000)));
            let deeper = encoded(&with_text(again, nested(1001)), Protocol::Resp2);
            assert!(deeper.contains("too many nested"), "{deeper}");
        }
        // The deepest value, inside the deepest calls.
        let source = "local t = {} t.a = t
            local function f(n) return n == 0 and cjson.encode(t) or assert(pcall(f, n - 1)) end
            f(190)";
        assert!(run_to_end(source).contains("excessive nesting (1001)"));
    });
}

/// Without empty arrays, and with numbers of few digits: only those come back as they were.
fn document(random: &mut Random, depth: usize) -> Json {
    let text = |random: &mut Random| {
        let letters = ['a', '"', '\\', '/', '\0', '\n', '\u{1f}', '\u{7f}', 'é', '\u{1f600}'];
        let count = random.random_range(0..6);
        String::from_iter((0..count).map(|_| letters[random.random_range(..letters.len())]))
    };
    let count = random.random_range(0..4);
    match random.random_range(0..if depth == 0 { 5 } else { 8 }) {
        0 => Json::Null,
        1 => json!(random.random::<bool>()),
        2 => json!(random.random::<i32>()),
        3 => json!(f64::from(random.random::<i16>()) + 0.125),
        4 => json!(text(random)),
        5 => (0..=count).map(|_| document(random, depth - 1)).collect(),
        _ => (0..count).map(|_| (text(random), document(random, depth - 1))).collect(),
    }
}

#[test]
fn documents_come_back_and_damaged_ones_are_read_or_refused() {
    let again = "return cjson.encode(cjson.decode(ARGV[1]))";
    for seed in 0..300 {
        let random = &mut Random::seed_from_u64(seed);
        let original = document(random, 3);
        let mut text = serde_json::to_vec_pretty(&original).unwrap();
        let Value::Bulk(back) = with_text(again, text.clone()) else { panic!("{original}") };
        assert_eq!(serde_json::from_slice::<Json>(&back).unwrap(), original);

        let (at, bytes) = (random.random_range(..text.len()), b"\"\\u[]{},:-+.eE0\xff");
        text[at] = bytes[random.random_range(..bytes.len())];
        text.truncate(random.random_range(at..2 * text.len()) + 1);
        let is_json = serde_json::from_slice::<Json>(&text).is_ok();
        match with_text("cjson.decode(ARGV[1])", text) {
            Value::Error(error) => {
                assert!(!is_json && error.message.contains("Expected"), "{seed}")
            }
            other => assert_eq!(other, Value::Null),
        }
    }
}
