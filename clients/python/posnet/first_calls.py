"""Lets concurrent calls wait for the first of them, which reads something that all of them need."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Iterator

from .deadline import Deadline

_LONGEST_WAIT = 3.0  # seconds for which a call waits for the read of another


class FirstCalls:
    """The reads that are under way, by their subjects. Thread-safe."""

    def __init__(self) -> None:
        self._reading: dict[str, threading.Event] = {}

    @contextlib.contextmanager
    def join(self, subject: str, deadline: Deadline) -> Iterator[bool]:
        """Yields True to the first call, and False to the others when its block has ended or their patience has."""
        own = threading.Event()
        try:
            first = self._reading.setdefault(subject, own)
            if first is not own:
                first.wait(min(_LONGEST_WAIT, deadline.remaining() / 2))
            yield first is own
        finally:
            if self._reading.get(subject) is own:
                del self._reading[subject]
            own.set()
