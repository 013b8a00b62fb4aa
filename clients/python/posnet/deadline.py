"""Deadlines, and calls that are abandoned when their time is over."""

from __future__ import annotations

import contextvars
import math
import threading
import time
from collections.abc import Callable
from typing import TypeVar

from . import arguments, forks

T = TypeVar("T")

# In a thread of `aio`: the event that is set when its task is cancelled.
cancellation: contextvars.ContextVar[threading.Event | None] = contextvars.ContextVar("cancellation", default=None)

# Called before each wait of a request. It returns the seconds after which to call it again, or raises Silent.
Watch = Callable[[], float]


class Silent(Exception):
    """Ends a request whose node has proved silent. The request may have arrived."""


class Deadline:
    """The time by which a call must end. None or infinity means that it has no limit."""

    def __init__(
        self, seconds: float | None, cancelled: threading.Event | None = None, watch: Watch | None = None
    ) -> None:
        self._end = math.inf if seconds is None else time.monotonic() + seconds
        self._cancelled = cancelled
        self._watch = watch

    @classmethod
    def of_call(cls, seconds: float | None) -> Deadline:
        """The deadline of a program's call. It passes early if the task that awaits the call is cancelled."""
        if seconds is not None:
            seconds = arguments.seconds("timeout", seconds)
        return cls(seconds, cancellation.get())

    def half(self) -> Deadline:
        return Deadline(self.remaining() / 2, self._cancelled)

    def sparing(self, seconds: float) -> Deadline:
        """Returns a deadline that leaves these seconds, or a third of the remaining time if that is less."""
        remaining = self.remaining()
        return Deadline(remaining - min(seconds, remaining / 3), self._cancelled)

    def remaining(self) -> float:
        if self._cancelled and self._cancelled.is_set():
            return 0.0
        return max(0.0, self._end - time.monotonic())

    def passed(self) -> bool:
        return self.remaining() == 0

    def sleep(self, seconds: float) -> None:
        wait = self._cancelled.wait if self._cancelled else time.sleep
        wait(min(seconds, self.remaining()))

    def wait(self, is_ready: Callable[[float], bool]) -> None:
        """Calls `is_ready` with the seconds for which it may block, until it holds. Raises TimeoutError at the end."""
        while True:
            seconds = min(self.remaining(), self._watch() if self._watch else math.inf, threading.TIMEOUT_MAX)
            with forks.allowed():
                if is_ready(seconds):
                    return
            if self.passed():
                raise TimeoutError("no answer in time")

    def run(self, function: Callable[[], T]) -> T:
        """Returns the function's result. At the deadline it raises TimeoutError and leaves the function running."""
        if self._end == math.inf:
            return function()

        results: list[T] = []
        errors: list[BaseException] = []
        ended = threading.Event()

        def work() -> None:
            try:
                results.append(function())
            except BaseException as error:
                errors.append(error)
            ended.set()

        threading.Thread(target=work, name="posnet", daemon=True).start()
        self.wait(ended.wait)
        if errors:
            raise errors.pop()
        return results[0]
