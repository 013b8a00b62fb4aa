"""Transactions: their JSON form, and the canonical CBOR that is signed."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from .addresses import parse_address
from .fields import number, text
from .memos import memo_fields, memo_of

KINDS = {"transfer": 1, "register": 2, "stake": 3, "adjust": 4, "enter": 5, "decide": 6}

_INTEGER = 0
_BYTES = 2
_ARRAY = 4


def head(kind: int, number: int) -> bytes:
    """Returns the shortest CBOR head of a major type and its argument."""
    if number < 24:
        return bytes([kind << 5 | number])
    size = next(size for size in range(4) if number < 1 << (8 << size))
    return bytes([kind << 5 | 24 + size]) + number.to_bytes(1 << size, "big")


@dataclass(frozen=True)
class Transaction:
    """The contents of a transaction. `amount` and `fee` are in base units."""

    kind: str
    sender: str
    nonce: int
    to: str
    amount: int
    fee: int
    valid_until: int = 0
    memo: bytes = b""
    payload: bytes = b""

    @classmethod
    def from_json(cls, tx: Mapping[str, Any]) -> Transaction:
        """Reads the API's JSON form."""
        return cls(
            kind=text(tx["kind"]),
            sender=text(tx["from"]),
            nonce=number(tx["nonce"]),
            to=text(tx["to"]),
            amount=number(tx["amount"]),
            fee=number(tx["fee"]),
            valid_until=number(tx.get("validUntil", 0)),
            memo=memo_of(tx),
            payload=bytes.fromhex(tx.get("payload", "")),
        )

    def to_json(self) -> dict[str, Any]:
        """Returns the API's JSON form."""
        tx = {
            "kind": self.kind,
            "from": self.sender,
            "nonce": self.nonce,
            "validUntil": self.valid_until,
            "fee": str(self.fee),
            "to": self.to,
            "amount": str(self.amount),
            **memo_fields(self.memo),
        }
        if self.payload:
            tx["payload"] = self.payload.hex()
        return tx

    def encode(self) -> bytes:
        """Returns the canonical encoding."""
        fields: list[int | bytes] = [
            KINDS[self.kind],
            parse_address(self.sender),
            self.nonce,
            parse_address(self.to),
            self.amount,
            self.fee,
            self.valid_until,
            self.memo,
            self.payload,
        ]
        items = (head(_INTEGER, f) if isinstance(f, int) else head(_BYTES, len(f)) + f for f in fields)
        return head(_ARRAY, len(fields)) + b"".join(items)

    @property
    def id(self) -> str:
        """The SHA-256 of the encoding, in hexadecimal."""
        return hashlib.sha256(self.encode()).hexdigest()

    def message(self, genesis_hash: str) -> bytes:
        """Returns what the sender signs for one chain."""
        return b"posnet/tx/v1" + bytes.fromhex(genesis_hash) + self.encode()


@dataclass(frozen=True)
class Signed:
    """A transaction with its signature. `text` is both what an outbox stores and the body of a request."""

    tx: Transaction
    signature: bytes
    text: str

    @classmethod
    def of(cls, tx: Transaction, signature: bytes) -> Signed:
        return cls(tx, signature, json.dumps({"tx": tx.to_json(), "signature": signature.hex()}))

    @classmethod
    def parse(cls, stored: str) -> Signed:
        """Reads what an outbox stores, without verifying the signature. Raises one of `fields.MALFORMED`."""
        document = json.loads(text(stored))
        return cls(Transaction.from_json(document["tx"]), bytes.fromhex(document["signature"]), stored)
