"""Limits how often all nodes are asked for their losses. Durations are in seconds."""

from __future__ import annotations

import math
import threading
import time
from collections.abc import Callable

_INTERVAL = 60  # for which the answers count


class Survey:
    """Its requests outlast the call that starts them, because other calls rely on their answers."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._began = -math.inf
        self._thread: threading.Thread | None = None

    def wait(self, start: Callable[[], threading.Thread | None], max_wait: float, max_age: float = _INTERVAL) -> None:
        """Calls `start` unless the requests are younger than `max_age`, and waits at most `max_wait` for its thread."""
        with self._lock:
            if time.monotonic() - self._began >= max_age:
                self._thread = start()
                self._began = time.monotonic()
            thread = self._thread

        if thread:
            thread.join(min(max_wait, threading.TIMEOUT_MAX))
