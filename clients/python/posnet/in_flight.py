"""Remembers the tickets with which a node may have accepted a transaction."""

from __future__ import annotations

import contextlib
import threading
from collections.abc import Callable, Iterator

from .records import Account, parse_time
from .transactions import FIRST_TIME, Transaction


class InFlight:
    """Without an outbox, nothing else keeps a later call from reporting such a payment as refused. Thread-safe."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._ids: dict[tuple[str, int], dict[int, str]] = {}  # by sender and ticket, and then by expiry
        self._sending: dict[object, Transaction] = {}  # of the calls that do not know yet whether a node accepts it
        self._stored: dict[tuple[str, int], Transaction] = {}  # by sender and ticket

    def has(self, tx: Transaction) -> bool:
        with self._lock:
            return (tx.sender, tx.nonce) in self._ids

    def add(self, tx: Transaction) -> None:
        with self._lock:
            self._ids.setdefault((tx.sender, tx.nonce), {})[tx.valid_until] = tx.id

    def note_stored(self, tx: Transaction) -> None:
        """Remembers for `open_id` what an outbox holds. A payment needs no such memory: it reads its own outbox."""
        with self._lock:
            self._stored[tx.sender, tx.nonce] = tx

    @contextlib.contextmanager
    def sending(self, tx: Transaction) -> Iterator[None]:
        """Surrounds a delivery. Meanwhile only `open_id` sees its transaction, since the nodes may yet refuse it."""
        call = object()
        try:
            with self._lock:
                self._sending[call] = tx
            yield
        finally:
            with self._lock:
                self._sending.pop(call, None)

    def open_id(self, account: Account, ticket: int) -> str | None:
        """Returns the ID of a transaction with an account's ticket that had not expired when the account was read."""
        key = (account.address, ticket)
        with self._lock:
            stored = self._stored.get(key)
            ids = {stored.valid_until: stored.id} if stored else {}
            ids.update(self._ids.get(key, {}))
            ids.update((tx.valid_until, tx.id) for tx in self._sending.values() if (tx.sender, tx.nonce) == key)
        return next((ids[until] for until in reversed(ids) if not has_expired(account, until)), None)

    def drop(self, tx: Transaction, is_over: Callable[[int], bool]) -> None:
        """Forgets the transactions with the ticket of `tx` for whose expiry `is_over` holds."""
        with self._lock:
            stored = self._stored.get((tx.sender, tx.nonce))
            if stored and is_over(stored.valid_until):
                del self._stored[tx.sender, tx.nonce]

            ids = self._ids.pop((tx.sender, tx.nonce), {})
            left = {until: tx_id for until, tx_id in ids.items() if not is_over(until)}
            if left:
                self._ids[tx.sender, tx.nonce] = left


def has_expired(account: Account, valid_until: int) -> bool:
    """Reports whether no block after the one at which an account was read can have a transaction."""
    if valid_until < FIRST_TIME:
        return valid_until <= account.height
    return valid_until <= 1000 * parse_time(account.json["blockTime"]).timestamp()
