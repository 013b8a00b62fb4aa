"""A node that neither answers nor refuses is named, and not waited for again."""

from __future__ import annotations

import math
import socket
import threading
from unittest import mock

import posnet
from posnet.deadline import Deadline
from posnet.liveness import Liveness
from posnet.reads import find_stale_nodes

from . import test_sharing
from .fixtures import GENESIS, SENDER
from .sharing_node import SharingNode, reset
from .threads import PATIENCE


class SilentNodes(test_sharing.Scene):
    """Every node is late as soon as another has replied."""

    def setUp(self) -> None:
        super().setUp()
        self.silent = SharingNode(self)
        self.warnings: list[str] = []
        for patch in [
            mock.patch.multiple("posnet.nodes", _SPARE_WAIT=0, _FIRST_LIMIT=PATIENCE, _LAST_LIMIT=PATIENCE),
            mock.patch("posnet.liveness._OVERDUE", PATIENCE),
            mock.patch.multiple("posnet.silence", _MEMORY=math.inf, warn=self.warnings.append),
        ]:
            patch.start()
            self.addCleanup(patch.stop)

    def assert_named_once(self) -> None:
        self.assertEqual([text.split()[0] for text in self.warnings].count(self.silent.url), 1)

    def test_calls_continue_while_the_request_to_a_spare_is_open(self) -> None:
        self.connect(self.node, self.silent)
        has_ended = threading.Event()
        self.addCleanup(has_ended.set)
        self.silent.behaviours["status"] = lambda _: has_ended.wait()

        self.payment("wages")()
        self.payment("wages")()
        self.assertLessEqual(len(self.silent.paths("status")), 1)
        self.assert_named_once()

    def test_a_node_that_has_just_left_a_request_unanswered_is_skipped(self) -> None:
        self.connect(self.silent, self.node)
        self.silent.behaviours["accounts"] = reset
        self.net.account(SENDER)

        find_stale_nodes(self.net._nodes, Deadline(None))
        self.assertEqual(self.silent.paths("status"), [])
        self.assert_named_once()

    def test_calls_move_on_to_a_silent_spare_only_after_its_return(self) -> None:
        self.connect(self.node, self.silent)
        nodes = self.net._nodes
        first, spare = nodes.in_order()
        nodes._silences[spare].note()

        nodes.pass_over(first)
        self.assertIs(nodes.in_order()[0], first)

        probe = nodes._silences[spare].probe
        assert probe is not None
        probe.join()
        nodes.pass_over(first)
        self.assertIs(nodes.in_order()[0], spare)

    def test_a_prompt_read_starts_no_thread(self) -> None:
        self.connect(self.node, self.silent)
        with mock.patch.object(threading.Thread, "start", side_effect=AssertionError):
            self.net.account(SENDER)

    def test_an_overdue_read_stays_with_a_node_that_answers_the_check(self) -> None:
        self.connect(self.node, self.silent)
        is_checked = threading.Event()
        self.node.behaviours["accounts"] = lambda exchange: (is_checked.wait(PATIENCE), self.node.serve(exchange))

        def is_silent(*_: object) -> bool:
            is_checked.set()
            return False

        with mock.patch("posnet.liveness._OVERDUE", 0), mock.patch.object(Liveness, "_is_silent", is_silent):
            self.net.account(SENDER)
        self.assertEqual((len(self.node.paths("accounts")), self.silent.paths("accounts")), (1, []))

    def test_a_read_leaves_a_node_that_is_silent_in_the_handshake(self) -> None:
        with socket.create_server(("127.0.0.1", 0)) as silent, mock.patch("posnet.liveness._OVERDUE", 0):
            urls = [f"https://127.0.0.1:{silent.getsockname()[1]}", self.node.url]
            with mock.patch("posnet.nodes.log") as log:
                posnet.connect(urls, genesis_hash=GENESIS, timeout=None)
        self.assertIn("while another node answers", str(log.warning.call_args.args[1]))

    def test_a_read_leaves_a_silent_first_node_and_the_next_one_does_not_ask_it(self) -> None:
        self.connect(self.silent, self.node)
        has_ended = threading.Event()
        self.addCleanup(has_ended.set)
        for route in ["accounts", "status"]:
            self.silent.behaviours[route] = lambda _: has_ended.wait()

        with mock.patch("posnet.liveness._OVERDUE", 0):
            self.net.account(SENDER)
        self.net.account(SENDER)

        self.assertEqual(len(self.node.paths("accounts")), 2)
        self.assertLessEqual(len(self.silent.paths("accounts")), 1)
