"""What a node answers to a transaction."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from .delays import delay_in_outcome
from .fields import number, text
from .parts import payments_of
from .tickets import UsedBy, parse_used_by
from .transactions import KINDS, Transaction, is_ticket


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


def _parse_record(tx: Transaction, json: Any) -> UsedBy | None:
    """Reads what has used the ticket of `tx`. A final answer has only `usedBy` once the block is pruned."""
    if json["status"] == "replaced" and json.get("usedBy"):
        return parse_used_by(tx.sender, tx.nonce, json["usedBy"])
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
