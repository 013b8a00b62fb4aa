"""What a node reports about a ticket."""

from __future__ import annotations

import contextlib
from dataclasses import dataclass
from typing import Any

from . import cbor
from .cancellations import cancels_ticket
from .errors import Refused
from .fields import MALFORMED, number, text
from .name_field import TAG_BYTES, field_of
from .parts import check_form
from .records import Account
from .transactions import Transaction

TICKETS_VERSION = 3  # of the protocol
NAMES_VERSION = 4


@dataclass(frozen=True)
class UsedBy:
    """The record of a used ticket. `tx` is None if the node does not show all of the transaction that wrote it."""

    id: str
    height: int
    tx: Transaction | None
    tag: bytes = b""  # of the name; empty if the transaction was nameless
    content: bytes = b""  # empty if it was nameless or a cancellation
    unpaid: int = 0  # deals of the name's run

    @property
    def cancels(self) -> bool:
        """Whether a cancellation is known to have written it. With `unpaid`, that has stopped a run which had begun."""
        if self.tag:
            return not self.content
        return self.tx is not None and cancels_ticket(self.tx)

    @property
    def is_unreadable(self) -> bool:
        return not self.tag and self.tx is None

    @property
    def is_open_run(self) -> bool:
        return bool(self.content and self.unpaid)

    def __str__(self) -> str:
        return f"transaction {self.id} in block {self.height}"


@dataclass(frozen=True)
class Ticket:
    """The state of a ticket at `height`. `pending` waits with it in the node's pool."""

    height: int
    used_by: UsedBy | None = None
    pending: Transaction | None = None
    hidden_by: UsedBy | None = None  # the record of another name with this ticket, which stops only nameless ones

    @property
    def is_taken(self) -> bool:
        return bool(self.used_by or self.pending)

    def shows_other_name(self, tag: bytes) -> bool:
        """Reports whether a name with another tag has the ticket, so that it must be read again with this one."""
        shown = self.used_by.tag if self.used_by else field_of(self.pending).tag if self.pending else b""
        return bool(tag and shown) and shown != tag


@dataclass(frozen=True)
class Shown:
    """What a shared read has shown. Any ticket may be missing."""

    account: Account
    unused: set[int]
    records: dict[int, Any]  # of the other tickets, not yet checked

    def any_used(self) -> bool:
        return any("usedBy" in record for record in self.records.values())

    def ticket(self, ticket: int) -> Ticket | None:
        """Returns None if the ticket must be read alone."""
        with contextlib.suppress(*MALFORMED):
            if ticket in self.records:
                return parse_ticket(self.account.address, ticket, self.records[ticket])
            if ticket in self.unused:
                return Ticket(self.account.height)
        return None


def protocol_of(account: Account) -> int:
    return number(account.json.get("protocol", 1))


def lacks_first_block(account: Account) -> bool:
    """A new chain has protocol version 2 until block 1, which normally brings the newest."""
    return account.height == 0 and protocol_of(account) == 2


def require_protocol(account: Account, tx: Transaction) -> None:
    """Raises Refused, with the remedy, unless the chain of an account knows the form of a transaction with a ticket."""
    if protocol_of(account) >= (NAMES_VERSION if tx.name else TICKETS_VERSION):
        return

    fact = f"a new name needs protocol version 4, and this chain has version {protocol_of(account)}"
    remedy = (
        "switch it by starting its nodes with 'posnet node --upgrade 4@HEIGHT', or on Kubernetes run: "
        """kubectl patch posnet NAME --type merge -p '{"spec":{"upgrade":{"version":4}}}'"""
    )
    if lacks_first_block(account):
        remedy = "it has no block yet. If it makes no empty blocks, send any 'posnet tx transfer' without --once first"
    raise Refused(f"{fact}: {remedy}", code="unknown_kind")


def parse_ticket(sender: str, ticket: int, json: Any) -> Ticket:
    """Reads the answer for an account's ticket. Raises one of `fields.MALFORMED` if it is about anything else."""
    if (json["account"], number(json["ticket"])) != (sender, ticket):
        raise ValueError("it is about another account or ticket")

    height = number(json["height"])
    if json["status"] == "used":
        return Ticket(height, used_by=parse_used_by(sender, ticket, json["usedBy"]))
    if json["status"] == "pending":
        return Ticket(height, pending=_parse_transaction(json["pending"]))
    if json["status"] != "unused" or json.get("usedBy"):
        raise ValueError("its status is not valid")
    return Ticket(height)


def parse_used_by(sender: str, ticket: int, json: Any) -> UsedBy:
    """Reads the record of an account's ticket. Raises one of `fields.MALFORMED`."""
    by = _intact_transaction(json)
    if by and (by.sender, by.nonce) != (sender, ticket):
        raise ValueError("it names a transaction of another sender or ticket")

    tag, content, unpaid = _parse_tag(json, "tag"), _parse_tag(json, "content"), number(json.get("unpaid", 0))
    if not tag and (content or unpaid):
        raise ValueError("it has a part of a name's record, but no tag")

    # With its content lost, the record of a payment would look like that of a cancellation.
    field = field_of(by) if by else None
    if field and (field.tag, field.content) != (tag, content):
        raise ValueError("it contradicts the transaction that it names")
    return UsedBy(text(json["id"]), number(json["height"]), by, tag, content, unpaid)


def _parse_tag(record: Any, key: str) -> bytes:
    return cbor.as_bytes(bytes.fromhex(record[key]), TAG_BYTES) if record.get(key) else b""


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
    field_of(tx)
    return tx
