#!/usr/bin/env python3
"""Stores each payment to an account once, in the SQLite table `received`, and prints AMOUNT ASSET MEMO ID.

    python3 receive.py pos1... --asset POS --asset EURB.812.3 --database posnet.db

It can be killed at any time and started again. It continues in a database of `posnet.receive` or `posnet-pay follow`,
which releases up to 0.11.0 had. An account has one cursor, so an asset that you add later counts only from then on.
"""

from __future__ import annotations

import argparse
import os
import sqlite3
import sys
from collections.abc import Iterator

import posnet

SCHEMA = (
    "CREATE TABLE IF NOT EXISTS received (id TEXT PRIMARY KEY, memo TEXT, amount TEXT)",
    "CREATE TABLE IF NOT EXISTS position (account TEXT PRIMARY KEY, cursor TEXT)",
)

# In a row of `posnet.receive`, `id` is that of a transfer of POS, and the account and the height are not known. A deal
# can pay an account several times, so a new row has the ID of its entry.
ADDITIONS = (
    "ALTER TABLE received ADD COLUMN transaction_id TEXT",
    "ALTER TABLE received ADD COLUMN asset TEXT NOT NULL DEFAULT 'POS'",
    "ALTER TABLE received ADD COLUMN account TEXT",
    "ALTER TABLE received ADD COLUMN height INTEGER",
    "ALTER TABLE position ADD COLUMN block_hash TEXT",
    "UPDATE received SET transaction_id = id",
)


def prepare(db: sqlite3.Connection) -> None:
    """Creates the tables, or adds columns to those of `posnet.receive`. A crash leaves all changes or none."""
    with db:
        db.execute("BEGIN IMMEDIATE")
        for statement in SCHEMA:
            db.execute(statement)

        if not db.execute("SELECT 1 FROM pragma_table_info('position') WHERE name = 'block_hash'").fetchall():
            for statement in ADDITIONS:
                db.execute(statement)


def receive(net: posnet.Network, db: sqlite3.Connection, account: str, assets: list[str]) -> Iterator[posnet.BookEntry]:
    """Yields each payment after it is stored. If several programs share the database, one of them yields it.

    `db` is a connection of `posnet.open_database`. An account without a cursor begins now. A LossError leaves the
    tables as they are: somebody must decide what becomes of the goods that were delivered for the lost payments.
    """
    prepare(db)
    while True:
        cursor, block_hash = _position(db, account)
        for page in net.follow_entries(account, assets=assets, cursor=cursor, block_hash=block_hash):
            if page.next == cursor:
                continue

            payments = _store(db, account, cursor, page)
            if payments is None:
                break  # another program was first: continue at its cursor
            if cursor is None:
                print(f"following {account} from {page.next}", file=sys.stderr, flush=True)

            cursor = page.next
            yield from payments


def _position(db: sqlite3.Connection, account: str) -> tuple[str | None, str | None]:
    row = db.execute("SELECT cursor, block_hash FROM position WHERE account = ?", [account]).fetchone()
    if row is None:
        return None, None
    if not isinstance(row[0], str) or not row[0]:  # to begin now would skip payments
        raise sqlite3.DataError(f"the stored cursor of {account} is damaged: restore the database")
    return row[0], row[1]


def _store(
    db: sqlite3.Connection, account: str, cursor: str | None, page: posnet.EntryPage
) -> list[posnet.BookEntry] | None:
    """Commits a page's payments together with its cursor. Returns them, or None if `cursor` is no longer stored."""
    payments = []
    with db:
        db.execute("BEGIN IMMEDIATE")  # takes the write lock, so that the stored cursor stays as it is read
        if _position(db, account)[0] != cursor:
            return None

        for entry in page.entries:
            # A transfer that `posnet.receive` has stored comes again if it was lost, and then sent again.
            is_stored = db.execute("SELECT 1 FROM received WHERE id = ?", [entry.transaction]).fetchall()
            if entry.kind != "received" or is_stored:
                continue

            values = [entry.id, entry.json["memo"], str(entry.amount), entry.transaction, entry.asset]
            db.execute(
                "INSERT INTO received (id, memo, amount, transaction_id, asset, account, height)"
                " VALUES (?, ?, ?, ?, ?, ?, ?)",
                [*values, account, entry.height],
            )
            payments.append(entry)

        db.execute(
            "INSERT OR REPLACE INTO position (account, cursor, block_hash) VALUES (?, ?, ?)",
            [account, page.next, page.block_hash],
        )
    return payments


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    nodes = "" if os.environ.get("POSNET_CONNECTION_DIR") else "http://127.0.0.1:8050"
    parser.add_argument("account", help="address")
    parser.add_argument("--asset", action="append", required=True, help="POS or an asset's ID; may be repeated")
    parser.add_argument("--database", default="posnet.db", help="SQLite file (default: %(default)s)")
    parser.add_argument("--nodes", default=nodes, help="comma-separated URLs; not needed with POSNET_CONNECTION_DIR")
    args = parser.parse_args()

    net = posnet.connect(args.nodes.split(",") if args.nodes else None, timeout=None)
    for entry in receive(net, posnet.open_database(args.database), args.account, args.asset):
        print(entry.amount, entry.asset, posnet.escape(entry.memo), entry.id, flush=True)


if __name__ == "__main__":
    try:
        main()
    except posnet.LossError as lost:
        sys.exit(
            f"the blocks from height {lost.first_lost_height} on are lost: undo their payments, and resume at "
            f'{lost.resume}, as "Receive" in the README of this client shows'
        )
    except (posnet.PosnetError, ValueError, OSError, sqlite3.Error) as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        sys.exit(130)
