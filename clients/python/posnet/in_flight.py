"""Remembers the tickets with which a node may have accepted a transaction."""

from __future__ import annotations

import threading
from collections.abc import Callable

from .records import Account, parse_time
from .transactions import FIRST_TIME, Transaction


class InFlight:
    """Without an outbox, nothing else keeps a later call from reporting such a payment as refused. Thread-safe."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._expiries: dict[tuple[str, int], set[int]] = {}  # by sender and ticket

    def has(self, tx: Transaction) -> bool:
        with self._lock:
            return (tx.sender, tx.nonce) in self._expiries

    def add(self, tx: Transaction) -> None:
        with self._lock:
            self._expiries.setdefault((tx.sender, tx.nonce), set()).add(tx.valid_until)

    def drop(self, tx: Transaction, is_over: Callable[[int], bool]) -> None:
        """Forgets the transactions with the ticket of `tx` for whose expiry `is_over` holds."""
        with self._lock:
            expiries = self._expiries.pop((tx.sender, tx.nonce), set())
            left = {until for until in expiries if not is_over(until)}
            if left:
                self._expiries[tx.sender, tx.nonce] = left


def has_expired(account: Account, valid_until: int) -> bool:
    """Reports whether no block after the one at which an account was read can have a transaction."""
    if valid_until < FIRST_TIME:
        return valid_until <= account.height
    return valid_until <= 1000 * parse_time(account.json["blockTime"]).timestamp()
