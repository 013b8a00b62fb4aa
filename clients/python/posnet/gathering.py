"""Gathers concurrent calls into groups that share one request. It knows nothing about payments."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Generic, TypeVar

from .deadline import Deadline

Item = TypeVar("Item")
Result = TypeVar("Result")

_DELAY = 0.01  # seconds for which the oldest call of a group waits for a request to end
_WAVE_GAP = 0.002  # seconds without a new call that end a wave
_LONGEST_WAVE = 0.05  # seconds for which a group takes further calls of a wave

# Seconds after which a call stops waiting for its leader. An asynchronous exception can hit even the leader's cleanup.
_LONGEST_WAIT = 30.0


@dataclass(frozen=True)
class Turn(Generic[Result]):
    """What a call has got from its group."""

    result: Result | None = None  # None: the call must make its own requests
    was_shared: bool = False  # a shared request may have carried its item, even if there is no result


@dataclass(eq=False)
class _Call(Generic[Item, Result]):
    item: Item
    size: int
    deadline: Deadline
    result: Result | None = None
    was_shared: bool = False
    awaits_wave: bool = False  # it is the oldest of its group, and sends that when the wave ends
    ready: threading.Event = field(default_factory=threading.Event)  # it leads its group, or has nothing to wait for

    def wait(self, seconds: float) -> None:
        self.ready.wait(min(seconds, self.deadline.remaining()))


class Gatherer(Generic[Item, Result]):
    """One queue. Thread-safe.

    A call goes at once if no request is in flight. Otherwise its group goes when a request ends, when it is full, or
    after 10 ms. The call with the latest deadline leads: it sends the request in its own thread, so the request ends
    when its last caller leaves. If the leader is interrupted, the others get no result.

    Callers that have shared an answer return one after the other, as a wave. If the first went at once, it would take a
    request and a block for itself. So if a wave is expected, a group also waits for as long as calls keep arriving.
    """

    def __init__(
        self,
        send: Callable[[list[Item], Deadline], Sequence[Result | None]],
        capacity: int,
        sends_one: Callable[[], bool] = lambda: False,
        expects_wave: Callable[[], bool] = lambda: False,
    ) -> None:
        """`send` returns one result for each item. The sizes of a group's items add up to at most `capacity`.

        While `sends_one` holds, a group of one is sent like any other.
        """
        self._send = send
        self._capacity = capacity
        self._sends_one = sends_one
        self._expects_wave = expects_wave
        self._lock = threading.Lock()
        self._waiting: list[_Call[Item, Result]] = []
        self._size = 0  # of the waiting items
        self._in_flight: dict[_Call[Item, Result], list[_Call[Item, Result]]] = {}  # the groups, by their leaders

    @contextlib.contextmanager
    def join(self, item: Item, size: int, deadline: Deadline) -> Iterator[Turn[Result]]:
        """Waits for the call's result. A group that is not sent counts as in flight until the block ends."""
        call: _Call[Item, Result] = _Call(item, size, deadline)
        try:
            group = self._gather(call)
            if group and call.was_shared:
                results = self._send([member.item for member in group], deadline)
                for member, result in zip(group, results):
                    member.result = result
                self._leave(call)
            yield Turn(call.result, call.was_shared)
        finally:
            self._leave(call)

    def _gather(self, call: _Call[Item, Result]) -> list[_Call[Item, Result]]:
        """Returns the group that the call leads, or none if it has only followed or its time is over."""
        with self._lock:
            if self._size + call.size > self._capacity:
                self._dispatch()
            is_oldest = not self._waiting
            self._waiting.append(call)
            self._size += call.size
            awaits_request = bool(self._in_flight)
            awaits_wave = self._expects_wave()
            if self._size >= self._capacity or not (awaits_request or awaits_wave):
                self._dispatch()

        if is_oldest:
            if awaits_request:
                call.wait(_DELAY)
            if awaits_wave:
                self._await_wave(call)
            with self._lock:
                if call in self._waiting:
                    self._dispatch()

        call.wait(_LONGEST_WAIT)
        with self._lock:
            self._withdraw(call)
            return self._in_flight.get(call, [])

    def _await_wave(self, oldest: _Call[Item, Result]) -> None:
        """Returns when no further call arrives, the wave has lasted too long, or the group has gone."""
        limit = Deadline(_LONGEST_WAVE)
        oldest.awaits_wave = True
        arrived = 0
        while not limit.passed():
            with self._lock:
                if oldest not in self._waiting or len(self._waiting) <= arrived:
                    return
                arrived = len(self._waiting)
            oldest.wait(_WAVE_GAP)

    def _leave(self, call: _Call[Item, Result]) -> None:
        """Ends a call's part, at any stage and any number of times."""
        with self._lock:
            self._withdraw(call)
            if call not in self._in_flight:
                return

            for member in self._in_flight[call]:
                member.ready.set()
            del self._in_flight[call]
            if self._waiting and not self._waiting[0].awaits_wave:
                self._dispatch()

    def _withdraw(self, call: _Call[Item, Result]) -> None:
        """Takes a call out of the group that waits. The lock is held."""
        if call not in self._waiting:
            return

        was_oldest = call is self._waiting[0]
        self._waiting.remove(call)
        self._size -= call.size
        if was_oldest:
            self._dispatch()  # no other call watches the group's time

    def _dispatch(self) -> None:
        """Lets the waiting group go, without the calls whose time is over. The lock is held."""
        group = [call for call in self._waiting if not call.deadline.passed()]
        self._waiting = []
        self._size = 0
        if not group:
            return

        is_sent = len(group) > 1 or self._sends_one()
        for call in group:
            call.was_shared = is_sent
        leader = max(group, key=lambda call: call.deadline.remaining())
        self._in_flight[leader] = group
        leader.ready.set()
