# SPDX-License-Identifier: LGPL-2.1-only
"""Refuses callbacks that return before doing their work, which the library would take as done."""

import types
from collections.abc import Awaitable

# CO_GENERATOR, CO_COROUTINE and CO_ASYNC_GENERATOR of inspect, which is slow to import.
_SUSPENDS = 0x20 | 0x80 | 0x200


def check_method(machine: object, name: str) -> None:
    code = getattr(getattr(machine, name), "__code__", None)
    if isinstance(code, types.CodeType) and code.co_flags & _SUSPENDS:
        raise TypeError(f"{type(machine).__name__}.{name}() is never awaited or iterated: define it "
                        'without "async" and "yield"')


def check_result(result: object, source: str) -> object:
    """Return the result, unless it stands for unfinished work."""
    if isinstance(result, types.CoroutineType):
        result.close()      # avoids a second warning
    if (isinstance(result, (Awaitable, types.GeneratorType, types.AsyncGeneratorType))
            or hasattr(type(result), "add_done_callback")):     # a thread pool's future
        raise TypeError(f"{source} returned an object of type {type(result).__name__}, which is "
                        "never awaited or iterated: finish the work before returning")
    return result
