# SPDX-License-Identifier: LGPL-2.1-only
"""Runs SQL for database.py so that it has the same effect on every host.

A write enforces foreign keys, and takes the time and its random numbers from its request.
last_insert_rowid() starts at 0 in each write. These are refused:

* BEGIN, COMMIT, ROLLBACK, SAVEPOINT, ATTACH, VACUUM, ANALYZE, and EXPLAIN without QUERY PLAN
* PRAGMA, except that a read may inspect the schema and check the database
* temporary objects, and virtual tables such as FTS
* the tables _position and _clients, and inserts into sqlite_sequence
* the rowid 2**63 - 1, and columns named _rowid_
* date and time functions in indexes and generated columns
* in a write, 'localtime', 'utc', and functions that describe the host, such as sqlite_version()
* a statement of over 100 million steps, and a value or a reply of over 16 MiB
* a write that adds more than 256 MiB to the database, or more than its request allows
"""

import datetime
import functools
import hashlib
import json
import os
import pathlib
import re
import sqlite3
from collections import defaultdict
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from typing import Any

PRIVATE = {"_position", "_clients", "dbstat", "fts3_tokenizer", "sqlite_dbpage", "sqlite_stmt"}
REFUSED = {
    sqlite3.SQLITE_ANALYZE: "ANALYZE is refused",
    sqlite3.SQLITE_ATTACH: "ATTACH is refused",
    sqlite3.SQLITE_CREATE_VTABLE: "virtual tables are refused",
    sqlite3.SQLITE_PRAGMA: "PRAGMA {} is refused",
    sqlite3.SQLITE_SAVEPOINT: "savepoints are refused: each request is one transaction",
    sqlite3.SQLITE_TRANSACTION: "{} is refused: each request is one transaction"}
READ_PRAGMAS = {"foreign_key_check", "foreign_key_list", "index_info", "index_list", "index_xinfo",
                "integrity_check", "quick_check", "table_info", "table_list", "table_xinfo"}
DATE_FUNCTIONS = {"date", "datetime", "julianday", "strftime", "time", "timediff", "unixepoch"}
# Functions that a schema may use, but that are not marked as deterministic or can read the clock.
UNSTABLE = f"""SELECT name, max(narg, -1) FROM pragma_function_list WHERE type = 's' AND
    NOT flags & 0x80000 AND (NOT flags & 0x800 OR name GLOB 'current_*' OR name GLOB 'sqlite_*'
    OR name IN {tuple(DATE_FUNCTIONS)})"""
# A statement has these errors on every host. Any other, such as a full disk, stops this host.
REJECTIONS = {sqlite3.SQLITE_AUTH, sqlite3.SQLITE_CONSTRAINT, sqlite3.SQLITE_ERROR,
              sqlite3.SQLITE_INTERRUPT, sqlite3.SQLITE_MISMATCH, sqlite3.SQLITE_TOOBIG}
BAD_INPUT = (LookupError, OverflowError, RecursionError, TypeError, ValueError)
STEPS_MAX = 100_000_000     # of one statement, so that an endless one cannot stop every host
LENGTH_MAX = 16 << 20       # of one value, and of the rows in a reply
GROWTH_MIN = 1 << 20        # no request allows less, so that small writes never depend on pages
GROWTH_MAX = 256 << 20      # of the database in one write, which shared_error() keeps in memory
VIRTUAL = 2                 # in PRAGMA table_xinfo, a generated column that is not stored
ROWID_MAX = 2**63 - 1
NO_ROWIDS = f"a rowid or an AUTOINCREMENT id must be less than {ROWID_MAX}"


def connect(path: str, mode: str = "rwc") -> sqlite3.Connection:
    return sqlite3.connect(f"{pathlib.Path(path).absolute().as_uri()}?mode={mode}", uri=True,
                           isolation_level=None, check_same_thread=False, cached_statements=0)


def quote(name: str) -> str:
    return '"' + name.replace('"', '""') + '"'


def code(error: BaseException) -> int:
    return getattr(error, "sqlite_errorcode", sqlite3.SQLITE_ERROR) & 0xff


def growth(request: Any) -> int:
    """Return the bytes that a write may add to the database."""
    wanted = request.get("growth")
    return min(max(wanted, GROWTH_MIN), GROWTH_MAX) if isinstance(wanted, int) else GROWTH_MAX


def too_large(request: Any) -> ValueError:
    return ValueError(f"the database is full: this write may add at most {growth(request) >> 20}"
                      f" MiB, and an AUTOINCREMENT id must be less than {ROWID_MAX}")


