"""A connection to a TicketNode, and the transactions and calls that most tests use."""

from __future__ import annotations

import contextlib
import logging
import threading
import unittest
from collections.abc import Iterator
from dataclasses import replace
from typing import Any
from unittest import mock

import posnet
from posnet import ApprovalFile, Part, Transaction, keys
from posnet.deadline import Deadline, cancellation

from .fixtures import GENESIS, KEY, RECIPIENT, SENDER
from .threads import PATIENCE
from .ticket_node import TicketNode, named, ticket_of

PAYMENT = Transaction("transfer", SENDER, 0, RECIPIENT, amount=5, fee=1000, valid_until=1 << 42)
DIFFERENT = replace(PAYMENT, amount=6)
CANCELLATION = replace(PAYMENT, to=SENDER, amount=1)
EXPIRED = replace(PAYMENT, valid_until=1 << 40)
PARTS = [Part(RECIPIENT, 5, "POS")]
REFUSAL = 422, {"error": {"code": "frozen", "message": "no"}}
LOST_ANSWER = 504, {}


def answer(tx: Transaction, status: str) -> tuple[int, Any]:
    return 200, {"id": tx.id, "status": status, "height": 6}


def file_of(name: str | None, tx: Transaction) -> ApprovalFile:
    return ApprovalFile(GENESIS, tx, (keys.approve(KEY, SENDER, tx, GENESIS, Deadline(None)),), name)


class Scene(unittest.TestCase):
    """Pauses take no time."""

    def setUp(self) -> None:
        self.node = TicketNode(self)
        self.connect()
        logging.disable(logging.WARNING)
        self.addCleanup(logging.disable, logging.NOTSET)
        patch = mock.patch.object(Deadline, "sleep")
        patch.start()
        self.addCleanup(patch.stop)

    def connect(self, *, knowing_chain: bool = False) -> None:
        self.net = posnet.connect(self.node.url, timeout=PATIENCE)
        self.addCleanup(self.net.close)
        if knowing_chain:
            self.net.account(SENDER)
        self.node.requests.clear()

    def outbox_with(self, name: Any, tx: Transaction) -> posnet.SQLiteOutbox:
        """Returns an outbox in which an earlier release has stored a transaction."""
        db = posnet.open_database(":memory:")
        self.addCleanup(db.close)
        db.execute("INSERT INTO outbox VALUES (?, ?)", [name, keys.sign(KEY, tx, GENESIS, Deadline(None)).text])
        return posnet.SQLiteOutbox(db)

    def pay(self, name: str, key: Any = KEY, **options: Any) -> posnet.Receipt:
        return self.net.pay(key, name, **{"to": RECIPIENT, "asset": "POS", "amount": 5, **options})

    def each_path(self) -> Any:
        """Yields the ways to pay a name, each with a connection that remembers no payment."""
        for path, call in {
            "first payment": self.pay,
            "later payment": self.pay,
            "deal": lambda name, **more: self.net.pay_deal(KEY, name, PARTS, **more),
            "file": lambda name, **more: self.net.send(file_of(name, named(name, PAYMENT)), **more),
        }.items():
            self.connect(knowing_chain=path == "later payment")
            yield path, call

    def script(self, *answers: Any) -> None:
        """Makes the node answer the next transactions with these statuses or responses, and then as usual."""
        left = list(answers)

        def on_put(tx: Transaction) -> tuple[int, Any]:
            if not left:
                return self.node.finalize(tx)
            return answer(tx, left.pop(0)) if isinstance(left[0], str) else left.pop(0)

        self.node.on_put = on_put

    def lose_payment(self, name: str, **options: Any) -> Transaction:
        """A gateway keeps the transaction, and the node refuses its repetition."""
        self.script(LOST_ANSWER, REFUSAL)
        self.assertRaises(posnet.OutcomeUnknown, self.pay, name, **options)
        return self.node.sent[-1]

    @contextlib.contextmanager
    def deadline_by_hand(self) -> Iterator[None]:
        """The deadline of a call passes when the node sets `time_is_up`, however slow the machine is."""
        self.time_is_up = threading.Event()
        token = cancellation.set(self.time_is_up)
        try:
            yield
        finally:
            cancellation.reset(token)

    def assert_code(self, code: str, call: Any, *args: Any, **options: Any) -> Any:
        with self.assertRaises(posnet.PosnetError) as caught:
            call(*args, **options)
        self.assertEqual(caught.exception.code, code, caught.exception)
        return caught.exception

    def assert_sent(self, *names: str, with_field: bool = True) -> None:
        sent = [(tx.nonce, bool(tx.name)) for tx in self.node.sent]
        self.assertEqual(sent, [(ticket_of(name), with_field) for name in names])
