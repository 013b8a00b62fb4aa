"""Lets the concurrent writes to an SQLite connection share one commit, and so its syncs."""

from __future__ import annotations

import sqlite3
from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import dataclass

from .database import transaction
from .per_process import PerProcess


@dataclass(eq=False)
class _Write:
    database: object
    apply: Callable[[sqlite3.Connection], None]
    has_ended: bool = False
    error: Exception | None = None


# The writes whose threads wait for a connection, in their order of arrival.
_waiting: PerProcess[dict[_Write, None]] = PerProcess(dict)


def commit(
    database: object,
    connection: AbstractContextManager[sqlite3.Connection],
    apply: Callable[[sqlite3.Connection], None],
) -> None:
    """Returns when the statements of `apply` are durable. They may run in another thread, and again after a rollback.

    `connection` gives exclusive use of the connection that `database` identifies. The thread that gets it commits all
    writes that wait for it. If that thread is interrupted, the next one does. A crash leaves all of them or none.
    """
    own = _Write(database, apply)
    waiting = _waiting.get()
    try:
        waiting[own] = None
        with connection as db:
            while not own.has_ended:
                writes = [write for write in waiting.copy() if write.database is database and not write.has_ended]
                _commit_together(db, writes, own)
    finally:
        waiting.pop(own, None)

    if own.error:
        raise own.error


def _commit_together(db: sqlite3.Connection, writes: list[_Write], own: _Write) -> None:
    """Ends at least one write. A failed statement ends only its own, and the others are rolled back and still wait."""
    concerned = [own]
    failure = None
    try:
        with transaction(db):
            for write in writes:
                concerned = [write]
                write.apply(db)
            concerned = writes  # a failed commit is not repeated: its rows may be visible without being durable
    except Exception as error:
        failure = error

    for write in concerned:
        write.error = failure
        write.has_ended = True
