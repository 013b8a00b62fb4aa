"""Tickets: how a name gives one, and what a node reports about it."""

from __future__ import annotations

import contextlib
import hashlib
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from .cancellations import cancels_without_pos
from .errors import Refused
from .fields import MALFORMED, number, text
from .parts import check_form
from .records import Account
from .transactions import Transaction

_FIRST_TICKET = 1 << 52


@dataclass(frozen=True)
class UsedBy:
    """The final transaction that has used a ticket. `tx` is None if the node does not show all of it."""

    id: str
    height: int
    tx: Transaction | None


@dataclass(frozen=True)
class Ticket:
    """The state of a ticket at `height`. `pending` waits with it in the node's pool."""

    height: int
    used_by: UsedBy | None = None
    pending: Transaction | None = None


@dataclass(frozen=True)
class Shown:
    """What a shared read has shown. Any ticket may be missing."""

    account: Account
    unused: set[int]
    records: dict[int, Any]  # of the other tickets, not yet checked

    def any_used(self, tickets: Iterable[int]) -> bool:
        return any("usedBy" in self.records.get(ticket, ()) for ticket in tickets)

    def ticket_of(self, tx: Transaction) -> Ticket | None:
        """Returns None if the ticket must be read alone."""
        with contextlib.suppress(*MALFORMED):
            if tx.nonce in self.records:
                return parse_ticket(tx, self.records[tx.nonce])
            if tx.nonce in self.unused:
                return Ticket(self.account.height)
        return None


def is_ticket(nonce: int) -> bool:
    return _FIRST_TICKET <= nonce < 2 * _FIRST_TICKET


def ticket_for(genesis_hash: str, name: str) -> int:
    encoded = str(name).encode(errors="surrogateescape")
    digest = hashlib.sha256(b"posnet/ticket/v1" + bytes.fromhex(genesis_hash) + encoded).digest()
    return _FIRST_TICKET + int.from_bytes(digest[:8], "big") % _FIRST_TICKET


def cancels_ticket(tx: Transaction) -> bool:
    return (tx.kind == "transfer" and tx.to == tx.sender) or (is_ticket(tx.nonce) and cancels_without_pos(tx))


def has_tickets(account: Account) -> bool:
    return number(account.json.get("protocol", 1)) >= 3


def lacks_first_block(account: Account) -> bool:
    """A new chain has protocol version 2 until block 1, which normally brings version 3."""
    return account.height == 0 and number(account.json.get("protocol", 1)) == 2


def no_tickets(account: Account) -> Refused:
    fact = "named payments need protocol version 3, which this chain has not reached"
    remedy = (
        "start its nodes with 'posnet node --upgrade 3@HEIGHT', or on Kubernetes run: "
        """kubectl patch posnet NAME --type merge -p '{"spec":{"upgrade":{"version":3}}}'"""
    )
    if lacks_first_block(account):
        remedy = "it has no block yet. If it makes no empty blocks, send any 'posnet tx transfer' without --once first"
    return Refused(f"{fact}: {remedy}", code="unknown_kind")


def parse_ticket(tx: Transaction, json: Any) -> Ticket:
    """Reads the answer for the ticket of `tx`. Raises one of `fields.MALFORMED` if it is about anything else."""
    if (json["account"], number(json["ticket"])) != (tx.sender, tx.nonce):
        raise ValueError("it is about another account or ticket")

    height = number(json["height"])
    if json["status"] == "used":
        return Ticket(height, used_by=parse_used_by(tx, json["usedBy"]))
    if json["status"] == "pending":
        return Ticket(height, pending=_parse_transaction(json["pending"]))
    if json["status"] != "unused" or json.get("usedBy"):
        raise ValueError("its status is not valid")
    return Ticket(height)


def parse_used_by(tx: Transaction, json: Any) -> UsedBy:
    """Reads the record of the ticket of `tx`. Raises one of `fields.MALFORMED`."""
    by = _intact_transaction(json)
    if by and (by.sender, by.nonce) != (tx.sender, tx.nonce):
        raise ValueError("it names a transaction of another sender or ticket")
    return UsedBy(text(json["id"]), number(json["height"]), by)


def _intact_transaction(record: Any) -> Transaction | None:
    """With a field lost or changed, the same payment would look like another one."""
    try:
        by = _parse_transaction(record["transaction"])
        return by if by.id == record["id"] else None
    except MALFORMED:
        return None


def _parse_transaction(row: Any) -> Transaction:
    tx = Transaction.from_json(row["tx"])
    check_form(tx)
    return tx
