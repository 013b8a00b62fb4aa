"""Keeps the child of a fork from inheriting a lock that one of the client's background threads holds.

Requests for a node's status can outlast the call that has started them. Such a thread takes locks of OpenSSL and of
this package while it works, and one more of OpenSSL as it ends. So a fork happens only while each of them waits for
the network, or has left the process. It never waits for a node.
"""

from __future__ import annotations

import contextlib
import os
import threading
import time
from collections.abc import Iterator

from .per_process import PerProcess

_PATIENCE = 5.0  # seconds after which a fork stops waiting: a signal handler may fork while its thread holds a lock
_POLL = 0.001  # seconds between two looks at a thread that is leaving


class _Gate:
    def __init__(self) -> None:
        self.lock = threading.RLock()  # held by the background thread that works, or by the thread that forks
        self.ending: list[tuple[threading.Thread, str]] = []  # each with its directory in /proc, or ""

    def release(self) -> bool:
        """Releases the lock if this thread holds it, and reports whether it did."""
        try:
            self.lock.release()
        except RuntimeError:
            return False
        return True


_gate = PerProcess(_Gate)


@contextlib.contextmanager
def delayed() -> Iterator[None]:
    """Surrounds a request of a background thread. Each wait in it must be inside `allowed`."""
    with _gate.get().lock:
        yield


@contextlib.contextmanager
def allowed() -> Iterator[None]:
    """Surrounds a wait during which the thread holds no other lock. Outside `delayed`, it does nothing."""
    gate = _gate.get()
    was_held = gate.release()
    try:
        yield
    finally:
        if was_held:
            gate.lock.acquire()


def note_end_of_thread() -> None:
    """Makes forks wait until this thread is gone. It must be the thread's last step."""
    gate = _gate.get()
    with gate.lock:
        gate.ending = [(thread, task) for thread, task in gate.ending if thread.is_alive() or _is_running(task)]
        gate.ending.append((threading.current_thread(), _own_task()))


def _before_fork() -> None:
    gate = _gate.get()
    end = time.monotonic() + _PATIENCE
    if not gate.lock.acquire(timeout=_PATIENCE):
        return

    for thread, task in gate.ending:
        # Before Python 3.13, join returns before OpenSSL has cleaned up after the thread.
        thread.join(max(0, end - time.monotonic()))
        while _is_running(task) and time.monotonic() < end:
            time.sleep(_POLL)
    gate.ending = []


def _own_task() -> str:
    try:
        return "/proc/" + os.readlink("/proc/thread-self")
    except OSError:  # only Linux has it
        return ""


def _is_running(task: str) -> bool:
    """With green threads, the task is that of the caller, and never ends."""
    return os.path.exists(task) and task != _own_task()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(before=_before_fork, after_in_parent=lambda: _gate.get().release(), after_in_child=_gate.get)
