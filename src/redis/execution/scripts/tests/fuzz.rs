//! Calls every function that a script can reach with hostile arguments.
//!
//! `QUORATE_SCRIPT_CASES` and `QUORATE_SCRIPT_SEED` choose a longer run. If the process crashes,
//! the script that it ran remains in a temporary file named `quorate-script-*.lua`.

use super::*;
use crate::execution::table::COMMANDS;
use rand::{RngExt, SeedableRng};
use rand_xoshiro::Xoshiro256PlusPlus as Random;
use std::os::unix::fs::FileExt;
use tempfile::NamedTempFile;

/// Returns an expression for each function.
const WALK: &str = "local found, seen = {}, {}
    local function walk(path, value)
      if seen[value] then return end
      seen[value] = true
      if type(value) == 'function' then found[#found + 1] = path end
      if type(value) ~= 'table' then return end
      for name, item in pairs(value) do walk(string.format('%s[%q]', path, name), item) end
      walk('getmetatable(' .. path .. ')', getmetatable(value) or false)
    end
    walk('_G', _G)
    walk('getmetatable(\"\")', getmetatable(''))
    walk('(pairs({}))', (pairs({})))
    walk('(ipairs({}))', (ipairs({})))
    return found";

const HELPERS: &str = "
    local function filled(n, f) local t = {} for i = 1, n do t[i] = f(i) end return t end
    local function nested(n, key) local t = {} for i = 1, n do t = {[key] = t} end return t end
    local function cycle(key) local t = {} t[key] = t return t end
    local function powers(n) local t = {} for i = n, 0, -1 do t[2^i] = i end return t end
    local function endless(...) return 1 + endless(...) end
    local function hooked(f)
      return setmetatable({2, 1, 3}, {__index = f, __newindex = f, __call = f, __tostring = f,
        __concat = f, __lt = f, __le = f, __eq = f, __add = f, __unm = f, __mode = 'kv'})
    end";

/// Where an index or a count overflows in C.
const BORDERS: [&str; 6] = ["-2^31", "-1", "0", "2^31 - 1", "2^63", "0/0"];

const NUMBERS: &str = "1; 2; 3; -2; 0.5; -0; 36; 255; 256; 7999; 8000; 2^20; 2^30; 2^31; 1 - 2^31; \
    2^32; 2^32 + 1; 2^53; -2^53; -2^63; 2^64; 1e308; -1e308; 5e-324; 1/0; -1/0; '2147483647'; \
    '0x7fffffff'; ' -1 '";

const STRINGS: &str = r#"''; 'a'; 'abc'; '#'; '\0'; 'a\0\r\n+OK'; '\255\254'; KEYS[1]; '%'; '%s%s';
    '%99.99f'; '%-+ #099.99d'; '%------d'; '%100d'; '%q'; '%c'; '%.99s'; '%n'; '%x%g'; '(a*)*b';
    ('%s'):rep(999); ('a'):rep(2^16); ('\0'):rep(2^16); ('9'):rep(999); ('['):rep(2000);
    ('{"a":'):rep(999); '[1,null,{"a":-1e999}]'; '"\\ud800\\u'; '"\\'; '-'"#;

const TABLES: &str = "{}; {1, 2, 3}; {'b', 'a', 'c'}; {1, nil, 3}; {1, 'a', {}}; {0/0, 1, 0/0, 2}; \
    {[2^31 - 1] = 1}; {[-2^31] = 1}; {[1/0] = 1}; {[{}] = 1}; {err = 'A\\n'}; {err = {}}; \
    {ok = '\\r\\n'}; {double = 0/0}; {big_number = '\\n'}; {map = cycle('map')}; {set = _G}; \
    {verbatim_string = {format = '\\r\\n', string = ''}}; {__index = error, __metatable = 1}; \
    filled(9000, tostring); filled(300, math.sin); nested(70, 1); nested(1100, 1); \
    nested(1100, 'a'); cycle(1); cycle('a'); powers(30); powers(31); hooked(error); \
    hooked(endless); hooked(pcall); hooked(tostring); hooked(unpack); hooked(rawset); _G; string; \
    getmetatable('')";

const OTHERS: &str = "nil; true; false; cjson.null; endless; function() return true end; \
    function(...) return ... end; function() error({}) end; unpack({}, 1, 300); \
    function() return math.random(2) == 1 end; unpack(filled(7990, tostring))";

/// `CALL` stands for the call.
const USES: [&str; 6] = [
    "return CALL",
    "return {CALL}",
    "redis.setresp(3) return {CALL}",
    "local _, e = pcall(function() CALL end)
    assert(type(e) ~= 'userdata' or e == cjson.null, 'leak')",
    "return {xpcall(function() return CALL end, function() return CALL end)}",
    "local function f() pcall(f) CALL end f()",
];

struct Fuzzer {
    functions: Vec<String>,
    latest: NamedTempFile,
}

impl Fuzzer {
    fn new() -> Fuzzer {
        let found = reply(&script(WALK), Patience::Endless, 16 << 20);
        let Value::Array(paths) = found else { panic!("{found:?}") };
        let mut functions = Vec::from_iter(paths.iter().map(|path| match path {
            Value::Bulk(path) => String::from_utf8_lossy(path).into_owned(),
            other => panic!("{other:?}"),
        }));
        functions.sort();
        for name in ["unpack", "rep", "decode", "sha1hex", "__index", "ipairs({})"] {
            assert!(functions.iter().any(|it| it.contains(name)), "{name}");
        }
        let latest = tempfile::Builder::new().prefix("quorate-script-").suffix(".lua").tempfile();
        Fuzzer { functions, latest: latest.unwrap() }
    }

    /// Whatever the script does, the client gets one reply, which shows nothing of the sandbox.
    fn check(&self, source: &str, patience: Patience, most_bytes: usize) -> Value {
        self.latest.as_file().write_all_at(source.as_bytes(), 0).unwrap();
        self.latest.as_file().set_len(source.len() as u64).unwrap();
        let reply = reply(&script(source.to_string()), patience, most_bytes);
        for protocol in [Protocol::Resp2, Protocol::Resp3] {
            let mut out = Vec::new();
            reply.encode(protocol, &mut out);
            assert_eq!(after_reply(&out), Some(&[][..]), "{source}");
        }
        let text = encoded(&reply, Protocol::Resp2);
        for word in ["Error compiling", "leak", "(prelude)", "traceback", "converting Lua"] {
            assert!(!text.contains(word), "{source}\n{text:.500}");
        }
        reply
    }

    fn argument(&self, random: &mut Random) -> String {
        let all = match random.random_range(0..12) {
            0 => return pick(random, &self.functions).clone(),
            1 | 2 => return pick(random, &BORDERS).to_string(),
            3 | 4 => NUMBERS,
            5..8 => STRINGS,
            8..11 => TABLES,
            _ => OTHERS,
        };
        pick(random, &Vec::from_iter(all.split(';'))).trim().into()
    }

    fn call(&self, random: &mut Random, function: &str) -> String {
        let count = *pick(random, &[0, 1, 1, 1, 2, 2, 2, 3, 3, 4, 5]);
        let mut arguments = Vec::from_iter((0..count).map(|_| self.argument(random)));
        if function.ends_with("call\"]") && random.random_bool(0.5) {
            arguments.insert(0, format!("'{}', KEYS[1]", pick(random, COMMANDS).name));
        }
        let (call, used) = (format!("f0({})", arguments.join(", ")), pick(random, &USES));
        format!("{HELPERS} local f0 = {function} {}", used.replace("CALL", &call))
    }
}

fn pick<'a, T>(random: &mut Random, all: &'a [T]) -> &'a T {
    &all[random.random_range(..all.len())]
}

