"""A name that an outbox holds with an ordinary nonce gets its ticket only after that transaction has failed."""

from __future__ import annotations

from dataclasses import replace
from typing import Any
from unittest import mock

import posnet
from posnet import Transaction

from .fixtures import KEY, final, row
from .scene import CANCELLATION, PARTS, PAYMENT, Scene
from .ticket_node import named, nameless, ticket_of

STORED = replace(PAYMENT, nonce=3)
EQUAL = replace(STORED, valid_until=STORED.valid_until + 1)
TICKET = ticket_of("a")
EXPIRED = 200, {"id": STORED.id, "status": "expired", "height": 6}


def replaced(by: Transaction) -> tuple[int, Any]:
    return 200, {"id": STORED.id, "status": "replaced", "height": 6, "by": row(by)}


class StoredNonces(Scene):
    def answer(self, *answers: tuple[int, Any], name: str = "a") -> None:
        """Begins with a new outbox. The node gives these answers to its transaction, and repeats the last."""
        self.outbox = self.outbox_with(name, STORED)
        self.node.sent.clear()
        self.node.tickets.clear()
        self.node.invoices.clear()
        self.connect(knowing_chain=True)

        def on_put(tx: Transaction) -> tuple[int, Any]:
            return answers[min(len(self.node.sent), len(answers)) - 1] if tx == STORED else self.node.finalize(tx)

        self.node.on_put = on_put

    def nonces(self) -> list[int]:
        return [tx.nonce for tx in self.node.sent]

    def test_a_paid_one_is_reported_on_every_path_and_protocol(self) -> None:
        self.answer(final(STORED))
        for self.node.protocol in (2, 3, 4):
            for paid in (self.pay("a", outbox=self.outbox), self.net.pay_deal(KEY, "a", PARTS, outbox=self.outbox)):
                self.assertEqual((paid.id, paid.earlier), (STORED.id, True))
            self.assert_code("other_payment", self.net.pay_deal, KEY, "a", PARTS * 2, outbox=self.outbox)
        self.assertEqual(set(self.nonces()), {3})

    def test_a_failed_one_is_replaced_by_the_ticket(self) -> None:
        for name, answer in [("a", EXPIRED), ("a", replaced(replace(STORED, amount=6))), ("a\r", EXPIRED)]:
            self.answer(answer, name=name)
            paid = self.pay(name, outbox=self.outbox)
            self.assertEqual(self.nonces(), [3, ticket_of(name)])
            self.assertEqual((self.node.sent[1].id, bool(self.node.sent[1].name)), (paid.id, True))

    def test_a_failed_one_goes_on_without_the_field_on_version_3(self) -> None:
        self.node.protocol = 3
        self.answer(EXPIRED)
        self.pay("a", outbox=self.outbox)
        self.assertEqual([(tx.nonce, tx.name) for tx in self.node.sent], [(3, b""), (TICKET, b"")])

    def test_one_whose_invoice_is_paid_has_failed(self) -> None:
        self.answer((422, {"error": {"code": "not_entitled", "details": {"part": 0, "paidAt": 6}}}))
        self.pay("a", outbox=self.outbox, again=True)
        self.assertEqual(self.nonces(), [3, TICKET])

    def test_any_other_answer_leaves_the_ticket_unused(self) -> None:
        for code, answer in [
            ("cancelled", replaced(replace(CANCELLATION, nonce=3))),
            ("not_known", replaced(EQUAL)),
            ("not_known", (200, {"id": STORED.id, "status": "replaced", "height": 6})),
        ]:
            self.answer(answer)
            self.assert_code(code, self.pay, "a", outbox=self.outbox)
            self.assertEqual(self.nonces(), [3])

    def test_a_refused_one_is_not_signed_again(self) -> None:
        self.answer((422, {"error": {"code": "fee_too_low", "message": "no"}}))
        self.node.account = {"minFee": "5000"}
        with self.assertRaisesRegex(posnet.OutcomeUnknown, "fee_too_low.*only after it expires"):
            self.pay("a", outbox=self.outbox)
        self.assertEqual(self.node.sent, [STORED])

    def test_an_expiry_is_checked_again_if_the_nonce_was_used_meanwhile(self) -> None:
        self.answer(EXPIRED, replaced(EQUAL))
        self.node.account = {"nonce": 3}
        self.assert_code("not_known", self.pay, "a", outbox=self.outbox)
        self.assertEqual(self.nonces(), [3, 3])

    def test_a_failure_is_checked_again_after_a_loss(self) -> None:
        self.answer(replaced(replace(STORED, amount=6)), final(STORED))
        with mock.patch("posnet.nonces.outdates", side_effect=[True, False]):
            self.assertEqual(self.pay("a", outbox=self.outbox).id, STORED.id)

    def test_the_record_of_a_payment_decides_without_it(self) -> None:
        for form in (named, nameless):
            self.answer(final(STORED))
            paid = self.node.use(form("a", PAYMENT))
            self.assertEqual((self.pay("a", outbox=self.outbox).id, self.nonces()), (paid.id, []))

    def test_the_record_of_a_cancellation_counts_only_if_it_has_failed(self) -> None:
        self.answer(final(STORED))
        self.node.use(named("a", CANCELLATION))
        self.assert_code("not_known", self.pay, "a", outbox=self.outbox)
        self.assertEqual(self.nonces(), [])

        self.node.account = {"nonce": 3}
        self.assertEqual(self.pay("a", outbox=self.outbox).id, STORED.id)
        self.assert_code("already_paid", self.net.cancel, KEY, "a", outbox=self.outbox)

    def test_a_cancellation_neither_sends_an_open_one_nor_passes_it_by(self) -> None:
        self.answer(final(STORED))
        self.assert_code("no_ticket", self.net.cancel, KEY, "a", outbox=self.outbox)
        self.assertEqual(self.nonces(), [])

        self.node.account = {"nonce": 3}
        self.assert_code("already_paid", self.net.cancel, KEY, "a", outbox=self.outbox)

        self.answer(replaced(replace(STORED, amount=6)))
        self.net.cancel(KEY, "a", outbox=self.outbox)
        self.assertEqual(self.nonces()[:2], [3, TICKET])
        self.assert_code("cancelled", self.pay, "a", outbox=self.outbox)
