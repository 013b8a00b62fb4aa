"""The file in which a transaction collects its approvals. "Approval files" in docs/api.md specifies it."""

from __future__ import annotations

import json
import re
from dataclasses import asdict, dataclass
from typing import Any

from .fields import MALFORMED
from .keys import approves
from .parts import check_form
from .tickets import is_ticket
from .transactions import Approval, Transaction

MAX_APPROVALS = 16
_MAX_BYTES = 64 << 10
_VERSION = 1


@dataclass(frozen=True)
class ApprovalFile:
    """A transaction with a ticket, and its verified approvals so far. `str` gives the text of the file."""

    genesis_hash: str
    tx: Transaction
    approvals: tuple[Approval, ...] = ()  # ascending by account, then key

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

    @classmethod
    def parse(cls, text: str | bytes) -> ApprovalFile:
        """Reads a file of any client or of the command line, and verifies its signatures. Raises ValueError."""
        try:
            stored = _load(text.encode() if isinstance(text, str) else text)
            approvals = tuple(Approval(**row) for row in stored["approvals"])
            return cls(stored["genesisHash"].lower(), Transaction.decode(bytes.fromhex(stored["tx"])), approvals)
        except MALFORMED as error:
            raise ValueError(f"this is not a valid approval file: {error}") from error

    def __str__(self) -> str:
        stored = {
            "version": _VERSION,
            "genesisHash": self.genesis_hash,
            "tx": self.tx.encode().hex(),
            "approvals": [asdict(approval) for approval in self.approvals],
        }
        return json.dumps(stored, indent=2) + "\n"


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