def refuse(function: str, *_: Any) -> None:
    raise ValueError(f"{function}() is refused in a write: pass a parameter")


class Session:
    """A connection that runs clients' statements within limits."""

    text = staticmethod(repr)       # of a row, for its length and the digest

    def __init__(self, path: str, mode: str) -> None:
        self.path, self.db = path, connect(path, mode)
        self.db.text_factory = lambda text: text.decode(errors="backslashreplace")
        self.failure: BaseException | None = None       # of a callback
        self.length = 0                                 # of the reply so far

    def callback(self, function: Callable[..., Any]) -> Callable[..., Any]:
        """SQLite fails the statement if a callback raises an exception, but discards that."""
        def call(*arguments: Any) -> Any:
            try:
                return function(*arguments)
            except BaseException as error:
                self.failure = self.failure or error
                raise
        return call

    def authorize(self, action: int, one: str, two: str, schema: str | None) -> None:
        if action in REFUSED:
            raise ValueError(REFUSED[action].format(one))
        if action == sqlite3.SQLITE_INSERT and schema == "temp":
            raise ValueError("temporary tables, views and triggers are refused")
        if private := {one.lower(), two.lower()} & PRIVATE:
            raise ValueError(f"access to {min(private)} is refused")

    @contextmanager
    def limits(self) -> Iterator[None]:
        def authorize(action: int, one: str | None, two: str | None, schema: Any, _: Any) -> int:
            self.authorize(action, one or "", two or "", schema)
            return sqlite3.SQLITE_OK

        def count(cursor: sqlite3.Cursor, row: Any) -> Any:
            self.length += len(self.text(row))
            if self.length > LENGTH_MAX:
                raise ValueError("the reply is too long")
            if [column[0] for column in cursor.description[:2]] == ["addr", "opcode"]:
                raise ValueError("EXPLAIN is not deterministic")
            return row

        db = self.db
        db.row_factory, limit = count, db.setlimit(sqlite3.SQLITE_LIMIT_LENGTH, LENGTH_MAX)
        db.set_authorizer(self.callback(authorize))
        db.set_progress_handler(lambda: 1, STEPS_MAX)
        try:
            yield
        finally:
            db.row_factory = None
            db.setlimit(sqlite3.SQLITE_LIMIT_LENGTH, limit)
            db.set_authorizer(None)
            db.set_progress_handler(None, 0)

    def execute(self, statement: Any) -> list[Any]:
        with self.limits():
            return self.db.execute(*statement).fetchall()

    def explain(self, error: Exception) -> str:
        if code(error) == sqlite3.SQLITE_INTERRUPT:
            return f"the statement takes more than {STEPS_MAX} steps"
        return str(self.failure or error)

    def reject(self, error: Exception) -> str:
        """Return the reply for an error that every host has, and raise any other."""
        if self.failure and not isinstance(self.failure, (sqlite3.Error, *BAD_INPUT)):
            raise self.failure
        # SQLite cannot read back a few definitions. A damaged schema fails again after a rollback.
        if code(error) not in REJECTIONS and not str(error).startswith("malformed database schema"):
            raise error
        return json.dumps({"error": self.explain(error)})


class Reader(Session):
    """Runs one read, which may depend on the host."""

    def __init__(self, path: str) -> None:
        super().__init__(path, "ro")

    def authorize(self, action: int, one: str, two: str, schema: str | None) -> None:
        if action != sqlite3.SQLITE_PRAGMA or one.lower() not in READ_PRAGMAS:
            super().authorize(action, one, two, schema)

    def read(self, statement: Any) -> str:
        with closing(self.db):
            try:
                return json.dumps({"rows": [self.execute(statement)]}, default=bytes.hex)
            except (sqlite3.Error, *BAD_INPUT) as error:
                if code(error) not in REJECTIONS:
                    raise
                return self.reject(error)


