//! The faults that Redis and Valkey have fixed, as `docs/internals/redis-sandbox.md` lists them.

use super::*;

/// CVE-2025-46817
#[test]
fn unpack_refuses_a_range_whose_size_overflows() {
    for range in ["0, 2^31 - 1", "-2^31, 2^31 - 1", "-2^31, -1", "1, 8000", "1, 1/0", "0, 2^32"] {
        let reply = run(format!("return {{unpack({{1, 2, 3}}, {range})}}"));
        assert!(reply.starts_with("-ERR") && reply.contains("too many results"), "{reply}");
    }
    assert_eq!(run("return {unpack({1, 2, 3}, 2)}"), "*2|:2|:3|");
    assert_eq!(run("return {unpack({[2^31 - 1] = 7}, 2^31 - 1, 2^31 - 1)}"), "*1|:7|");
    assert_eq!(run("return select('#', unpack({}, -2^31, -2^31 + 2))"), ":3|");
    assert_eq!(run("return select('#', unpack({1}, 2^31 - 1, -2^31))"), ":0|");
}

/// The second half of CVE-2025-46817
#[test]
fn the_lowest_integer_is_an_ordinary_index() {
    let source = "local t = {1, 2} t[-2^31] = 3 return {t[-2^31], rawget(t, 1 - 2^31) or 0, #t}";
    assert_eq!(run(source), "*3|:3|:0|:2|");
}

/// CVE-2025-49844 and CVE-2025-46819
#[test]
fn the_parser_takes_the_longest_sources() {
    on_a_worker(|| {
        let many = |part: &str| part.repeat((SOURCE_BYTES - 32) / part.len());
        let signs = "=".repeat(SOURCE_BYTES / 2 - 16);
        assert_eq!(run_to_end(format!("return [{signs}[x]{signs}]")), "$1|x|");
        let names = String::from_iter((0..8000).map(|it| format!("'{it}',")));
        let named = run_to_end(format!("local t = {{{names}}} error('x')"));
        assert_eq!(named, "-ERR user_script:1: x|");
        for source in [
            format!("return [{}", many("=")),
            format!("--[{signs}[{}", "]".repeat(1000)),
            format!("{}?", many("\n")),
            format!("return {}", many("(")),
            format!("return {}", many("{")),
            format!("return {}1", many("1^")),
            format!("{}a = 1", many("a,")),
            many("do "),
            many("function f() "),
        ] {
            let reply = run_to_end(source.clone());
            assert!(reply.starts_with("-ERR Error compiling"), "{source:.20}: {reply:.200}");
        }
    });
}

/// CVE-2014-5461
#[test]
fn a_function_with_many_parameters_takes_few_arguments() {
    let names = String::from_iter((0..190).map(|it| format!("a{it}, ")));
    let source = format!(
        "local function f({names}...) return a0 > 0 and 1 + f(a0 - 1) or 0 end return f(500)"
    );
    assert_eq!(run_to_end(source), ":500|");
}

/// CVE-2021-32626, and the crash of a command with many arguments
#[test]
fn wide_and_deep_values_stay_within_the_stack() {
    on_a_worker(|| {
        let wide = "local t = {} for i = 1, 7990 do t[i] = 'm' .. i end
            local function twice(...) return redis.call('sadd', KEYS[1], 'a', 'b', ...) end
            local function more(n, ...) return n == 0 and twice(...) or more(n - 1, 'c', ...) end
            return more(50, unpack(t))";
        assert_eq!(run_to_end(wide), ":7993|");
        for inner in ["{t}", "{map = {a = t}}", "{map = {[t] = 1}}", "{set = {[t] = 1}}"] {
            let reply = run(format!("local t = {{}} for i = 1, 9000 do t = {inner} end return t"));
            assert!(reply.contains("nested too deeply"), "{inner}: {reply:.200}");
        }
    });
}

/// CVE-2022-24735, CVE-2022-24736, CVE-2024-46981 and CVE-2025-46818
#[test]
fn a_script_changes_only_its_own_interpreter() {
    let spoil = "getmetatable('').__index = function() error('spoilt') end
        setmetatable({}, {__gc = function() while true do end end})
        setmetatable(_G, nil)
        for _, library in pairs({redis, cjson, math, table, string, _G}) do
          local next = next
          for name in next, library do library[name] = nil end
        end
        return 1";
    assert_eq!(run(spoil), ":1|");
    assert_eq!(run("return {('a'):upper(), redis.call('incr', KEYS[1])}"), "*2|$1|A|:1|");
    for value in ["nil", "1", "true", "type", "cjson.null"] {
        assert!(run(format!("setmetatable({value}, {{}})")).contains("table expected"), "{value}");
    }
}

/// CVE-2025-67733, and the crash on an empty error table
#[test]
fn no_text_of_a_script_begins_another_reply() {
    for (source, expected) in [
        (r"return redis.error_reply('A b\r\n+OK\0\r\n+OK')", "-A b  +OK|"),
        (r"error('a\0\r\n+OK', 0)", "-ERR a\0  +OK|"),
        (r"error({err = 'A\r\n+OK'})", "-A  +OK|"),
        (r"return {ok = 'a\n+OK'}", "+a +OK|"),
        (r"return {big_number = '1\r\n+OK'}", "(1  +OK|"),
        ("error({})", "-ERR unknown error|"),
        ("error(setmetatable({}, {__index = error, __tostring = error}))", "-ERR unknown error|"),
    ] {
        let reply = reply(&script(source), Patience::Full, 1 << 20);
        assert_eq!(encoded(&reply, Protocol::Resp3), expected);
    }
}

/// Lua hashes every second byte of these strings, and they differ only in the others. Without the
/// time limit, the arguments would take minutes.
#[test]
fn strings_with_one_hash_run_into_the_time_limit() {
    let similar = |number: usize| {
        String::from_iter(format!("{number:016}").chars().flat_map(|digit| [digit, '-']))
    };
    let all = Vec::from_iter((0..150_000).map(similar));
    let json = Bytes::from(serde_json::to_string(&all).unwrap());
    for (source, arguments) in [
        ("return 1", all.into_iter().map(Bytes::from).collect()),
        ("return #cjson.decode(ARGV[1])", vec![json]),
    ] {
        let reply = reply(&Script { arguments, ..script(source) }, Patience::Full, 256 << 20);
        assert!(encoded(&reply, Protocol::Resp2).contains("CPU time"), "{source}");
    }
}
