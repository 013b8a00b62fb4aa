"""The SQLite database of received payments, and of the outbox of earlier releases."""

from __future__ import annotations

import contextlib
import os
import secrets
import sqlite3
from collections.abc import Iterator

from . import arguments

_TABLES = (
    "outbox (name TEXT PRIMARY KEY, signed TEXT)",
    "received (id TEXT PRIMARY KEY, memo TEXT, amount TEXT)",
    "position (account TEXT PRIMARY KEY, cursor TEXT)",
)
_SMALLEST_DATABASE = 512  # bytes
_BUSY_TIMEOUT = 15  # seconds to wait for another writer


def open_database(path: str | os.PathLike[str], *, allow_empty: bool = False) -> sqlite3.Connection:
    """Opens or creates a database, in autocommit mode. Raises sqlite3.Error if the file is damaged.

    SQLite takes a file that has lost its contents for a new database, in which every name would pay again. Such a
    file is therefore an error, unless `allow_empty` is set.
    """
    path = arguments.path("the database", path)
    if not path:
        arguments.warn("the path of the database is empty, so its payments are forgotten when it is closed")

    if path not in ("", ":memory:"):
        if not os.path.exists(path):
            _create(path)
        elif os.path.getsize(path) < _SMALLEST_DATABASE and not allow_empty:
            raise sqlite3.DatabaseError(f"{path} is empty: restore it, or delete it if it has never had a payment")
    return _connect(path)


@contextlib.contextmanager
def transaction(db: sqlite3.Connection) -> Iterator[None]:
    """Commits the statements of a block together. It takes the write lock first, so that what it reads stays true."""
    if db.in_transaction:
        raise sqlite3.ProgrammingError("the connection is in a transaction, which could be rolled back: commit first")

    try:
        db.execute("BEGIN IMMEDIATE")  # an interrupt during its wait is raised only when it has the lock
        yield
        db.execute("COMMIT")
    except BaseException:
        db.rollback()
        raise


def _connect(path: str | os.PathLike[str]) -> sqlite3.Connection:
    db = sqlite3.connect(path, timeout=_BUSY_TIMEOUT, isolation_level=None, check_same_thread=False)
    try:
        db.execute("PRAGMA synchronous = EXTRA")  # with FULL, a power failure can undo the last commit
        if not all(_has_table(db, table.split()[0]) for table in _TABLES):
            _create_tables(db)
    except BaseException:
        db.close()
        raise
    return db


def _create_tables(db: sqlite3.Connection) -> None:
    """A crash leaves all new tables or none."""
    with transaction(db):
        for table in _TABLES:
            db.execute(f"CREATE TABLE IF NOT EXISTS {table}")


def _has_table(db: sqlite3.Connection, name: str) -> bool:
    return bool(db.execute("SELECT 1 FROM sqlite_master WHERE name = ? COLLATE NOCASE", [name]).fetchall())


def _create(path: str) -> None:
    """Creates the file complete, so that no process sees it empty. A crash leaves at most a temporary file."""
    temporary = f"{path}.{secrets.token_hex(8)}.tmp"
    try:
        _connect(temporary).close()
        with contextlib.suppress(OSError):  # another process was first, or there are no links and SQLite creates it
            os.link(temporary, path)
    finally:
        with contextlib.suppress(OSError):
            os.remove(temporary)
