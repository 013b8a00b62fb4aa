#!/usr/bin/env python3
"""A shop that records each payment, whose memo is the order number, and pays a tenth of it to a supplier.

    python3 shop.py --key-file shop.pem --supplier pos1... --data shop-data

It can be killed at any time and started again. docs/payments.md explains it, with the same shop in Go.
"""

from __future__ import annotations

import argparse
import io
import logging
import os
import pathlib
import sqlite3
import sys
import threading

import posnet

PAY_TIMEOUT = 30  # seconds for one attempt to pay a share
RETRY_AFTER = 5  # seconds until the next attempt

log = logging.getLogger("shop")


class Shares:
    """Pays the supplier. It runs in its own thread, so that a share that cannot be paid does not delay orders."""

    def __init__(self, net: posnet.Network, key: posnet.Key, supplier: str | None, database: pathlib.Path) -> None:
        self.new_order = threading.Event()
        self._net = net
        self._key = key
        self._supplier = supplier
        self._db = posnet.open_database(database)
        self._db.execute("CREATE TABLE IF NOT EXISTS shared (id TEXT PRIMARY KEY)")
        self._outbox = posnet.SQLiteOutbox(self._db)

    def run(self) -> None:
        while True:
            self.new_order.clear()
            try:
                self.pay_open_shares()
            except sqlite3.Error as error:
                log.warning("the database failed, trying again: %s", error)
            self.new_order.wait(RETRY_AFTER)

    def pay_open_shares(self) -> None:
        query = "SELECT id, amount, memo FROM received WHERE id NOT IN (SELECT id FROM shared) ORDER BY rowid"
        for payment, amount, memo in self._db.execute(query).fetchall():
            try:
                self._pay_share(payment, int(amount), memo)
            except posnet.Cancelled as error:
                log.warning("%s", error)
            except (posnet.PosnetError, sqlite3.Error) as error:
                log.warning("the share of %s is still open: %s", payment, error)
                continue
            self._db.execute("INSERT OR IGNORE INTO shared VALUES (?)", [payment])

    def _pay_share(self, payment: str, amount: int, memo: str) -> None:
        share = amount // 10
        if not self._supplier or share == 0:
            return

        # A share that is already stored may have been sent, so it is completed at any fee.
        if self._outbox.get(payment) is None:
            fee = self._net.account(posnet.address_of(self._key), timeout=PAY_TIMEOUT).min_fee
            if amount < share + fee:
                log.warning("payment %s does not cover a share and its fee: no share is paid", payment)
                return

        self._net.pay(
            self._key, payment, to=self._supplier, amount=share, memo=memo, outbox=self._outbox, timeout=PAY_TIMEOUT
        )


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    nodes = "" if os.environ.get("POSNET_CONNECTION_DIR") else "http://127.0.0.1:8050"
    parser.add_argument("--nodes", default=nodes, help="comma-separated URLs; not needed with POSNET_CONNECTION_DIR")
    parser.add_argument("--key-file", default="shop.pem", help="the shop's key file")
    parser.add_argument("--supplier", help="address that gets a tenth of each payment (default: none)")
    parser.add_argument("--data", default="shop-data", type=pathlib.Path, help="directory for the database")
    args = parser.parse_args()
    if args.supplier:
        posnet.parse_address(args.supplier)
    if isinstance(sys.stdout, io.TextIOWrapper):
        sys.stdout.reconfigure(errors="backslashreplace")  # a memo may not fit the locale's encoding

    key = posnet.load_key(args.key_file)
    args.data.mkdir(exist_ok=True)
    database = args.data / "shop.db"
    net = posnet.connect(args.nodes.split(",") if args.nodes else None, timeout=None)

    shares = Shares(net, key, args.supplier, database)
    threading.Thread(target=shares.run, daemon=True).start()

    for entry in posnet.receive(net, posnet.open_database(database), posnet.address_of(key)):
        tx = entry.tx
        print(f"order {posnet.escape(tx.memo)}: {tx.amount} base units from {tx.sender}", flush=True)
        shares.new_order.set()


if __name__ == "__main__":
    try:
        main()
    except (posnet.PosnetError, ValueError, OSError, sqlite3.Error) as error:
        sys.exit(str(error))
    except KeyboardInterrupt:
        sys.exit(130)
