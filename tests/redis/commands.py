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
    *[f"{name} keys" for name in "MGET DEL UNLINK EXISTS".split()],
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
]
EXPIRY = ["EX ex", "PX px", "EXAT exat", "PXAT pxat"]
RARE = ["PING", "PING value", "ECHO value", "DBSIZE", "KEYS pattern", "FLUSHDB", "FLUSHALL SYNC"]
NAMES = {form.split()[0] for form in FORMS + RARE}


class Commands:
    def __init__(self, seed):
        self.random, self.deadlines, self.start_s = random.Random(seed), set(), int(time.time())
        self.pick = self.random.choice

    def chance(self, probability):
        return self.random.random() < probability

    def next(self):
        name, *arguments = self.expand(self.pick(RARE if self.chance(0.04) else FORMS))
        if self.chance(0.05):
            arguments = self.pick([arguments[:-1], arguments[:1], [], [*arguments, "extra"]])
        return [name, *arguments]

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

    def keys(self):
        return self.several(["key"], [1, 2, 5])

    def pairs(self):
        return self.several(["key value"], [1, 2, 5])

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
