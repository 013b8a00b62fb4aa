"""Tells a silent node from a slow request."""

from __future__ import annotations

import math
import threading
import weakref
from collections.abc import Callable
from concurrent import futures
from typing import NamedTuple

from .background import in_background
from .deadline import Deadline, Silent, Watch
from .per_process import PerProcess
from .silence import Silence
from .transport import Endpoint

_OVERDUE = 0.35  # seconds after which a node is asked for its status, for which it has twice as long
_POLL = 0.01  # seconds between two looks at a check whose result is due


class Check(NamedTuple):
    """An attempt to find out whether a node is silent."""

    earliest: Deadline  # before it, the result cannot be true
    is_silent: futures.Future[bool]


class Liveness:
    """A node is silent if it leaves a request for its status unanswered, while another node answers one.

    So neither a slow request nor a slow link of the client makes a node silent. Thread-safe.
    """

    def __init__(self, silences: dict[Endpoint, Silence], answers: Callable[[Endpoint], bool]) -> None:
        self._silences = silences
        # It asks a node for its status. A cycle with its owner would keep the connections of a dropped network open.
        self._answers = weakref.WeakMethod(answers)
        self._lock = threading.Lock()
        self._checks: PerProcess[dict[Endpoint, Check]] = PerProcess(dict)

    def watch(self, node: Endpoint, due: float) -> Watch:
        """Returns the watch of a request that begins now and may take `due` seconds. It raises Silent.

        The request stays on its caller's thread, and needs no other until it is overdue.
        """
        silence = self._silences[node]
        answers = silence.answers
        overdue = Deadline(due + _OVERDUE)
        check: Check | None = None

        def look() -> float:
            nonlocal check
            if check is None:
                if not overdue.passed():
                    return overdue.remaining()
                if silence.answers != answers:
                    return math.inf
                check = self.check(node)

            if not check.is_silent.done():
                return max(check.earliest.remaining(), _POLL)
            if check.is_silent.result():
                raise Silent
            return math.inf

        return look

    def check(self, node: Endpoint) -> Check:
        """Starts to find out whether a node is silent. Concurrent calls share the result."""
        checks = self._checks.get()
        with self._lock:
            if node not in checks or checks[node].is_silent.done():
                checks[node] = Check(Deadline(2 * _OVERDUE), in_background(self._is_silent, node, self._answers()))
            return checks[node]

    def _is_silent(self, node: Endpoint, ask: Callable[[Endpoint], bool]) -> bool:
        silence = self._silences[node]
        answers = silence.answers
        own = in_background(ask, node)
        if futures.wait([own], 2 * _OVERDUE).done:
            return False

        others = [in_background(ask, other) for other in self._silences if other is not node]
        first = next(each for each in futures.as_completed([own, *others]) if each is own or each.result())
        if first is own or silence.answers != answers:
            return False
        silence.confirm()
        return True
