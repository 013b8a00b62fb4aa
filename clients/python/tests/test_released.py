"""Programs and databases of earlier releases keep working."""

from __future__ import annotations

import contextlib
import inspect
import json
import sqlite3
import subprocess
import sys
import unittest
from dataclasses import replace
from typing import Any

from cryptography.hazmat.primitives import serialization

import pay
import posnet

from .fixtures import CLIENT, KEY, RECIPIENT, SENDER, ScriptedNode, directory, final, row

SIGNATURES = {
    "address_of": "key",
    "ask": "nodes path body",
    "checksum": "values",
    "encode": "tx",
    "follow": "nodes db account",
    "format_address": "public_key",
    "head": "kind number",
    "kept": "db name",
    "load_key": "path",
    "main": "",
    "message": "genesis_hash tx",
    "open_database": "path",
    "parse_address": "address",
    "parse_amount": "pos",
    "pay": "nodes db key name to amount memo",
    "sign": "nodes db key name payment dead",
    "transaction_id": "tx",
    "valid_until": "account",
}
REFUSAL = 422, {"error": {"code": "insufficient_balance", "message": "too little"}}


class Released(unittest.TestCase):
    def setUp(self) -> None:
        self.node = ScriptedNode(self)
        self.directory = directory(self)
        self.path = self.directory / "posnet.db"
        with contextlib.closing(sqlite3.connect(self.path)) as db:
            db.executescript((CLIENT / "tests/released.sql").read_text(encoding="utf-8"))
        self.db = self.open()

    def open(self) -> sqlite3.Connection:
        db = pay.open_database(self.path)
        self.addCleanup(db.close)
        return db

    def pay(self, name: str, key: Any = KEY) -> str:
        return pay.pay([self.node.url], self.db, key, name, RECIPIENT, 1_500_000, "café")

    def stored(self, name: str) -> posnet.Transaction:
        return posnet.Transaction.from_json(json.loads(pay.kept(self.db, name))["tx"])

    def command(self, name: str) -> subprocess.CompletedProcess[str]:
        pem = KEY.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
        (self.directory / "key.pem").write_bytes(pem)
        payment = ["pay", name, "--key", "key.pem", "--to", RECIPIENT, "--amount", "1.5", "--memo", "café"]
        command = [sys.executable, "-B", CLIENT / "pay.py", "--node", self.node.url, *payment]
        return subprocess.run(command, cwd=self.directory, capture_output=True, text=True)

    def test_the_module_has_every_released_name(self) -> None:
        for name, parameters in SIGNATURES.items():
            self.assertEqual(list(inspect.signature(getattr(pay, name)).parameters), parameters.split(), name)
        self.assertEqual((pay.EXPIRY, pay.EXPIRY_BLOCKS, pay.KINDS["stake"], pay.LETTERS[0]), (3600000, 20000, 3, "q"))
        self.assertEqual(str(pay.Refused("no")), "no")

    def test_a_stored_payment_is_resumed_and_the_tables_stay_as_they_were(self) -> None:
        before = set(self.db.iterdump())

        self.assertEqual(self.pay("order-1"), self.stored("order-1").id)

        self.assertEqual(self.node.sent, [self.stored("order-1")])
        self.assertEqual({line for line in self.db.iterdump() if "outbox_index" not in line}, before)

    def test_a_stored_ticket_and_the_index_are_read(self) -> None:
        path = self.directory / "tickets.db"
        with contextlib.closing(sqlite3.connect(path)) as db:
            db.executescript((CLIENT / "tests/released-0.4.0.sql").read_text(encoding="utf-8"))
        deal = (CLIENT / "tests/stored_deal.json").read_text(encoding="utf-8").strip()
        replaced = self.stored("order-1")  # only the index still names it

        with contextlib.closing(posnet.SQLiteOutbox(path)) as outbox:
            self.assertEqual(outbox.get("invoice-17"), deal)
            self.assertEqual(outbox.name_of(replaced.id), "invoice-17")

    def test_a_new_row_has_the_released_form(self) -> None:
        self.pay("order-3", pay.Signer(SENDER, KEY.sign))
        old, new = (json.loads(pay.kept(self.db, name)) for name in ("order-1", "order-3"))

        self.assertEqual(new.keys(), old.keys())
        self.assertEqual({k: type(v) for k, v in new["tx"].items()}, {k: type(v) for k, v in old["tx"].items()})

    def test_an_equal_payment_in_a_released_row_is_known_to_be_separate(self) -> None:
        other = self.stored("order-1")
        payment = {"to": RECIPIENT, "amount": "1500000", "memo": "café", "nonce": other.nonce}
        pay.sign([self.node.url], self.db, KEY, "order-3", payment, None)
        self.node.on_put = lambda tx: (
            (200, {"id": tx.id, "status": "replaced", "height": 6, "by": row(other)}) if tx.nonce == 1 else final(tx)
        )

        self.assertEqual(self.pay("order-3"), self.stored("order-3").id)
        self.assertEqual([tx.nonce for tx in self.node.sent], [1, 3])

    def test_a_damaged_row_makes_the_outcome_unknown(self) -> None:
        signed = pay.kept(self.db, "order-1")
        for damaged in [None, "", b"\xff", "null", "{}", signed[:50], signed.replace("1500000", "1500001")]:
            self.db.execute("UPDATE outbox SET signed = ? WHERE name = 'order-1'", [damaged])
            with self.subTest(damaged), self.assertRaises(pay.OutcomeUnknown):
                self.pay("order-1")
        self.assertEqual(self.node.sent, [])

    def test_a_damaged_file_makes_the_command_exit_with_3(self) -> None:
        for damaged in [self.path.read_bytes()[:5000], b"x" * 5000, b""]:
            self.path.write_bytes(damaged)
            self.assertEqual(self.command("order-1").returncode, 3)
        self.assertEqual(self.node.sent, [])

    def test_only_a_payment_that_no_node_may_have_accepted_is_refused(self) -> None:
        self.node.on_put = lambda _: REFUSAL
        with self.assertRaises(pay.Refused) as caught:
            self.pay("order-3")
        self.assertEqual(json.loads(str(caught.exception)), REFUSAL[1])

        with self.assertRaises(pay.OutcomeUnknown) as unknown:
            self.pay("order-1")
        self.assertNotIsInstance(unknown.exception, (pay.Refused, ValueError, OSError))

    def test_ask_does_not_report_a_refusal_after_a_lost_answer(self) -> None:
        answers = [(504, "gateway timeout")]
        self.node.on_put = lambda _: answers.pop() if answers else REFUSAL
        request = [self.node.url], f"/transactions/{self.stored('order-1').id}", pay.kept(self.db, "order-1").encode()

        with self.assertLogs("posnet"), self.assertRaises(pay.OutcomeUnknown):
            pay.ask(*request)
        with self.assertRaises(pay.Refused):
            pay.ask(*request)

    def test_the_command_has_the_documented_exit_codes(self) -> None:
        paid = self.command("order-1")
        self.assertEqual((paid.returncode, paid.stdout), (0, self.stored("order-1").id + "\n"))
        self.assertEqual(self.command(" ").returncode, 1)

        self.node.on_put = lambda _: REFUSAL
        self.assertEqual(self.command("order-3").returncode, 1)
        self.assertEqual(self.command("order-2").returncode, 3)

    def test_nothing_is_sent_that_a_rollback_could_forget(self) -> None:
        self.db.execute("BEGIN")
        with self.assertRaises(pay.Refused):
            self.pay("order-3")
        self.assertEqual(self.node.sent, [])

    def test_a_program_continues_after_its_devnet_was_reset(self) -> None:
        self.pay("order-1")
        self.node.genesis = "00" * 32

        with self.assertLogs("posnet"):
            self.assertEqual(self.pay("order-3"), self.stored("order-3").id)

    def test_two_followers_resume_at_the_stored_cursor_and_yield_each_payment_once(self) -> None:
        payments = [replace(self.stored("order-1"), nonce=height) for height in (7, 8, 9)]
        yielded = []

        def page(path: str) -> Any:
            height = int(path.partition("cursor=")[2][0])
            data = {**row(payments[height - 7]), "time": "2026-01-01T00:00:00Z"}
            cursor = f"{height + 1}.0.2ae84dd0"
            return {"events": [{"event": "tx", "id": cursor, "data": data}], "next": cursor}

        self.node.events = page
        first, second = (pay.follow([self.node.url], self.open(), RECIPIENT) for _ in range(2))
        for follower in (first, second, first):
            yielded.append(next(follower)["id"])

        self.assertEqual(yielded, [tx.id for tx in payments])
        self.assertEqual(self.db.execute("SELECT count(*) FROM received").fetchone(), (4,))
