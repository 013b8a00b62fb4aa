"""Limits the requests of all calls to one address: "Load" in docs/client-rules.md."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator

from .deadline import Deadline
from .failures import Failure
from .per_process import PerProcess
from .transport import Response

# The most requests in flight, of those that a node answers at once and of submissions that wait. They are counted
# apart, so that a halted chain does not delay reads.
_MAX_PROMPT = 64
_MAX_WAITING = 128

_DEFAULT_BACKOFF = 0.25  # seconds, without Retry-After


class Throttle:
    """The slots and the backoff of one address. Thread-safe."""

    def __init__(self, url: str) -> None:
        self._url = url
        self._prompt = PerProcess(lambda: threading.Semaphore(_MAX_PROMPT))
        self._waiting = PerProcess(lambda: threading.Semaphore(_MAX_WAITING))
        self._backoff: tuple[Deadline, Response] | None = None  # its end, and the response that has asked for it

    def backoff_left(self) -> float:
        return self._backoff[0].remaining() if self._backoff else 0

    def note(self, response: Response) -> None:
        """Begins a backoff after a 429, or a proxy's 503. A node's own 503 concerns one request, or only that node."""
        is_overloaded = response.status == 429 or (response.status == 503 and response.genesis_hash is None)
        seconds = max(response.retry_after, _DEFAULT_BACKOFF)
        if is_overloaded and seconds > self.backoff_left():
            self._backoff = (Deadline(seconds), response)

    @contextlib.contextmanager
    def admit(self, *, waits: bool, submits: bool, patience: float) -> Iterator[None]:
        """Holds a slot for one request. Raises Failure during a backoff, or if no slot is free within `patience`."""
        with contextlib.ExitStack() as held:
            if submits or not waits:  # a read that waits for news may last for months
                slots = (self._waiting if waits else self._prompt).get()
                if not slots.acquire(timeout=patience):
                    raise Failure.held_back(self._url, None)
                held.callback(slots.release)

            if self._backoff and self.backoff_left():
                raise Failure.held_back(self._url, self._backoff[1])
            yield