class Writer(Session):
    """Runs transactions. The subclasses have the rules of each version."""

    version: int

    def __init__(self, path: str, **functions: Callable[..., Any] | None) -> None:
        """The functions replace unstable ones, also in defaults and triggers. None keeps one."""
        super().__init__(path, "rwc")
        self.actions = defaultdict[int, set[str]](set)      # the tables of the current statement
        self.plain = sqlite3.connect(":memory:", check_same_thread=False)
        for name, count in self.plain.execute(UNSTABLE).fetchall():
            if function := functions.get(name, functools.partial(refuse, name)):
                self.db.create_function(name, count, self.callback(function))
        try:
            self.db.execute("SELECT 1 FROM sqlite_schema LIMIT 0")
        except sqlite3.Error as error:
            if "non-deterministic functions" not in str(error):
                raise
            raise sqlite3.NotSupportedError(
                f"{path}: date and time functions are refused in indexes and generated columns:"
                " use an ordinary column instead"
                + str(error).removeprefix("malformed database schema").partition(" - ")[0]) from None

    def authorize(self, action: int, one: str, two: str, schema: str | None) -> None:
        if one != "sqlite_temp_master":
            self.actions[action].add(two if action == sqlite3.SQLITE_ALTER_TABLE else one)
        super().authorize(action, one, two, schema)

    def execute(self, statement: Any) -> list[Any]:
        self.actions.clear()
        rows = super().execute(statement)
        if self.actions[sqlite3.SQLITE_SELECT]:
            for table in self.actions[sqlite3.SQLITE_CREATE_TABLE]:
                self.number_columns(table, repr(statement))
        return rows

    def number_columns(self, table: str, statement: str) -> None:
        """CREATE TABLE AS names equal columns a, a:1 to a:4, and then with random numbers."""
        for index, name, *_ in self.pragma("table_info", table):
            match = re.fullmatch(r"(.*)(:[5-9]|:\d\d+)", name, re.DOTALL)
            if match and match[2] not in statement and not self.db.execute(
                    "SELECT 1 FROM sqlite_schema WHERE name != ? COLLATE NOCASE AND instr(sql, ?)",
                    [table, match[2]]).fetchall():
                self.db.execute(f"ALTER TABLE {quote(table)} RENAME {quote(name)}"
                                f" TO {quote(f'{match[1]}:{index}')}")

    def pragma(self, name: str, table: str) -> list[Any]:
        return self.db.execute(f"PRAGMA main.{name}({quote(table)})").fetchall()

    def check_rowids(self, table: str) -> None:
        # A table that has no rowids gets the outer column.
        if self.db.execute(f"SELECT (SELECT 1 FROM {quote(table)} WHERE _rowid_ = {ROWID_MAX})"
                           " FROM (SELECT 0 AS _rowid_)").fetchone()[0]:
            raise ValueError("after the largest rowid, SQLite would pick rowids at random")

    def run(self, statements: Any, request: Any) -> list[Any]:
        self.failure, self.length = None, 0
        # The old position and last_insert_rowid() differ between hosts.
        self.db.executescript("BEGIN IMMEDIATE; DELETE FROM _position;"
                              "INSERT INTO _position(rowid, bytes) VALUES (0, x'')")
        return [self.execute(statement) for statement in statements]

    def shared_error(self, error: Exception, statements: Any, request: Any) -> Exception:
        """Return the error that the other hosts have, if this host can tell."""
        return error

    def write(self, statements: Any, request: Any, record: Callable[[str], None]) -> str:
        """Return the reply, and commit it with record(). After an error, commit nothing else."""
        try:
            reply = json.dumps({"rows": self.run(statements, request)}, default=bytes.hex)
        except (sqlite3.Error, *BAD_INPUT) as error:
            self.db.rollback()
            reply = self.reject(self.shared_error(error, statements, request))
        else:
            try:
                record(reply)
                self.db.commit()
                return reply
            except sqlite3.IntegrityError as error:     # a deferred foreign key
                self.db.rollback()
                reply = self.reject(error)
        return self.record_error(reply, record)

    def record_error(self, reply: str, record: Callable[[str], None]) -> str:
        self.db.rollback()
        self.db.execute("BEGIN IMMEDIATE")
        record(reply)
        self.db.commit()
        return reply

    def rows(self, table: str) -> Iterator[Any]:
        """Yield what the digest covers."""
        try:
            yield from self.db.execute(f"SELECT * FROM {quote(table)}")
        except sqlite3.Error as error:
            if code(error) not in REJECTIONS:
                raise
            yield str(error)    # a generated column can fail for an older row, on every host

    def digest(self) -> int:
        digest = hashlib.sha256()
        for kind, name, sql in self.db.execute("SELECT type, name, sql FROM sqlite_schema"
                                               " WHERE name != '_position' ORDER BY 1, 2"):
            digest.update(self.text(sql).encode())
            for row in self.rows(name) if kind == "table" else ():
                digest.update(self.text(row).encode())
        return int.from_bytes(digest.digest())


