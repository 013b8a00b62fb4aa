"""Concurrent calls share requests, and each gets the result that it would get alone."""

from __future__ import annotations

import contextlib
import functools
import logging
import os
import threading
import unittest
from collections.abc import Callable, Iterator
from dataclasses import replace
from typing import Any
from unittest import mock

import posnet
from posnet import Transaction, confirmed_assets, delivery, keys, shared_requests, throttle
from posnet.deadline import Deadline
from posnet.gathering import Gatherer
from posnet.shared_requests import Submission
from posnet.transactions import Approval, Signed

from .fixtures import GENESIS, KEY, OTHER, RECIPIENT, SENDER, VECTORS
from .scene import CANCELLATION, PAYMENT, REFUSAL
from .sharing_node import ASSET, SharingNode, error, page, reset
from .threads import PATIENCE, Arrivals, ending, start
from .ticket_node import named, query, ticket_of

SIGNED = keys.sign(KEY, named("other", PAYMENT), GENESIS, Deadline(None))
_PAGES = [200, 400, 403, 405, 413, 414, 501]  # statuses of a proxy that does not pass a route on


def pending(tx: Transaction) -> tuple[int, Any]:
    return 200, {"id": tx.id, "status": "pending", "height": 6}


class Scene(unittest.TestCase):
    """Pauses take no time, a connection is never busy, and a group has no time to repeat its request."""

    def setUp(self) -> None:
        self.arrivals = Arrivals(self)
        self.pauses: list[Deadline] = []
        for patch in [
            mock.patch.object(Deadline, "sleep", lambda deadline, _: self.pauses.append(deadline)),
            mock.patch.object(logging.getLogger("posnet"), "disabled", True),
            mock.patch.object(shared_requests, "_BUSY", 0),
            mock.patch.object(shared_requests, "_LONGEST_REPETITION", 0),
            mock.patch("posnet.nodes._SPARE_WAIT", PATIENCE),
            mock.patch("posnet.first_calls._LONGEST_WAIT", PATIENCE),
            mock.patch.object(throttle, "_DEFAULT_BACKOFF", 0),
        ]:
            patch.start()
            self.addCleanup(patch.stop)

        self.node = SharingNode(self)
        self.connect(self.node)

    def connect(self, *nodes: SharingNode) -> None:
        self.net = posnet.connect([node.url for node in nodes], timeout=PATIENCE)
        self.sharing = self.net._payer.sharing
        for node in nodes:
            node.server.exchanges.clear()
            node.tickets.clear()
            node.invoices.clear()

    def payment(self, name: str, **options: Any) -> Callable[[], Any]:
        return functools.partial(self.net.pay, KEY, name, **{"to": RECIPIENT, "amount": 5, "asset": "POS", **options})

    @contextlib.contextmanager
    def reading(self, count: int) -> Iterator[None]:
        """Keeps a read in flight until this many calls wait for it."""
        queue = Gatherer(functools.partial(self.sharing._requests.read, SENDER), 256)
        self.sharing._queues.get().reads[SENDER] = queue
        with queue.join([1], 1, Deadline(None)):  # it is not sent, because it is alone
            queue._sends_one = lambda: True
            yield
            self.arrivals.expect(queue, count)

    @contextlib.contextmanager
    def submitting(self, count: int) -> Iterator[None]:
        with self.sharing.submit(SIGNED, Deadline(None)):
            yield
            self.arrivals.expect(self.sharing._queues.get().submissions, count)

    def together(self, *calls: Callable[[], Any], submitting: int | None = None) -> list[str]:
        """Runs calls of which some submit as one group. Returns "paid" or an error's code for each."""
        with self.submitting(len(calls) if submitting is None else submitting):
            running = [start(call) for call in calls]
        self.endings = [ending(call) for call in running]
        return ["paid" if isinstance(e, posnet.Receipt) else getattr(e, "code", repr(e)) for e in self.endings]

    def look_up(self, *names: str) -> list[str]:
        """Returns the statuses of names that are read as one group."""
        with self.reading(len(names)):
            running = [start(self.net.lookup, SENDER, name) for name in names]
        return [ending(call).status for call in running]

    def pair(self, **options: Any) -> list[str]:
        return self.together(self.payment("a"), self.payment("b"), **options)

    def counts(self, *kinds: str) -> list[int]:
        return [len(self.node.paths(kind)) for kind in kinds]


