"""Runs a request in a thread, so that its caller can stop waiting for it."""

from __future__ import annotations

import contextvars
import threading
from collections.abc import Callable
from concurrent.futures import Future
from typing import TypeVar

from . import forks

T = TypeVar("T")


def start(work: Callable[..., object], *args: object) -> threading.Thread:
    """Unlike a thread of an executor, this one does not delay the exit of the program."""

    def run() -> None:
        try:
            work(*args)
        finally:
            forks.note_end_of_thread()

    thread = threading.Thread(target=contextvars.copy_context().run, args=(run,), name="posnet", daemon=True)
    thread.start()
    return thread


def in_background(work: Callable[..., T], *args: object) -> Future[T]:
    """`start` for work that has a result."""
    future: Future[T] = Future()

    def run() -> None:
        try:
            future.set_result(work(*args))
        except BaseException as error:
            future.set_exception(error)

    start(run)
    return future
