# SPDX-License-Identifier: LGPL-2.1-only
"""The declarations of libpaxos.h."""

import ctypes
import errno
import functools
from ctypes import (CFUNCTYPE, POINTER, c_bool, c_char, c_char_p, c_int, c_size_t, c_uint32,
                    c_uint64, c_void_p)

from ._types import Error

SAVE_LATER = 1
VERIFY_STORAGE = 1
DOUBT_STORAGE = 2

Apply = CFUNCTYPE(None, c_void_p, c_void_p, c_size_t, c_void_p)
Transfer = CFUNCTYPE(c_int, c_void_p, c_int)
Digest = CFUNCTYPE(c_int, c_void_p, POINTER(c_uint64))
Position = c_char * 48
Sync = CFUNCTYPE(c_int, c_void_p, POINTER(Position))
TransferPath = CFUNCTYPE(c_int, c_void_p, c_char_p)
Done = CFUNCTYPE(None, c_void_p, c_void_p, c_int, c_char_p)


class Options(ctypes.Structure):
    _fields_ = [("size", c_size_t), ("group", c_char_p), ("directory", c_char_p),
                ("user", c_void_p), ("apply", Apply), ("save", Transfer), ("restore", Transfer),
                ("done", Done), ("timeout_ms", c_uint64), ("digest", Digest), ("sync", Sync),
                ("save_path", TransferPath), ("restore_path", TransferPath), ("flags", c_uint64)]


class Info(ctypes.Structure):
    _fields_ = [("size", c_size_t), ("applied", c_uint64), ("chosen", c_uint64),
                ("saved", c_uint64), ("skipped", c_uint64), ("node", c_uint32),
                ("leader", c_uint32), ("ready", c_bool), ("reason", c_char * 255)]


@functools.cache
def load(name: str = "libpaxos.so.0") -> ctypes.CDLL:
    """Importing the package loads nothing, so that it works without the library."""
    try:
        lib = ctypes.CDLL(name)
    except OSError as error:
        raise Error(errno.ENOPKG, f"cannot load libpaxos: {error}") from None
    lib.paxos_open.argtypes = [POINTER(c_void_p), POINTER(Options)]
    lib.paxos_close.argtypes = [c_void_p]
    lib.paxos_close.restype = None
    lib.paxos_error.argtypes = [c_void_p]
    lib.paxos_error.restype = c_char_p
    lib.paxos_info.argtypes = [c_void_p, POINTER(Info)]
    lib.paxos_submit.argtypes = [c_void_p, c_char_p, c_size_t, c_void_p]
    lib.paxos_read.argtypes = [c_void_p, c_void_p]
    lib.paxos_snapshot.argtypes = [c_void_p, c_void_p]
    lib.paxos_import.argtypes = [c_void_p, c_int, c_void_p]
    lib.paxos_abort.argtypes = [c_void_p, c_char_p]
    lib.paxos_abort.restype = None
    lib.paxos_saved.argtypes = [c_void_p, c_int]
    lib.paxos_position.argtypes = [c_void_p, POINTER(Position)]
    lib.paxos_fd.argtypes = [c_void_p]
    lib.paxos_process.argtypes = [c_void_p, c_int]
    return lib
