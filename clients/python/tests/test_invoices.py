"""An invoice that another name has paid is refused."""

from __future__ import annotations

import datetime
import pickle
from dataclasses import replace

import posnet
from posnet import ApprovalFile, Part
from posnet.name_field import field_of

from .fixtures import KEY, RECIPIENT, SENDER
from .scene import LOST_ANSWER, PAYMENT, Scene, file_of
from .ticket_node import named, nameless

RENT = replace(PAYMENT, memo=b"Rent")
PARTS = [Part(RECIPIENT, 1, "POS", "water"), Part(RECIPIENT, 5, "POS", "rent")]


class Invoices(Scene):
    def setUp(self) -> None:
        super().setUp()
        self.january = self.node.use(named("january", replace(RENT, amount=7_000_000)))

    def test_every_path_names_the_earlier_payment_and_both_ways_on(self) -> None:
        file = file_of("february", named("february", RENT))
        time = datetime.datetime(2026, 1, 2, 3, 4, 5, tzinfo=datetime.timezone.utc)
        for part, call in [
            (0, lambda: self.pay("february", memo="RENT ")),
            (0, lambda: self.pay("rent")),
            (1, lambda: self.net.pay_deal(KEY, "february", PARTS)),
            (1, lambda: self.net.propose(SENDER, "february", PARTS)),
            (0, lambda: self.net.approve(KEY, file)),
            (0, lambda: self.net.send(file)),
        ]:
            error = pickle.loads(pickle.dumps(self.assert_code("invoice_paid", call)))  # as from a worker process
            self.assertIsInstance(error, posnet.InvoicePaid)
            self.assertEqual(
                (error.part, error.height, error.id, error.time, error.amount),
                (part, 6, self.january.id, time, 7_000_000),
            )
            self.assertRegex(str(error), f"2026-01-02, with 7.000000 POS, .*{self.january.id}.*instalment.*again")

    def test_without_the_earlier_block_the_error_has_the_height(self) -> None:
        self.node.is_pruned = True
        error = self.assert_code("invoice_paid", self.pay, "february", memo="rent")
        self.assertEqual((error.height, error.id, error.time), (6, None, None))
        self.assertIn("already paid in block 6", str(error))

    def test_again_pays_under_the_refused_name_and_is_no_part_of_the_content(self) -> None:
        self.assert_code("invoice_paid", self.pay, "february", memo="rent")
        paid = self.pay("february", memo="rent", again=True)
        self.assertEqual(self.pay("february", memo="rent"), paid)

    def test_a_file_shows_which_parts_are_paid_again(self) -> None:
        proposed = self.net.propose(SENDER, "february", [PARTS[0], replace(PARTS[1], again=True)])
        file = self.net.approve(KEY, ApprovalFile.parse(str(proposed)))
        self.assertEqual([part.again for part in self.net.parts(file)], [False, True])
        self.assertEqual(self.net.send(file).id, file.tx.id)

    def test_the_refusal_ends_a_transaction_that_a_node_has_accepted(self) -> None:
        self.lose_payment("february", memo="rent")
        self.script("pending", LOST_ANSWER)
        self.assert_code("invoice_paid", self.pay, "february", memo="rent")
        self.assertEqual(self.net.lookup(SENDER, "february").status, "unused")

    def test_the_refusal_does_not_end_one_with_again_or_with_other_payments(self) -> None:
        for name, options in {"a": {"memo": "rent", "again": True}, "b": {"memo": "water"}}.items():
            self.lose_payment(name, **options)
            self.assert_code("not_known", self.pay, name, memo="rent")

    def test_a_stored_nameless_payment_is_refused_too_and_gets_the_field_for_again(self) -> None:
        outbox = self.outbox_with("february", nameless("february", RENT))
        self.assert_code("invoice_paid", self.pay, "february", memo="Rent", outbox=outbox)

        self.pay("february", memo="Rent", outbox=outbox, again=True)
        self.assertEqual([field_of(tx).again for tx in self.node.sent], [b"", b"", b"\0"])