class Requests(Scene):
    def test_the_encoding_of_a_signed_transaction_is_that_of_the_vectors(self) -> None:
        for v in VECTORS["transactions"]:
            signed = Signed.of(Transaction.from_json(v["tx"]), bytes.fromhex(v["signature"]))
            self.assertEqual(signed.encode().hex(), v["signed"])
        for v in VECTORS["approvedTransactions"]:
            approvals = tuple(Approval(a["account"], a["key"], a["signature"]) for a in v["approvals"])
            self.assertEqual(Signed.approved(Transaction.from_json(v["tx"]), approvals).encode().hex(), v["signed"])

    def test_the_first_calls_of_a_connection_share_one_read(self) -> None:
        self.assertEqual(self.together(*map(self.payment, "abcdefgh")), ["paid"] * 8)
        self.assertEqual((self.counts("shared read", "shared put"), len(self.node.server.exchanges)), ([1, 1], 2))

    def test_only_a_refusal_with_x_losses_is_a_proof(self) -> None:
        self.node.on_put = lambda _: REFUSAL
        self.assertRaises(posnet.Refused, self.payment("a"))

        self.node.behaviours["put"] = lambda exchange: exchange.answer(*REFUSAL, {"X-Losses": ""})
        self.assertRaises(posnet.OutcomeUnknown, self.payment("b"))

    def test_a_lone_payment_uses_the_shared_submission_only_shortly_after_a_group(self) -> None:
        with mock.patch.object(shared_requests, "_BUSY", PATIENCE):
            self.assertEqual(self.pair(), ["paid"] * 2)

            busy_until = self.sharing._requests._busy_until
            self.node.server.exchanges.clear()
            self.payment("c")()
        self.assertEqual(self.counts("accounts", "put", "shared read", "shared put"), [0, 0, 0, 1])

        busy_until.__init__(0)
        self.payment("d")()
        self.assertEqual(self.counts("accounts", "put", "shared read", "shared put"), [0, 1, 0, 1])

    def test_a_payment_waits_for_a_wave_only_after_a_group_and_beside_another_call(self) -> None:
        def waves_of(name: str) -> int:
            with mock.patch.object(Gatherer, "_await_wave") as await_wave:
                self.assertIsInstance(ending(start(self.payment(name))), posnet.Receipt)
            return await_wave.call_count

        with self.sharing.read(OTHER, [1], Deadline(None)):
            self.assertEqual(waves_of("before a group"), 0)
            self.sharing._requests._busy_until = Deadline(None)
            self.assertEqual(waves_of("after a group"), 1)
        self.assertEqual(waves_of("alone"), 0)

    def test_payments_deals_and_cancellations_share_one_submission(self) -> None:
        deal = functools.partial(self.net.pay_deal, KEY, "b", [posnet.Part(to, 1, "POS") for to in (RECIPIENT, OTHER)])
        cancel = functools.partial(self.net.cancel, KEY, "c")
        self.assertEqual(self.together(self.payment("a"), deal, cancel), ["paid", "paid", "None"])

        self.assertEqual(self.counts("shared put", "put"), [1, 0])
        used = self.node.tickets[ticket_of("a")]["usedBy"]
        self.assertEqual((self.endings[0], self.endings[0].earlier), (posnet.Receipt(used["id"], 6), False))

    def test_repeated_payments_submit_nothing_alone(self) -> None:
        self.pair()
        self.assertEqual(self.pair(), ["paid"] * 2)
        self.assertEqual(([each.earlier for each in self.endings], self.counts("put")), ([True] * 2, [0]))

    def test_a_request_has_at_most_256_tickets_and_500_transactions_or_512_kib(self) -> None:
        with self.sharing.read(SENDER, [1], Deadline(None)):
            self.assertEqual(self.sharing._queues.get().reads[SENDER]._capacity, 256)
        self.assertEqual(len(self.sharing._queues.get().reads), 0)

        queue = self.sharing._queues.get().submissions
        large = Signed.of(replace(SIGNED.tx, payload=bytes(16_000)), SIGNED.signature)
        for signed, most in [(SIGNED, 500), (large, 16)]:
            with (
                mock.patch.object(queue, "join", wraps=queue.join) as join,
                self.sharing.submit(signed, Deadline(None)),
            ):
                self.assertEqual(queue._capacity // join.call_args.args[1], most)

    def test_the_wait_is_half_of_the_shortest_time_but_long_enough_not_to_spin(self) -> None:
        for shortest, expected in [(60, "2000ms"), (1, "500ms"), (0.001, "250ms")]:
            times = [mock.Mock(remaining=lambda seconds=seconds: seconds) for seconds in (shortest, 60)]
            group = [Submission(SIGNED, deadline) for deadline in times]
            self.sharing._requests.submit(group, Deadline(None))
            self.assertEqual(query(self.node.paths("shared put")[-1])["timeout"], expected)

    def test_a_slow_signer_delays_no_other_call(self) -> None:
        done = threading.Event()
        self.addCleanup(done.set)
        signer = posnet.Signer(SENDER, lambda message: done.wait(PATIENCE) and KEY.sign(message))
        slow = start(self.net.pay, signer, "slow", to=RECIPIENT, amount=5, asset="POS")
        fast = start(self.payment("fast"))

        self.assertEqual((type(ending(fast)), slow.done()), (posnet.Receipt, False))
        done.set()
        self.assertIsInstance(ending(slow), posnet.Receipt)

    def test_the_child_of_a_fork_does_not_wait_for_the_calls_of_its_parent(self) -> None:
        first_read = self.sharing.learn_chain(Deadline(None))
        with first_read, self.reading(0), self.submitting(0), mock.patch("os.getpid", return_value=os.getpid() + 1):
            self.assertIsInstance(ending(start(self.payment("a"))), posnet.Receipt)


class Reads(Scene):
    def test_concurrent_reads_are_one_request_with_both_tickets_of_each_name(self) -> None:
        self.node.use(named("a", PAYMENT))
        self.node.use(named("b", CANCELLATION))
        self.assertEqual((self.look_up(*"abc"), len(self.node.server.exchanges)), (["paid", "cancelled", "unused"], 1))

        asked = query(self.node.paths("shared read")[0])["tickets"].split(",")
        self.assertCountEqual(asked, [str(ticket_of(name + end)) for name in "abc" for end in ("", "#1")])

    def test_a_call_reads_a_ticket_that_is_not_shown(self) -> None:
        self.node.use(named("a", PAYMENT))
        self.node.edit = lambda answer: answer.pop("records")
        self.assertEqual((self.look_up(*"ab"), self.counts("accounts", "ticket")), (["paid", "unused"], [0, 1]))

    def test_an_answer_that_does_not_count_makes_each_call_read_alone(self) -> None:
        for why, edit in {
            "another account": lambda answer: answer["account"].update(address=OTHER),
            "no tickets": lambda answer: answer["account"].update(protocol=2),
            "no fee": lambda answer: answer["account"].pop("minFee"),
            "the past": lambda answer: answer["account"].update(height=5),
            "no list": lambda answer: answer.pop("unused"),
        }.items():
            with self.subTest(why):
                self.connect(self.node)
                self.node.edit = edit
                self.assertEqual(
                    (self.look_up(*"ab"), self.counts("shared read", "accounts")), (["unused"] * 2, [1, 2])
                )

    def test_a_node_that_is_not_synced_yields_to_the_next(self) -> None:
        behind = SharingNode(self)
        self.connect(behind, self.node)
        behind.headers = {"X-Node-Synced": "false"}
        self.node.use(named("a", CANCELLATION))
        self.assertEqual(self.look_up(*"ab"), ["cancelled", "unused"])


class Submissions(Scene):
    def test_a_refused_payment_is_sent_alone_and_affects_no_other(self) -> None:
        self.node.on_put = lambda tx: REFUSAL if tx.amount == 6 else self.node.finalize(tx)
        self.assertEqual(self.together(self.payment("a"), self.payment("b", amount=6)), ["paid", "frozen"])
        self.assertEqual(self.counts("shared put", "put"), [1, 1])

    def test_the_height_of_a_final_payment_becomes_the_least_of_later_reads(self) -> None:
        self.node.edit = lambda answer: [row.update(height=9) for row in answer.get("outcomes", [])]
        self.pair()
        self.assertEqual(([receipt.height for receipt in self.endings], self.net._nodes._height), ([9, 9], 9))

    def test_a_pending_payment_asks_again_and_pauses_only_if_nothing_became_final(self) -> None:
        for count, pauses in [(1, 0), (2, 2)]:
            self.connect(self.node)
            answers = [pending] * count
            self.node.on_put = lambda tx, answers=answers: (answers.pop() if answers else self.node.finalize)(tx)
            self.assertEqual((self.pair(), len(self.pauses)), (["paid"] * 2, pauses))

    def test_a_payment_that_was_pending_is_not_refused_and_has_the_reason_for_its_delay(self) -> None:
        answers = [pending] * 2
        self.node.on_put = lambda tx: answers.pop()(tx) if answers else REFUSAL
        self.node.edit = lambda answer: answer.update(delay="the chain has halted")

        self.assertEqual(self.pair(), ["not_known"] * 2)
        self.assertIn("a node last reported: the chain has halted", str(self.endings[0]))

    def test_the_next_wait_is_at_the_next_node(self) -> None:
        withholding = SharingNode(self)
        withholding.on_put = pending
        self.connect(withholding, self.node)
        self.assertEqual((self.pair(), withholding.paths("put")), (["paid"] * 2, []))

    def test_a_payment_that_stays_pending_asks_each_node_by_itself(self) -> None:
        self.connect(self.node, SharingNode(self))
        with mock.patch.object(delivery, "_LONGEST_SHARING", 0), self.submitting(0):
            self.assertIsInstance(ending(start(self.payment("a"))), posnet.Receipt)

    def test_an_outcome_that_does_not_count_neither_pays_nor_proves_a_refusal(self) -> None:
        self.node.on_put = lambda _: REFUSAL
        for why, edit in {
            "too many": lambda rows: rows.append(rows[0]),
            "another ID": lambda rows: rows.reverse(),
            "final with another ID": lambda rows: [row.update(status="final", height=6, id="00") for row in rows],
            "no ID": lambda rows: [row.pop("id") for row in rows],
            "no height": lambda rows: [row.update(status="final") for row in rows],
            "unknown status": lambda rows: [row.update(status="queued") for row in rows],
        }.items():
            with self.subTest(why):
                self.connect(self.node)
                self.node.edit = lambda answer, edit=edit: "outcomes" in answer and edit(answer["outcomes"])
                self.assertEqual((self.pair(), self.counts("shared put")), (["not_known"] * 2, [1]))

    def test_after_a_failed_request_only_proof_allows_a_refusal(self) -> None:
        self.node.on_put = lambda _: REFUSAL
        proofs = [error(429, "rate_limited"), error(404, "not_found"), error(405, "method_not_allowed")]
        doubts = [reset, page(502), page(404), page(200), error(500, "internal")]
        for code, behaviours in [("frozen", proofs), ("not_known", doubts)]:
            for index, behaviour in enumerate(behaviours):
                with self.subTest(code, index=index):
                    self.connect(self.node)
                    self.node.behaviours["shared put"] = behaviour
                    self.assertEqual((self.pair(), self.counts("shared put")), ([code] * 2, [1]))

    def test_a_group_repeats_a_request_that_a_busy_proxy_may_have_passed_on(self) -> None:
        answers = [page(429), page(503)]
        self.node.behaviours["shared put"] = lambda exchange: (answers.pop() if answers else self.node.serve)(exchange)
        self.node.on_put = lambda _: REFUSAL
        with mock.patch.object(shared_requests, "_LONGEST_REPETITION", PATIENCE):
            self.assertEqual((self.pair(), self.counts("shared put")), (["not_known"] * 2, [3]))

    def test_a_read_that_has_an_answer_is_not_repeated_for_a_node_that_is_behind(self) -> None:
        behind = SharingNode(self)
        self.connect(self.node, behind)
        self.node.headers = {"X-Node-Synced": "false"}
        behind.behaviours["shared read"] = error(503, "unavailable")
        with mock.patch.object(shared_requests, "_LONGEST_REPETITION", PATIENCE):
            self.sharing._requests.read(SENDER, [[SIGNED.tx.nonce]], Deadline(None))
        self.assertEqual(len(behind.paths("shared read")), 1)

    def test_a_429_holds_back_the_requests_of_other_calls(self) -> None:
        busy = SharingNode(self)
        self.connect(busy, self.node)
        busy.behaviours["accounts"] = lambda exchange: exchange.answer(429, b"", {"Retry-After": "60"})
        with mock.patch.object(Deadline, "remaining", return_value=PATIENCE):  # no time passes
            for _ in range(3):
                self.net._nodes._first = 0
                self.net.account(SENDER)
        self.assertEqual((len(busy.paths("accounts")), self.counts("accounts")), (1, [3]))

    def test_a_refusal_by_the_next_node_proves_nothing_about_a_lost_answer(self) -> None:
        lossy = SharingNode(self)
        lossy.behaviours["shared put"] = reset
        lossy.on_put = self.node.on_put = lambda _: REFUSAL
        self.connect(lossy, self.node)
        self.assertEqual((self.pair(), self.counts("shared put")), (["not_known"] * 2, [1]))

    def test_an_interrupt_ends_one_call_and_no_later_call_is_refused_because_of_it(self) -> None:
        self.node.on_put = lambda _: REFUSAL
        self.sharing._queues.get().submissions._send = mock.Mock(side_effect=KeyboardInterrupt)
        results = self.together(self.payment("a"), self.payment("b", timeout=2 * PATIENCE))

        self.assertEqual(results, ["not_known", "KeyboardInterrupt()"])
        self.assertRaises(posnet.OutcomeUnknown, self.payment("b"))


class MissingRoutes(Scene):
    def test_nothing_is_shared_for_a_minute_after_a_route_was_not_available(self) -> None:
        for index, behaviour in enumerate([error(404, "not_found"), *map(page, _PAGES)]):
            with self.subTest(index):
                self.connect(self.node)
                self.node.behaviours["shared read"] = behaviour
                self.assertEqual(self.pair(submitting=0), ["paid"] * 2)
                self.assertEqual(self.counts("shared read", "shared put"), [1, 0])
                self.assertAlmostEqual(self.sharing._requests._suspension.remaining(), 60, delta=30)

        self.sharing._requests._suspension = Deadline(0)
        self.node.behaviours.clear()
        self.assertEqual(self.together(self.payment("c"), self.payment("d")), ["paid"] * 2)

    def test_a_submission_that_a_proxy_does_not_pass_on_is_not_shared_again(self) -> None:
        for status in [301, *_PAGES]:
            with self.subTest(status):
                self.connect(self.node)
                self.node.behaviours["shared put"] = page(status)
                self.assertEqual((self.pair(), self.counts("shared put", "put")), (["paid"] * 2, [1, 2]))
                self.assertFalse(self.sharing._requests.available)

    def test_an_outage_does_not_end_the_sharing(self) -> None:
        self.node.behaviours["shared read"] = page(503)
        self.assertEqual((self.pair(), self.counts("shared read", "shared put")), (["paid"] * 2, [1, 1]))


class Assets(Scene):
    def test_concurrent_payments_read_an_asset_once(self) -> None:
        results = self.together(*[self.payment(name, asset=ASSET) for name in "abcd"])
        self.assertEqual((results, self.counts("assets")), (["paid"] * 4, [1]))

    def test_an_asset_is_read_again_when_its_confirmation_is_old(self) -> None:
        with mock.patch.object(confirmed_assets, "_MAX_AGE", 0):
            self.payment("a", asset=ASSET)()
        self.node.behaviours["assets"] = error(404, "asset_not_found")

        results = self.together(*[self.payment(name, asset=ASSET) for name in "bc"], submitting=0)
        self.assertEqual(results, ["asset_not_found"] * 2)

    def test_the_oldest_asset_is_forgotten_at_the_limit(self) -> None:
        with mock.patch.multiple(confirmed_assets, _MAX_ASSETS=2, _MAX_AGE=PATIENCE):
            for number in [1, 2, 3, 3, 2, 1]:
                self.sharing.confirm_asset(f"EURB.812.{number}", Deadline(PATIENCE))
        self.assertEqual(self.counts("assets"), [4])


class Signing(unittest.TestCase):
    def test_only_an_outside_key_signs_in_another_thread_and_is_verified(self) -> None:
        class Remote:
            public_key = KEY.public_key
            sign = KEY.sign

        for key, count in [(KEY, 0), (posnet.Signer(SENDER, KEY.sign), 1), (Remote(), 1)]:
            with (
                mock.patch("threading.Thread", wraps=threading.Thread) as thread,
                mock.patch.object(keys, "verifies", wraps=keys.verifies) as verifies,
            ):
                self.assertEqual(keys.sign(key, SIGNED.tx, GENESIS, Deadline(PATIENCE)), SIGNED)
            self.assertEqual((thread.call_count, verifies.call_count), (count, count))
