"""What the concurrent calls of one connection share. It only shortens the common case, and each call decides alone."""

from __future__ import annotations

import contextlib
import functools
import threading
import weakref
from collections.abc import Iterator

from .confirmed_assets import ConfirmedAssets
from .deadline import Deadline
from .first_calls import FirstCalls
from .gathering import Gatherer
from .nodes import Nodes
from .per_process import PerProcess
from .shared_requests import Report, SharedRequests, Submission
from .tickets import Shown
from .transactions import Signed

_MAX_TICKETS = 256

# Each transaction counts as at least a 500th of the body, which keeps a request to 500 transactions and 512 KiB.
_LEAST_SIZE = (512 << 10) // 500
_MAX_BODY_BYTES = 500 * _LEAST_SIZE
_MARGIN = 128  # bytes by which the hexadecimal encoding of a transaction, in quotes, can exceed its JSON


class _Callers:
    """The threads that are in any queue of a connection."""

    def __init__(self, requests: SharedRequests) -> None:
        self._requests = requests
        self._threads: set[int] = set()

    @contextlib.contextmanager
    def enter(self) -> Iterator[None]:
        thread = threading.get_ident()
        try:
            self._threads.add(thread)
            yield
        finally:
            self._threads.discard(thread)

    def expects_wave(self) -> bool:
        """Whether calls have just shared a request, and another is still under way. A lone call thus never waits."""
        return len(self._threads) > 1 and self._requests.is_busy()


class _Queues:
    def __init__(self, nodes: Nodes, requests: SharedRequests) -> None:
        self.callers = _Callers(requests)
        self.first_calls = FirstCalls()
        self.assets = ConfirmedAssets(nodes)
        self.submissions: Gatherer[Submission, Report] = Gatherer(
            requests.submit, _MAX_BODY_BYTES, requests.is_busy, self.callers.expects_wave
        )

        # The queue of an account lasts only while a call is in it.
        self.reads: weakref.WeakValueDictionary[str, Gatherer[list[int], Shown]] = weakref.WeakValueDictionary()


class Sharing:
    """The queues of a connection. A call that gets None makes its own requests, inside the block. Thread-safe."""

    def __init__(self, nodes: Nodes) -> None:
        self.nodes = nodes
        self._requests = SharedRequests(nodes)
        self._queues = PerProcess(functools.partial(_Queues, nodes, self._requests))

    def learn_chain(self, deadline: Deadline) -> contextlib.AbstractContextManager[bool]:
        """Yields True to the call that must read the chain's terms, and False to the others when it has."""
        return self._queues.get().first_calls.join("chain", deadline)

    def confirm_asset(self, asset: str, deadline: Deadline) -> None:
        """Returns if the chain has an asset with this ID. Raises Unreachable or Refused."""
        self._queues.get().assets.confirm(asset, deadline)

    @contextlib.contextmanager
    def read(self, address: str, tickets: list[int], deadline: Deadline) -> Iterator[Shown | None]:
        """Yields what a shared read shows of an account and its tickets, if the chain has tickets."""
        if not self._requests.available:
            yield None
            return

        self.nodes.await_backoff(deadline)  # the calls that arrive meanwhile then form one group
        send = functools.partial(self._requests.read, address)
        queues = self._queues.get()
        new: Gatherer[list[int], Shown] = Gatherer(send, _MAX_TICKETS, lambda: True, queues.callers.expects_wave)
        queue = queues.reads.setdefault(address, new)
        with queues.callers.enter(), queue.join(tickets, len(tickets), self._patience(deadline)) as turn:
            yield turn.result

    @contextlib.contextmanager
    def submit(self, signed: Signed, deadline: Deadline) -> Iterator[Report | None]:
        """Yields the report of a shared submission, or None if the transaction was in none."""
        if not self._requests.available:
            yield None
            return

        self.nodes.await_backoff(deadline)
        submission = Submission(signed, self._patience(deadline))
        size = max(len(signed.text) + _MARGIN, _LEAST_SIZE)
        queues = self._queues.get()
        with queues.callers.enter(), queues.submissions.join(submission, size, submission.deadline) as turn:
            is_unanswered = turn.was_shared and turn.result is None
            yield Report(may_have_accepted=True) if is_unanswered else turn.result

    def _patience(self, deadline: Deadline) -> Deadline:
        """A shared request may wait at one node for longer than this call can. The call keeps time for the others."""
        return deadline.half() if self.nodes.are_several else deadline
