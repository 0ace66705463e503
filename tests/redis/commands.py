"""Seeded random commands on a few keys, valid and invalid."""

import random
import time

MAX, MIN = 2**63 - 1, -(2**63)
KEYS = [b"a", b"b", b"A", b"ab", b"a b", b"a*", b"k\r\n\x00\xff", b"\x00", b"\xfe\x80", "é"]
INTEGERS = [0, 1, -1, 2, 7, -3, 100, -100, 2**31, MAX, MAX - 1, MIN, MIN + 1]
MALFORMED = ["", "x", " 1", "1 ", "+1", "01", "-0", "1.0", "1e3", MAX + 1, MIN - 1, b"1\x00"]
# Rounding depends on the reference's `long double`, so sums of these are exact.
FLOATS = ["0.5", "-1.25", "3.0e3", ".5", "2.", "-0", 4, "inf", "nan", "1e", "", " 1"]
PATTERNS = ["*", "a*", "?", "??", "[ab]", "[^a]*", "[a-c]?", "a\\*", "*b", b"*\xff", "none", ""]
# Deadlines are at least this far from each other and from now, so no reply depends on timing.
SPACING_S = 100_000

# Each lower-case word is a method that draws arguments.
FORMS = [
    *["SET key value set_options"] * 8,
    *["GET key", "PTTL key", "SET key integer"] * 2,
    *[f"{name} key" for name in "GETDEL TTL TYPE STRLEN INCR DECR PERSIST".split()],
    *["MGET keys", "DEL written_keys", "UNLINK written_keys", "EXISTS keys"],
    *[f"{name} key value" for name in "SETNX GETSET APPEND DELIFEQ".split()],
    "SETEX key ex value",
    "PSETEX key px value",
    "GETEX key getex_options",
    "EXPIRETIME key",
    "PEXPIRETIME key",
    "MSET pairs",
    "GETRANGE key integer integer",
    "INCRBY key integer",
    "DECRBY key integer",
    "INCRBYFLOAT float_key float",
    "EXPIRE key ex conditions",
    "PEXPIRE key px conditions",
    "EXPIREAT key exat conditions",
    "PEXPIREAT key pxat conditions",
    *["HSET key field_pairs", "SADD key fields"] * 3,
    *[f"{name} key" for name in "HGETALL HKEYS HVALS HLEN SMEMBERS SCARD".split()],
    *[f"{name} key field" for name in "HGET HEXISTS HSTRLEN SISMEMBER".split()],
    *[f"{name} key fields" for name in "HDEL HMGET SREM SMISMEMBER".split()],
    "HMSET key field_pairs",
    "HSETNX key field value",
    "HINCRBY key field integer",
    "HINCRBYFLOAT float_hash field float",
    "HSCAN key zero MATCH pattern",
    "HSCAN key zero NOVALUES",
    "SSCAN key zero MATCH pattern",
    # With such counts, nothing is left to chance.
    "SPOP key all_or_none",
    "SRANDMEMBER key all_or_none",
]
SCRIPTS = [
    "return redis.call(ARGV[1], KEYS[1], unpack(ARGV, 2))",
    "local r = redis.pcall(ARGV[1], KEYS[1], unpack(ARGV, 2)) return {type(r), r}",
]
# The order of a collection, and the time, differ between the servers.
SCRIPTED = "SET GET INCR INCRBY APPEND GETDEL STRLEN TYPE PERSIST EXPIRE HSET HGET HMGET HDEL"
SCRIPTED += " HINCRBY HLEN SADD SREM SCARD SISMEMBER SMISMEMBER"
EXPIRY = ["EX ex", "PX px", "EXAT exat", "PXAT pxat"]
RARE = ["PING", "PING value", "ECHO value", "DBSIZE", "KEYS pattern", "FLUSHDB", "FLUSHALL SYNC"]
NAMES = {form.split()[0] for form in FORMS + RARE}


