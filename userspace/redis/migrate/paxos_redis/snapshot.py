# SPDX-License-Identifier: GPL-2.0
"""RDB files: fetching one from a server, and removing the module's record from one."""
import os
import pathlib
import shutil
from typing import Any, BinaryIO

from .report import Failure, Progress

BLOCK = 1 << 20
SIGNATURES = (b"REDIS", b"VALKEY")
MAGIC_BYTES, CHECKSUM_BYTES = 9, 8
OPCODE_MODULE_AUX, OPCODE_AUX = b"\xf7", b"\xfa"
TAG_END, TAG_FLOAT, TAG_DOUBLE, TAG_STRING = 0, 3, 4, 5
DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
MODULE_TYPE = sum(DIGITS.index(letter) << 6 * place
                  for place, letter in enumerate(reversed("paxos-log")))


def fetch(server: Any, path: pathlib.Path) -> None:
    """Write a point-in-time snapshot of the server, as a replica would receive it."""
    connection = server.connection_pool.make_connection()
    try:
        connection.send_command("REPLCONF", "rdb-only", "1")
        stream = connection._sock.makefile("rb")
        stream.readline()       # An older server refuses the option, which only saves it work.
        connection.send_command("SYNC")
        waiting = Progress("waiting for the server's snapshot", "s")
        while (line := stream.readline()) == b"\n":
            waiting.add(1)
        if not line.startswith(b"$"):
            raise Failure("the server did not send a snapshot: "
                          + (line[1:].decode(errors="replace").strip() or "connection closed"))
        progress = Progress("receiving", "bytes", int(line[1:]))
        with path.open("wb") as file:
            while progress.done < progress.total:
                block = stream.read(min(BLOCK, progress.total - progress.done))
                if not block:
                    raise Failure("the server closed the connection during the transfer")
                progress.add(file.write(block))
    finally:
        connection.disconnect()


def read_number(file: BinaryIO, size: int) -> int:
    data = file.read(size)
    if len(data) < size:
        raise Failure("the RDB file is truncated")
    return int.from_bytes(data, "big")


def read_length(file: BinaryIO) -> int:
    """Return a length, or -1 - N for the special string encoding N."""
    first = read_number(file, 1)
    if first < 0x40:
        return first
    if first < 0x80:
        return (first & 0x3f) << 8 | read_number(file, 1)
    if first < 0xc0:
        return read_number(file, 4 if first == 0x80 else 8)
    return -1 - (first & 0x3f)


def skip_string(file: BinaryIO) -> None:
    size = read_length(file)
    if size == -4:      # compressed
        size = read_length(file)
        read_length(file)
    elif size < 0:      # an integer
        size = 1 << (-1 - size)
    if not 0 <= size < 1 << 62:
        raise Failure("the RDB file is corrupt")
    file.seek(size, os.SEEK_CUR)


def skip_module_fields(file: BinaryIO) -> None:
    while (tag := read_length(file)) != TAG_END:
        if tag == TAG_STRING:
            skip_string(file)
        elif tag in (TAG_FLOAT, TAG_DOUBLE):
            read_number(file, 4 if tag == TAG_FLOAT else 8)
        else:
            read_length(file)


def find_record(path: pathlib.Path) -> tuple[int, int] | None:
    """Return the offsets at which the module's record begins and ends, if the file has one."""
    with path.open("rb") as file:
        if not file.read(MAGIC_BYTES).startswith(SIGNATURES):
            return None
        while True:
            start, opcode = file.tell(), file.read(1)
            if opcode == OPCODE_AUX:
                skip_string(file)
                skip_string(file)
            elif opcode == OPCODE_MODULE_AUX:
                module_type = read_length(file) >> 10
                skip_module_fields(file)
                if module_type == MODULE_TYPE:
                    return start, file.tell()
            else:
                return None


def strip_record(source: pathlib.Path, record: tuple[int, int], target: pathlib.Path) -> None:
    """Copy the file without the record.  The copy has no checksum, so verify the source first."""
    with source.open("rb") as reader, target.open("wb") as writer:
        writer.write(reader.read(record[0]))
        reader.seek(record[1])
        shutil.copyfileobj(reader, writer, BLOCK)
        writer.seek(-CHECKSUM_BYTES, os.SEEK_END)
        writer.write(bytes(CHECKSUM_BYTES))


def publish(temporary: pathlib.Path, target: pathlib.Path) -> None:
    """Give a finished file its name, so that a partial one never has it."""
    temporary.chmod(0o600)
    with temporary.open("rb") as file:
        os.fsync(file.fileno())
    temporary.replace(target)
    directory = os.open(target.parent, os.O_RDONLY)
    try:
        os.fsync(directory)
    finally:
        os.close(directory)
