"""Remembers the transactions with tickets that a node may have accepted."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Callable, Iterator
from typing import NamedTuple

from .name_field import field_of
from .records import Account, parse_time
from .transactions import FIRST_TIME, Transaction

_Table = dict[tuple[str, int], list[Transaction]]  # by sender and ticket, oldest first


class Known(NamedTuple):
    """The transactions of one name and ticket."""

    accepted: list[Transaction]  # a node may have accepted them
    sending: list[Transaction]  # a call is sending them, and the nodes may yet refuse them


class InFlight:
    """Nothing else keeps a later call from reporting such a payment as refused, or as unused. Thread-safe."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._accepted: _Table = {}
        self._sending: _Table = {}

    def known(self, like: Transaction) -> Known:
        """Returns the transactions that compete with one for its ticket."""
        key = (like.sender, like.nonce)
        with self._lock:
            accepted, sending = self._accepted.get(key, []), self._sending.get(key, [])
            return Known([tx for tx in accepted if _compete(tx, like)], [tx for tx in sending if _compete(tx, like)])

    def add(self, tx: Transaction) -> None:
        with self._lock:
            accepted = self._accepted.setdefault((tx.sender, tx.nonce), [])
            if tx not in accepted:
                accepted.append(tx)

    def drop(self, like: Transaction, is_over: Callable[[Transaction], bool] = lambda _: True) -> None:
        """Forgets those of the accepted transactions of `known` for which `is_over` holds."""
        key = (like.sender, like.nonce)
        with self._lock:
            left = [tx for tx in self._accepted.pop(key, []) if not (_compete(tx, like) and is_over(tx))]
            if left:
                self._accepted[key] = left

    @contextlib.contextmanager
    def sending(self, tx: Transaction) -> Iterator[None]:
        """Surrounds a delivery, which must `add` its transaction before it ends if a node may have accepted it."""
        key = (tx.sender, tx.nonce)
        with self._lock:
            self._sending.setdefault(key, []).append(tx)
        try:
            yield
        finally:
            with self._lock:
                self._sending[key].remove(tx)
                if not self._sending[key]:
                    del self._sending[key]


def has_expired(account: Account, valid_until: int) -> bool:
    """Reports whether no block after the one at which an account was read can have a transaction."""
    if valid_until < FIRST_TIME:
        return valid_until <= account.height
    return valid_until <= 1000 * parse_time(account.json["blockTime"]).timestamp()


def _compete(a: Transaction, b: Transaction) -> bool:
    """Two names can have one ticket, and the chain then keeps them apart."""
    return not a.name or not b.name or a.name == b.name or field_of(a).tag == field_of(b).tag
