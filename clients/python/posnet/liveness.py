"""Tells a silent node from a slow request."""

from __future__ import annotations

import threading
import weakref
from collections.abc import Callable
from concurrent import futures
from typing import Any, TypeVar

from .background import in_background
from .per_process import PerProcess
from .silence import Silence
from .transport import Endpoint

T = TypeVar("T")

_OVERDUE = 0.35  # seconds after which a node is asked for its status, for which it has twice as long


class Liveness:
    """A node is silent if it leaves a request for its status unanswered, while another node answers one.

    So neither a slow request nor a slow link of the client makes a node silent. Thread-safe.
    """

    def __init__(self, silences: dict[Endpoint, Silence], answers: Callable[[Endpoint], bool]) -> None:
        self._silences = silences
        # It asks a node for its status. A cycle with its owner would keep the connections of a dropped network open.
        self._answers = weakref.WeakMethod(answers)
        self._lock = threading.Lock()
        self._checks: PerProcess[dict[Endpoint, futures.Future[bool]]] = PerProcess(dict)

    def unless_silent(self, node: Endpoint, due: float, request: Callable[[], T]) -> T | None:
        """Returns the result of a request that may take `due` seconds, or None as soon as its node proves silent."""
        silence = self._silences[node]
        answers = silence.answers
        asked = in_background(request)
        if futures.wait([asked], due + _OVERDUE).done or silence.answers != answers:
            return asked.result()

        check = self.check(node)
        both: list[futures.Future[Any]] = [asked, check]
        futures.wait(both, return_when=futures.FIRST_COMPLETED)
        if not asked.done() and check.result():
            return None
        return asked.result()

    def check(self, node: Endpoint) -> futures.Future[bool]:
        """Starts to find out whether a node is silent. Concurrent calls share the result."""
        checks = self._checks.get()
        with self._lock:
            if node not in checks or checks[node].done():
                checks[node] = in_background(self._is_silent, node, self._answers())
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
