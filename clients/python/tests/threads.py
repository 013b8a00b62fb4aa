"""Runs calls in threads, and orders them by events."""

from __future__ import annotations

import threading
import unittest
from collections.abc import Callable
from concurrent.futures import Future
from typing import Any
from unittest import mock

from posnet import gathering

PATIENCE = 60  # seconds after which a test that hangs fails


def start(function: Callable[..., Any], *args: Any, **options: Any) -> Future[Any]:
    future: Future[Any] = Future()

    def run() -> None:
        try:
            future.set_result(function(*args, **options))
        except BaseException as error:
            future.set_exception(error)

    threading.Thread(target=run, daemon=True).start()
    return future


def ending(future: Future[Any]) -> Any:
    """Returns the result of a call, or its exception."""
    return future.exception(PATIENCE) or future.result()


class Arrivals:
    """Stops the clock of all gatherers, so that a group goes only when it is full or a request ends."""

    def __init__(self, test: unittest.TestCase) -> None:
        self._test = test
        self._changed = threading.Condition()
        wait = gathering._Call.wait

        def announcing(call: Any, seconds: float) -> None:
            with self._changed:
                self._changed.notify_all()
            wait(call, seconds)

        for patch in [
            mock.patch.multiple(gathering, _DELAY=10 * PATIENCE, _LONGEST_WAIT=10 * PATIENCE),
            mock.patch.object(gathering._Call, "wait", announcing),
        ]:
            patch.start()
            test.addCleanup(patch.stop)

    def expect(self, queue: gathering.Gatherer[Any, Any], count: int) -> None:
        """Returns when this many calls wait in a queue."""
        with self._changed:
            arrived = self._changed.wait_for(lambda: len(queue._waiting) == count, PATIENCE)
        self._test.assertTrue(arrived, f"{len(queue._waiting)} calls wait, not {count}")
