"""The requests that a payment makes, and the truth of its result after each failure."""

from __future__ import annotations

import threading
from dataclasses import replace
from typing import Any
from unittest import mock

import posnet
from posnet import known_chain
from posnet.deadline import Deadline
from posnet.nodes import Nodes

from .fixtures import GENESIS, KEY, SENDER
from .scene import DIFFERENT, LOST_ANSWER, PARTS, PAYMENT, REFUSAL, Scene
from .threads import PATIENCE, ending, start
from .ticket_node import named

BROKEN = posnet.Signer(SENDER, mock.Mock(side_effect=OSError("the HSM is down")))
FEE_TOO_LOW = 422, {"error": {"code": "fee_too_low"}}


class Requests(Scene):
    def methods(self, call: Any, *args: Any) -> list[str]:
        self.node.requests.clear()
        call(*args)
        return [method for method, _ in self.node.requests]

    def test_a_lone_payment_is_one_request_once_the_connection_knows_the_chain(self) -> None:
        self.assertEqual(self.methods(self.pay, "a"), ["GET", "PUT"])
        self.assertEqual(self.methods(self.pay, "b"), ["PUT"])
        self.assertIn("wait=final", self.node.requests[0][1])

        outbox = self.outbox_with("other", PAYMENT)
        self.assertEqual(self.methods(lambda: self.pay("c", outbox=outbox)), ["PUT"])
        self.assert_sent("a", "b", "c")

    def test_a_repetition_reads_the_name_once_and_so_does_a_lookup(self) -> None:
        self.pay("a")
        self.assertEqual(self.methods(self.pay, "a"), ["PUT", "GET"])
        self.assertEqual(self.methods(self.net.lookup, SENDER, "a"), ["GET"])

    def test_the_chain_is_read_again_when_its_terms_are_old(self) -> None:
        with mock.patch.object(known_chain, "_MAX_AGE", 0):
            self.pay("a")
        self.assertEqual(self.methods(self.pay, "b"), ["GET", "PUT"])

    def test_a_new_name_is_refused_before_version_4_with_the_command_that_switches(self) -> None:
        for self.node.protocol in (2, 3):
            self.connect(knowing_chain=True)
            for call in (lambda: self.pay("a", BROKEN), lambda: self.net.propose(SENDER, "a", PARTS)):
                self.assertIn("--upgrade 4@HEIGHT", str(self.assert_code("unknown_kind", call)))
        self.assertEqual(self.node.sent, [])

    def test_a_call_waits_for_block_1_unless_the_chain_makes_no_empty_blocks(self) -> None:
        self.node.account = {"protocol": 2, "height": 0}
        self.node.max_idle = 0
        self.net = posnet.Network(Nodes(self.node.url, genesis_hash=GENESIS), PATIENCE)  # it has seen no height
        self.assertRaisesRegex(posnet.Refused, "no block yet", self.pay, "a")

        self.node.max_idle = 10_000
        self.net = posnet.Network(Nodes(self.node.url, genesis_hash=GENESIS), PATIENCE)
        with mock.patch.object(Deadline, "sleep", lambda *_: self.node.account.clear()):
            self.pay("a")
        self.assert_sent("a")


