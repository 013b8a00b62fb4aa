"""Who must agree to a transaction, and with which keys. The rules are in docs/protocol.md."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from . import cbor, reads
from .assets import Asset, read_asset
from .deadline import Deadline
from .nodes import Nodes
from .parts import payments_of
from .transactions import Approval, Transaction

_ADMIN_KINDS = ("register", "decide", "issue", "freeze", "take")


@dataclass(frozen=True)
class Missing:
    """An account that needs the approval of `more` of `keys`."""

    account: str
    level: str  # the threshold that applies: pay or admin
    more: int
    keys: tuple[str, ...]
    new: bool = False  # the keys are of those that the transaction sets


def read_agreement(nodes: Nodes, tx: Transaction, deadline: Deadline) -> list[Missing]:
    """Returns what is missing while a transaction has no approval."""
    levels = {tx.sender: "admin" if tx.kind in _ADMIN_KINDS else "pay"}
    assets = read_assets(nodes, tx, deadline)
    for part in payments_of(tx):
        mints = part.asset != 0 and assets[part.asset].issuer == part.sender
        levels[part.sender] = "admin" if mints else levels.get(part.sender, "pay")
    if tx.kind == "keys":
        levels[tx.to] = "admin"

    agreement = []
    for account, level in levels.items():
        own_key = {level: 1, "keys": [account]}
        keys = reads.account(nodes, account, deadline).json.get("keys", own_key)
        agreement.append(Missing(account, level, keys[level], tuple(keys["keys"])))
    if tx.kind == "keys":
        agreement.append(_new_keys(tx))
    return agreement


def read_assets(nodes: Nodes, tx: Transaction, deadline: Deadline) -> dict[int, Asset]:
    """Returns the records of the assets that a transaction pays, without POS, by number."""
    numbers = {part.asset for part in payments_of(tx)} - {0}
    return {number: read_asset(nodes, number, deadline) for number in sorted(numbers)}


def counts(agreement: Sequence[Missing], account: str, key: str) -> bool:
    """Reports whether an approval of a key for an account counts. Nodes refuse a transaction with any other."""
    return any(quorum.account == account and key in quorum.keys for quorum in agreement)


def still_missing(agreement: Sequence[Missing], approvals: Sequence[Approval]) -> list[Missing]:
    signed = {(approval.account, approval.key) for approval in approvals}
    missing = []
    for quorum in agreement:
        keys = tuple(key for key in quorum.keys if (quorum.account, key) not in signed)
        more = quorum.more - (len(quorum.keys) - len(keys))
        if more > 0:
            missing.append(replace(quorum, more=more, keys=keys))
    return missing


def _new_keys(tx: Transaction) -> Missing:
    _serial, change = cbor.as_list(cbor.decode(tx.payload), 2)
    _pay, admin, keys = cbor.as_list(change, 3)
    return Missing(tx.to, "admin", cbor.as_int(admin), tuple(map(cbor.as_address, cbor.as_list(keys))), new=True)
