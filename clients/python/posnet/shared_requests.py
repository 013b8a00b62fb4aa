"""The two requests that calls share. They are repeated only while nodes are busy, and never fail a payment."""

from __future__ import annotations

import itertools
import json
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, TypeVar

from .deadline import Deadline
from .delays import delay_in_outcome
from .failover import outdates, pause
from .failures import Failure
from .fields import MALFORMED, number
from .nodes import WAIT, Answer, Nodes, Request
from .outcomes import Outcome
from .reads import parse_account
from .tickets import TICKETS_VERSION, Shown, UsedBy, protocol_of
from .transactions import Signed, Transaction

T = TypeVar("T")

_SUSPENSION = 60  # seconds without sharing after a route was not available
_LONGEST_REPETITION = 30.0  # seconds for which a group repeats its request while the nodes are busy
_BUSY = 1.0  # seconds for which a connection counts as busy after a node has answered a group of several calls
_SHORTEST_WAIT = 0.25  # seconds, so that a call whose time is almost over does not make the others spin


@dataclass(frozen=True)
class Submission:
    """One call's part of a shared submission."""

    signed: Signed
    deadline: Deadline


@dataclass(frozen=True)
class Report:
    """What a shared submission says about one transaction."""

    may_have_accepted: bool
    outcome: Outcome | None = None  # final, pending or refused; None: the call must send the transaction alone
    saw_progress: bool = False  # a transaction of the same answer is final


@dataclass(frozen=True)
class _Outcomes:
    height: int
    delay: str
    rows: list[Any]  # one for each transaction, not yet checked


class SharedRequests:
    """Sends the requests of groups. Thread-safe."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._suspension = Deadline(0)
        self._busy_until = Deadline(0)

    @property
    def available(self) -> bool:
        """False for a minute after a node or a proxy has lacked one of the routes."""
        return self._suspension.passed()

    def is_busy(self) -> bool:
        """Among many threads, calls often arrive one by one. A shared request then costs each less than its own."""
        return not self._busy_until.passed()

    def read(self, address: str, asked: list[list[int]], deadline: Deadline) -> list[Shown | None]:
        """Returns for each call the answer of a synced node whose chain has tickets, or None."""
        tickets = ",".join(str(ticket) for tickets in asked for ticket in tickets)
        request = Request(
            f"/accounts/{address}/tickets?tickets={tickets}&records=true",
            lambda document: _parse_shown(address, document),
            height=lambda shown: shown.account.height,
        )

        seen = self._nodes.loss_mark
        answer = next((answer for answer in self._answers(request, len(asked), deadline, []) if answer.synced), None)
        if answer is None:
            return [None for _ in asked]

        self._nodes.prefer(answer.node)
        shown = answer.value
        has_tickets = protocol_of(shown.account) >= TICKETS_VERSION
        if not has_tickets or (shown.any_used() and outdates(self._nodes, seen, deadline)):
            return [None for _ in asked]

        self._nodes.known_chain.note(shown.account, answer.loss_mark)
        return [shown for _ in asked]

    def submit(self, group: list[Submission], deadline: Deadline) -> list[Report]:
        """Submits the transactions, and waits until one of them is final."""
        shortest = min(submission.deadline.remaining() for submission in group)
        request = Request(
            "/transactions",
            lambda document: _parse_outcomes(len(group), document),
            body=json.dumps({"transactions": [submission.signed.encode().hex() for submission in group]}).encode(),
            wait=min(WAIT, max(shortest / 2, _SHORTEST_WAIT)),
            height=lambda found: found.height,
        )

        failures: list[Failure] = []
        answer = next(self._answers(request, len(group), deadline, failures), None)
        in_doubt = any(failure.may_have_accepted and not failure.is_unknown_request for failure in failures)
        if answer is None:
            return [Report(in_doubt) for _ in group]

        found = answer.value
        outcomes = [_outcome(submission.signed.tx, row, found) for submission, row in zip(group, found.rows)]
        if not answer.synced:  # it may have missed a loss, so a call's own request asks the others first
            outcomes = [None if outcome and outcome.used_by else outcome for outcome in outcomes]

        heights = [outcome.used_by.height for outcome in outcomes if outcome and outcome.used_by]
        self._nodes.saw(max(heights, default=0), answer)
        if not heights and any(outcome and outcome.status == "pending" for outcome in outcomes):
            self._nodes.pass_over(answer.node)  # the next wait is at the next node
        elif heights and answer.synced:
            self._nodes.prefer(answer.node)

        return [_report(outcome, in_doubt, saw_progress=bool(heights)) for outcome in outcomes]

    def _answers(
        self, request: Request[T], calls: int, deadline: Deadline, failures: list[Failure]
    ) -> Iterator[Answer[T]]:
        """Yields the answers that count, and adds the other attempts to `failures`.

        It asks again while a node is busy and none answers, but leaves half of the time to the calls' own requests: a
        limit may be too low for any request of this size.
        """
        repetition = Deadline(min(deadline.remaining() / 2, _LONGEST_REPETITION))
        for round_number in itertools.count():
            earlier = len(failures)
            answered = False
            for answer in self._round(request, calls, deadline, failures):
                answered = True
                yield answer

            latest = failures[earlier:]
            if repetition.passed() or answered or not any(failure.is_busy for failure in latest):
                return
            pause(round_number, latest, deadline)

    def _round(
        self, request: Request[T], calls: int, deadline: Deadline, failures: list[Failure]
    ) -> Iterator[Answer[T]]:
        has_reply = False
        for node in self._nodes.in_order():
            if deadline.passed() or not self.available:
                return
            if has_reply and self._nodes.may_skip(node, against_unsynced=True):
                continue
            try:
                answer = self._nodes.ask(node, request, 0, deadline)
            except Failure as failure:
                failures.append(failure)
                has_reply |= failure.is_refusal or failure.is_unknown_request
                if failure.bars_route:
                    self._suspension = Deadline(_SUSPENSION)
                continue

            if calls > 1:
                self._busy_until = Deadline(_BUSY)
            has_reply = True
            yield answer


def _parse_shown(address: str, document: Any) -> Shown:
    unused = {number(ticket) for ticket in document["unused"]}
    records = {number(record["ticket"]): record for record in document.get("records", [])}
    return Shown(parse_account(address, document["account"]), unused, records)


def _parse_outcomes(count: int, document: Any) -> _Outcomes:
    rows = list(document["outcomes"])
    if len(rows) != count:
        raise ValueError(f"it has {len(rows)} outcomes for {count} transactions")
    return _Outcomes(number(document["height"]), delay_in_outcome(document), rows)


def _outcome(tx: Transaction, row: Any, found: _Outcomes) -> Outcome | None:
    """Returns None for a row that does not count. Only here can the status be "refused"."""
    try:
        tx_id, status, height = row["id"], row["status"], number(row.get("height", 0))
    except MALFORMED:
        return None

    if tx_id != tx.id:
        return None
    if status == "final" and height > 0:
        return Outcome(status, found.height, used_by=UsedBy(tx_id, height, tx))
    return Outcome(status, found.height, delay=found.delay) if status in ("pending", "refused") else None


def _report(outcome: Outcome | None, in_doubt: bool, saw_progress: bool) -> Report:
    """`in_doubt` says that an earlier node may have accepted the transaction."""
    if outcome is None:
        return Report(may_have_accepted=True)
    if outcome.status == "refused":
        return Report(may_have_accepted=in_doubt, outcome=outcome)
    return Report(may_have_accepted=True, outcome=outcome, saw_progress=saw_progress)
