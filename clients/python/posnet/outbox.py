"""Reads the outboxes in which releases up to 0.11.0 stored their transactions: "Outboxes" in docs/client-rules.md."""

from __future__ import annotations

import contextlib
import os
import sqlite3
import threading
from collections.abc import Iterator
from typing import Protocol

from . import arguments, keys, reads
from .database import open_database
from .deadline import Deadline
from .deals import Intent
from .errors import InvalidPayment, unknown_outcome
from .fields import MALFORMED
from .nodes import Nodes
from .transactions import Signed, is_ticket


class Outbox(Protocol):
    """What an earlier release has stored. It is read in the thread that calls `pay`."""

    def get(self, name: str) -> str | None:
        """Returns what is stored for a name, or None if nothing ever was. Raises an exception if it cannot tell."""


class SQLiteOutbox:
    """The outbox of an earlier release, which threads and processes can share.

    It takes a connection of `open_database`, or a path, which it opens on first use. A file that does not exist has no
    payments, and is not created. Its directory must exist: otherwise the volume with the file may not be mounted.
    """

    # Connections that several outboxes share must not interleave their statements.
    _shared_lock = threading.Lock()

    def __init__(self, database: str | os.PathLike[str] | sqlite3.Connection) -> None:
        if not isinstance(database, sqlite3.Connection):
            arguments.path("database", database)

        self._database = database
        self._opened: sqlite3.Connection | None = None
        self._lock = self._shared_lock if isinstance(database, sqlite3.Connection) else threading.Lock()

    def get(self, name: str) -> str | None:
        if self._is_absent():
            return None
        with self._connection() as db:
            row = db.execute("SELECT signed FROM outbox WHERE name = ?", [self._key(db, name)]).fetchone()

        if row is None:
            return None
        if not isinstance(row[0], str):
            raise sqlite3.DataError(f"the row of {name!r} is damaged")
        return row[0]

    def name_of(self, tx_id: str) -> str | None:
        """Returns the name under which a transaction is or was stored, or None."""
        if self._is_absent():
            return None
        with self._connection() as db:
            with contextlib.suppress(sqlite3.OperationalError):  # only releases up to 0.10.0 wrote this table
                row = db.execute("SELECT name FROM outbox_index WHERE id = ?", [tx_id]).fetchone()
                if row and row[0]:
                    return str(row[0])

            rows = db.execute("SELECT name, signed FROM outbox ORDER BY rowid DESC").fetchall()

        for name, signed in rows:
            with contextlib.suppress(*MALFORMED):
                if Signed.parse(signed).tx.id == tx_id:
                    return str(name)
        return None

    def close(self) -> None:
        """Closes the connection, if this outbox has opened it."""
        with self._lock:
            if self._opened:
                self._opened.close()
            self._opened = None

    def _is_absent(self) -> bool:
        """Raises OSError if it cannot tell."""
        path = self._database
        if isinstance(path, sqlite3.Connection) or self._opened or os.fsdecode(path) in ("", ":memory:"):
            return False
        try:
            os.stat(path)
        except FileNotFoundError:
            os.stat(os.path.dirname(os.path.realpath(path)))
            return True
        return False

    def _key(self, db: sqlite3.Connection, name: object) -> object:
        """A name that SQLite can store, such as bytes, may have a row already. Others, such as UUIDs, are text."""
        if not isinstance(name, str):
            try:
                db.execute("SELECT ?", [name]).fetchall()
            except (sqlite3.InterfaceError, sqlite3.ProgrammingError, OverflowError):
                return str(name)
        return name

    @contextlib.contextmanager
    def _connection(self) -> Iterator[sqlite3.Connection]:
        with self._lock:
            if isinstance(self._database, sqlite3.Connection):
                yield self._database
                return

            if self._opened is None:
                self._opened = open_database(self._database)
            yield self._opened


def check_outbox(outbox: Outbox | None) -> None:
    if outbox is not None and not hasattr(outbox, "get"):
        raise InvalidPayment(f"outbox is of type {type(outbox).__name__}: give one such as SQLiteOutbox(path)")


def stored_under(outbox: Outbox | None, name: str) -> str | None:
    """Raises OutcomeUnknown."""
    try:
        return None if outbox is None else outbox.get(name)
    except Exception as error:
        raise unknown_outcome(name, f"the outbox cannot be read: {error}") from error


def load_stored(nodes: Nodes, outbox: Outbox | None, order: Intent, deadline: Deadline) -> Signed | None:
    """Returns the verified transaction that an outbox has for an order on the chain. Raises OutcomeUnknown."""
    stored = stored_under(outbox, order.name)
    if stored is None:
        return None

    with contextlib.suppress(*MALFORMED):
        signed = Signed.parse(stored)
        if keys.is_signed(signed, reads.genesis_hash(nodes, deadline)):
            if is_ticket(signed.tx.nonce) and signed.tx.nonce != order.want.nonce:
                raise unknown_outcome(order.name, "the outbox has the ticket of another name")
            return signed

    fact = "its transaction in the outbox is damaged, or was signed for another chain"
    raise unknown_outcome(order.name, f"{fact}; after a network is reset, leave the outbox out")
