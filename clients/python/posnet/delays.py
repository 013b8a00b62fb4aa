"""Why a transaction is still pending, for the error of a call that ends before its outcome is known."""

from __future__ import annotations

import contextlib
from collections.abc import Iterator
from typing import Any

from .deadline import Deadline
from .errors import OutcomeUnknown
from .failures import Failure
from .fields import MALFORMED, hears_quorum, number
from .memos import escape
from .nodes import Nodes, Request

_LONGEST_TEXT = 500  # characters of a node's text that an error repeats
_NAMED_NONCES = 5


class Delay:
    """The last reason that a node has given for a pending transaction of one call."""

    def __init__(self) -> None:
        self._reason = ""

    def note(self, status: str, reason: str) -> None:
        """Records an answer. A pending one without a reason keeps the last, because not every node knows it."""
        if status != "pending":
            self._reason = ""
        elif reason:
            self._reason = reason

    def ask(self, nodes: Nodes, deadline: Deadline) -> None:
        """Asks for the reason while the call waits for a transaction that it cannot send. A failure is ignored."""
        if deadline.passed():
            return
        with contextlib.suppress(Failure):
            answer = nodes.ask(nodes.in_order()[0], Request("/status", _delay_in_status), 0, deadline)
            self.note("pending", answer.value)

    @contextlib.contextmanager
    def explaining(self) -> Iterator[None]:
        """Adds the reason to the message of an OutcomeUnknown."""
        try:
            yield
        except OutcomeUnknown as error:
            if self._reason:
                error.args = (f"{error}; a node last reported: {self._reason}",)
            raise


def delay_in_outcome(json: Any) -> str:
    """Returns the reason in an outcome, or "". A malformed one is ignored: it must not invalidate the answer."""
    reasons = [_printable(json.get("delay"))]
    with contextlib.suppress(*MALFORMED):
        reasons.append(_waits_for([number(nonce) for nonce in json["missingNonces"]]))
    return "; ".join(filter(None, reasons))


def _delay_in_status(json: Any) -> str:
    """Returns the reason that a node with this status would give in an outcome, or ""."""
    warnings = {warning["reason"]: warning["message"] for warning in json.get("warnings") or []}
    if "DiskFull" in warnings:
        return _printable(f"it waits at a node whose disk is full: {warnings['DiskFull']}")
    if "LoopStuck" in warnings:
        return _printable(f"it waits at a node that hangs: {warnings['LoopStuck']}")
    if "Recovering" in warnings:
        return _printable(f"it waits for a recovery of the chain: {warnings['Recovering']}")
    if "ChainHalted" in warnings:
        return _printable(f"it waits for the chain, which has halted: {warnings['ChainHalted']}")

    left = number((json.get("recovery") or {}).get("emptyBlocksLeft", 0))
    if left and not json.get("catchingUp"):
        return f"it waits for the end of a recovery: {left} empty blocks are left"

    is_private = json.get("privacy") is not None
    if is_private and not hears_quorum(json):
        return "it waits at a private node, which passes it on only when it hears a quorum of validators"
    return ""


def _waits_for(missing: list[int]) -> str:
    if not missing:
        return ""

    nonces = ", ".join(map(str, missing[:_NAMED_NONCES]))
    if len(missing) > _NAMED_NONCES:
        nonces += f" and {len(missing) - _NAMED_NONCES} more"
    return f"it waits for transactions of the same account that are missing, with nonce {nonces}: send them first"


def _printable(text: object) -> str:
    return escape(text[:_LONGEST_TEXT]) if isinstance(text, str) else ""
