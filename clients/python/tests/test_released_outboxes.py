"""The outboxes of releases keep their payments. Each release wrote them at a TicketNode."""

from __future__ import annotations

import contextlib
import json
import sqlite3
import unittest

import posnet

from .fixtures import CLIENT, KEY, RECIPIENT, SENDER, directory
from .ticket_node import TicketNode, ticket_of

PAID, PENDING = "Invoice 1", "invoice-2"


def transfer(amount: int, memo: str, nonce: int, valid_until: int) -> posnet.Transaction:
    return posnet.Transaction("transfer", SENDER, nonce, RECIPIENT, amount, 1000, valid_until, memo.encode())


OUTBOXES = {
    "released-0.4.0-nonces.sql": {
        PAID: transfer(5, "café", 3, 1799158430508),
        PENDING: transfer(7, "tea", 4, 1799157769831),
    },
    "released-0.10.0-tickets.sql": {
        PAID: transfer(5, "café", 5261114481537452, 1799155654515),
        PENDING: transfer(7, "tea", 7560822490419270, 1799155109953),
    },
    "released-0.10.0-nonces.sql": {
        PAID: transfer(5, "café", 3, 1799155791238),
        PENDING: transfer(7, "tea", 4, 1799155310183),
    },
    "released-0.11.0.sql": {
        PAID: transfer(5, "café", 5261114481537452, 1799462744063),
        PENDING: transfer(7, "tea", 7560822490419270, 1799462039753),
    },
}


class ReleasedOutboxes(unittest.TestCase):
    def open(self, dump: str) -> posnet.SQLiteOutbox:
        path = directory(self) / "posnet.db"
        with contextlib.closing(sqlite3.connect(path)) as db:
            db.executescript((CLIENT / "tests" / dump).read_text(encoding="utf-8"))
        outbox = posnet.SQLiteOutbox(path)
        self.addCleanup(outbox.close)
        return outbox

    def test_every_transaction_is_read(self) -> None:
        for dump, stored in OUTBOXES.items():
            outbox = self.open(dump)
            for name, tx in stored.items():
                with self.subTest(dump=dump, name=name):
                    self.assertEqual(posnet.Transaction.from_json(json.loads(outbox.get(name))["tx"]), tx)
                    self.assertEqual(outbox.name_of(tx.id), name)

    def test_a_repeated_payment_keeps_its_transaction(self) -> None:
        for dump, stored in OUTBOXES.items():
            with self.subTest(dump):
                outbox, node = self.open(dump), TicketNode(self)
                node.use(stored[PAID])
                net = posnet.connect(node.url)
                self.addCleanup(net.close)

                for name, tx in stored.items():
                    receipt = net.pay(KEY, name, to=tx.to, amount=tx.amount, memo=tx.memo, asset="POS", outbox=outbox)
                    self.assertEqual(receipt.id, tx.id)

                # Only sending it again tells the outcome of a paid name without a ticket.
                self.assertEqual([tx for tx in node.sent if tx != stored[PAID]], [stored[PENDING]])

    def test_a_new_name_gets_its_ticket_in_every_outbox(self) -> None:
        for dump in OUTBOXES:
            node = TicketNode(self)
            with self.subTest(dump), posnet.connect(node.url) as net:
                net.pay(KEY, "invoice-3", to=RECIPIENT, amount=9, asset="POS", outbox=self.open(dump))
                self.assertEqual([tx.nonce for tx in node.sent], [ticket_of("invoice-3")])
