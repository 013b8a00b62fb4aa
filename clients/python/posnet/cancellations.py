"""The two forms of a cancellation. The rules are in "Lookups and cancellations" in docs/client-rules.md."""

from __future__ import annotations

from dataclasses import replace

from . import cbor
from .amounts import MAX_SUPPLY
from .transactions import Transaction, is_ticket


def cancels_ticket(tx: Transaction) -> bool:
    """Reports whether clients take a nameless transaction for the cancellation of its ticket."""
    return (tx.kind == "transfer" and tx.to == tx.sender) or (is_ticket(tx.nonce) and cancels_without_pos(tx))


def is_ticket_cancellation(tx: Transaction) -> bool:
    """Reports whether a transaction with a ticket has one of the forms in which clients write a cancellation."""
    return (tx.kind, tx.to, tx.amount, tx.memo) == ("transfer", tx.sender, 1, b"") or cancels_without_pos(tx)


def cancels_without_pos(tx: Transaction) -> bool:
    return tx.kind == "adjust" and tx == without_pos(tx, tx.to)


def without_pos(cancellation: Transaction, validator: str) -> Transaction:
    """Returns the form for a sender whose balance is only the fee, so that it cannot transfer a base unit.

    It may add nothing to a bond with the validator, and has the largest target, so it changes no stake.
    """
    return replace(cancellation, kind="adjust", to=validator, amount=0, memo=b"", payload=cbor.encode(MAX_SUPPLY))
