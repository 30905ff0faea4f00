# SPDX-License-Identifier: GPL-2.0
"""A private server without the module, which reads and writes Redis's file formats for the tool."""
import contextlib
import ctypes
import os
import pathlib
import shutil
import signal
import subprocess
import time
from collections.abc import Iterator
from typing import Any

import redis  # type: ignore[import]

from . import snapshot
from .report import Failure, Progress

SHIFT_MS = 1 << 45      # DEADLINE_SHIFT in ../../commands/deadline.h
DATABASES = 4096
PR_SET_PDEATHSIG = 1

# SCAN may return a key twice, which is harmless here: a corrected time is below the shift.
UNSHIFT = """
local shift = tonumber(ARGV[2])
local function plain(time) return string.format('%d', time - shift) end
local found = redis.call('scan', ARGV[1], 'count', 1000)
for _, key in ipairs(found[2]) do
    if ARGV[3] == '1' and redis.call('type', key).ok == 'hash' then
        for _, field in ipairs(redis.call('hkeys', key)) do
            local time = redis.call('hpexpiretime', key, 'fields', 1, field)[1]
            if time > shift then redis.call('hpexpireat', key, plain(time), 'fields', 1, field) end
        end
    end
    local time = redis.call('pexpiretime', key)
    if time > shift and time < 2^62 then redis.call('pexpireat', key, plain(time)) end
end
return {found[1], #found[2]}
"""


def find_program(command: list[str]) -> list[str]:
    """Debian's redis-tools has the server under the name redis-check-rdb."""
    names = command[:1] or ["redis-server", "valkey-server", "redis-check-rdb"]
    program = next((path for name in names if (path := shutil.which(name))), None)
    if not program:
        raise Failure(f"cannot find {names[0]}: install it, or name a server with --server")
    return [os.path.abspath(program), *command[1:]]


def die_with_parent() -> None:
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


def last_lines(output: str) -> str:
    return "\n".join("  " + line for line in output.splitlines()[-4:])


def check_whole(source: pathlib.Path) -> None:
    """Each file of an append-only directory loads by itself, but has only a part of the data."""
    for manifest in source.parent.glob("*.manifest"):
        names = os.fsdecode(manifest.read_bytes()).split() if os.access(manifest, os.R_OK) else []
        parts = [path for path in source.parent.iterdir() if path.name in names]
        if source in parts and any(snapshot.has_data(part) for part in parts if part != source):
            raise Failure(f"{source} has only a part of the data: import its directory instead")


def stage(source: pathlib.Path, work: pathlib.Path) -> tuple[list[str], bool]:
    """Put the source where the server loads it.  Return its options, and if times are shifted."""
    if source.is_dir():
        manifests = list(source.glob("*.manifest"))
        if len(manifests) != 1:
            raise Failure(f"{source} is not an append-only directory: it must have one manifest")
        # The server appends to these files.
        shutil.copytree(source, work / "appendonlydir", copy_function=shutil.copyfile)
        (work / "appendonlydir").chmod(0o700)
        return ["--appendfilename", manifests[0].stem], False
    check_whole(source)
    with source.open("rb") as file:
        if not file.read(8).startswith((*snapshot.SIGNATURES, b"*", b"#")):
            raise Failure(f"{source} is neither an RDB file nor an append-only file; "
                          "if it is compressed, decompress it first")
    # An RDB file is also a valid append-only file, and one that has commands after it looks alike.
    record = snapshot.find_record(source)
    if record:
        snapshot.strip_record(source, record, work / "appendonly.aof")
    else:
        (work / "appendonly.aof").symlink_to(source.absolute())
    return [], bool(record)


def await_loaded(process: "subprocess.Popen[bytes]", server: Any) -> bool:
    progress = Progress("loading", "bytes")
    while process.poll() is None:
        with contextlib.suppress(redis.ConnectionError):
            info = server.info("persistence")
            if not info["loading"]:
                return True
            progress.total = info["loading_total_bytes"]
            progress.add(info["loading_loaded_bytes"] - progress.done)
        time.sleep(0.02)
    return False


def databases(server: Any) -> dict[int, int]:
    """The number of keys in each database that has any."""
    return {int(name[2:]): fields["keys"] for name, fields in server.info("keyspace").items()}


def unshift(server: Any) -> None:
    """Turn the module's expiry times into real ones.  Keys that are overdue disappear."""
    has_fields = int(b"hpexpiretime" in server.execute_command("COMMAND LIST"))
    sizes = databases(server)
    progress = Progress("converting expiry times", "keys", sum(sizes.values()))
    for database in sizes:
        server.select(database)
        cursor = b""
        while cursor != b"0":
            cursor, count = server.eval(UNSHIFT, 0, cursor or 0, SHIFT_MS, has_fields)
            progress.add(count)


@contextlib.contextmanager
def loaded(source: pathlib.Path, program: list[str], work: pathlib.Path) -> Iterator[Any]:
    """Yield a client of a server that has the source's data.  SAVE writes work/plain.rdb."""
    options, shifted = stage(source, work)
    command = ["redis-server", *program[1:], "--port", "0", "--unixsocket", "socket", "--save", "",
               "--dbfilename", "plain.rdb", "--databases", str(DATABASES), "--appendonly", "yes",
               "--aof-load-truncated", "no", "--auto-aof-rewrite-percentage", "0",
               "--sanitize-dump-payload", "yes", *options]
    directory = os.open(work, os.O_RDONLY)
    with (work / "output").open("wb") as output:
        process = subprocess.Popen(command, executable=program[0], cwd=work, stdout=output,
                                   stderr=output, preexec_fn=die_with_parent)
    try:
        # The path of a socket is limited to 107 bytes.
        address = f"/proc/self/fd/{directory}/socket"
        if not await_loaded(process, redis.Redis(unix_socket_path=address)):
            raise Failure(f"{program[0]} cannot load {source}:\n"
                          + last_lines((work / "output").read_text(errors="replace")))
        server = redis.Redis(unix_socket_path=address, single_connection_client=True)
        server.config_set("appendonly", "no")
        if shifted:
            unshift(server)
        yield server
    finally:
        process.kill()
        process.wait()
        os.close(directory)
