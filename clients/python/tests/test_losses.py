"""No answer counts that is from blocks which a recovery has undone."""

from __future__ import annotations

import pickle
import threading
from dataclasses import replace

import posnet
from posnet.deadline import Deadline
from posnet.reads import find_stale_nodes
from posnet.shared_requests import Submission

from . import test_sharing
from .fixtures import SENDER
from .scene import PARTS, PAYMENT
from .sharing_node import ASSET, SharingNode, page, reset
from .ticket_node import named

LOSS = {"recovery": "cd" * 32, "firstHeight": 4, "emptyUntil": 9}
RECOVERED = {"X-Losses": "1:" + "cd" * 32}
UNSYNCED = {"X-Node-Synced": "false"}


class Losses(test_sharing.Scene):
    def setUp(self) -> None:
        super().setUp()
        self.old = SharingNode(self)
        self.connect(self.old, self.node)

    def test_losses_come_from_the_node_that_has_the_most(self) -> None:
        self.assertEqual(self.net.losses(), [])

        self.old.headers = {"X-Losses": "0"}
        self.node.behaviours["status"] = lambda exchange: exchange.answer(
            200, {"height": 9, "losses": [LOSS]}, RECOVERED
        )
        self.assertEqual(self.net.losses(), [posnet.Loss("cd" * 32, first_height=4, empty_until=9)])

    def test_an_answer_that_is_not_synced_is_dropped_when_a_later_node_shows_a_loss(self) -> None:
        read = self.old.read
        self.old.read = lambda path: read(path) | {"balance": "7", "height": 50}
        self.old.headers = UNSYNCED
        self.node.headers = RECOVERED | UNSYNCED
        self.assertEqual(self.net.account(SENDER).height, 6)

    def test_a_refusal_does_not_wait_for_a_stale_node_that_is_behind(self) -> None:
        self.node.headers = RECOVERED
        self.net.losses()

        behind = {"error": {"code": "unavailable", "details": {"minHeight": 9}}}
        pruned = {"error": {"code": "pruned"}}
        self.old.behaviours["entries"] = lambda exchange: exchange.answer(503, behind, {"X-Losses": "0"})
        self.node.behaviours["entries"] = lambda exchange: exchange.answer(410, pruned, RECOVERED)

        with self.assertRaises(posnet.Refused) as caught:
            next(self.net.follow_entries(assets="POS", cursor="7.0.2ae84dd0"))
        self.assertEqual(caught.exception.code, "pruned")
        self.assertEqual(len(self.old.paths("entries")), 1)

    def test_all_nodes_are_asked_once_before_paying_and_once_about_earlier_payments(self) -> None:
        self.node.tickets = self.old.tickets
        for surveys in [1, 2, 2]:
            self.payment("wages")()
            self.assertEqual(len(self.node.paths("status")), surveys)

    def fail_status(self, times: int) -> None:
        """The old node shows "wages" as paid. The other has lost that, and its proxy fails the next requests."""
        self.old.use(named("wages", PAYMENT))
        self.node.headers = RECOVERED
        failures = [page(502)] * times
        self.node.behaviours["status"] = lambda exchange: (failures.pop() if failures else self.node.serve)(exchange)

    def test_a_failed_status_is_repeated_before_a_payment(self) -> None:
        self.fail_status(1)
        find_stale_nodes(self.net._nodes, Deadline(None))
        self.assertEqual(self.net._nodes.loss_mark.count, 1)

    def test_a_node_whose_status_has_failed_is_asked_again_before_an_earlier_payment_is_reported(self) -> None:
        self.fail_status(2)
        self.assertEqual(self.net.lookup(SENDER, "wages").status, "paid")
        self.assertEqual(self.net.lookup(SENDER, "wages").status, "unused")

    def test_a_node_that_is_down_stops_no_payment(self) -> None:
        self.node.behaviours["status"] = reset
        self.assertEqual([self.payment("wages")().earlier for _ in range(3)], [False, True, True])

    def test_a_call_without_time_does_not_hide_a_loss_from_later_calls(self) -> None:
        has_left = threading.Event()

        def late_status(exchange):
            has_left.wait()
            exchange.answer(200, {"height": 6}, RECOVERED)

        self.node.behaviours["status"] = late_status
        find_stale_nodes(self.net._nodes, Deadline(0))
        has_left.set()

        find_stale_nodes(self.net._nodes, Deadline(None))
        self.assertEqual(self.net._nodes.loss_mark.count, 1)

    def test_an_asset_is_confirmed_again_after_a_loss(self) -> None:
        self.payment("first", asset=ASSET)()
        self.old.headers = RECOVERED
        self.net.account(SENDER)
        self.payment("second", asset=ASSET)()
        self.assertEqual(len(self.old.paths("assets")), 2)

    def test_a_loss_makes_the_connection_forget_the_chain(self) -> None:
        self.payment("first")()
        self.old.headers = self.node.headers = RECOVERED
        self.old.protocol = 3
        self.net.losses()

        self.assertRaisesRegex(posnet.Refused, "version 4", self.payment("second"))
        self.assertEqual(len(self.old.paths("put")), 1)

    def test_an_invoice_whose_payment_is_lost_is_not_refused(self) -> None:
        for call in (lambda: self.payment("rent")(), lambda: self.net.propose(SENDER, "rent", PARTS)):
            self.old.headers = self.node.headers = {}
            self.connect(self.old, self.node)
            find_stale_nodes(self.net._nodes, Deadline(None))
            self.old.use(named("january", replace(PAYMENT, memo=b"rent")))
            self.node.headers = RECOVERED
            call()

    def test_a_batch_of_a_node_that_is_not_synced_makes_no_payment_final(self) -> None:
        self.old.headers = UNSYNCED
        deadline = Deadline(None)
        submission = Submission(test_sharing.SIGNED, deadline)

        [report] = self.sharing._requests.submit([submission], deadline)
        self.assertEqual((report.outcome, report.may_have_accepted), (None, True))

    def test_followers_end_with_the_first_lost_height_and_the_cursor_at_which_to_resume(self) -> None:
        error = {"code": "cursor_ahead", "details": {"firstLostHeight": 4, "resume": "4.0.2ae84dd0"}}
        for node in [self.old, self.node]:
            node.behaviours["entries"] = lambda exchange: exchange.answer(409, {"error": error}, RECOVERED)

        cursor = "7.0.2ae84dd0"
        for follower in [self.net.follow_entries(assets="POS", cursor=cursor), self.net.entries(cursor=cursor)]:
            with self.assertRaises(posnet.LossError) as caught:
                next(follower)
            lost = pickle.loads(pickle.dumps(caught.exception))  # as from a worker process
            self.assertEqual((lost.code, lost.first_lost_height, lost.resume), ("cursor_ahead", 4, "4.0.2ae84dd0"))
