"""Transactions: their JSON form, and the canonical CBOR that is signed."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from . import cbor
from .addresses import format_address, parse_address
from .cbor import head as head
from .fields import number, text
from .memos import memo_fields, memo_of

KINDS = {
    "transfer": 1,
    "register": 2,
    "stake": 3,
    "adjust": 4,
    "enter": 5,
    "decide": 6,
    "deal": 7,
    "issue": 8,
    "keys": 9,
    "freeze": 10,
    "take": 11,
}

FIRST_TICKET = 1 << 52
FIRST_TIME = 1 << 40  # the lowest expiry that is a time
NO_ADDRESS = format_address(bytes(32))  # the recipient of kinds that have none
NO_SIGNATURE = bytes(64)  # of a transaction that has approvals instead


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
    name: bytes = b""  # the encoded Name of docs/protocol.md, from protocol version 4 on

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
            name=bytes.fromhex(tx.get("name", "")),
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
        if self.name:
            tx["name"] = self.name.hex()
        return tx

    def encode(self) -> bytes:
        """Returns the canonical encoding."""
        # A payment needs it for its signature, and several times for its ID. The lock of functools.cached_property
        # would be shared by all threads.
        encoding: bytes | None = self.__dict__.get("_encoding")
        if encoding is None:
            encoding = self.__dict__["_encoding"] = cbor.encode(_fields(self))
        return encoding

    @classmethod
    def decode(cls, encoding: bytes) -> Transaction:
        """The reverse of `encode`. Raises ValueError if the encoding is not canonical."""
        items = cbor.as_list(cbor.decode(encoding))
        has_name = len(items) == 10 and items[9] != b""  # an empty name is not encoded
        encoded_name = cbor.as_bytes(items.pop()) if has_name else b""
        code, sender, nonce, to, amount, fee, valid_until, memo, payload = cbor.as_list(items, 9)
        kind = next((name for name in KINDS if KINDS[name] == code), None)
        if kind is None:
            raise ValueError("the kind of transaction is unknown: update this client")

        return cls(
            kind=kind,
            sender=cbor.as_address(sender),
            nonce=cbor.as_int(nonce),
            to=cbor.as_address(to),
            amount=cbor.as_int(amount),
            fee=cbor.as_int(fee),
            valid_until=cbor.as_int(valid_until),
            memo=cbor.as_bytes(memo),
            payload=cbor.as_bytes(payload),
            name=encoded_name,
        )

    @property
    def id(self) -> str:
        """The SHA-256 of the encoding, in hexadecimal."""
        return hashlib.sha256(self.encode()).hexdigest()

    def message(self, genesis_hash: str) -> bytes:
        """Returns what the sender signs for one chain."""
        return b"posnet/tx/v1" + bytes.fromhex(genesis_hash) + self.encode()

    def approval_message(self, genesis_hash: str, account: str) -> bytes:
        """Returns what a key signs to approve for an account."""
        return b"posnet/approval/v1" + bytes.fromhex(genesis_hash) + parse_address(account) + bytes.fromhex(self.id)


@dataclass(frozen=True)
class Approval:
    """One key's signature for one account."""

    account: str
    key: str  # written as an address
    signature: str  # in hexadecimal

    def rank(self) -> bytes:
        """Returns the value by which the approvals of a transaction ascend."""
        return parse_address(self.account) + parse_address(self.key)


@dataclass(frozen=True)
class Signed:
    """A transaction with its signature. `text` is both what an outbox has and the body of a request."""

    tx: Transaction
    signature: bytes
    text: str
    approvals: tuple[Approval, ...] = ()

    @classmethod
    def of(cls, tx: Transaction, signature: bytes) -> Signed:
        return cls(tx, signature, json.dumps({"tx": tx.to_json(), "signature": signature.hex()}))

    @classmethod
    def approved(cls, tx: Transaction, approvals: tuple[Approval, ...]) -> Signed:
        document = {"tx": tx.to_json(), "signature": NO_SIGNATURE.hex(), "approvals": [vars(a) for a in approvals]}
        return cls(tx, NO_SIGNATURE, json.dumps(document), approvals)

    @classmethod
    def parse(cls, stored: str) -> Signed:
        """Reads what an outbox stores, without verifying the signature. Raises one of `fields.MALFORMED`."""
        document = json.loads(text(stored))
        approvals = tuple(Approval(**row) for row in document.get("approvals", ()))
        return cls(Transaction.from_json(document["tx"]), bytes.fromhex(document["signature"]), stored, approvals)

    def encode(self) -> bytes:
        """Returns the canonical encoding."""
        fields: list[cbor.Item] = [_fields(self.tx), self.signature]
        if self.approvals:
            fields.append([_approval_fields(approval) for approval in self.approvals])
        return cbor.encode(fields)


def is_ticket(nonce: int) -> bool:
    return FIRST_TICKET <= nonce < 2 * FIRST_TICKET


def _fields(tx: Transaction) -> cbor.Item:
    sender, to = parse_address(tx.sender), parse_address(tx.to)
    name = [tx.name] if tx.name else []
    return [KINDS[tx.kind], sender, tx.nonce, to, tx.amount, tx.fee, tx.valid_until, tx.memo, tx.payload, *name]


def _approval_fields(approval: Approval) -> cbor.Item:
    return [parse_address(approval.account), parse_address(approval.key), bytes.fromhex(approval.signature)]
