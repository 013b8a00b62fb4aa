"""The payments that a transaction makes: the parts of a deal, or a transfer as one part."""

from __future__ import annotations

import collections
import functools
from collections.abc import Iterable
from typing import NamedTuple

from . import cbor
from .addresses import parse_address
from .amounts import MAX_SUPPLY
from .arguments import format_size
from .cancellations import is_ticket_cancellation
from .memos import MAX_MEMO_BYTES
from .transactions import NO_ADDRESS, Transaction

MAX_PARTS = 100
_MAX_PART_MEMO_BYTES = 40


class EncodedPart(NamedTuple):
    """A part as the chain has it."""

    sender: str
    to: str
    asset: int
    amount: int
    memo: bytes


def encode_part(part: EncodedPart) -> bytes:
    return cbor.encode(_fields(part))


def encode_parts(parts: Iterable[EncodedPart]) -> bytes:
    return cbor.encode([_fields(part) for part in parts])


def payments_of(tx: Transaction) -> list[EncodedPart]:
    """Returns what a transaction pays, each part with its effective memo. Raises ValueError for a malformed deal."""
    if tx.kind == "transfer":
        return [EncodedPart(tx.sender, tx.to, 0, tx.amount, tx.memo)]
    if tx.kind != "deal":
        return []

    return [EncodedPart(p.sender, p.to, p.asset, p.amount, p.memo or tx.memo) for p in _decode_parts(bytes(tx.payload))]


def weight_of(tx: Transaction, approvals: int) -> int:
    """Returns how many times a transaction with this number of approvals pays the minimum fee."""
    return max(len(payments_of(tx)), 1) + approvals


def same_payments(a: Transaction, b: Transaction) -> bool:
    """Reports whether two transactions of one sender have the same effect. The order of parts does not matter."""

    def effect(tx: Transaction) -> object:
        return sorted(payments_of(tx)) or (tx.kind, tx.to, tx.amount, tx.memo, tx.payload)

    both_cancel = is_ticket_cancellation(a) and is_ticket_cancellation(b)
    return a.sender == b.sender and (both_cancel or effect(a) == effect(b))


def share_payment(a: Transaction, b: Transaction) -> bool:
    """Reports whether some payment is made by both transactions."""
    return not set(payments_of(a)).isdisjoint(payments_of(b))


def check_memo(memo: bytes) -> None:
    if len(memo) > MAX_MEMO_BYTES:
        raise ValueError(f"the memo has {format_size(len(memo))}, but at most {MAX_MEMO_BYTES} are allowed")


def check_form(tx: Transaction) -> None:
    """Raises ValueError for fields that no chain accepts. Of the payloads, it decodes only that of a deal."""
    check_memo(tx.memo)
    if max(tx.amount, tx.fee) > MAX_SUPPLY:
        raise ValueError("the amount or the fee is above 2^60 base units")
    if tx.sender == NO_ADDRESS:
        raise ValueError("the sender is the zero address")

    if tx.kind == "transfer" and (tx.to == NO_ADDRESS or not tx.amount or tx.payload):
        raise ValueError("a transfer has a recipient, an amount and no payload")
    if tx.kind == "deal" and (tx.to != NO_ADDRESS or tx.amount):
        raise ValueError("a deal has recipients and amounts only in its parts")
    payments_of(tx)


def _fields(part: EncodedPart) -> cbor.Item:
    return [parse_address(part.sender), parse_address(part.to), part.asset, part.amount, part.memo]


@functools.lru_cache(maxsize=256)  # one call needs the parts of its deal about ten times
def _decode_parts(payload: bytes) -> tuple[EncodedPart, ...]:
    parts = [_decode_part(item) for item in cbor.as_list(cbor.decode(payload))]
    _check_parts(parts)
    return tuple(parts)


def _decode_part(item: cbor.Item) -> EncodedPart:
    sender, to, asset, amount, memo = cbor.as_list(item, 5)
    return EncodedPart(
        cbor.as_address(sender), cbor.as_address(to), cbor.as_int(asset), cbor.as_int(amount), cbor.as_bytes(memo)
    )


def _check_parts(parts: list[EncodedPart]) -> None:
    if not 1 <= len(parts) <= MAX_PARTS:
        raise ValueError(f"a deal has 1 to {MAX_PARTS} parts, and this one has {len(parts)}")

    given: collections.Counter[tuple[str, int]] = collections.Counter()
    for place, part in enumerate(parts, 1):
        if NO_ADDRESS in (part.sender, part.to):
            raise ValueError(f"part {place}: it has the zero address")
        if part.sender == part.to:
            raise ValueError(f"part {place}: the sender and the recipient are the same account")
        if not part.amount:
            raise ValueError(f"part {place}: the amount must be at least one base unit")
        if len(part.memo) > _MAX_PART_MEMO_BYTES:
            raise ValueError(f"part {place}: the memo has more than {format_size(_MAX_PART_MEMO_BYTES)}")

        given[part.sender, part.asset] += part.amount
        if given[part.sender, part.asset] > MAX_SUPPLY:
            raise ValueError(f"part {place}: {part.sender} gives more than 2^60 base units of one asset")
