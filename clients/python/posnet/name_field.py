"""What a name gives a transaction: its ticket and the field `name`. See "The field name" in docs/client-rules.md.

Nothing that is derived here may ever change: a later release must recognise what this one has paid.
"""

from __future__ import annotations

import hashlib
import re
from dataclasses import replace
from typing import NamedTuple

from . import cbor
from .addresses import parse_address
from .cancellations import cancels_ticket, is_ticket_cancellation
from .parts import encode_part, payments_of
from .transactions import FIRST_TICKET, KINDS, Transaction

TAG_BYTES = 16
_BLANKS = re.compile(rb"[\x00-\x20]|\xc2\xa0")  # the second is a no-break space
_DEAL_NAME = re.compile(r"(.+)#([1-9][0-9]{0,17})", re.DOTALL)


class NameField(NamedTuple):
    """The field `name`, as "Names" in docs/protocol.md specifies it. All of it is empty in a nameless transaction."""

    tag: bytes = b""
    content: bytes = b""
    deals: int = 0
    reference: bytes = b""
    also: int = 0
    again: bytes = b""  # the ascending indices of the payments that are made even if their invoice is paid

    @property
    def cancels(self) -> bool:
        return bool(self.tag) and not self.deals

    @property
    def is_of_run(self) -> bool:
        return bool(self.tag) and not self.also


class ChainName(NamedTuple):
    """A name on one chain."""

    genesis_hash: str
    text: str
    tag: bytes

    @classmethod
    def of(cls, genesis_hash: str, name: object) -> ChainName:
        text = str(name)
        hashed = b"posnet/ticket/v1" + bytes.fromhex(genesis_hash) + text.encode(errors="surrogateescape")
        return cls(genesis_hash, text, _tag(hashed))

    @property
    def ticket(self) -> int:
        return FIRST_TICKET + int.from_bytes(self.tag[:8], "big") % FIRST_TICKET

    def first_deal(self) -> ChainName:
        return ChainName.of(self.genesis_hash, self.text + "#1")

    def as_deal(self) -> tuple[ChainName, int] | None:
        """Reads the name as NAME#i, and returns NAME and i."""
        match = _DEAL_NAME.fullmatch(self.text)
        return (ChainName.of(self.genesis_hash, match[1]), int(match[2])) if match else None

    def single(self, tx: Transaction, again: bytes) -> Transaction:
        """Returns `tx` as the only transaction of the name. Only its fee and its expiry may change afterwards."""
        lacks_invoice = any(not _plain(payment.memo) for payment in payments_of(tx))
        reference = reference_of(self.text.encode(errors="surrogateescape")) if lacks_invoice else b""
        field = NameField(self.tag, single_content(tx), 1, reference, self.first_deal().ticket, again)
        return replace(tx, nonce=self.ticket, name=cbor.encode(list(field)))

    def cancellation(self, tx: Transaction) -> Transaction:
        """Returns a cancellation in either form as that of the whole name."""
        field = NameField(self.tag, also=self.first_deal().ticket)
        return replace(tx, nonce=self.ticket, name=cbor.encode(list(field)))


def field_of(tx: Transaction) -> NameField:
    """Raises ValueError if the field is malformed."""
    if not tx.name:
        return NameField()

    tag, content, deals, reference, also, again = cbor.as_list(cbor.decode(tx.name), 6)
    return NameField(
        tag=cbor.as_bytes(tag, TAG_BYTES),
        content=cbor.as_bytes(content, TAG_BYTES if deals else 0),
        deals=cbor.as_int(deals),
        reference=cbor.as_bytes(reference, TAG_BYTES if reference else 0),
        also=cbor.as_int(also),
        again=cbor.as_bytes(again),
    )


def single_content(tx: Transaction) -> bytes:
    """Identifies what a single transaction does, whatever its fee, its expiry and the order of its payments."""
    return _tag(b"posnet/content/single/v1" + _effect(tx))


def reference_of(memo: bytes) -> bytes:
    """Returns the tag by which a memo names an invoice, or nothing."""
    plain = _plain(memo)
    return _tag(b"posnet/invoice/v1" + plain) if plain else b""


def check_field(name: ChainName, tx: Transaction) -> None:
    """Raises ValueError unless a transaction has the field that follows from the name of its ticket.

    An approver sees the name, the payments and `again`. The rest must follow from those, or it could claim an invoice,
    or use up a ticket, that the approver has not seen. Only the content of a run of several deals cannot be checked.
    """
    field = field_of(tx)
    if list(field.again) != [index for index in range(len(payments_of(tx))) if index in field.again]:
        raise ValueError("again does not list payments of the transaction in ascending order")

    if field.cancels and cancels_ticket(tx):
        implied = name.cancellation(tx).name
    elif is_ticket_cancellation(tx):
        raise ValueError("the transaction looks like a cancellation, and would mark its name as paid")
    elif field.is_of_run:
        implied = _field_of_deal(name, tx, field)
    else:
        implied = name.single(tx, field.again).name

    if implied != tx.name:
        raise ValueError(f"the field name of the transaction does not follow from {name.text!r} and its payments")


def _field_of_deal(name: ChainName, tx: Transaction, field: NameField) -> bytes:
    deal = name.as_deal()
    if deal is None or deal[1] > field.deals:
        raise ValueError(f"the transaction is a deal of a run, and {name.text!r} names none of that run")

    content = _tag(b"posnet/content/run/v1" + _effect(tx)) if field.deals == 1 else field.content
    return cbor.encode(list(NameField(deal[0].tag, content, field.deals, again=field.again)))


def _effect(tx: Transaction) -> bytes:
    hashed = b"".join(sorted(map(encode_part, payments_of(tx))))
    if not hashed:
        hashed = cbor.encode([KINDS[tx.kind], parse_address(tx.to), tx.amount, tx.memo, tx.payload])
    return hashlib.sha256(hashed).digest()


def _plain(memo: bytes) -> bytes:
    """Works on bytes, because the chain knows nothing of Unicode."""
    lowered = _BLANKS.sub(b"", memo).lower()
    return lowered.lstrip(b"0") or lowered[:1]


def _tag(hashed: bytes) -> bytes:
    return hashlib.sha256(hashed).digest()[:TAG_BYTES]
