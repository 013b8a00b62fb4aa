"""Pages of entries and balances. Amounts are signed base units of their asset."""

from __future__ import annotations

import datetime
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from .fields import number, signed, text
from .memos import memo_of
from .records import parse_time


@dataclass(frozen=True)
class BookEntry:
    """One change of one account's balance of one asset. `json` is the entry in the API's form."""

    id: str  # the same on every node
    position: str
    height: int
    time: datetime.datetime
    transaction: str | None  # None for the payouts of a block itself
    account: str
    counterparty: str | None  # for stake, the validator
    asset: str
    amount: int
    kind: str  # such as sent, received or fee; later versions add kinds
    memo: bytes
    approved_by: tuple[str, ...]  # the keys that signed for this account
    json: Mapping[str, Any] = field(repr=False, compare=False)

    @classmethod
    def from_json(cls, row: Mapping[str, Any]) -> BookEntry:
        return cls(
            id=text(row["id"]),
            position=text(row["position"]),
            height=number(row["height"]),
            time=parse_time(row["time"]),
            transaction=row.get("transaction"),
            account=text(row["account"]),
            counterparty=row.get("counterparty"),
            asset=text(row["asset"]),
            amount=signed(row["amount"]),
            kind=text(row["kind"]),
            memo=memo_of(row),
            approved_by=tuple(map(text, row.get("approvedBy", ()))),
            json=row,
        )


@dataclass(frozen=True)
class EntryPage:
    """Entries of whole transactions. To resume, store `next` and `block_hash` with what you did for them."""

    entries: list[BookEntry]
    next: str | None  # None only on the last page of a descending list
    more: bool  # whether the list, as it is now, continues after this page
    first_height: int  # the node has no entries from before this height
    height: int  # the highest block at which the page has looked
    block_hash: str  # of that block

    @classmethod
    def from_json(cls, page: Mapping[str, Any], *, ascending: bool = True) -> EntryPage:
        return cls(
            entries=[BookEntry.from_json(row) for row in page["entries"]],
            next=text(page["next"]) if ascending or page["more"] else None,
            more=bool(page["more"]),
            first_height=number(page["firstHeight"]),
            height=number(page["height"]),
            block_hash=text(page["blockHash"]),
        )


@dataclass(frozen=True)
class Balance:
    """What an account has of one asset, without stake."""

    account: str
    asset: str
    amount: int  # for the issuer, minus the outstanding amount
    decimals: int = 6
    frozen: bool = False

    @classmethod
    def from_json(cls, row: Mapping[str, Any]) -> Balance:
        return cls(
            account=text(row["account"]),
            asset=text(row["asset"]),
            amount=signed(row["amount"]),
            decimals=number(row.get("decimals", 6)),
            frozen=bool(row.get("frozen")),
        )


@dataclass(frozen=True)
class BalancePage:
    """Balances at the end of the block at `height`."""

    balances: list[Balance]
    next: str | None  # None on the last page
    height: int
    block_hash: str
    time: datetime.datetime

    @classmethod
    def from_json(cls, page: Mapping[str, Any]) -> BalancePage:
        return cls(
            balances=[Balance.from_json(row) for row in page["balances"]],
            next=page.get("next"),
            height=number(page["height"]),
            block_hash=text(page["blockHash"]),
            time=parse_time(page["time"]),
        )
