# SPDX-License-Identifier: GPL-2.0
"""RDB files: fetching one from a server, and removing the module's record from one."""
import os
import pathlib
import shutil
import time
from typing import Any, BinaryIO

from .report import Failure, Progress

BLOCK = 1 << 20
SIGNATURES = (b"REDIS", b"VALKEY")
MAGIC_BYTES, CHECKSUM_BYTES, LOG_ID_BYTES = 9, 8, 16
OPCODE_MODULE_AUX, OPCODE_AUX, OPCODE_EOF = b"\xf7", b"\xfa", b"\xff"
TAG_END, TAG_FLOAT, TAG_DOUBLE, TAG_STRING = 0, 3, 4, 5
CRC_POLYNOMIAL = 0x95ac9329ac4bc9b5     # CRC-64 by Jones, reflected
IMPORT_MARK = b"\x0cpaxos-import\x05\x14\x01"   # see save() in ../import.c
LOG_ID_MARK = b"\x0cpaxos-log-id\x05\x10"       # see source_save() in ../../snapshot/source.c
DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
MODULE_TYPE = sum(DIGITS.index(letter) << 6 * place
                  for place, letter in enumerate(reversed("paxos-log")))


def fetch(server: Any, path: pathlib.Path) -> None:
    """Write a point-in-time snapshot, as a replica would receive it.  @server has one connection."""
    if server.info("cluster").get("cluster_enabled"):
        raise Failure("the server is part of a Redis Cluster, and has only a part of its data")
    # SYNC could join a save that began before the last writes.
    waiting = Progress("waiting for the server's snapshot", "s")
    while server.info("persistence")["rdb_bgsave_in_progress"]:
        time.sleep(1)
        waiting.add(1)
    connection = server.connection
    try:
        connection.send_command("REPLCONF", "rdb-only", "1")
        stream = connection._sock.makefile("rb")
        stream.readline()       # An older server refuses the option, which only saves it work.
        connection.send_command("SYNC")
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


def read_header(file: BinaryIO) -> tuple[int, int] | None:
    """Move to the first key or function, and return the offsets of the module's record."""
    record = None
    if not file.read(MAGIC_BYTES).startswith(SIGNATURES):
        file.seek(0)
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
                record = start, file.tell()
        else:
            file.seek(start)
            return record


def find_record(path: pathlib.Path) -> tuple[int, int] | None:
    """Return the offsets at which the module's record begins and ends, if the file has one."""
    with path.open("rb") as file:
        return read_header(file)


def has_data(path: pathlib.Path) -> bool:
    """False for an empty file, and for an RDB file without keys, functions or later commands."""
    with path.open("rb") as file:
        read_header(file)
        rest = file.read(CHECKSUM_BYTES + 2)
    return len(rest) > (CHECKSUM_BYTES + 1 if rest.startswith(OPCODE_EOF) else 0)


def log_of(path: pathlib.Path) -> bytes:
    """The identity of the snapshot's log, or nothing."""
    record = find_record(path)
    with path.open("rb") as file:
        return file.read(record[1] if record else 0).partition(LOG_ID_MARK)[2][:LOG_ID_BYTES]


def crc(data: bytes) -> int:
    value = 0
    for byte in data:
        value = CRC_TABLE[(value ^ byte) & 0xff] ^ value >> 8
    return value


def crc_multiply(a: int, b: int) -> int:
    """Multiply two polynomials modulo the checksum's.  The highest bit is x^0."""
    product = 0
    for bit in reversed(range(64)):
        product ^= b if a >> bit & 1 else 0
        b = b >> 1 ^ (CRC_POLYNOMIAL if b & 1 else 0)
    return product


def crc_extend(value: int, count: int) -> int:
    """The checksum after @count more bytes of zero."""
    factor = 1 << 55    # x^8
    while count:
        value = crc_multiply(value, factor) if count & 1 else value
        factor, count = crc_multiply(factor, factor), count >> 1
    return value


CRC_TABLE = [crc_multiply(byte, 1 << 55) for byte in range(256)]


def check_complete(path: pathlib.Path, record: tuple[int, int]) -> None:
    with path.open("rb") as file:
        if IMPORT_MARK in file.read(record[1]):
            raise Failure("the snapshot was saved during an import, and has only a part of its data")


def strip_record(source: pathlib.Path, record: tuple[int, int], target: pathlib.Path) -> None:
    """Copy the file without the record.

    The checksum is linear, so it is adjusted for the change instead of being computed again.  The
    server that loads the copy therefore detects any damage in the source.
    """
    check_complete(source, record)
    rest = source.stat().st_size - record[1] - CHECKSUM_BYTES
    if rest < 1:
        raise Failure("the RDB file is truncated")
    with source.open("rb") as reader, target.open("w+b") as writer:
        head = reader.read(record[1])
        writer.write(head[:record[0]])
        shutil.copyfileobj(reader, writer, BLOCK)
        reader.seek(-CHECKSUM_BYTES, os.SEEK_END)
        if checksum := int.from_bytes(reader.read(), "little"):     # 0: the server computes none
            checksum ^= crc_extend(crc(head) ^ crc(head[:record[0]]), rest)
        writer.seek(-CHECKSUM_BYTES, os.SEEK_END)
        writer.write(checksum.to_bytes(CHECKSUM_BYTES, "little"))


def publish(temporary: pathlib.Path, target: pathlib.Path) -> None:
    """Give a finished file its name, so that a partial one never has it."""
    # A group that was created after a disaster is empty until this very file has been restored.
    if not has_data(temporary) and target.exists() and has_data(target):
        if not (log := log_of(temporary)) or log != log_of(target):
            raise Failure(f"there is no data to write, but {target} has some: to load that file, "
                          "run paxos-redis restore; to replace it, remove it first")
    temporary.chmod(0o600)
    with temporary.open("rb") as file:
        os.fsync(file.fileno())
    temporary.replace(target)
    directory = os.open(target.parent, os.O_RDONLY)
    try:
        os.fsync(directory)
    finally:
        os.close(directory)
