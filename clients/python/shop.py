#!/usr/bin/env python3
"""A shop that sells one article at one price, in one asset, and refunds every other payment of that asset.

    python3 shop.py --key-file shop.pem --asset EURB.812.3 --price 12.50

It can be killed at any time and started again. docs/payments.md explains it, with the same shop in Go.
"""

from __future__ import annotations

import argparse
import os
import pathlib
import re
import sqlite3
import sys

import posnet

# The memo of an order. Strangers choose memos, so the shop never stores or prints any other.
ORDER_NUMBER = re.compile(r"order-[0-9]+")
REFUND_PREFIX = "refund-"
REFUND_TIMEOUT = 30  # seconds for one attempt

SCHEMA = """
PRAGMA synchronous = EXTRA;
CREATE TABLE IF NOT EXISTS position (cursor TEXT, block_hash TEXT);
CREATE TABLE IF NOT EXISTS orders (number TEXT PRIMARY KEY, entry TEXT);
CREATE TABLE IF NOT EXISTS refunds (name TEXT PRIMARY KEY, recipient TEXT, asset TEXT, amount INTEGER);
"""


class Shop:
    """Keeps its cursor, the paid orders and the refunds that are due in a database, which only one process may use."""

    def __init__(self, net: posnet.Network, key: posnet.Key, asset: str, price: int, db: sqlite3.Connection) -> None:
        self._net = net
        self._key = key
        self._asset = asset
        self._price = price
        self._db = db

    def serve(self) -> None:
        """Follows the entries of the asset. They include what deals pay, and no other asset, however similar."""
        account = posnet.address_of(self._key)
        stored = self._db.execute("SELECT cursor, block_hash FROM position").fetchone()
        cursor, block_hash = stored or (None, None)  # a new book begins now

        for page in self._net.follow_entries(account, assets=self._asset, cursor=cursor, block_hash=block_hash):
            if page.next != cursor:
                self._record(page)
            if cursor is None:
                print(f"open: pay {self._asset} to {account}", flush=True)
            cursor = page.next

            # A page also comes when nothing happens, so a refund that has failed is tried again.
            self._pay_refunds()

    def _record(self, page: posnet.EntryPage) -> None:
        """Commits a page's orders and refunds together with the cursor, so that a crash loses all of them or none."""
        report = []
        with self._db:
            for entry in page.entries:
                memo = entry.memo.decode(errors="replace")
                is_refund = memo.startswith(REFUND_PREFIX)  # two shops would send it back and forth
                if entry.kind != "received" or is_refund:
                    continue

                problem = self._problem_with(memo, entry.amount)
                if not problem:
                    self._db.execute("INSERT INTO orders VALUES (?, ?)", [memo, entry.id])
                    report.append(f"{memo} is paid by {entry.counterparty}")
                    continue

                name = REFUND_PREFIX + entry.id  # the same after a crash
                refund = [name, entry.counterparty, entry.asset, entry.amount]
                self._db.execute("INSERT INTO refunds VALUES (?, ?, ?, ?)", refund)
                report.append(f"{name} is due: {problem}")

            self._db.execute("DELETE FROM position")
            self._db.execute("INSERT INTO position VALUES (?, ?)", [page.next, page.block_hash])

        for line in report:
            print(line, flush=True)

    def _problem_with(self, memo: str, amount: int) -> str | None:
        """Says why a payment does not pay an order, or returns None if it does."""
        if not ORDER_NUMBER.fullmatch(memo):
            return "the memo is not an order number"
        if amount != self._price:
            return "the amount is not the price"
        if self._db.execute("SELECT 1 FROM orders WHERE number = ?", [memo]).fetchone():
            return "the order is already paid"
        return None

    def _pay_refunds(self) -> None:
        """Tries each refund that is due. Repeating one is safe: the chain pays its name once."""
        due = self._db.execute("SELECT name, recipient, asset, amount FROM refunds ORDER BY rowid").fetchall()
        for name, to, asset, amount in due:
            try:
                # The memo is unique too. With a fixed one, a second refund to a customer would be a paid invoice.
                self._net.pay(self._key, name, to=to, asset=asset, amount=amount, memo=name, timeout=REFUND_TIMEOUT)
                print(f"{name} is paid to {to}", flush=True)
            except posnet.Cancelled:
                print(f"{name} is cancelled", flush=True)
            except posnet.PosnetError as error:
                print(f"{name} is still due: {error}", file=sys.stderr)
                continue

            with self._db:
                self._db.execute("DELETE FROM refunds WHERE name = ?", [name])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    nodes = "" if os.environ.get("POSNET_CONNECTION_DIR") else "http://127.0.0.1:8050"
    parser.add_argument("--nodes", default=nodes, help="comma-separated URLs; not needed with POSNET_CONNECTION_DIR")
    parser.add_argument("--key-file", default="shop.pem", help="the shop's key file")
    parser.add_argument("--asset", required=True, help="ID of the asset that the shop accepts")
    parser.add_argument("--price", required=True, help="amount that an order costs")
    parser.add_argument("--data", default="shop-data", type=pathlib.Path, help="directory for the shop's book")
    args = parser.parse_args()

    try:
        key = posnet.load_key(args.key_file)
    except OSError as error:
        sys.exit(f"--key-file: {error}")
    net = posnet.connect(args.nodes.split(",") if args.nodes else None, timeout=None)
    price = posnet.parse_units(args.price, net.asset(args.asset).decimals)

    args.data.mkdir(parents=True, exist_ok=True)
    db = sqlite3.connect(args.data / "book.db")
    db.executescript(SCHEMA)
    Shop(net, key, args.asset, price, db).serve()


if __name__ == "__main__":
    try:
        main()
    except (posnet.PosnetError, ValueError, OSError, sqlite3.Error) as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        sys.exit(130)
