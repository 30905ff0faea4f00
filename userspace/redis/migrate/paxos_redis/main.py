# SPDX-License-Identifier: GPL-2.0
"""The command line."""
import argparse
import os
import pathlib
import shlex
import signal
import sys
import tempfile
from typing import Any

import redis  # type: ignore[import]

from . import load, scratch, snapshot
from .report import Failure, message

SCHEMES = ("redis://", "rediss://", "unix://")

# redis-py 4.3 needs these to report a reset connection, but defines them only for TCP.
redis.UnixDomainSocketConnection.host = "unix"  # type: ignore[attr-defined]
redis.UnixDomainSocketConnection.port = "socket"  # type: ignore[attr-defined]


def connect(url: str, password_variable: str) -> Any:
    # redis-py 4.3 accepts this option only for TCP.
    options = {} if url.startswith("unix://") else {"socket_connect_timeout": 10}
    try:
        server = redis.Redis.from_url(url, password=os.environ.get(password_variable),
                                      socket_timeout=120, **options)
        server.connection_pool.make_connection()
    except TypeError as error:
        raise Failure(f"the URL has an unsupported option: {error}") from error
    server.info("server")
    return server


def connect_group(arguments: argparse.Namespace) -> Any:
    group = connect(arguments.url, "REDISCLI_AUTH")
    if "paxos_state" not in group.info("paxos"):
        raise Failure("the server that --url names does not run the paxos module")
    return group


def fetch_current(group: Any, path: pathlib.Path) -> None:
    """The read waits for all acknowledged writes, and fails during an import.

    All commands use one connection, because a proxy may send another to a host that lags.
    """
    host = group.client()
    host.execute_command("READWRITE")
    host.exists("paxos-redis")
    snapshot.fetch(host, path)
    record = snapshot.find_record(path)
    if not record:
        raise Failure("the server's snapshot lacks the module's record")
    snapshot.check_complete(path, record)


def run_import(arguments: argparse.Namespace, work: pathlib.Path) -> str:
    group, source = connect_group(arguments), pathlib.Path(arguments.source)
    if arguments.source.startswith(SCHEMES):
        source = work / "source.rdb"
        server = connect(arguments.source, "PAXOS_REDIS_SOURCE_AUTH")
        if "paxos_state" in server.info("paxos"):
            fetch_current(server, source)
        else:
            snapshot.fetch(server.client(), source)
    elif (tail := pathlib.Path(f"{source}.tail")).exists():
        raise Failure(f"{tail} has later commands, which cannot be restored: use another host's "
                      f"snapshot, or move {source} elsewhere to restore it without them")
    with scratch.loaded(source, arguments.server, work) as data:
        return f"imported {load.copy(data, group, arguments.restart):,} keys"


def run_abort(arguments: argparse.Namespace, _work: pathlib.Path) -> str:
    load.abort(connect_group(arguments))
    return "aborted the import, and removed its data"


def run_backup(arguments: argparse.Namespace, work: pathlib.Path) -> str:
    fetch_current(connect_group(arguments), work / "backup.rdb")
    snapshot.publish(work / "backup.rdb", arguments.file)
    return f"wrote {arguments.file.stat().st_size:,} bytes to {arguments.file}"


def run_export(arguments: argparse.Namespace, work: pathlib.Path) -> str:
    source = arguments.backup or work / "source.rdb"
    if arguments.backup and arguments.file.exists() and arguments.file.samefile(source):
        raise Failure("the export would replace the backup: choose another name")
    if arguments.file.exists() and snapshot.find_record(arguments.file):
        raise Failure(f"{arguments.file} is a backup or the snapshot of a replicated server, which "
                      "cannot start from an export: choose another name")
    if not arguments.backup:
        fetch_current(connect_group(arguments), source)
    with scratch.loaded(source, arguments.server, work) as data:
        count = sum(scratch.databases(data).values())
        print(f"writing {count:,} keys", file=sys.stderr)
        data.save()
    snapshot.publish(work / "plain.rdb", arguments.file)
    return f"exported {count:,} keys to {arguments.file}"


def parse() -> argparse.Namespace:
    common = argparse.ArgumentParser(add_help=False)
    common.add_argument("-u", "--url", default="redis://127.0.0.1:6379",
                        help="any server of the group (default: %(default)s)")
    common.add_argument("--server", type=shlex.split, default=[], metavar="COMMAND",
                        help="the local server program that converts files, and its options")
    parser = argparse.ArgumentParser(prog="paxos-redis", epilog="See paxos-redis(1).",
                                     description="Move data into and out of a replicated Redis.")
    commands = parser.add_subparsers(required=True, metavar="COMMAND")

    def add(name: str, run: Any, summary: str) -> argparse.ArgumentParser:
        command = commands.add_parser(name, parents=[common], help=summary, description=summary)
        command.set_defaults(run=run, file=None)
        return command

    for command in (add("import", run_import, "fill an empty group from a file or a server's URL"),
                    add("restore", run_import, "fill an empty group from a backup")):
        command.add_argument("source")
        command.add_argument("--restart", action="store_true",
                             help="discard an unfinished import first")
    add("abort", run_abort, "discard an unfinished import")
    add("backup", run_backup, "write a backup").add_argument("file", type=pathlib.Path)
    export = add("export", run_export, "write an RDB file for plain Redis")
    export.add_argument("file", type=pathlib.Path)
    export.add_argument("--backup", type=pathlib.Path, help="convert this instead of a group")
    return parser.parse_args()


def main() -> int:
    arguments = parse()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        if arguments.file and arguments.file.exists() and not arguments.file.is_file():
            raise Failure(f"{arguments.file} is not a regular file")
        if arguments.file and not arguments.file.parent.is_dir():
            raise Failure(f"{arguments.file.parent} is not a directory")
        if arguments.run not in (run_abort, run_backup):
            arguments.server = scratch.find_program(arguments.server)
        # Next to the output, so that a rename can publish it.
        parent = arguments.file.absolute().parent if arguments.file else None
        with tempfile.TemporaryDirectory(prefix=".paxos-redis-", dir=parent) as work:
            print(arguments.run(arguments, pathlib.Path(work)))
    except (Failure, OSError, ValueError, redis.RedisError) as error:
        print(f"paxos-redis: {message(error)}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("paxos-redis: interrupted", file=sys.stderr)
        return 1
    return 0
