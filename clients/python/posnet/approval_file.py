"""The file in which a transaction collects its approvals. "Approval files" in docs/client-rules.md specifies it."""

from __future__ import annotations

import json
import re
from dataclasses import asdict, dataclass, field
from typing import Any

from . import arguments
from .cancellations import cancels_ticket
from .fields import MALFORMED
from .keys import approves
from .name_field import ChainName, check_field
from .parts import check_form, payments_of
from .transactions import Approval, Transaction, is_ticket

MAX_APPROVALS = 16
MAX_NAME_BYTES = 1024
_MAX_BYTES = 64 << 10

# Version 2 is a request, which holds several files.
_NAMELESS_VERSION = 1
_NAMED_VERSION = 3

# A file of version 1 may have the bits of its name as white space after the opening brace: a space is 0, a tab is 1.
_NAME_BITS = re.compile(rb"[^{]*\{((?:[ \t]{8})*)")


@dataclass(frozen=True)
class ApprovalFile:
    """A transaction with a ticket, and its verified approvals so far. `str` gives the text of the file."""

    genesis_hash: str
    tx: Transaction
    approvals: tuple[Approval, ...] = ()  # ascending by account, then key
    name: str | None = field(default=None, compare=False)  # None unless the transaction has the ticket of this name

    def __post_init__(self) -> None:
        if not re.fullmatch("[0-9a-f]{64}", self.genesis_hash):
            raise ValueError("the genesis hash is invalid")
        if not is_ticket(self.tx.nonce):
            raise ValueError("the transaction has no ticket")
        if not self.tx.valid_until:
            raise ValueError("the transaction has no expiry")
        check_form(self.tx)

        ranks = [approval.rank() for approval in self.approvals]
        if len(ranks) > MAX_APPROVALS:
            raise ValueError(f"at most {MAX_APPROVALS} approvals are allowed")
        if ranks != sorted(set(ranks)):
            raise ValueError("an approval is out of order or repeated")

        for approval in self.approvals:
            if not approves(approval, self.tx, self.genesis_hash):
                raise ValueError(f"the signature of key {approval.key} is not of this account, transaction and chain")

        if not _is_name_of(self.name, self.genesis_hash, self.tx):
            object.__setattr__(self, "name", None)
        if self.tx.name:
            if not self.name or len(self.name.encode()) > MAX_NAME_BYTES:
                raise ValueError("the transaction has the field name, but the file lacks the name of its ticket")
            check_field(ChainName.of(self.genesis_hash, self.name), self.tx)

    @classmethod
    def parse(cls, text: str | bytes) -> ApprovalFile:
        """Reads a file of any client or of the command line, and verifies its signatures. Raises ValueError."""
        try:
            data = text.encode() if isinstance(text, str) else text
            stored = _load(data)
            approvals = tuple(Approval(**row) for row in stored["approvals"])
            tx = Transaction.decode(bytes.fromhex(stored["tx"]))
            name = arguments.text("name", stored.get("name", ""))
            file = cls(stored["genesisHash"].lower(), tx, approvals, name or _decode_name(data))
            if name and not file.name:
                raise ValueError(f"its transaction does not belong to the name {name!r}")
            return file
        except MALFORMED as error:
            raise ValueError(f"this is not a valid approval file: {error}") from error

    def __str__(self) -> str:
        is_named = self.name and len(self.name.encode()) <= MAX_NAME_BYTES
        stored = {
            **({"version": _NAMED_VERSION, "name": self.name} if is_named else {"version": _NAMELESS_VERSION}),
            "genesisHash": self.genesis_hash,
            "tx": self.tx.encode().hex(),
            "approvals": [asdict(approval) for approval in self.approvals],
        }
        return json.dumps(stored, indent=2) + "\n"  # in ASCII, which survives any encoding of a text file


def lacks_name(file: ApprovalFile) -> bool:
    """Reports whether a file makes payments, and has no name by which to read the payment's other ticket."""
    return not file.name and bool(payments_of(file.tx)) and not cancels_ticket(file.tx)


def _is_name_of(name: str | None, genesis_hash: str, tx: Transaction) -> bool:
    if not name or re.search(r"[\ud800-\udfff]", name):  # surrogates stand for bytes that are not UTF-8
        return False
    return ChainName.of(genesis_hash, name).ticket == tx.nonce


def _decode_name(data: bytes) -> str:
    """The result is not verified: an editor may have changed the white space."""
    match = _NAME_BITS.match(data)
    bits = match[1].replace(b" ", b"0").replace(b"\t", b"1") if match else b""
    return bytes(int(bits[at : at + 8], 2) for at in range(0, len(bits), 8)).decode(errors="surrogateescape")


def _load(data: bytes) -> Any:
    if len(data) > _MAX_BYTES:
        raise ValueError(f"it has more than {arguments.format_size(_MAX_BYTES)}")

    stored = json.loads(data, object_pairs_hook=_without_repeats)
    version = stored.get("version")
    if "files" in stored:
        raise ValueError("it is a request of several transactions, which only 'posnet tx' and a desk read")
    if type(version) is int and version > _NAMED_VERSION:
        raise ValueError("it is of a later version: update this client")
    if type(version) is not int or version not in (_NAMELESS_VERSION, _NAMED_VERSION):
        raise ValueError(f"version must be {_NAMELESS_VERSION} or {_NAMED_VERSION}")
    if set(stored) - {"name"} != {"version", "genesisHash", "tx", "approvals"}:
        raise ValueError("a field is missing or unknown")
    return stored


def _without_repeats(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Another program could read a repeated field differently, and show another transaction."""
    fields = dict(pairs)
    if len(fields) != len(pairs):
        raise ValueError("a field is repeated")
    return fields
