"""What the concurrent calls of one connection share. It only shortens the common case, and each call decides alone."""

from __future__ import annotations

import contextlib
import functools
import weakref
from collections.abc import Iterator

from .confirmed_assets import ConfirmedAssets
from .deadline import Deadline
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
_PUNCTUATION = len('"", ')


class _Queues:
    def __init__(self, nodes: Nodes, requests: SharedRequests) -> None:
        self.assets = ConfirmedAssets(nodes)
        self.submissions: Gatherer[Submission, Report] = Gatherer(requests.submit, _MAX_BODY_BYTES, requests.is_busy)

        # The queue of an account lasts only while a call is in it.
        self.reads: weakref.WeakValueDictionary[str, Gatherer[list[int], Shown]] = weakref.WeakValueDictionary()


class Sharing:
    """The queues of a connection. A call that gets None makes its own requests, inside the block. Thread-safe."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._requests = SharedRequests(nodes)
        self._queues = PerProcess(functools.partial(_Queues, nodes, self._requests))

        # Whether the last account that a call has read had tickets. A lone call then saves requests by a shared read.
        self.has_tickets = False

    def confirm_asset(self, asset: str, deadline: Deadline) -> None:
        """Returns if the chain has an asset with this full name. Raises Unreachable or Refused."""
        self._queues.get().assets.confirm(asset, deadline)

    @contextlib.contextmanager
    def read(self, address: str, tickets: list[int], deadline: Deadline) -> Iterator[Shown | None]:
        """Yields what a shared read shows of an account and its tickets, if the chain has tickets."""
        if not self._requests.available:
            yield None
            return

        self._nodes.await_backoff(deadline)  # the calls that arrive meanwhile then form one group
        send = functools.partial(self._requests.read, address)
        new: Gatherer[list[int], Shown] = Gatherer(send, _MAX_TICKETS, lambda: self.has_tickets)
        queue = self._queues.get().reads.setdefault(address, new)
        with queue.join(tickets, len(tickets), self._patience(deadline)) as turn:
            yield turn.result

    @contextlib.contextmanager
    def submit(self, signed: Signed, deadline: Deadline) -> Iterator[Report | None]:
        """Yields the report of a shared submission, or None if the transaction was in none."""
        if not self._requests.available:
            yield None
            return

        self._nodes.await_backoff(deadline)
        submission = Submission(signed.tx, signed.encode().hex(), self._patience(deadline))
        size = max(len(submission.encoding) + _PUNCTUATION, _LEAST_SIZE)
        with self._queues.get().submissions.join(submission, size, submission.deadline) as turn:
            is_unanswered = turn.was_shared and turn.result is None
            yield Report(may_have_accepted=True) if is_unanswered else turn.result

    def _patience(self, deadline: Deadline) -> Deadline:
        """A shared request may wait at one node for longer than this call can. The call keeps time for the others."""
        return deadline.half() if self._nodes.are_several else deadline