class Commands:
    def __init__(self, seed, batches):
        self.batches = batches
        self.random, self.deadlines, self.start_s = random.Random(seed), set(), int(time.time())
        self.pick = self.random.choice

    def chance(self, probability):
        return self.random.random() < probability

    def next(self):
        name, *arguments = self.expand(self.pick(RARE if self.chance(0.04) else FORMS))
        if self.chance(0.05) and name.upper() not in ["SPOP", "SRANDMEMBER"]:
            has_one_key = name.upper() in ["DEL", "UNLINK"] and not self.batches
            extra = arguments[0] if has_one_key else "extra"
            arguments = self.pick([arguments[:-1], arguments[:1], [], [*arguments, extra]])
        return [name, *arguments]

    def on_key(self, key):
        """A command with the right number of arguments, whose reply is the same everywhere."""
        name, _, *rest = self.expand(self.pick([it for it in FORMS if it.split()[0] in SCRIPTED.split()]))
        return [name, key, *rest]

    def program(self):
        """The commands of a script call or of a block, on one key."""
        key = self.key()
        if self.chance(0.4):
            name, _, *rest = self.on_key(key)
            return [[self.pick(["EVAL"] * 5 + ["EVAL_RO"]), self.pick(SCRIPTS), 1, key, name, *rest]]
        watch = [["WATCH", key], *[["SET", key, 1]] * self.chance(0.3)] * self.chance(0.3)
        block = [self.on_key(key) for _ in range(self.pick([0, 1, 2, 6]))]
        invalid = [["GET"]] * self.chance(0.05)
        return [*watch, ["MULTI"], *block, *invalid, [self.pick(["EXEC"] * 9 + ["DISCARD"])]]

    def expand(self, form):
        words = []
        for word in form.split():
            drawn = getattr(self, word)() if word.islower() else self.pick([word, word.lower()])
            words += drawn if isinstance(drawn, list) else [drawn]
        return words

    def several(self, forms, counts):
        return self.expand(" ".join(self.random.choices(forms, k=self.pick(counts))))

    def key(self):
        return self.pick(KEYS[:2] if self.chance(0.5) else KEYS)

    def float_key(self):
        return "float"

    def float_hash(self):
        return "floats"

    def zero(self):
        return 0

    def all_or_none(self):
        return self.pick([0, 99])

    def field(self):
        return self.pick(["", "a", "ab", 1, b"\xff,:"])

    def fields(self):
        return self.several(["field"], [1, 2, 5])

    def field_pairs(self):
        return self.several(["field value"], [1, 2, 5])

    def keys(self):
        return self.several(["key"], [1, 2, 5])

    def written_keys(self):
        keys = self.keys()
        return keys if self.batches else keys[:1] * len(keys)

    def pairs(self):
        pairs = self.several(["key value"], [1, 2, 5])
        if not self.batches:
            pairs[::2] = pairs[:1] * (len(pairs) // 2)
        return pairs

    def pattern(self):
        return self.pick(PATTERNS)

    def integer(self):
        return self.pick(MALFORMED if self.chance(0.15) else INTEGERS)

    def float(self):
        return self.pick(FLOATS)

    def value(self):
        binary = self.random.randbytes(self.pick([1, 9, 300, 20_000]))
        return self.pick(["", "", 1, 1, "$-1\r\n", self.integer(), binary])

    def set_options(self):
        options = ["NX", "XX", "GET", "GET", "IFEQ value", "KEEPTTL", *EXPIRY]
        return self.several(options, [0, 1, 1, 2, 2, 3])

    def getex_options(self):
        return self.several(["PERSIST", *EXPIRY], [0, 1, 1, 2])

    def conditions(self):
        return self.several(["NX", "XX", "GT", "LT"], [0, 0, 1, 1, 2])

    def expiry(self, origin_s, per_second, extremes):
        if self.chance(0.2):
            return self.pick([0, -1, MIN, self.pick(MALFORMED), *extremes])
        while (step := self.random.randrange(1, 1_000_000)) in self.deadlines:
            pass
        self.deadlines.add(step)
        return (origin_s + step * SPACING_S) * per_second

    def ex(self):
        return self.expiry(0, 1, [MAX, MAX // 1000])

    def px(self):
        return self.expiry(0, 1000, [MAX])

    def exat(self):
        return self.expiry(self.start_s, 1, [1, MAX, MAX // 1000])

    def pxat(self):
        return self.expiry(self.start_s, 1000, [1, MAX])
