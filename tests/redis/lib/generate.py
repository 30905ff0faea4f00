# SPDX-License-Identifier: GPL-2.0
"""Random commands, built from the syntax in a server's COMMAND DOCS."""
import random

# Most commands get keys of their own type, so that they do more than report an error.
KEYS = {"string": "s", "bitmap": "s", "list": "l", "set": "t", "sorted-set": "z", "hash": "h",
        "hyperloglog": "p", "geo": "g", "stream": "x", "array": "a"}
ALL_KEYS = [prefix + digit for prefix in sorted(set(KEYS.values())) for digit in "12"]
OTHERS = {"publish", "spublish", "pubsub numsub", "time", "echo", "ping", "dbsize", "swapdb", "lolwut",
          "flushdb", "memory usage", "info", "command list", "lastsave"}
# These are about other servers, or about the server's internals.
EXCLUDED = {"migrate", "wait", "waitaof", "pfselftest", "pfdebug"}
# The module refuses these.
EXCLUDED |= {"bitconvert", "bitroarop", "blmovem", "bzmove", "saddex", "sexpire", "sexpireat", "spexpire",
             "spexpireat", "spersist"}
EXCLUDED |= {f"{name} {verb}" for name in ("bless", "himport")
             for verb in ("clear", "get", "scan", "set", "prepare", "discard", "discardall", "help")}
# Commands that add data are chosen more often.
FILLING = ["set", "rpush", "sadd", "zadd", "hset", "pfadd", "geoadd", "xadd", "xgroup create", "xreadgroup",
           "sort"]
WORDS = ["a", "b", "B", "c", "d", "e", "1", "2", "3", "10", "", "ex", "long" * 20]
NUMBERS = ["0", "1", "2", "3", "-1", "-2", "5"]
FLOATS = [*NUMBERS, "0.1", "-0", "1e17", "-1e17", "inf"]
IDS = ["0", "1-1", "2-0", "3-1", "5-0", "9-9"]
COUNTS = {"numkeys", "numfields", "numids", "num-members", "num-vertices"}
DURATIONS = {"seconds", "milliseconds", "ttl"}


def mapping(flat):
    fields = {key.decode(): value for key, value in zip(flat[::2], flat[1::2], strict=True)}
    return fields | ({"arguments": list(map(mapping, fields["arguments"]))} if "arguments" in fields else {})


def text(fields, name):
    return fields.get(name, b"").decode()


class Generator:
    def __init__(self, seed, docs, payload):
        """`docs` is the reply to COMMAND DOCS, and `payload()` returns an argument for RESTORE."""
        self.random = random.Random(seed)
        self.payload = payload
        self.syntax = {}
        self.learn(docs)
        self.names = sorted(self.syntax)
        # TTLs lie far apart, so that comparing two of them does not depend on the clock.
        self.durations = []

    def learn(self, docs):
        for name, flat in mapping(docs).items():
            doc, name = mapping(flat), name.replace("|", " ")
            if "subcommands" in doc:
                self.learn(doc["subcommands"])
            elif name in OTHERS or text(doc, "group") in [*KEYS, "generic"] and name not in EXCLUDED:
                self.syntax[name] = doc

    def command(self, name=None):
        """The command's name, and all of its words."""
        self.name = name or self.random.choice(FILLING if self.random.random() < 0.35 else self.names)
        self.group = text(self.syntax[self.name], "group")
        self.count = self.random.randint(1, 3)
        words = self.sequence(self.syntax[self.name].get("arguments", []))
        if words and self.random.random() < 0.06:
            self.damage(words)
        return self.name, [*self.name.split(), *words]

    def damage(self, words):
        at = self.random.randrange(len(words))
        how = self.random.randrange(3)
        if how == 0:
            words += words[-2:]
        elif how == 1 and isinstance(words[at], str) and words[at].isupper():
            words[at] += "\0"
        else:
            words.append("nonsense")

    def sequence(self, arguments):
        words, counted = [], False
        for argument in arguments:
            flags = argument.get("flags", [])
            counted |= text(argument, "name") in COUNTS or text(argument, "token") == "STREAMS"
            if b"optional" in flags and self.random.random() < 0.6:
                continue
            times = 1
            if b"multiple" in flags:
                times = self.count if counted or self.group == "stream" else self.random.randint(1, 6)
            for repeat in range(times):
                if "token" in argument and (not repeat or b"multiple_token" in flags):
                    words.append(text(argument, "token"))
                words += self.argument(argument)
        return words

    def argument(self, argument):
        kind, name = text(argument, "type"), text(argument, "name").lower()
        if kind == "pure-token":
            return []
        if kind == "block":
            return self.sequence(argument["arguments"])
        if kind == "oneof":
            return self.sequence([self.random.choice(argument["arguments"])])
        if name == "serialized-value":
            return [self.payload()]
        return [self.random.choice(self.values(kind, name))]

    def duration(self):
        if not self.durations:
            self.durations = self.random.sample(range(1, 10000), 9999)
        return self.durations.pop() * 10**7

    def values(self, kind, name):
        if kind == "key":
            prefix = self.random.choice("ltz") if self.name.startswith("sort") else KEYS.get(self.group)
            return [prefix + "1", prefix + "2"] if prefix and self.random.random() < 0.9 else ALL_KEYS
        if name in COUNTS:
            return [str(self.count)]
        if name in DURATIONS and self.group != "stream":
            return [str(self.duration())] * 6 + ["0", "-1", str(10**16 + self.duration())]
        if kind == "unix-time":
            return [str(2 * 10**12 + self.duration())] * 4 + ["1"]
        if kind == "pattern":
            return ["*", "s*", "#", "nosort", "h1->*", "h*->a"]
        if name == "timeout":
            return ["0.001"]
        return self.by_name(name) or {"integer": NUMBERS, "double": FLOATS}.get(kind, WORDS)

    def by_name(self, name):
        if self.group == "stream":
            return {"id": [*IDS, *[">" if self.name == "xreadgroup" else f"{self.random.randrange(99)}-*"] * 4],
                    "start": ["-", *IDS], "end": ["+", *IDS], "threshold": ["0", "2", "5"],
                    "milliseconds": ["1"], "min-idle-time": ["0", "0", "1"], "last-id": IDS, "lastid": IDS,
                    "group": ["g"], "groupname": ["g"], "consumer": ["c", "d"],
                    "consumername": ["c", "d"]}.get(name)
        if self.name == "argrep" and name in ("start", "end"):
            return ["-", "+", "1"]
        if name in ("lowerbound", "upperbound"):
            return NUMBERS
        if name.endswith("-digest"):
            return ["0123456789abcdef"]
        if self.group == "sorted-set" and name in ("min", "max", "start", "stop"):
            lex = ["-", "+", "[b", "(d"]
            return lex if "lex" in self.name else [*NUMBERS, "-inf", "(1", *lex[:3]]
        return {"db": ["0", "1", "16"], "destination-db": ["0", "1", "16"], "index1": ["0", "1"],
                "index2": ["0", "1", "20"], "cursor": ["0"], "encoding": ["u4", "i8"],
                "operation": ["AND", "OR", "XOR", "NOT"], "longitude": ["1", "1.001", "2"],
                "latitude": ["1", "1.001"], "radius": ["1", "500"]}.get(name)
