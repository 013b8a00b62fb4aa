"""An unknown outcome says why the payment is not final."""

from __future__ import annotations

import functools
from typing import Any
from unittest import mock

import posnet
from posnet.memos import escape

from .scene import PAYMENT, Scene
from .threads import PATIENCE
from .ticket_node import named

MISSING = "it waits for transactions of the same account that are missing, with nonce 1, 2, 3, 4, 5 and 2 more"


class Delays(Scene):
    def assert_reason(self, reason: str, call: Any, **options: Any) -> None:
        with self.deadline_by_hand(), self.assertRaises(posnet.OutcomeUnknown) as caught:
            call("wages", timeout=PATIENCE, **options)
        self.assertEqual(caught.exception.code, "not_known")
        self.assertEqual(str(caught.exception).partition("; a node last reported: ")[2], reason)

    def test_an_unknown_outcome_has_the_last_reason_of_a_node(self) -> None:
        text = "halted\x1b\n" + "é" * 5000
        reasons: list[dict[str, Any]] = []

        def stall(tx: posnet.Transaction) -> tuple[int, Any]:
            if not reasons:
                self.time_is_up.set()
            reason = reasons.pop() if reasons else {"delay": 7, "missingNonces": "malformed"}
            return 200, {"id": tx.id, "status": "pending", "height": 6, **reason}

        self.node.on_put = stall
        for path, call in self.each_path():
            with self.subTest(path):
                reasons.append({"delay": text, "missingNonces": [1, 2, 3, 4, 5, 6, 7]})
                self.assert_reason(f"{escape(text[:500])}; {MISSING}: send them first", call)

    def test_a_wait_for_another_machine_has_the_reason_in_the_status(self) -> None:
        self.node.hold(named("wages", PAYMENT))
        read = self.node.read

        def read_with(status: Any, path: str) -> Any:
            if "/status" in path:
                self.time_is_up.set()
            return read(path) | status

        halted = {"warnings": [{"reason": "ChainHalted", "message": "why"}]}
        private = {"privacy": {}, "onlineStake": "2", "totalStake": "3"}
        for reason, status in {
            "it waits for the chain, which has halted: why": halted,
            "it waits at a node whose disk is full: why": {"warnings": [{"reason": "DiskFull", "message": "why"}]},
            "it waits at a node that hangs: why": {"warnings": [{"reason": "LoopStuck", "message": "why"}]},
            "it waits for a recovery of the chain: why": {"warnings": [{"reason": "Recovering", "message": "why"}]},
            "it waits for the end of a recovery: 120 empty blocks are left": {"recovery": {"emptyBlocksLeft": 120}},
            "it waits at a private node, which passes it on only when it hears a quorum of validators": private,
            "": {**private, "trailingStake": "1"},
        }.items():
            self.connect()
            with self.subTest(reason), mock.patch.object(self.node, "read", functools.partial(read_with, status)):
                self.assert_reason(reason, self.pay)
        self.assertEqual(self.node.sent, [])
