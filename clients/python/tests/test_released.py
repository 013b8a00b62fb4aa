"""Databases of earlier releases open."""

from __future__ import annotations

import contextlib
import json
import sqlite3
import subprocess
import sys
import unittest
from dataclasses import replace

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
