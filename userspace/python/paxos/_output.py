# SPDX-License-Identifier: LGPL-2.1-only
"""The file that save() writes to. An incomplete snapshot must not replace the log."""

import contextlib
import io
from collections.abc import Iterator
from typing import Any, BinaryIO


class _Raw(io.FileIO):
    error: OSError | None = None

    def write(self, data: Any, /) -> int:
        try:
            return super().write(data)
        except OSError as error:
            self.error = OSError(*error.args)       # a traceback would keep the caller's wrappers
            raise


@contextlib.contextmanager
def output(fd: int) -> Iterator[BinaryIO]:
    """Raise a write error even if it was ignored, as it is when an unclosed wrapper is freed."""
    raw = _Raw(fd, "wb", closefd=False)
    with io.BufferedWriter(raw) as file:
        yield file
    if raw.error:
        raise raw.error
