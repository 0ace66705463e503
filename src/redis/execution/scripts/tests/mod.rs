//! Scripts on a cell, without a node.
#![allow(clippy::unwrap_used)]

mod fuzz;
mod json;
mod published_fixes;

use super::STACK_BYTES;
use super::*;
use crate::execution::time_limit::Patience;
use crate::value::cell::Inactive;
use quorate_api::atomic::program::Held;

fn script(source: impl Into<Bytes>) -> Script {
    let (source, keys, arguments) = (source.into(), vec!["k".into()], vec!["a".into()]);
    Script { source, keys, arguments, only_reads: false, only_compiles: false }
}

fn reply(script: &Script, patience: Patience, most_bytes: usize) -> Value {
    let (mut held, inactive) = (Held::default(), Inactive::default());
    held.value_bytes = 1 << 20;
    let replied = script.run(&mut Cell::new(held, &inactive), &Limit::new(patience), most_bytes);
    replied.unwrap_or_else(Value::Error)
}

/// With bars for its line breaks.
fn encoded(reply: &Value, protocol: Protocol) -> String {
    let mut out = Vec::new();
    reply.encode(protocol, &mut out);
    String::from_utf8_lossy(&out).replace("\r\n", "|")
}

/// The reply in RESP2, within the limits of a node.
fn run(source: impl Into<Bytes>) -> String {
    encoded(&reply(&script(source), Patience::Full, 16 << 20), Protocol::Resp2)
}

/// For a script that ends by itself, but may be slow without optimisation.
fn run_to_end(source: impl Into<Bytes>) -> String {
    encoded(&reply(&script(source), Patience::Endless, 16 << 20), Protocol::Resp2)
}

/// With the stack that a node gives to scripts.
fn on_a_worker(test: impl FnOnce() + Send + 'static) {
    std::thread::Builder::new().stack_size(STACK_BYTES).spawn(test).unwrap().join().unwrap();
}

#[test]
fn the_replaced_functions_work_as_those_of_lua() {
    for (source, expected) in [
        ("local t = {3, 1} table.insert(t, 2) table.insert(t, 1, 9) return t", "*4|:9|:3|:1|:2|"),
        ("local t = {1, 2, 3} return {table.remove(t, 1), table.remove(t), #t}", "*3|:1|:3|:1|"),
        ("local t = {2, 3, 1} table.sort(t, function(a, b) return a > b end) return t[1]", ":3|"),
        ("return {string.find('a.b.c', '.', 3, true)}", "*2|:4|:4|"),
        (
            "return {('abc'):find('c', -1), ('abc'):find('x') or 0, ('ab'):rep(2)}",
            "*3|:3|:0|$4|abab|",
        ),
        ("for i = 1, 99 do local r = math.random(2, 3) assert(r == 2 or r == 3) end", "$-1|"),
        ("return {xpcall(function() error('x', 0) end, string.upper)}", "*2|$-1|$1|X|"),
        (
            "return cjson.encode(cjson.decode('{\"a\":[1.5,\"/\",null]}'))",
            "$21|{\"a\":[1.5,\"\\/\",null]}|",
        ),
        ("#!lua\nerror('x')", "-ERR user_script:2: x|"),
        ("#!lua flags=no-writes,allow-oom\r\nreturn #redis.pcall('del', 'k').err > 0", ":1|"),
        ("redis.call('zadd', 'k')", "-ERR Unknown command called from script: 'zadd'|"),
        ("error('x')", "-ERR user_script:1: x|"),
        ("error(redis.error_reply('OWN a\\r\\nb'))", "-OWN a  b|"),
    ] {
        assert_eq!(run(source), expected, "{source}");
    }
}

#[test]
fn errors_of_the_libraries_are_strings_with_the_line_of_the_script() {
    for (call, said) in [
        ("table.insert(1, 2)", "bad argument #1 to 'insert' (table expected, got number)"),
        ("table.concat({{}})", "invalid value (table) at index 1 in table for 'concat'"),
        ("math.random(2, 1)", "bad argument #2 to 'random' (interval is empty)"),
        ("cjson.decode('[')", "Expected value but found T_END at character 2"),
    ] {
        assert_eq!(run(format!("\n{call}")), format!("-ERR user_script:2: {said}|"));
        let caught = format!("return {{ok = select(2, pcall(function() {call} end))}}");
        assert_eq!(run(caught), format!("+user_script:1: {said}|"));
    }
    assert_eq!(run("return {pcall(assert, false, 'own')}"), "*2|$-1|$3|own|");
}

#[test]
fn tables_stand_for_every_type_of_reply() {
    for (result, expected) in [
        ("{double = 1e300}", ["$6|1e+300|", ",1e+300|"]),
        ("{big_number = '12'}", ["$2|12|", "(12|"]),
        ("{verbatim_string = {format = 'md', string = 'a'}}", ["$1|a|", "=5|md :a|"]),
        ("{map = {a = 1}}", ["*2|$1|a|:1|", "%1|$1|a|:1|"]),
        ("{set = {a = 1}}", ["*1|$1|a|", "~1|$1|a|"]),
        ("{true, false}", ["*2|:1|$-1|", "*2|:1|_|"]),
        ("redis.setresp(3) or {true, false}", ["*2|:1|:0|", "*2|#t|#f|"]),
    ] {
        let reply = reply(&script(format!("return {result}")), Patience::Full, 1 << 20);
        assert_eq!([Protocol::Resp2, Protocol::Resp3].map(|it| encoded(&reply, it)), expected);
    }
}

