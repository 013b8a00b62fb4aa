"""Deadlines, and calls that are abandoned when their time is over."""

from __future__ import annotations

import contextvars
import math
import queue
import threading
import time
from collections.abc import Callable
from typing import TypeVar

from . import arguments

T = TypeVar("T")

# In a thread of `aio`: the event that is set when its task is cancelled.
cancellation: contextvars.ContextVar[threading.Event | None] = contextvars.ContextVar("cancellation", default=None)


class Deadline:
    """The time by which a call must end. None or infinity means that it has no limit."""

    def __init__(self, seconds: float | None, cancelled: threading.Event | None = None) -> None:
        self._end = math.inf if seconds is None else time.monotonic() + seconds
        self._cancelled = cancelled

    @classmethod
    def of_call(cls, seconds: float | None) -> Deadline:
        """The deadline of a program's call. It passes early if the task that awaits the call is cancelled."""
        if seconds is not None:
            seconds = arguments.seconds("timeout", seconds)
        return cls(seconds, cancellation.get())

    def half(self) -> Deadline:
        return Deadline(self.remaining() / 2, self._cancelled)

    def remaining(self) -> float:
        if self._cancelled and self._cancelled.is_set():
            return 0.0
        return max(0.0, self._end - time.monotonic())

    def passed(self) -> bool:
        return self.remaining() == 0

    def sleep(self, seconds: float) -> None:
        wait = self._cancelled.wait if self._cancelled else time.sleep
        wait(min(seconds, self.remaining()))

    def acquire(self, lock: threading.Lock) -> bool:
        return lock.acquire(timeout=min(self.remaining(), threading.TIMEOUT_MAX))

    def run(self, function: Callable[[], T]) -> T:
        """Returns the function's result. At the deadline it raises TimeoutError and leaves the function running."""
        if self._end == math.inf:
            return function()

        results: list[T] = []
        ended: queue.SimpleQueue[BaseException | None] = queue.SimpleQueue()

        def work() -> None:
            try:
                results.append(function())
            except BaseException as error:
                ended.put(error)
            else:
                ended.put(None)

        threading.Thread(target=work, name="posnet", daemon=True).start()
        try:
            error = ended.get(timeout=min(self.remaining(), threading.TIMEOUT_MAX))
        except queue.Empty:
            raise TimeoutError("no answer in time") from None
        if error is not None:
            raise error
        return results[0]
