"""What a Network returns. Amounts are in base units."""

from __future__ import annotations

import datetime
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from .fields import number, text
from .transactions import Transaction


@dataclass(frozen=True)
class Receipt:
    """The final transaction of a payment, and the height of its block."""

    id: str
    height: int
    earlier: bool = field(default=False, compare=False)  # it was already final, so this call paid nothing


@dataclass(frozen=True)
class Account:
    """An account at `height`. `json` is the node's whole answer, which includes the stake."""

    address: str
    balance: int
    nonce: int  # of the last final transaction
    next_nonce: int  # counts the transactions in the node's pool
    min_fee: int  # the lowest fee that the chain accepts now
    height: int
    json: Mapping[str, Any] = field(repr=False, compare=False)


@dataclass(frozen=True)
class Entry:
    """A final transaction. `json` is the transaction in the API's form."""

    id: str
    height: int
    time: datetime.datetime
    tx: Transaction
    json: dict[str, Any] = field(repr=False, compare=False)

    @classmethod
    def from_json(cls, row: Mapping[str, Any]) -> Entry:
        tx = row["tx"]
        return cls(text(tx["id"]), number(row["height"]), parse_time(row["time"]), Transaction.from_json(tx), tx)


@dataclass(frozen=True)
class History:
    """A page of an account's final transactions."""

    entries: list[Entry]
    next: str | None  # the cursor of the next page; None on the last page
    resume: str  # the cursor from which to read newer entries later
    height: int
    first_height: int  # the node has no transactions from before this height

    @classmethod
    def from_json(cls, page: Mapping[str, Any]) -> History:
        return cls(
            entries=[Entry.from_json(row) for row in page["transactions"]],
            next=page.get("next"),
            resume=text(page["resume"]),
            height=number(page["height"]),
            first_height=number(page["firstHeight"]),
        )


@dataclass(frozen=True)
class Event:
    """A final transaction and the cursor after it. If `entry` is None, the event only reports the cursor."""

    cursor: str
    entry: Entry | None = None


def parse_time(value: str) -> datetime.datetime:
    """Reads a time in RFC 3339. Before Python 3.11, the standard parser needs an offset and 3 or 6 decimals."""
    value = re.sub(r"\.(\d+)", lambda match: "." + match[1].ljust(6, "0")[:6], value)
    return datetime.datetime.fromisoformat(value.replace("Z", "+00:00"))