#[test]
fn neighbouring_seeds_give_spread_numbers() {
    for first in [0_u64, 1_800_000_000, 1_800_000_000_000] {
        let tenths = run_to_end(format!(
            "local counts = {{0, 0, 0, 0, 0, 0, 0, 0, 0, 0}}
            for seed = {first}, {first} + 999 do
              math.randomseed(seed)
              local tenth = math.random(10)
              counts[tenth] = counts[tenth] + 1
            end
            return math.min(unpack(counts)) > 70 and 'even' or counts"
        ));
        assert_eq!(tenths, "$4|even|", "from {first}");
    }
    let unseeded = || run("return {math.random(2^30), math.random(2^30)}");
    assert_ne!(unseeded(), unseeded());
}

#[test]
fn nothing_reaches_outside_or_remains() {
    let absent = "io os debug package require load loadstring loadfile dofile print coroutine \
                  getfenv setfenv newproxy collectgarbage gcinfo module";
    for name in absent.split(' ') {
        assert!(run(format!("return {name}")).contains("nonexistent global variable"), "{name}");
    }
    assert_eq!(run("return {string.dump, table.foreach}"), "*0|");
    assert_eq!(run("rawset(_G, 'left', 1) string.len = nil return left"), ":1|");
    assert_eq!(run("return {rawget(_G, 'left') or 0, ('ab'):len()}"), "*2|:0|:2|");
    let bytecode = Lua::new().load("return 1").into_function().unwrap().dump(true);
    assert!(run(bytecode).starts_with("-ERR Error compiling script"));
    for call in ["'get', 'other'", "'mget', KEYS[1], 'other'", "'mset', KEYS[1], 1, 'other', 1"] {
        assert!(run(format!("return redis.call({call})")).contains("has not declared"), "{call}");
    }
    for call in ["'flushall'", "'keys', '*'", "'select', 1", "'eval', 'return 1', 0"] {
        assert!(run(format!("return redis.call({call})")).contains("not allowed"), "{call}");
    }
}

#[test]
fn every_way_to_take_time_or_memory_ends_with_an_error() {
    let wide = "local t = {1} for i = 1, 40 do t = {t, t} end";
    for (source, said) in [
        ("while true do end", "CPU time"),
        ("while true do pcall(function() while true do end end) end", "CPU time"),
        ("local function f() while true do end end while true do xpcall(f, f) end", "CPU time"),
        ("setmetatable(_G, nil) local function f() return f() end f()", "CPU time"),
        ("while true do redis.pcall('incr', KEYS[1]) end", "CPU time"),
        ("table.insert({}, -2^31, 1)", "limit of"),
        ("while true do string.rep('', 2^31 - 1) end", "CPU time"),
        (
            "local s, t = ('a'):rep(2^21), {} for i = 1, 1e5 do t[i] = s end table.sort(t)",
            "CPU time",
        ),
        ("return string.find(('a'):rep(99), ('a*'):rep(20) .. 'b')", "patterns"),
        ("return string.rep('a', 2^30)", "more memory than the limit of 16 MiB"),
        ("local s = 'a' while true do s = s .. s end", "more memory"),
        ("local t = {} t[1] = t return t", "nested too deeply"),
        ("local function f() return 1 + f() end f()", "stack overflow"),
        (
            "local t = setmetatable({}, {__index = function(t) return t.a end}) return t.a",
            "overflow",
        ),
        (&format!("{wide} return t"), "limit of"),
        (&format!("{wide} return cjson.encode(t)"), "ERR"),
        ("local s = ('a'):rep(2^22) redis.call('sadd', KEYS[1], s, s, s, s, s)", "exceeds 16 MiB"),
    ] {
        let reply = run(source.to_string());
        assert!(reply.starts_with("-ERR") && reply.contains(said), "{source}: {reply:.200}");
    }
}

#[test]
fn garbage_does_not_use_up_the_memory() {
    let source =
        "local s, n = ('x'):rep(900000), 0 for i = 1, 99 do n = n + #(s .. i) end return n";
    assert_eq!(run_to_end(source), ":89100189|");
}

/// When the hash part of `t` cannot grow, key 1 is left both in it and in the array part. `next`
/// would then go round in a circle.
#[test]
fn a_script_cannot_go_on_after_a_failed_allocation() {
    let full = "local t, ballast = {}, {}
        for i = 1, 2^17 - 1 do t[i + 0.5] = 1 end
        t[1] = 1
        for i = 1, 7 do ballast[i] = ('a'):rep(2^20 - i) end
        local function grow() t[0.25] = 1 end";
    for catch in ["pcall(grow)", "xpcall(grow, type)", "pcall(pcall, grow)", "xpcall(error, grow)"]
    {
        assert!(run_to_end(format!("{full} {catch} return 1")).contains("more memory"), "{catch}");
    }
    assert_eq!(run_to_end(format!("{full} return 1")), ":1|");
}

#[test]
fn the_cache_forgets_the_script_that_was_unused_for_longest() {
    let (mut cache, source) = (Cache::default(), |it: u32| format!("--{it:60000}"));
    for number in 0..300 {
        cache.insert(source(number).as_bytes());
        assert!(cache.get(&digest(source(0).as_bytes())).is_some());
    }
    let known = [1, 299].map(|it| cache.get(&digest(source(it).as_bytes())).is_some());
    assert!(known == [false, true] && cache.size().1 <= 8 << 20);
    assert_eq!(digest(b""), "da39a3ee5e6b4b0d3255bfef95601890afd80709");
}