/// What follows the first reply, if that is well formed.
fn after_reply(bytes: &[u8]) -> Option<&[u8]> {
    let (line, rest) = bytes.split_at(memchr::memchr2(b'\r', b'\n', bytes)?);
    let rest = rest.strip_prefix(b"\r\n")?;
    let count = || str::from_utf8(&line[1..]).ok()?.parse::<usize>().ok();
    match line {
        b"$-1" | [b'+' | b'-' | b':' | b'_' | b'#' | b',' | b'(', ..] => Some(rest),
        [b'$' | b'=', ..] => rest.get(count()?..)?.strip_prefix(b"\r\n"),
        [b'*' | b'~', ..] => (0..count()?).try_fold(rest, |rest, _| after_reply(rest)),
        [b'%', ..] => (0..2 * count()?).try_fold(rest, |rest, _| after_reply(rest)),
        _ => None,
    }
}

#[test]
fn every_function_takes_every_pair_of_borders() {
    let fuzzer = Fuzzer::new();
    for function in &fuzzer.functions {
        for (first, second) in BORDERS.iter().flat_map(|it| BORDERS.map(|other| (it, other))) {
            let calls = ["{1, 2, 3}, ", "{1, 2, 3}, '', ", "'abc', ", ""]
                .map(|subject| format!("pcall({function}, {subject}{first}, {second})"));
            fuzzer.check(&calls.join(" "), Patience::Quick, 1 << 20);
        }
    }
}

#[test]
fn every_function_takes_random_arguments() {
    let setting = |name, default| std::env::var(name).map_or(default, |it| it.parse().unwrap());
    let (first, cases) = (setting("QUORATE_SCRIPT_SEED", 0), setting("QUORATE_SCRIPT_CASES", 2000));
    on_a_worker(move || {
        let (fuzzer, mut answered) = (Fuzzer::new(), 0);
        for seed in first..first + cases {
            let random = &mut Random::seed_from_u64(seed);
            let function = &fuzzer.functions[seed as usize % fuzzer.functions.len()];
            let source = fuzzer.call(random, function);
            // Small limits let allocations fail in many places.
            let most_bytes: usize = *pick(random, &[64 << 10, 256 << 10, 2 << 20, 2 << 20]);
            let most_bytes = most_bytes + random.random_range(..most_bytes);
            answered += u64::from(!fuzzer.check(&source, Patience::Full, most_bytes).is_error());
        }
        assert!(answered > cases / 10, "only {answered} scripts have returned");
    });
}

/// Each allocation is the one that fails for some limit, or is close to it.
#[test]
fn memory_can_end_anywhere() {
    let source = "local t = cjson.decode('{\"a\": [1, \"b\", {\"c\": null}]}')
        redis.setresp(3)
        redis.call('hset', KEYS[1], 'a', cjson.encode(t), 1.5, redis.sha1hex(ARGV[1]))
        local all = {t.a, redis.call('hgetall', KEYS[1]), redis.pcall('incr', KEYS[1]).err}
        for i = 1, 20 do all[#all + 1] = {pcall(cjson.decode, ('['):rep(i))} end
        return all";
    let fuzzer = Fuzzer::new();
    let replies = (1..).map(|step| fuzzer.check(source, Patience::Endless, 48 * step));
    let mut failures = 0;
    for reply in replies.take_while(Value::is_error) {
        let text = encoded(&reply, Protocol::Resp2);
        assert!(text.contains("more memory") && failures < 10_000, "{text}");
        failures += 1;
    }
    assert!(failures > 100);
}
