"""Databases of earlier releases open."""

from __future__ import annotations

import contextlib
import json
import sqlite3
import subprocess
import sys
import unittest
from dataclasses import replace
from typing import Any

from cryptography.hazmat.primitives import serialization

import posnet
from posnet.transactions import Signed

from .fixtures import CLIENT, GENESIS, KEY, RECIPIENT, directory, final, row
from .ticket_node import TicketNode, ticket_of

REFUSAL = 422, {"error": {"code": "insufficient_balance", "message": "too little"}}


class Released(unittest.TestCase):
    def setUp(self) -> None:
        self.node = TicketNode(self)
        self.directory = directory(self)
        self.path = self.directory / "posnet.db"
        with contextlib.closing(sqlite3.connect(self.path)) as db:
            db.executescript((CLIENT / "tests/released.sql").read_text(encoding="utf-8"))
        self.db = self.open()

    def open(self) -> sqlite3.Connection:
        db = posnet.open_database(self.path)
        self.addCleanup(db.close)
        return db

    def connect(self) -> posnet.Network:
        net = posnet.connect([self.node.url])
        self.addCleanup(net.close)
        return net

    def pay(self, name: str) -> str:
        net = self.connect()
        outbox = posnet.SQLiteOutbox(self.db)
        return net.pay(KEY, name, to=RECIPIENT, amount=1_500_000, asset="POS", memo="café", outbox=outbox).id

    def stored(self, name: str) -> posnet.Transaction:
        return posnet.Transaction.from_json(json.loads(posnet.SQLiteOutbox(self.db).get(name))["tx"])

    def command(self, name: str) -> subprocess.CompletedProcess[str]:
        pem = KEY.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
        (self.directory / "key.pem").write_bytes(pem)
        payment = ["pay", name, "--key", "key.pem", "--to", RECIPIENT, "--amount", "1.5", "--memo", "café"]
        posnet_pay = f"import sys; sys.path[0] = {str(CLIENT)!r}; import posnet.cli; posnet.cli.main()"
        command = [sys.executable, "-B", "-c", posnet_pay, "--node", self.node.url, *payment]
        return subprocess.run(command, cwd=self.directory, capture_output=True, text=True)

    def test_a_stored_payment_is_resumed_and_the_tables_stay_as_they_were(self) -> None:
        before = set(self.db.iterdump())

        self.assertEqual(self.pay("order-1"), self.stored("order-1").id)

        self.assertEqual(self.node.sent, [self.stored("order-1")])
        self.assertEqual(set(self.db.iterdump()), before)

    def test_a_stored_ticket_and_the_index_are_read(self) -> None:
        path = self.directory / "tickets.db"
        with contextlib.closing(sqlite3.connect(path)) as db:
            db.executescript((CLIENT / "tests/released-0.4.0.sql").read_text(encoding="utf-8"))
        deal = (CLIENT / "tests/stored_deal.json").read_text(encoding="utf-8").strip()
        replaced = self.stored("order-1")  # only the index still names it

        with contextlib.closing(posnet.SQLiteOutbox(path)) as outbox:
            self.assertEqual(outbox.get("invoice-17"), deal)
            self.assertEqual(outbox.name_of(replaced.id), "invoice-17")

    def test_a_new_payment_is_not_stored(self) -> None:
        before = set(self.db.iterdump())
        self.pay("order-3")
        self.assertEqual(set(self.db.iterdump()), before)

    def test_an_equal_payment_in_a_released_row_is_known_to_be_separate(self) -> None:
        other = self.stored("order-1")
        equal = replace(other, valid_until=other.valid_until + 1)
        signed = Signed.of(equal, KEY.sign(equal.message(GENESIS)))
        self.db.execute("INSERT INTO outbox VALUES ('order-3', ?)", [signed.text])
        self.node.on_put = lambda tx: (
            (200, {"id": tx.id, "status": "replaced", "height": 6, "by": row(other)}) if tx.nonce == 1 else final(tx)
        )

        self.assertEqual(self.pay("order-3"), self.node.sent[-1].id)
        self.assertEqual([tx.nonce for tx in self.node.sent], [1, ticket_of("order-3")])

    def test_a_damaged_row_makes_the_outcome_unknown(self) -> None:
        signed = posnet.SQLiteOutbox(self.db).get("order-1")
        for damaged in [None, "", b"\xff", "null", "{}", signed[:50], signed.replace("1500000", "1500001")]:
            self.db.execute("UPDATE outbox SET signed = ? WHERE name = 'order-1'", [damaged])
            with self.subTest(damaged), self.assertRaises(posnet.OutcomeUnknown):
                self.pay("order-1")
        self.assertEqual(self.node.sent, [])

    def test_a_damaged_file_makes_the_command_exit_with_3(self) -> None:
        for damaged in [self.path.read_bytes()[:5000], b"x" * 5000, b""]:
            self.path.write_bytes(damaged)
            self.assertEqual(self.command("order-1").returncode, 3)
        self.assertEqual(self.node.sent, [])

    def test_the_command_has_the_documented_exit_codes(self) -> None:
        paid = self.command("order-1")
        self.assertEqual((paid.returncode, paid.stdout), (0, self.stored("order-1").id + "\n"))
        self.assertEqual(self.command(" ").returncode, 1)

        self.node.on_put = lambda _: REFUSAL
        self.assertEqual(self.command("order-3").returncode, 1)
        self.assertEqual(self.command("order-2").returncode, 3)

    def test_two_followers_resume_at_the_stored_cursor_and_yield_each_payment_once(self) -> None:
        payments = [replace(self.stored("order-1"), nonce=height) for height in (7, 8, 9)]

        def page(path: str) -> Any:
            height = int(path.partition("cursor=")[2][0])
            data = {**row(payments[height - 7]), "time": "2026-01-01T00:00:00Z"}
            cursor = f"{height + 1}.0.2ae84dd0"
            return {"events": [{"event": "tx", "id": cursor, "data": data}], "next": cursor}

        self.node.events = page
        first, second = (posnet.receive(self.connect(), self.open(), RECIPIENT, asset="POS") for _ in range(2))

        self.assertEqual([next(follower).id for follower in (first, second, first)], [tx.id for tx in payments])
        self.assertEqual(self.db.execute("SELECT count(*) FROM received").fetchone(), (4,))

    def test_receive_continues_in_the_tables_of_release_0_11_0(self) -> None:
        shop = "pos1fmd02f6lpkzamvelxw6z52n3kyyj9ruj7erfzdemkn8h52lfw2lqarfute"
        self.path = self.directory / "received.db"
        with contextlib.closing(sqlite3.connect(self.path)) as db:
            db.executescript((CLIENT / "tests/released-0.11.0-received.sql").read_text(encoding="utf-8"))
        db = self.open()

        payment = replace(self.stored("order-1"), to=shop, amount=6, memo=b"order-6")
        data = {**row(payment), "time": "2026-01-01T00:00:00Z"}
        after = "7.0.f1b73740"
        paths = []

        def page(path: str) -> Any:
            paths.append(path)
            return {"events": [{"event": "tx", "id": after, "data": data}], "next": after}

        self.node.events = page
        self.assertEqual(next(posnet.receive(self.connect(), db, shop, asset="POS")).id, payment.id)

        self.assertIn("cursor=5.0.f1b73740-be3d552f", paths[0])
        received = db.execute("SELECT memo, amount FROM received ORDER BY rowid").fetchall()
        self.assertEqual(received, [(f"order-{number}", str(number)) for number in (1, 3, 4, 6)])
        self.assertEqual(db.execute("SELECT account, cursor FROM position").fetchall(), [(shop, after)])
