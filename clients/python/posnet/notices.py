"""The warnings of "Warnings" in docs/client-rules.md. They go to the logger `posnet`."""

from __future__ import annotations

import functools
import threading

from . import reads
from .arguments import warn
from .deadline import Deadline
from .errors import PosnetError
from .name_values import plain_text
from .nodes import Nodes
from .per_process import PerProcess
from .records import Receipt

_DATE_TIMEOUT = 2  # seconds to wait for the date of an earlier payment
_MAX_DATES = 1024


class Notices:
    """The warnings for which a connection remembers something."""

    def __init__(self, nodes: Nodes) -> None:
        # The warnings of many payments in one block need one request.
        self._when = functools.lru_cache(_MAX_DATES)(functools.partial(when_paid, nodes))
        self._lock = PerProcess(threading.Lock)
        self._given: dict[object, object] = {}  # its keys are the subjects that get only one warning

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
        warn(f"nothing was paid for {name!r}: that payment was made as {alias!r} {self._when_paid(paid)}")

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
    warn(f"{name!r} is cancelled, but not all of its tickets are used up: {refusal}. Cancel it again")


def warn_of_one_ticket(name: str) -> None:
    fact = f"the file cancels only one ticket of {name!r}, so a run's file that has lost its name can be paid"
    warn(f"{fact}. To prevent that, use propose_cancellations")
