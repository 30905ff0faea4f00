# SPDX-License-Identifier: LGPL-2.1-only
"""A libpaxos handle and its requests, independent of how the caller waits."""

import collections
import contextlib
import ctypes
import errno
import functools
import itertools
import math
import os
import threading
import warnings
import weakref
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple, cast

from . import _library
from ._background import Background
from ._output import output
from ._signals import Deferral
from ._synchronous import check_applied, check_method, check_restored, check_result
from ._types import DiskStateMachine, Error, Info, Refused, StateMachine, Stopped, UnknownOutcome

Path = str | os.PathLike[str]
Bytes = bytes | bytearray | memoryview

# C sees only these numbers, so it holds no reference to a Python object.
_numbers = itertools.count(1)
_handles: "weakref.WeakValueDictionary[int, Handle]" = weakref.WeakValueDictionary()
# The state machines in memory that have had a replica, by id(), because they need not be hashable.
_used: "weakref.WeakValueDictionary[int, StateMachine[Any]]" = weakref.WeakValueDictionary()


class Simulation(NamedTuple):
    """A group of paxos.testing."""

    lib: ctypes.CDLL
    opened: "Callable[[int, Handle], object]"
    before_close: Callable[[], object]


simulated: dict[str, Simulation] = {}       # by group name


class Request:
    """A call of a libpaxos function that takes a handle, the arguments and a request pointer."""

    def __init__(self, function: str, *arguments: object) -> None:
        self.number = next(_numbers)
        self.function = function
        self.arguments = arguments
        self.finished = False
        self.result: Any = None
        self.error: Error | None = None
        self.notify: Callable[[], object] | None = None

    @classmethod
    def submit(cls, value: Bytes) -> "Request":
        data = value if isinstance(value, bytes) else memoryview(value).tobytes()
        return cls("paxos_submit", data, len(data))

    def finish(self, error: Error | None, cause: BaseException | None = None) -> None:
        if error:
            error.__cause__ = cause
        self.error = error
        self.finished = True        # last, because the waiting thread reads it without the lock
        if self.notify:
            self.notify()

    def outcome(self) -> Any:
        try:
            if self.error:
                raise self.error
            return self.result
        finally:
            self.error = None       # its traceback refers to this request


