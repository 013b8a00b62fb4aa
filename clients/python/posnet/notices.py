"""The warnings of "Warnings" in docs/client-rules.md. They go to the logger `posnet`."""

from __future__ import annotations

import functools
import threading

from . import reads
from .approval_file import ApprovalFile
from .arguments import warn
from .deadline import Deadline
from .errors import PosnetError
from .name_values import plain_text
from .nodes import Nodes
from .parts import payments_of
from .per_process import PerProcess
from .records import Receipt
from .tickets import cancels_ticket

_DATE_TIMEOUT = 2  # seconds to wait for the date of an earlier payment
_MAX_DATES = 1024


class Notices:
    """The warnings for which a connection remembers something."""

    def __init__(self, nodes: Nodes) -> None:
        # The warnings of many payments in one block need one request.
        self._when = functools.lru_cache(_MAX_DATES)(functools.partial(when_paid, nodes))
        self._lock = PerProcess(threading.Lock)
        self._given: dict[object, object] = {}  # its keys are the subjects that get only one warning

    def warn_of_implied_pos(self, name: str) -> None:
        remedy = 'To pay another asset, give its name; asset="POS" omits this warning'
        self._warn_once("asset", f"{name!r} pays POS, because it names no asset. {remedy}")

    def warn_of_name_type(self, name: object, *, always: bool) -> None:
        fact = f"the name {name!r} is of type {type(name).__name__}, and is the payment {str(name)!r}"
        if plain_text(name) != str(name):
            fact += f", not {plain_text(name)!r}"
        text = f"{fact}. Give new payments a str, but repeat earlier ones with the same value, or they are paid again"
        if always:
            warn(text)
        else:
            self._warn_once(type(name), text)

    def warn_of_alias(self, name: str, alias: str, paid: Receipt) -> None:
        """A name was not paid, because the payment of another name counts for it."""
        fact = f"it is the same payment as {alias!r}, which was paid {self._when_paid(paid)}"
        remedy = "repeat it under a name that differs in more than a final #1 or white space"
        warn(f"nothing was paid for {name!r}: {fact}. If it is a separate payment, {remedy}")

    def warn_of_other_outbox(self, name: str, paid: Receipt) -> None:
        """Only the chain knows a name for which the caller has not asked for a ticket."""
        fact = f"that name was paid {self._when_paid(paid)}, with another outbox"
        remedy = "Give a new payment a new name. If this is a repetition, ticket=True omits this warning"
        warn(f"nothing was paid for {name!r}: {fact}. {remedy}")

    def _warn_once(self, subject: object, text: str) -> None:
        call = object()
        if self._given.setdefault(subject, call) is call:  # atomic between threads
            warn(text)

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
    warn(f"{fact}. To prevent that, cancel that name too: {refusal}")


def warn_of_uncancelled_ticket(name: str, other: str, status: str) -> None:
    fact = f"{name!r} may be only partly cancelled: the ticket of {other!r} is {status}"
    warn(f"{fact}, and an open ticket can still pay. Cancel the name again before you pay under another")


def warn_before_first_block(name: str) -> None:
    fact = f"{name!r} gets no ticket before the chain's first block, so only this outbox knows the name"
    warn(f"{fact}. Repeat it only with this outbox")


def warn_of_one_ticket(name: str) -> None:
    fact = f"the file cancels only one ticket of {name!r}, so a payroll's file that has lost its name can be paid"
    warn(f"{fact}. To prevent that, use propose_cancellations")


def warn_if_nameless(file: ApprovalFile) -> None:
    if not file.name and payments_of(file.tx) and not cancels_ticket(file.tx):
        fact = "has no name, so it is not checked whether that was paid with another ticket"
        warn(f"the file of transaction {file.tx.id} {fact}. To check that, use dataclasses.replace(file, name=...)")
