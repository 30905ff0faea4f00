# SPDX-License-Identifier: LGPL-2.1-only
"""Refuses callbacks that return before doing their work, which the library would take as done."""

import functools
import types
from collections.abc import Awaitable
from typing import Any

# CO_GENERATOR, CO_COROUTINE and CO_ASYNC_GENERATOR of inspect, which is slow to import.
_SUSPENDS = 0x20 | 0x80 | 0x200


def check_method(machine: object, name: str) -> None:
    code = getattr(getattr(machine, name), "__code__", None)
    if isinstance(code, types.CodeType) and code.co_flags & _SUSPENDS:
        raise TypeError(f"{type(machine).__name__}.{name}() is never awaited or iterated: define it "
                        'without "async" and "yield"')


def check_result(result: Any, source: str) -> object:
    """Return the result, unless it stands for unfinished work."""
    future = hasattr(type(result), "add_done_callback")     # of asyncio or a thread pool
    if future and result.done() and not result.cancelled() and not result.exception():
        return result
    if isinstance(result, types.CoroutineType):
        result.close()      # avoids a second warning
    if future or isinstance(result, (Awaitable, types.GeneratorType, types.AsyncGeneratorType)):
        raise TypeError(f"{source} returned an object of type {type(result).__name__}, which is "
                        "never awaited or iterated: finish the work before returning")
    return result


def check_applied(result: object) -> None:
    """Refuse an "async def apply" behind a wrapper. Any other coroutine is for the submitter."""
    if isinstance(result, types.CoroutineType) and result.__name__.strip("_") == "apply":
        check_result(result, "apply()")


def check_restored(result: object, machine: object) -> None:
    """Refuse a function, unless it is part of the restored state or can change nothing."""
    if isinstance(result, types.FunctionType):
        has_work = bool(result.__code__.co_names or result.__closure__ or result.__defaults__)
    else:
        has_work = isinstance(result, (types.MethodType, functools.partial))
    if has_work and not any(result is kept for kept in getattr(machine, "__dict__", {}).values()):
        raise TypeError("restore() returned a function, which is never called: finish the work "
                        "before returning")
