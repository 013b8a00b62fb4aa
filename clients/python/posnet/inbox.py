"""Records what an account is paid in an SQLite database, each payment once."""

from __future__ import annotations

import sqlite3
import sys
from collections.abc import Iterator

from . import arguments
from .database import transaction
from .network import Network
from .records import Entry, Event


def receive(
    network: Network, db: sqlite3.Connection, account: str, *, asset: str, timeout: float | None = None
) -> Iterator[Entry]:
    """Yields each transfer to an account after it has committed it to the table `received`, with the cursor.

    The first call for an account begins at the current block, and says so on standard error. If several followers
    share the database, each payment is yielded by one of them. Errors are those of `Network.follow`.

    `asset` must be "POS": transfers move no other asset.
    """
    if asset != "POS":
        raise ValueError(f"asset is {asset!r}, but receive yields only transfers of POS: use follow_entries")
    arguments.address("account", account)
    if not hasattr(network, "follow"):
        raise arguments.wrong_type("network", network, "the result of connect")
    if not hasattr(db, "execute"):
        raise arguments.wrong_type("db", db, "the result of open_database")

    while True:
        cursor = _cursor(db, account)
        batch: list[Entry] = []
        for event in network.follow([account], cursor, timeout=timeout):
            if event.entry:
                batch.append(event.entry)
                continue
            if event.cursor == cursor:
                continue

            recorded = _record(db, account, cursor, batch, event)
            if recorded is None:
                break  # another follower was first: continue at its cursor
            if cursor is None:
                print(f"following {account} from {event.cursor}", file=sys.stderr, flush=True)

            cursor = event.cursor
            batch = []
            yield from recorded


def _cursor(db: sqlite3.Connection, account: str) -> str | None:
    row = db.execute("SELECT cursor FROM position WHERE account = ?", [account]).fetchone()
    if row is None:
        return None
    if not isinstance(row[0], str) or not row[0]:
        raise sqlite3.DataError(f"the stored cursor of {account} is damaged: restore the database")
    return row[0]


def _record(
    db: sqlite3.Connection, account: str, old: str | None, batch: list[Entry], position: Event
) -> list[Entry] | None:
    """Returns the payments that were new, or None if the cursor is no longer `old`. A crash leaves all or nothing."""
    payments = [entry for entry in batch if entry.tx.kind == "transfer" and entry.tx.to == account]
    recorded = []
    with transaction(db):
        if _cursor(db, account) != old:
            return None

        for entry in payments:
            row = [entry.id, entry.json.get("memo", ""), str(entry.tx.amount)]
            inserted = db.execute("INSERT OR IGNORE INTO received (id, memo, amount) VALUES (?, ?, ?)", row)
            if inserted.rowcount:
                recorded.append(entry)
        db.execute("INSERT OR REPLACE INTO position (account, cursor) VALUES (?, ?)", [account, position.cursor])
    return recorded
