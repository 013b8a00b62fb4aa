"""Limits how often all nodes are asked for their losses. Durations are in seconds."""

from __future__ import annotations

import math
import threading
import time
from collections.abc import Callable
from typing import Optional

Start = Callable[[], Optional[threading.Thread]]

_INTERVAL = 60  # for which the answers count


class Survey:
    """Its requests outlast the call that starts them, because other calls rely on their answers."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._began = -math.inf
        self._thread: threading.Thread | None = None

    def wait(self, start: Start, max_wait: float, max_age: float = _INTERVAL, complete: Start | None = None) -> None:
        """Calls `start` unless the requests are younger than `max_age`, and waits at most `max_wait` for its thread.

        If they are younger and have ended, it calls `complete` instead, which may repeat some of them.
        """
        with self._lock:
            if time.monotonic() - self._began >= max_age:
                self._thread = start()
                self._began = time.monotonic()
            elif complete and not (self._thread and self._thread.is_alive()):
                self._thread = complete()
            thread = self._thread

        if thread:
            thread.join(min(max_wait, threading.TIMEOUT_MAX))
