"""What a lookup says about a name."""

from __future__ import annotations

from unittest import mock

import posnet
from posnet import PaymentStatus

from .fixtures import KEY, OTHER, SENDER
from .scene import CANCELLATION, PAYMENT, REFUSAL, Scene
from .ticket_node import named, nameless


class Lookups(Scene):
    def status(self, name: str) -> str:
        return self.net.lookup(SENDER, name).status

    def test_the_record_decides_without_its_transaction(self) -> None:
        for status, tx, height in [
            ("paid", self.node.use(named("paid", PAYMENT), pruned=True), 6),
            ("cancelled", self.node.use(named("cancelled", CANCELLATION), pruned=True), 6),
            ("pending", self.node.hold(named("pending", PAYMENT)), None),
        ]:
            self.assertEqual(self.net.lookup(SENDER, status), PaymentStatus(status, status, tx.id, height))
        self.assertEqual(self.net.lookup(SENDER, "a"), PaymentStatus("unused", "a"))
        self.assertEqual(len(self.node.requests), 4)

    def test_a_run_is_partly_paid_while_deals_are_unpaid_and_may_be_stopped(self) -> None:
        for record, expected in [
            ({"unpaid": 2}, ("partly paid", False)),
            ({"unpaid": 2, "content": b""}, ("partly paid", True)),
            ({"unpaid": 0}, ("paid", False)),
        ]:
            self.node.use_for_run("a", **record)
            found = self.net.lookup(SENDER, "a")
            self.assertEqual((found.status, found.stopped), expected)

    def test_what_began_without_the_field(self) -> None:
        use, hold = self.node.use, self.node.hold
        for self.node.protocol in (3, 4):
            for status, reason, *taken in [
                ("paid", "", (use, "a", PAYMENT), (use, "a#1", CANCELLATION)),
                ("unknown", "no node", (lambda tx: use(tx, pruned=True), "a", PAYMENT)),
                ("unknown", "--dry-run", (hold, "a#1", PAYMENT)),
                ("unknown", "--dry-run", (use, "a#1", PAYMENT), (use, "a", CANCELLATION)),
                ("cancelled", "", (use, "a", CANCELLATION)),
                ("pending", "", (hold, "a", PAYMENT), (use, "a#1", CANCELLATION)),
                ("cancelled", "", (use, "a#1", CANCELLATION)),
            ]:
                self.node.tickets.clear()
                for take, name, tx in taken:
                    take(nameless(name, tx))
                found = self.net.lookup(SENDER, "a")
                self.assertEqual((found.status, reason in found.reason), (status, True), taken)

    def test_after_an_unknown_outcome_a_name_is_pending_until_the_ticket_is_used(self) -> None:
        tx = self.lose_payment("a")
        self.assertEqual(self.net.lookup(SENDER, "a"), PaymentStatus("pending", "a", tx.id))
        self.assertEqual([self.status("b"), self.net.lookup(OTHER, "a").status], ["unused"] * 2)

        self.node.use(tx)
        self.assertEqual(self.status("a"), "paid")

    def test_a_cancellation_or_the_expiry_ends_that(self) -> None:
        self.lose_payment("a")
        self.net.cancel(KEY, "a")
        self.assertEqual(self.status("a"), "cancelled")

        self.lose_payment("b")
        self.node.account = {"blockTime": "2999-01-01T00:00:00Z"}
        self.assertEqual(self.status("b"), "unused")

    def test_a_name_is_pending_while_another_call_sends_it_and_unused_after_a_refusal(self) -> None:
        seen = []
        self.node.on_put = lambda _: seen.append(self.status("a")) or REFUSAL
        self.assert_code("frozen", self.pay, "a")
        self.assertEqual((seen, self.status("a")), (["pending"], "unused"))

    def test_a_transaction_that_a_call_has_only_found_in_its_outbox_is_pending(self) -> None:
        stored = nameless("a", PAYMENT)
        with mock.patch("posnet.ticket_call.read_name", side_effect=posnet.Unreachable):
            self.assert_code("not_known", self.pay, "a", outbox=self.outbox_with("a", stored))
        self.node.use(nameless("a#1", CANCELLATION))
        self.assertEqual(self.net.lookup(SENDER, "a"), PaymentStatus("pending", "a", stored.id))

    def test_a_name_is_not_called_unused_if_the_nodes_cannot_tell(self) -> None:
        self.node.garble("a#1")
        self.node.after_name_read = lambda: self.time_is_up.set()
        with self.deadline_by_hand():
            self.assertEqual(self.status("a"), "unknown")
        self.node.protocol = 2
        self.assertEqual(self.status("b"), "unknown")

    def test_a_name_that_no_new_payment_can_get_is_refused_unless_it_is_used(self) -> None:
        self.node.use(named("a", PAYMENT))
        for name in (" ", "a\r"):
            self.assertRaises(posnet.InvalidPayment, self.status, name)
        self.node.use(nameless("a\r", PAYMENT))
        self.assertEqual(self.status("a\r"), "paid")