class Handle:
    """Any thread may call the methods. Without a state machine, the handle only submits."""

    def __init__(self, group: str, machine: StateMachine[Any] | None, directory: Path | None,
                 timeout: float, verify_storage: bool = False, doubt_storage: bool = False) -> None:
        self._pointer = ctypes.c_void_p()
        self._lock = threading.RLock()
        self._machine = cast(StateMachine[Any], machine)        # None gets no callbacks
        self._waiting: collections.OrderedDict[int, Request] = collections.OrderedDict()
        self._pending: dict[int, Request] = {}
        self._deferral: Deferral | None = None      # set during paxos_process()
        self._exception: BaseException | None = None        # no callback runs after one
        self._rejection: Exception | None = None        # of the first restore that failed in a row
        self._disk = machine if isinstance(machine, DiskStateMachine) else None
        self._background: Background | None = None
        self._pauses = 0        # by the thread that has the lock
        self._inherited = False
        self._kind = "submitter" if machine is None else "replica"
        self._stop_reason = (errno.EBADF, f"the {self._kind} is closed")
        self.before_close: Callable[[], object] | None = None
        self.served_elsewhere: Callable[[], bool] = lambda: False       # by another thread
        self.stop_was_raised = False

        _check_arguments(group, machine, directory, timeout)
        if machine is not None:
            _check_unused(machine)
        self._simulation = simulated.get(group)
        self._lib = self._simulation.lib if self._simulation else _library.load()
        number = next(_numbers)
        _handles[number] = self
        options = _library.Options(
            size=ctypes.sizeof(_library.Options), group=group.encode(), user=number, done=_done,
            timeout_ms=math.ceil(timeout * 1000),
            flags=((_library.VERIFY_STORAGE if verify_storage else 0)
                   | (_library.DOUBT_STORAGE if doubt_storage else 0)))
        if machine is not None:
            options.apply = _apply
        if directory is not None:
            options.directory = os.fsencode(directory)
            if _defines(machine, "save_path"):
                options.save_path = _save_path
            else:
                options.save = _save
            if _defines(machine, "restore_path"):
                options.restore_path = _restore_path
            else:
                options.restore = _restore
        if self._disk is not None:
            options.sync = _sync
        if callable(getattr(type(machine), "digest", None)):
            options.digest = _digest
        if status := self._lib.paxos_open(self._pointer, options):
            error = Error(-status, self._message())
            self.close()
            raise error
        if machine is not None and self._disk is None:
            _used[id(machine)] = machine
        if self._simulation:
            self._simulation.opened(number, self)

    def __del__(self) -> None:
        if self._pointer:
            self.close()
            warnings.warn(f"unclosed paxos {self._kind}", ResourceWarning)

    @property
    def closed(self) -> bool:
        return not self._pointer

    @property
    def idle(self) -> bool:
        return not (self._pending or self._waiting)

    def disown(self) -> None:
        """Stop a forked child's copy, without touching anything that the parent uses."""
        self._lock = threading.RLock()      # the thread that held it may not exist here
        self._deferral, self._pauses, self._inherited = None, 0, True
        if self._pointer:
            self._pointer, self.before_close = ctypes.c_void_p(), None
            self._stop_reason = (errno.ECHILD, f"the {self._kind} belongs to the parent process: "
                                 "open a paxos.Submitter after fork()")

    def release(self) -> None:
        """Close the handle at the program's request."""
        try:
            if self._simulation and self._pointer and self._kind == "replica" and self.idle:
                self._simulation.before_close()
        finally:
            self.close()

    def close(self) -> None:
        with self._lock:
            self.check_outside_callback()
            if not self._pointer:
                return
            if self._background:        # it uses the library's files
                self._background.wait()
            if self.before_close:
                self.before_close()
            pointer, self._pointer, self.before_close = self._pointer, ctypes.c_void_p(), None
            self._lib.paxos_close(pointer)
            for requests, kind in (self._pending, UnknownOutcome), (self._waiting, Refused):
                while requests:
                    requests.popitem()[1].finish(kind(errno.ECANCELED, self._stop_reason[1]),
                                                 self._exception)

    def check_open(self) -> None:
        with self._lock:
            if not self._pointer:
                self.stop_was_raised = True
                raise Stopped(*self._stop_reason) from self._exception

    def check_may_wait(self) -> None:
        with self._lock:
            self.check_outside_callback()
            self.check_open()
            if self._pauses:
                raise RuntimeError("a paused replica cannot make progress: leave paused() first")

    def check_outside_callback(self) -> None:
        with self._lock:
            if self._deferral:
                raise RuntimeError("apply(), save() and restore() may call only info()")

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        with self._lock:
            while self._pointer and self._background and self._background.restoring:
                self._background.wait()     # that thread changes the state
                self.process()
            self.check_open()
            before = self._pauses
            try:
                self._pauses = before + 1
                yield
            finally:
                self._pauses = before

    def fileno(self) -> int:
        return self._query(self._lib.paxos_fd)

    def info(self) -> Info:
        info = _library.Info(size=ctypes.sizeof(_library.Info))
        self._query(self._lib.paxos_info, info)
        return Info(info.applied, info.chosen, info.saved, info.skipped, info.node, info.leader,
                    info.ready, info.reason.decode(errors="replace"))

    def start(self, request: Request) -> None:
        """Start the request, or queue it until the library has room."""
        with self._lock:
            self.check_may_wait()
            self._waiting[request.number] = request
            self._start_waiting()

    def forget(self, request: Request) -> None:
        """Drop the request. If it has started, it may still take effect."""
        if request.finished:
            return
        with self._lock:
            self._waiting.pop(request.number, None)
            self._pending.pop(request.number, None)

    def process(self) -> None:
        """Do the work that is ready. A failure closes the handle, and check_open() raises it."""
        deferral = Deferral()
        exception = deferral.run(self._lock, lambda: self._process(deferral))
        if exception and not isinstance(exception, Exception):
            raise exception     # KeyboardInterrupt or SystemExit

    def try_process(self) -> bool:
        """Process for a simulated group, without waiting. Return True if that stops the handle."""
        if self.closed or self.served_elsewhere() or not self._lock.acquire(blocking=False):
            return False
        try:
            if self.closed or self._deferral or self._pauses:
                return False
            with contextlib.suppress(BaseException):        # it is the cause of Stopped
                self.process()
            return self.closed
        finally:
            self._lock.release()

    def is_paused_here(self) -> bool:
        if not self._lock.acquire(blocking=False):
            return False
        try:
            return self._pauses > 0
        finally:
            self._lock.release()

    def _process(self, deferral: Deferral) -> BaseException | None:
        self.check_outside_callback()
        if not self._pointer:
            return None
        self._deferral = deferral
        try:
            if self._background and self._background.finished():
                self._lib.paxos_saved(self._pointer, self.callback(Handle._end_background))
            status = self._lib.paxos_process(self._pointer, 0)
        finally:
            self._deferral = None
        if self._background:
            self._background.start()
        if status:
            self._stop_reason = (-status, self._message())
            if self._rejection and not self._exception and status == -errno.EINVAL:
                self._exception = self._rejection
                self._stop_reason = (errno.ECANCELED, f"{self._message()} ({self._rejection!r})")
            self.close()
        else:
            self._start_waiting()
        return self._exception

    def _start_waiting(self) -> None:
        while self._waiting:
            # Recorded first, so that an interrupt cannot make a request start twice.
            number, request = self._waiting.popitem(last=False)
            self._pending[number] = request
            status = self._call(getattr(self._lib, request.function), *request.arguments, number)
            if status:
                self._pending.pop(number, None)
            if status == -errno.EAGAIN:
                self._waiting[number] = request
                self._waiting.move_to_end(number, last=False)
                return
            if status:
                request.finish(Refused(-status, self._message()))

    def _call(self, function: Callable[..., int], *arguments: object) -> int:
        """A signal handler may close the handle at any call, so none follows the last check."""
        if not self._pointer:
            self.check_open()
        return function(self._pointer, *arguments)

    def _query(self, function: Callable[..., int], *arguments: object) -> int:
        with self._lock:
            if (status := self._call(function, *arguments)) < 0:
                raise Error(-status, self._message())
            return status

    def _message(self) -> str:
        return str(self._lib.paxos_error(self._pointer), errors="replace")

    def callback(self, method: Callable[..., int | None], *arguments: object) -> int:
        """Run a method for the library. No exception may escape, because ctypes discards it."""
        status = -errno.ECANCELED
        if not self._exception:
            try:
                status = method(self, *arguments) or 0
            except BaseException as exception:
                self._exception = exception
                reason = f"the state machine raised {type(exception).__name__}"
                try:
                    reason = f"the state machine raised {exception!r}"
                finally:
                    if not self._inherited:
                        self._lib.paxos_abort(self._pointer, reason.encode(errors="replace"))
        if self._inherited:     # the method forked, and the child must not do the parent's work
            code = self._exception.code if isinstance(self._exception, SystemExit) else bool(status)
            os._exit(code & 0xff if isinstance(code, int) else code is not None)
        return status

    def _call_machine(self, method: Callable[[Any], object], argument: object) -> object:
        assert self._deferral
        return self._deferral.interruptible(lambda: method(argument))

    def _transfer(self, name: str, argument: object) -> object:
        """Call one of the methods that save and restore."""
        return check_result(self._call_machine(getattr(self._machine, name), argument), f"{name}()")

    def _set_position(self) -> None:
        if self._disk is not None:
            position = _library.Position()
            self._lib.paxos_position(self._pointer, position)
            self._disk.position = position.raw

    def _begin_background(self, work: object, restoring: bool = False) -> int:
        if not callable(work):
            return 0
        self._background = Background(work, restoring)
        # In a test, this round's values come first, to reveal a state that is not captured.
        if restoring or not self._simulation:
            self._background.start()
        return _library.SAVE_LATER

    def _end_background(self) -> int:
        background, self._background = self._background, None
        assert background
        if not background.restoring:
            return _try_saving(background.check)
        return self._try_restoring(background.check)

    def _try_restoring(self, function: Callable[[], object]) -> int:
        try:
            status = self._begin_background(function(), restoring=True)
        except Exception as exception:      # the library asks the peers for another snapshot
            import logging
            logging.getLogger("paxos").exception("cannot restore a snapshot")
            self._rejection = self._rejection or exception
            return -errno.EINVAL
        if not status:
            self._rejection = None
        return status

    def on_apply(self, address: int, length: int, number: int) -> None:
        self._set_position()
        result = self._call_machine(self._machine.apply, ctypes.string_at(address, length))
        check_applied(result)
        if request := self._pending.get(number):
            request.result = result

    def on_save(self, fd: int) -> int:
        def begin() -> int:
            start = os.lseek(fd, 0, os.SEEK_CUR)
            with contextlib.ExitStack() as stack:
                work = self._transfer("save", stack.enter_context(output(fd)))
                if callable(work):
                    return self._begin_background(
                        functools.partial(_finish_file, work, stack.pop_all(), fd))
            if isinstance(work, bytes | str | dict) and work and os.fstat(fd).st_size == start:
                raise TypeError("save() must write the state to the file, not return it")
            return 0

        return _try_saving(begin)

    def on_save_path(self, path: bytes) -> int:
        return _try_saving(
            lambda: self._begin_background(self._transfer("save_path", os.fsdecode(path))))

    def on_restore_path(self, path: bytes) -> int:
        self._set_position()
        return self._try_restoring(lambda: self._transfer("restore_path", os.fsdecode(path)))

    def on_sync(self, result: "ctypes._Pointer[ctypes.Array[ctypes.c_char]]") -> None:
        position = self._call_machine(lambda disk: disk.sync(), self._disk)
        if not isinstance(position, bytes) or len(position) not in (0, len(result.contents)):
            raise TypeError('sync() must return the stored position, or b""')
        result.contents.raw = position

    def on_restore(self, fd: int) -> int:
        def restore() -> None:
            with open(fd, "rb", closefd=False) as file:
                check_restored(self._transfer("restore", file), self._machine)

        self._set_position()
        return self._try_restoring(restore)

    def on_digest(self, result: "ctypes._Pointer[ctypes.c_uint64]") -> int:
        def store(_: object) -> None:
            result[0] = cast(Any, self._machine).digest() % 2**64

        try:
            self._call_machine(store, None)
        except Exception:       # the state is intact
            import logging
            logging.getLogger("paxos").exception("cannot compute the digest")
            return -errno.EIO
        return 0

    def on_done(self, number: int, status: int, message: bytes) -> None:
        if request := self._pending.pop(number, None):
            kind = UnknownOutcome if status == -errno.ETIMEDOUT else Refused
            request.finish(kind(-status, message.decode(errors="replace")) if status else None)


