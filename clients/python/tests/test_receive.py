"""receive.py, in the tables that release 0.11.0 wrote. hack/released runs it on real nodes."""

from __future__ import annotations

import contextlib
import itertools
import re
import sqlite3
import unittest
from collections.abc import Iterator
from typing import Any

import posnet
import receive

from .fixtures import CLIENT, OTHER, directory
from .test_books import FEE, PAGE

SHOP = "pos1fmd02f6lpkzamvelxw6z52n3kyyj9ruj7erfzdemkn8h52lfw2lqarfute"
STORED_CURSOR = "5.0.f1b73740-be3d552f"
STORED_TRANSFER = "f984d1024d480cd0105f6ea8d3364e411d644202e52ad47b81efcf35c1ddc69c"  # of order-4
STORED_MEMOS = ["order-1", "order-3", "order-4"]


def payment(height: int, line: int, memo: str, **fields: str) -> dict[str, Any]:
    place = {"id": f"{height}-0-{line}-f1b73740", "height": height, "transaction": f"{height:064x}"}
    row = {**FEE, **place, "account": SHOP, "kind": "received", "amount": "5", "memo": memo, **fields}
    del row["memoHex"]
    return row


class Chain:
    """Stands for a Network. It has a page for each block, and raises `end` after the last one."""

    def __init__(self, blocks: dict[int, list[dict[str, Any]]]) -> None:
        self.blocks = blocks
        self.end: Exception = EOFError()
        self.starts: list[tuple[str, str | None]] = []

    def follow_entries(self, account: str, *, assets: list[str], cursor: str, block_hash: str | None) -> Iterator[Any]:
        self.starts.append((cursor, block_hash))
        for height, rows in self.blocks.items():
            if height >= int(cursor.partition(".")[0]):
                own = [row for row in rows if row["account"] == account and row["asset"] in assets]
                position = {"next": f"{height + 1}.0.f1b73740", "blockHash": f"hash-{height}"}
                yield posnet.EntryPage.from_json({**PAGE, **position, "entries": own})
        raise self.end


class Receive(unittest.TestCase):
    def setUp(self) -> None:
        self.path = directory(self) / "posnet.db"
        with contextlib.closing(sqlite3.connect(self.path)) as db:
            db.executescript((CLIENT / "tests/released-0.11.0-received.sql").read_text(encoding="utf-8"))
        self.db = self.open()
        self.chain = Chain({height: [payment(height, 1, f"order-{height}")] for height in (5, 6, 7)})

    def open(self) -> sqlite3.Connection:
        db = posnet.open_database(self.path)
        self.addCleanup(db.close)
        return db

    def follow(self, account: str = SHOP) -> Iterator[posnet.BookEntry]:
        return receive.receive(self.chain, self.open(), account, ["POS", "EURB.3.0"])

    def read_all(self, account: str = SHOP) -> None:
        self.assertRaises(EOFError, list, self.follow(account))

    def memos(self) -> list[str]:
        return [memo for (memo,) in self.db.execute("SELECT memo FROM received ORDER BY rowid")]

    def test_each_part_of_a_deal_has_a_row_with_its_account_and_asset(self) -> None:
        self.db.execute("INSERT INTO position VALUES (?, ?)", [OTHER, STORED_CURSOR])
        self.chain.blocks = {
            5: [
                payment(5, 1, "twice"),
                payment(5, 3, "twice"),
                payment(5, 5, "euros", asset="EURB.3.0"),
                payment(5, 7, "counterfeit", asset="EURB.4.0"),
                payment(5, 8, "refund", kind="sent", amount="-5"),
                payment(5, 9, "other", account=OTHER),
            ]
        }
        self.read_all()
        self.read_all(OTHER)

        rows = self.db.execute("SELECT memo, asset, account, transaction_id FROM received ORDER BY rowid").fetchall()
        deal = f"{5:064x}"
        self.assertEqual(
            rows[2:],
            [
                ("order-4", "POS", None, STORED_TRANSFER),
                ("twice", "POS", SHOP, deal),
                ("twice", "POS", SHOP, deal),
                ("euros", "EURB.3.0", SHOP, deal),
                ("other", "POS", OTHER, deal),
            ],
        )

    def test_two_programs_resume_at_the_stored_cursor_and_yield_each_payment_once(self) -> None:
        first, second = self.follow(), self.follow()
        memos = [next(program).memo for program in (first, second, first)]

        self.assertEqual(memos, [b"order-5", b"order-6", b"order-7"])
        self.assertEqual(self.memos(), [*STORED_MEMOS, "order-5", "order-6", "order-7"])
        self.assertEqual(self.chain.starts[:2], [(STORED_CURSOR, None), ("6.0.f1b73740", "hash-5")])

    def test_payments_are_not_stored_without_their_cursor(self) -> None:
        self.db.execute("CREATE TRIGGER full BEFORE INSERT ON position BEGIN SELECT RAISE(ABORT, 'full'); END")
        self.assertRaises(sqlite3.IntegrityError, next, self.follow())
        self.assertEqual(self.memos(), STORED_MEMOS)

        self.db.execute("DROP TRIGGER full")
        self.read_all()
        self.assertEqual(self.memos(), [*STORED_MEMOS, "order-5", "order-6", "order-7"])

    def test_a_damaged_cursor_is_an_error(self) -> None:
        for damaged in (None, ""):
            self.db.execute("UPDATE position SET cursor = ?", [damaged])
            self.assertRaises(sqlite3.DataError, next, self.follow())

    def test_after_a_loss_the_statements_of_the_readme_let_each_payment_count_once(self) -> None:
        self.chain.end = posnet.LossError(first_lost_height=4, resume="4.0.f1b73740")
        follower = self.follow()
        list(itertools.islice(follower, 3))
        before = list(self.db.iterdump())
        self.assertRaises(posnet.LossError, next, follower)
        self.assertEqual(list(self.db.iterdump()), before)

        readme = (CLIENT / "README.md").read_text(encoding="utf-8")
        (statements,) = re.findall(r"^```sql\n(.*?)^```", readme, re.MULTILINE | re.DOTALL)
        for example, value in {"pos1…": SHOP, "813.0.c1571854-7d5e1f20": "4.0.f1b73740", ">= 813": ">= 4"}.items():
            statements = statements.replace(example, value)
        self.db.executescript(statements)

        resent = [payment(20, 1, "order-4", transaction=STORED_TRANSFER), payment(21, 1, "order-6")]
        self.chain = Chain({row["height"]: [row] for row in resent})
        self.read_all()
        self.assertEqual(self.chain.starts, [("4.0.f1b73740", None)])
        self.assertEqual(self.memos(), [*STORED_MEMOS, "order-6"])
