"""The file in which a transaction collects its approvals. "Approval files" in docs/client-rules.md specifies it."""

from __future__ import annotations

import json
import re
from dataclasses import asdict, dataclass, field
from typing import Any

from .fields import MALFORMED
from .keys import approves
from .parts import check_form
from .tickets import is_ticket, ticket_for
from .transactions import Approval, Transaction

MAX_APPROVALS = 16
_MAX_BYTES = 64 << 10
_VERSION = 1

# Release 0.4.0 refuses a file with another field. The bits of the name therefore follow the opening brace as white
# space, which JSON ignores: a space is 0, and a tab is 1.
_NAME_BITS = re.compile(rb"[^{]*\{((?:[ \t]{8})*)")
_MAX_NAME_BYTES = 1024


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

    @classmethod
    def parse(cls, text: str | bytes) -> ApprovalFile:
        """Reads a file of any client or of the command line, and verifies its signatures. Raises ValueError."""
        try:
            data = text.encode() if isinstance(text, str) else text
            stored = _load(data)
            approvals = tuple(Approval(**row) for row in stored["approvals"])
            tx = Transaction.decode(bytes.fromhex(stored["tx"]))
            return cls(stored["genesisHash"].lower(), tx, approvals, _decode_name(data))
        except MALFORMED as error:
            raise ValueError(f"this is not a valid approval file: {error}") from error

    def __str__(self) -> str:
        stored = {
            "version": _VERSION,
            "genesisHash": self.genesis_hash,
            "tx": self.tx.encode().hex(),
            "approvals": [asdict(approval) for approval in self.approvals],
        }
        return "{" + _encode_name(self.name or "") + json.dumps(stored, indent=2)[1:] + "\n"


def _is_name_of(name: str | None, genesis_hash: str, tx: Transaction) -> bool:
    if not name or re.search(r"[\ud800-\udfff]", name):  # surrogates stand for bytes that are not UTF-8
        return False
    return ticket_for(genesis_hash, name) == tx.nonce


def _encode_name(name: str) -> str:
    encoded = name.encode()
    if len(encoded) > _MAX_NAME_BYTES:
        return ""
    return "".join(f"{byte:08b}" for byte in encoded).replace("0", " ").replace("1", "\t")


def _decode_name(data: bytes) -> str:
    """The result is not verified: an editor may have changed the white space."""
    match = _NAME_BITS.match(data)
    bits = match[1].replace(b" ", b"0").replace(b"\t", b"1") if match else b""
    return bytes(int(bits[at : at + 8], 2) for at in range(0, len(bits), 8)).decode(errors="surrogateescape")


def _load(data: bytes) -> Any:
    if len(data) > _MAX_BYTES:
        raise ValueError(f"it has more than {_MAX_BYTES} bytes")

    stored = json.loads(data, object_pairs_hook=_without_repeats)
    version = stored.get("version")
    if type(version) is not int or version < _VERSION:
        raise ValueError(f"version must be {_VERSION}")
    if version > _VERSION:
        raise ValueError("it is of a later version: update this client")
    if set(stored) != {"version", "genesisHash", "tx", "approvals"}:
        raise ValueError("a field is missing or unknown")
    return stored


def _without_repeats(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Another program could read a repeated field differently, and show another transaction."""
    fields = dict(pairs)
    if len(fields) != len(pairs):
        raise ValueError("a field is repeated")
    return fields
