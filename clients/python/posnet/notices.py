"""The warnings of "Warnings" in docs/client-rules.md. They go to the logger `posnet`."""

from __future__ import annotations

import functools
import threading

from . import reads
from .approval_file import ApprovalFile
from .deadline import Deadline
from .errors import PosnetError
from .nodes import Nodes, log
from .parts import payments_of
from .per_process import PerProcess
from .records import Receipt
from .tickets import cancels_ticket

_DATE_TIMEOUT = 2  # seconds to wait for the date of an earlier payment
_MAX_DATES = 1024


class Notices:
    """Tells the callers of one connection that a call has succeeded without paying."""

    def __init__(self, nodes: Nodes) -> None:
        # The warnings of many payments in one block need one request.
        self._when = functools.lru_cache(_MAX_DATES)(functools.partial(when_paid, nodes))
        self._lock = PerProcess(threading.Lock)

    def warn_of_alias(self, name: str, alias: str, paid: Receipt) -> None:
        """A name was not paid, because the payment of another name counts for it."""
        fact = f"it is the same payment as {alias!r}, which was paid {self._when_paid(paid)}"
        remedy = "repeat it under a name that differs in more than a final #1 or white space"
        _warn(f"nothing was paid for {name!r}: {fact}. If it is a separate payment, {remedy}")

    def warn_of_other_outbox(self, name: str, paid: Receipt) -> None:
        """Only the chain knows a name for which the caller has not asked for a ticket."""
        fact = f"that name was paid {self._when_paid(paid)}, with another outbox"
        remedy = "Give a new payment a new name. If this is a repetition, ticket=True omits this warning"
        _warn(f"nothing was paid for {name!r}: {fact}. {remedy}")

    def _when_paid(self, paid: Receipt) -> str:
        with self._lock.get():
            return self._when(paid.height)


def when_paid(nodes: Nodes, height: int) -> str:
    """Names a block and its date."""
    try:
        time = reads.block_time(nodes, height, Deadline(_DATE_TIMEOUT))
    except PosnetError:  # the block may be pruned
        return f"in block {height}"
    return f"on {time:%Y-%m-%d %H:%M:%S %Z} in block {height}"


def warn_of_unused_ticket(name: str, refusal: PosnetError) -> None:
    fact = f"the ticket of {name!r} is still unused, so an approval file that has lost that name can be paid"
    _warn(f"{fact}. To prevent that, cancel that name too: {refusal}")


def warn_of_one_ticket(name: str) -> None:
    fact = f"the file cancels only one ticket of {name!r}, so a payroll's file that has lost its name can be paid"
    _warn(f"{fact}. To prevent that, use propose_cancellations")


def warn_if_nameless(file: ApprovalFile) -> None:
    if not file.name and payments_of(file.tx) and not cancels_ticket(file.tx):
        fact = "has no name, so it is not checked whether that was paid with another ticket"
        _warn(f"the file of transaction {file.tx.id} {fact}. To check that, use dataclasses.replace(file, name=...)")


def _warn(text: str) -> None:
    log.warning("warning: %s", text)  # a program that has not configured logging prints only the message
