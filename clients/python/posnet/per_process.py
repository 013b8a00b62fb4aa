"""State that the child of a fork must not inherit, such as sockets and the calls of other threads."""

from __future__ import annotations

import os
from collections.abc import Callable
from typing import Generic, TypeVar

T = TypeVar("T")


class PerProcess(Generic[T]):
    """A value of which each process makes its own. The first threads of a child may briefly use different ones."""

    def __init__(self, make: Callable[[], T]) -> None:
        self._make = make
        self._current = (os.getpid(), make())

    def get(self) -> T:
        pid, value = self._current
        if pid != os.getpid():
            value = self._make()
            self._current = (os.getpid(), value)
        return value