def _finish_file(work: Callable[[], object], file: contextlib.ExitStack, fd: int) -> None:
    with file:
        check_result(work(), "the background function")
    os.fdatasync(fd)        # otherwise the library's own sync would pause the replica


def _try_saving(function: Callable[[], int | None]) -> int:
    try:
        return function() or 0
    except Exception as exception:      # the state is intact, and the library tries again
        import logging                  # slow to import, and rarely needed
        logging.getLogger("paxos").exception("cannot save a snapshot")
        number = exception.errno if isinstance(exception, OSError) else None
        return -number if number in errno.errorcode and number else -errno.EIO


def _defines(machine: StateMachine[Any] | None, name: str) -> bool:
    """Other classes may use the names of DiskStateMachine's methods for their own purposes."""
    base = DiskStateMachine if isinstance(machine, DiskStateMachine) else StateMachine
    return hasattr(base, name) and getattr(type(machine), name) is not getattr(base, name)


def checked(machine: StateMachine[Any]) -> StateMachine[Any]:
    if not isinstance(machine, StateMachine):
        raise TypeError("expected a group name and an instance of paxos.StateMachine")
    return machine


def _check_arguments(group: str, machine: StateMachine[Any] | None, directory: Path | None,
                     timeout: float) -> None:
    if not isinstance(group, str):
        raise TypeError("the group name must be a string")
    if "\0" in group or (directory is not None and b"\0" in os.fsencode(directory)):
        raise ValueError("embedded null byte")
    if not 0 < timeout <= 3600:
        raise ValueError("timeout must be positive and at most 3600 seconds")
    if machine is not None:
        check_method(machine, "apply")
    if isinstance(machine, DiskStateMachine):
        check_method(machine, "sync")
    if machine is None or directory is None:
        return
    for action in "save", "restore":
        name = f"{action}_path" if _defines(machine, f"{action}_path") else action
        if not _defines(machine, name):
            raise TypeError(f"{type(machine).__name__} must define save() and restore() to use a "
                            "directory")
        check_method(machine, name)


def _check_unused(machine: StateMachine[Any]) -> None:
    if id(machine) in _used:
        raise ValueError(f"this {type(machine).__name__} had another replica, and would get its "
                         "values twice: give each replica a new state machine")


def _disown_all() -> None:
    for handle in list(_handles.values()):
        handle.disown()


def _trampoline(method: Callable[..., int | None]) -> Callable[..., int]:
    return lambda user, *arguments: _handles[user].callback(method, *arguments)


_apply = _library.Apply(_trampoline(Handle.on_apply))
_save = _library.Transfer(_trampoline(Handle.on_save))
_restore = _library.Transfer(_trampoline(Handle.on_restore))
_sync = _library.Sync(_trampoline(Handle.on_sync))
_save_path = _library.TransferPath(_trampoline(Handle.on_save_path))
_restore_path = _library.TransferPath(_trampoline(Handle.on_restore_path))
_digest = _library.Digest(_trampoline(Handle.on_digest))
_done = _library.Done(_trampoline(Handle.on_done))
os.register_at_fork(after_in_child=_disown_all)