class Version1(Writer):
    """The rules of release 0.3.0. Its replies are part of the state, so they must not change."""

    version = 1

    def authorize(self, action: int, one: str, two: str, schema: str | None) -> None:
        if "sqlite_sequence" in (one.lower(), two.lower()):
            raise ValueError("AUTOINCREMENT is refused")
        super().authorize(action, one, two, schema)

    def execute(self, statement: Any) -> list[Any]:
        rows = super().execute(statement)
        written = self.actions[sqlite3.SQLITE_INSERT] | self.actions[sqlite3.SQLITE_UPDATE]
        with self.limits():
            for table in sorted(written):
                self.check_rowids(table)
        return rows

    def explain(self, error: Exception) -> str:
        return str(error).replace("user-defined function raised exception",
                                  "the statement is not deterministic: pass a parameter")


class Version2(Writer):
    """The rules of release 0.4.0, as at the top of this file. Its replies must not change either."""

    version = 2

    def __init__(self, path: str) -> None:
        super().__init__(
            path, changes=None, last_insert_rowid=None, randomblob=self.randomblob,
            random=lambda: int.from_bytes(self.randomblob(8), signed=True),
            current_date=lambda: self.date("date"), current_time=lambda: self.date("time"),
            current_timestamp=lambda: self.date("datetime"),
            **{name: functools.partial(self.date, name) for name in DATE_FUNCTIONS})
        self.request: Any = None
        self.draws = 0      # of random numbers for this request
        for table in self.tables():
            self.guard(table)

    def date(self, name: str, *arguments: Any) -> Any:
        """Call the built-in function, with the request's time instead of the clock."""
        values, first = list(arguments), int(name == "strftime")
        if len(values) == first:
            values.append("now")
        for index, value in list(enumerate(values))[first:]:
            text = value.decode("latin-1") if isinstance(value, bytes) else str(value)
            word = text.partition("\0")[0].lower()
            if word in ("localtime", "utc"):
                raise ValueError(f"'{word}' is refused in a write: hosts have their own time zones")
            if word in ("subsec", "subsecond") and (index == first or name == "timediff"):
                raise ValueError(f"'{word}' is refused as a time: use 'now', '{word}'")
            if word == "now":
                now = datetime.datetime.fromisoformat(self.request["time"])
                values[index] = now.isoformat(" ", "milliseconds")
        marks = ", ".join("?" * len(values))
        return self.plain.execute(f"SELECT {name}({marks})", values).fetchone()[0]

    def randomblob(self, length: Any) -> bytes:
        self.draws += 1
        stream = hashlib.shake_128(f"{self.request['seed']} {self.draws}".encode())
        return stream.digest(min(max(int(length), 1), LENGTH_MAX + 1))

    def authorize(self, action: int, one: str, two: str, schema: str | None) -> None:
        # SQLite implements these two with statements that a client may not run.
        internal = (self.actions[sqlite3.SQLITE_ALTER_TABLE] or
                    self.actions[sqlite3.SQLITE_DROP_TABLE])
        if action == sqlite3.SQLITE_PRAGMA and internal:
            return
        if action == sqlite3.SQLITE_PRAGMA and one.lower().endswith("foreign_keys"):
            raise ValueError(f'PRAGMA {one} is refused: add "foreign_keys": false to the request')
        if action == sqlite3.SQLITE_READ and one == "sqlite_temp_master" and not internal:
            raise ValueError("access to the temporary schema is refused")
        if action == sqlite3.SQLITE_CREATE_TABLE and one.startswith("sqlite_stat"):
            raise ValueError(REFUSED[sqlite3.SQLITE_ANALYZE])
        if one == "sqlite_sequence" and (action == sqlite3.SQLITE_INSERT or
                                         action == sqlite3.SQLITE_UPDATE and two == "ROWID"):
            raise ValueError("inserts into sqlite_sequence are refused: use UPDATE to set seq")
        super().authorize(action, one, two, schema)

    def tables(self, name: str | None = None) -> list[str]:
        return [table for (table,) in self.db.execute(
            "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'sqlite_*'"
            " AND name = coalesce(?, name) COLLATE NOCASE AND rootpage", [name])]

    def guard(self, table: str) -> None:
        """Add triggers that refuse the largest rowid, even if the statement would remove it."""
        without_rowid = self.pragma("index_info", table)
        if without_rowid or self.db.execute("SELECT 1 FROM temp.sqlite_schema WHERE tbl_name = ?",
                                            [table]).fetchall():
            return
        for event in "INSERT", "UPDATE":    # no client can guess the names
            self.db.execute(f"CREATE TEMP TRIGGER _{os.urandom(16).hex()} AFTER {event} ON"
                            f" main.{quote(table)} WHEN new._rowid_ = {ROWID_MAX}"
                            f" BEGIN SELECT RAISE(ABORT, '{NO_ROWIDS}'); END")

    def check_table(self, table: str) -> None:
        if any(row[1].lower() == "_rowid_" for row in self.pragma("table_xinfo", table)):
            raise ValueError(f"{table}: a column named _rowid_ is refused")
        if any(row[2].lower() in PRIVATE for row in self.pragma("foreign_key_list", table)):
            raise ValueError(f"{table}: a foreign key to a private table is refused")

    def check_database(self) -> None:
        """Raise ValueError if these rules could not have produced the database."""
        for (table,) in self.db.execute("SELECT name FROM sqlite_schema WHERE type = 'table'"
                                        " AND NOT rootpage").fetchall():
            raise ValueError(f"{table}: {REFUSED[sqlite3.SQLITE_CREATE_VTABLE]}")
        for table in self.tables():
            self.check_table(table)
            self.check_rowids(table)

    def execute(self, statement: Any) -> list[Any]:
        rows = super().execute(statement)
        for name in (*self.actions[sqlite3.SQLITE_CREATE_TABLE],
                     *self.actions[sqlite3.SQLITE_ALTER_TABLE]):
            for table in self.tables(name):
                self.check_table(table)
                self.guard(table)
        return rows

    def number(self, pragma: str) -> int:
        return int(self.db.execute(f"PRAGMA {pragma}").fetchone()[0])

    @contextmanager
    def growth_limit(self, request: Any) -> Iterator[None]:
        """Only pages in use count, because a compacted copy of the database has fewer free ones."""
        allowed = growth(request) // self.number("page_size")
        pages, usual = self.number("page_count"), self.number("max_page_count")
        used = pages - self.number("freelist_count")
        self.number(f"max_page_count = {min(pages + allowed, usual)}")
        try:
            yield
        finally:
            self.number(f"max_page_count = {usual}")
        if self.number("page_count") - self.number("freelist_count") > used + allowed:
            raise too_large(request)

    def shared_error(self, error: Exception, statements: Any, request: Any) -> Exception:
        """The growth limit and an exhausted AUTOINCREMENT have the error of a full disk."""
        if code(error) != sqlite3.SQLITE_FULL:
            return error
        with closing((trial := type(self)(self.path)).db):      # without a disk
            trial.db.executescript("PRAGMA cache_spill = OFF; PRAGMA temp_store = MEMORY")
            try:
                trial.run(statements, request)
            except (sqlite3.Error, *BAD_INPUT) as second:
                if code(second) == sqlite3.SQLITE_FULL or second.args == too_large(request).args:
                    return too_large(request)
        return error

    def run(self, statements: Any, request: Any) -> list[Any]:
        self.request, self.draws = request, 0
        enforce = request.get("foreign_keys") is not False
        self.db.execute(f"PRAGMA foreign_keys = {enforce}")
        with self.growth_limit(request):
            rows = super().run(statements, request)
        if not enforce and (broken := self.db.execute("PRAGMA foreign_key_check").fetchone()):
            raise ValueError(f"FOREIGN KEY constraint failed: {broken[0]} refers to {broken[2]}")
        return rows


