"""The table "Outcomes" of docs/client-rules.md: what a node's answer means for a payment, as pure functions."""

from __future__ import annotations

import enum
from dataclasses import dataclass
from typing import Any

from .delays import delay_in_outcome
from .fields import number, text
from .parts import payments_of, share_payment
from .tickets import UsedBy, is_ticket, parse_used_by
from .transactions import KINDS, Transaction


class Verdict(enum.Enum):
    PENDING = enum.auto()
    PAID = enum.auto()
    CANCELLED = enum.auto()
    FAILED = enum.auto()  # the transaction can never become final, so the payment may be signed again
    TICKET_USED = enum.auto()  # by another transaction
    NO_HISTORY = enum.auto()  # this node cannot tell, but another may
    AMBIGUOUS = enum.auto()  # an equal payment may have been sent in place of this one


@dataclass(frozen=True)
class Holder:
    """The transaction that has a nonce: in a block at `height`, or in the node's pool if that is 0."""

    id: str
    tx: Transaction
    height: int = 0


@dataclass(frozen=True)
class Outcome:
    """A node's answer. `by` is the transaction itself if the status is final."""

    status: str
    height: int = 0
    by: Holder | None = None
    used_by: UsedBy | None = None  # in place of `by`, for a ticket
    delay: str = ""  # why it is pending, if the node says so


def parse_outcome(tx: Transaction, json: Any) -> Outcome:
    """Reads the answer for a transaction. Raises one of `fields.MALFORMED` if it is about anything else."""
    status = json["status"]
    if json["id"] != tx.id:
        raise ValueError("it is about another transaction")
    if status not in ("pending", "final", "expired", "replaced"):
        raise ValueError(f"{status!r} is not a status")

    delay = delay_in_outcome(json)
    if is_ticket(tx.nonce):
        return Outcome(status, number(json["height"]), used_by=_parse_record(tx, json), delay=delay)

    row = json["transaction"] if status == "final" else json.get("by")
    by = None if row is None else _parse_holder(row)
    if by and (by.tx.sender, by.tx.nonce) != (tx.sender, tx.nonce):
        raise ValueError("it names a transaction of another sender or nonce")

    is_itself = by is not None and by.id == tx.id
    if is_itself != (status == "final"):
        raise ValueError("its status contradicts the transaction that it names")
    return Outcome(status, number(json["height"]), by, delay=delay)


def judge(tx: Transaction, outcome: Outcome, *, of_other_name: bool = False, first_by: str | None = None) -> Verdict:
    """Applies the first matching row of the table.

    `of_other_name` says that the outbox has `outcome.by` for another name. `first_by` is the ID of `by` in the answer
    to the very first request, if this call chose the nonce.
    """
    if outcome.status == "pending":
        return Verdict.PENDING
    if outcome.status == "final":
        return Verdict.PAID
    if outcome.status == "expired":
        return Verdict.FAILED
    if outcome.used_by:
        return Verdict.TICKET_USED
    if outcome.by is None:
        return Verdict.NO_HISTORY

    by = outcome.by.tx
    same_expiry = tx.valid_until != 0 and by.valid_until == tx.valid_until
    if equal(tx, by) and same_expiry:
        return Verdict.PAID
    if _is_cancellation(by) and same_expiry:
        return Verdict.CANCELLED

    in_deal = by.kind == "deal" and share_payment(tx, by)
    if not equal(tx, by) and not in_deal:
        return Verdict.FAILED

    came_first = outcome.by.id == first_by and by.fee <= tx.fee
    return Verdict.FAILED if of_other_name or came_first else Verdict.AMBIGUOUS


def equal(a: Transaction, b: Transaction) -> bool:
    """Reports whether two transactions are the same payment for the recipient."""
    return (a.kind, a.to, a.amount, a.memo, a.payload) == (b.kind, b.to, b.amount, b.memo, b.payload)


def _is_cancellation(tx: Transaction) -> bool:
    return tx.kind == "transfer" and tx.to == tx.sender and tx.amount == 1 and not tx.memo


def _parse_record(tx: Transaction, json: Any) -> UsedBy | None:
    """Reads what has used the ticket of `tx`. A final answer has only `usedBy` once the block is pruned."""
    if json["status"] == "replaced" and json.get("usedBy"):
        return parse_used_by(tx, json["usedBy"])
    if json["status"] != "final":
        return None

    record = json.get("transaction") or json["usedBy"]
    if record["id"] != tx.id:
        raise ValueError("it is final, but names another transaction")
    return UsedBy(tx.id, number(record["height"]), tx)


def _parse_holder(row: Any) -> Holder:
    holder = Holder(text(row["id"]), Transaction.from_json(row["tx"]), number(row.get("height", 0)))

    # With a field lost or changed, an equal payment would look like another one. A newer kind cannot be encoded.
    if holder.tx.kind in KINDS and holder.tx.id != holder.id:
        raise ValueError("it names a transaction whose contents do not match its ID")
    payments_of(holder.tx)  # raises for a malformed deal
    return holder