class Failures(Scene):
    def setUp(self) -> None:
        super().setUp()
        self.connect(knowing_chain=True)

    def test_no_failure_hides_that_another_machine_has_paid(self) -> None:
        paid = self.node.use(named("a", PAYMENT))
        self.assertEqual(self.pay("a", BROKEN), posnet.Receipt(paid.id, 6))
        self.script(REFUSAL)
        self.assertEqual((self.pay("a").id, self.pay("a").earlier), (paid.id, True))

        self.node.use(named("b", replace(PAYMENT, to=SENDER)))
        with mock.patch("posnet.confirmed_assets.read_asset", side_effect=posnet.Refused):
            self.assert_code("cancelled", self.pay, "b", asset="EURB.812.3")

    def test_a_failure_is_a_refusal_only_if_the_name_can_be_read(self) -> None:
        self.assert_code("signer_failed", self.pay, "a", BROKEN)

        self.node.garble("a#1")
        self.node.after_name_read = lambda: self.time_is_up.set()
        self.node.on_put = lambda _: REFUSAL
        for key in (BROKEN, KEY):
            with self.deadline_by_hand():
                self.assert_code("not_known", self.pay, "a", key)

    def test_a_signer_that_hangs_leaves_time_for_the_read(self) -> None:
        with mock.patch("posnet.keys.sign", side_effect=posnet.Refused(code="signer_failed")) as sign:
            self.assert_code("signer_failed", self.pay, "a", timeout=PATIENCE)
        self.assertLessEqual(sign.call_args.args[-1].remaining(), PATIENCE - 3)

    def test_a_risen_fee_is_the_only_change_and_later_payments_have_it(self) -> None:
        self.node.account = {"minFee": "5000"}
        self.script(FEE_TOO_LOW)
        self.pay("a")
        self.pay("b")

        old, new, later = self.node.sent
        self.assertEqual((old.fee, new, later.fee), (1000, replace(old, fee=5000), 5000))

    def test_a_signer_that_fails_to_raise_the_fee_refuses_only_what_no_node_has_accepted(self) -> None:
        for code, answers in [("signer_failed", []), ("not_known", ["pending"])]:
            self.node.account = {}
            self.connect(knowing_chain=True)
            self.node.account = {"minFee": "5000"}
            self.script(*answers, FEE_TOO_LOW)
            signatures = [KEY.sign]
            self.assert_code(code, self.pay, "a", posnet.Signer(SENDER, lambda m, left=signatures: left.pop()(m)))

    def test_an_expired_transaction_is_signed_again_and_leaves_no_doubt(self) -> None:
        self.script("pending", "expired", REFUSAL)
        self.assert_code("frozen", self.pay, "a")
        first, _, second = self.node.sent
        self.assertEqual(second, replace(first, valid_until=second.valid_until))

    def test_a_refusal_is_unknown_until_what_an_earlier_call_has_sent_expires(self) -> None:
        self.lose_payment("a")
        self.node.on_put = lambda _: REFUSAL
        self.assert_code("not_known", self.pay, "a")
        self.assert_code("not_known", self.pay, "a", BROKEN)

        self.node.account = {"blockTime": "2999-01-01T00:00:00Z"}
        self.assert_code("signer_failed", self.pay, "a", BROKEN)

    def test_the_own_payment_is_no_earlier_one_if_only_the_record_shows_it(self) -> None:
        self.node.on_put = lambda tx: self.node.use(tx) and REFUSAL
        self.assertFalse(self.pay("a").earlier)

    def test_a_lost_answer_does_not_hide_that_the_payment_was_an_earlier_one(self) -> None:
        self.node.use(named("a", PAYMENT))
        self.script(LOST_ANSWER)
        self.assertTrue(self.pay("a").earlier)


class Rivals(Scene):
    def test_the_same_payments_are_awaited_without_a_signature(self) -> None:
        for knowing_chain in (False, True):
            self.connect(knowing_chain=knowing_chain)
            pending = self.node.hold(named("a", PAYMENT))
            self.node.after_name_read = lambda pending=pending: self.node.use(pending)
            receipt = self.pay("a", BROKEN)
            self.assertEqual((receipt.id, receipt.earlier), (pending.id, False))

    def test_the_call_signs_if_the_awaited_transaction_leaves_the_pool(self) -> None:
        self.node.hold(named("a", PAYMENT))
        self.node.after_name_read = self.node.tickets.clear
        self.assertEqual(self.pay("a").id, self.node.sent[0].id)

    def test_a_refusal_is_unknown_beside_other_payments_also_after_they_leave_the_pool(self) -> None:
        self.node.hold(named("a", DIFFERENT))
        self.node.on_put = lambda _: REFUSAL
        self.assert_code("not_known", self.pay, "a")
        self.node.tickets.clear()
        self.assert_code("not_known", self.pay, "a")

    def test_concurrent_calls_with_one_name_have_one_payment(self) -> None:
        lock = threading.Lock()

        def one_at_a_time(tx: posnet.Transaction) -> Any:
            with lock:
                return self.node.finalize(tx)

        self.node.on_put = one_at_a_time
        self.net._payer.sharing._requests._suspension = Deadline(None)  # a TicketNode takes no batches
        receipts = [ending(call) for call in [start(self.pay, "a") for _ in range(8)]]
        self.assertEqual({receipt.id for receipt in receipts}, {receipts[0].id})

    def test_a_failed_call_waits_for_a_concurrent_one_that_is_sending(self) -> None:
        for result, response in [(posnet.Receipt, None), (posnet.Refused, REFUSAL)]:
            self.node.tickets.clear()
            self.connect(knowing_chain=True)
            arrived, was_read = threading.Event(), threading.Event()

            def hold(tx: posnet.Transaction, arrived=arrived, was_read=was_read, response=response) -> Any:
                arrived.set()
                was_read.wait(PATIENCE)
                return response or self.node.finalize(tx)

            self.node.on_put = hold
            self.node.after_name_read = was_read.set
            sending = start(self.pay, "a")
            arrived.wait(PATIENCE)
            self.assertEqual([type(ending(start(self.pay, "a", BROKEN))), type(ending(sending))], [result] * 2)