class Version3(Version2):
    """The same SQL, with a digest that depends on neither Python's version nor SQLite's."""

    version = 3
    text = staticmethod(ascii)      # repr() depends on Python's Unicode tables

    def execute(self, statement: Any) -> list[Any]:
        """In an index, SQLite takes an unknown "name" for a string, until that column is added.

        Release 0.5.0 rebuilds the index at this point, and later writes depend on that.
        """
        rows = super().execute(statement)
        for table in self.actions[sqlite3.SQLITE_ALTER_TABLE]:
            for _, column, *_ in self.pragma("table_xinfo", table)[-1:]:
                for (index,) in self.db.execute(
                        "SELECT name FROM sqlite_schema WHERE type = 'index' AND tbl_name = ?"
                        " AND instr(lower(sql), lower(?))", [table, quote(column)]).fetchall():
                    self.db.execute(f"REINDEX main.{quote(index)}")
        return rows

    def rows(self, table: str) -> Iterator[Any]:
        if table == "_clients":     # hosts may word a reply differently
            return self.db.execute("""SELECT client, sequence, reply GLOB '{"error"*'"""
                                   " FROM _clients ORDER BY rowid")
        stored = [quote(row[1]) for row in self.pragma("table_xinfo", table) if row[6] != VIRTUAL]
        order = [f"{quote(name)} COLLATE {quote(collation)}{' DESC' * descending}"  # WITHOUT ROWID
                 for _, _, name, descending, collation, key in self.pragma("index_xinfo", table)
                 if key]
        return self.db.execute(f"SELECT {', '.join(stored)} FROM {quote(table)}"
                               f" ORDER BY {', '.join(order) or '_rowid_'}")
