"""A cancellation is one transaction, unless the name or the chain is older than the field."""

from __future__ import annotations

from dataclasses import replace

import posnet
from posnet.name_field import field_of

from .fixtures import KEY, OTHER, SENDER
from .scene import CANCELLATION, PAYMENT, REFUSAL, Scene
from .ticket_node import named, nameless


class Cancellations(Scene):
    def each_way(self):
        """Yields `cancel`, and the same with approval files."""

        def with_files(name: str) -> None:
            for file in self.net.propose_cancellations(SENDER, name):
                self.net.send(self.net.approve(KEY, posnet.ApprovalFile.parse(str(file))))

        for cancel in (lambda name: self.net.cancel(KEY, name), with_files):
            self.node.tickets.clear()
            self.node.sent.clear()
            self.connect()
            yield cancel

    def test_a_cancellation_is_one_transaction_however_often_it_is_repeated(self) -> None:
        for cancel in self.each_way():
            cancel("a")
            cancel("a")
            self.assert_sent("a")
            self.assertTrue(field_of(self.node.sent[0]).cancels)
            self.assert_code("cancelled", self.pay, "a")
            self.assert_code("cancelled", self.net.propose_cancellation, SENDER, "a")

    def test_it_outbids_a_pending_payment_or_first_deal(self) -> None:
        for cancel in self.each_way():
            self.node.hold(named("a", replace(PAYMENT, fee=5000)))
            self.node.hold(nameless("b#1", replace(PAYMENT, fee=5000)))
            cancel("a")
            cancel("b")
            self.assert_sent("a", "b")
            self.assertGreaterEqual(min(tx.fee for tx in self.node.sent), 5500)

    def test_an_account_that_has_only_the_fee_cancels_without_pos(self) -> None:
        self.node.account = {"balance": "0", "minFee": "0"}
        for cancel in self.each_way():
            cancel("a")
            [tx] = self.node.sent
            self.assertEqual((tx.kind, tx.to, field_of(tx).cancels), ("adjust", OTHER, True))

    def test_it_is_too_late_for_a_paid_name(self) -> None:
        for cancel in self.each_way():
            self.node.use(named("pruned", PAYMENT), pruned=True)
            self.node.use(nameless("old", PAYMENT))
            self.node.use(nameless("old run#1", PAYMENT))
            self.node.use_for_run("run")
            for name in ("pruned", "old", "old run", "run"):
                self.assert_code("already_paid", cancel, name)
            self.assert_sent()

    def test_a_run_that_has_begun_is_stopped_and_not_called_cancelled(self) -> None:
        for cancel in self.each_way():
            self.node.use_for_run("a", unpaid=2)
            for _ in range(2):
                self.assertIn("The rest is cancelled", str(self.assert_code("already_paid", cancel, "a")))
            self.assert_sent("a")

    def test_a_deal_that_overtakes_the_cancellation_is_reported(self) -> None:
        self.node.on_put = lambda tx: self.node.use_for_run("a", unpaid=1) or self.node.finalize(tx)
        for cancel in self.each_way():
            self.assert_code("already_paid", cancel, "a")

    def test_on_version_3_it_takes_both_tickets_and_first_a_pending_one(self) -> None:
        self.node.protocol = 3
        for cancel in self.each_way():
            self.node.hold(nameless("b#1", PAYMENT))
            cancel("a")
            cancel("b")
            self.assert_sent("a", "a#1", "b#1", "b", with_field=False)

    def test_a_nameless_cancellation_is_completed_without_the_field(self) -> None:
        for cancel in self.each_way():
            self.node.use(nameless("a", CANCELLATION))
            self.node.use(nameless("b#1", CANCELLATION))
            cancel("a")
            cancel("b")
            self.assert_sent("a#1", "b", with_field=False)

    def test_a_nameless_cancellation_that_overtakes_one_with_the_field_is_completed(self) -> None:
        self.node.on_put = lambda tx: self.node.use(nameless("a#1", CANCELLATION)) and self.node.finalize(tx)
        self.net.cancel(KEY, "a")
        self.assertEqual([bool(tx.name) for tx in self.node.sent], [True, False])

    def test_the_second_ticket_may_stay_open_only_if_the_account_cannot_cancel_it_and_nothing_can_pay(self) -> None:
        self.node.use(nameless("a#1", CANCELLATION))
        self.script(REFUSAL)
        self.assert_code("not_known", self.net.cancel, KEY, "a")

        self.node.account = {"balance": "1"}
        self.net.cancel(KEY, "a")
        self.assert_code("not_known", self.net.cancel, KEY, "a", outbox=self.outbox_with("a", nameless("a", PAYMENT)))

    def test_a_name_with_white_space_is_cancelled_only_if_it_is_stored_or_pending(self) -> None:
        for cancel in self.each_way():
            self.assert_code("invalid_payment", cancel, "a ")
            self.node.hold(nameless("a ", PAYMENT))
            cancel("a ")

        self.net.cancel(KEY, "b ", outbox=self.outbox_with("b ", nameless("b ", PAYMENT)))
        self.assert_sent("a ", "b ")
