"""Outboxes, which store a payment's signed transaction before it is sent."""

from __future__ import annotations

import contextlib
import os
import sqlite3
import threading
from collections.abc import Iterator
from typing import Protocol

from . import arguments
from .commits import commit
from .database import open_database
from .errors import InvalidPayment, StoredAlias, unknown_outcome
from .fields import MALFORMED
from .names import visible_alias
from .transactions import Signed


class Outbox(Protocol):
    """Storage that payers can share. The methods run in the thread that calls `pay`."""

    def get(self, name: str) -> str | None:
        """Returns what is stored for a name, or None if nothing ever was. Raises an exception if it cannot tell."""

    def put(self, name: str, signed: str, old: str | None) -> None:
        """Stores `signed` if the name still has `old`, atomically, and returns when that is durable.

        If the name has anything else, it changes nothing and raises nothing.
        """


class SQLiteOutbox:
    """An outbox that threads and processes can share.

    It takes a path, which it opens on first use, or a connection of `open_database`. Concurrent writes share a commit.
    """

    # Connections that several outboxes share must not interleave their transactions.
    _shared_lock = threading.Lock()

    def __init__(self, database: str | os.PathLike[str] | sqlite3.Connection) -> None:
        if not isinstance(database, sqlite3.Connection):
            arguments.path("database", database)

        self._database = database
        self._opened: sqlite3.Connection | None = None
        self._lock = self._shared_lock if isinstance(database, sqlite3.Connection) else threading.Lock()

    def get(self, name: str) -> str | None:
        with self._connection() as db:
            row = db.execute("SELECT signed FROM outbox WHERE name = ?", [self._key(db, name)]).fetchone()

        if row is None:
            return None
        if not isinstance(row[0], str):
            raise sqlite3.DataError(f"the row of {name!r} is damaged")
        return row[0]

    def put(self, name: str, signed: str, old: str | None) -> None:
        def apply(db: sqlite3.Connection) -> None:
            if old is None:
                db.execute("INSERT OR IGNORE INTO outbox (name, signed) VALUES (?, ?)", [self._key(db, name), signed])
            else:
                db.execute(
                    "UPDATE outbox SET signed = ? WHERE name = ? AND signed = ?", [signed, self._key(db, name), old]
                )

        database = self._database if isinstance(self._database, sqlite3.Connection) else self
        commit(database, self._connection(), apply)

    def name_of(self, tx_id: str) -> str | None:
        """Returns the name under which a transaction is or was stored, or None."""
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


def check_no_alias(outbox: Outbox | None, name: str) -> None:
    """Raises StoredAlias if a new transaction for a name would repeat a payment of the outbox."""
    visible = visible_alias(name)
    if visible and stored_under(outbox, visible) is not None:
        raise StoredAlias(f"the outbox holds payment {name!r} as {visible!r}: repeat it with that name")
