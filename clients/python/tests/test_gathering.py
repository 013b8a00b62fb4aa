"""When a group goes, who sends it, and what its calls learn if one of them leaves."""

from __future__ import annotations

import contextlib
import threading
import unittest
from collections.abc import Callable
from concurrent.futures import Future
from typing import Any
from unittest import mock

from posnet import gathering
from posnet.deadline import Deadline
from posnet.gathering import Gatherer, Turn

from .threads import PATIENCE, Arrivals, ending, start

ALONE: Turn[str] = Turn(None, was_shared=False)
UNANSWERED: Turn[str] = Turn(None, was_shared=True)


class Gathering(unittest.TestCase):
    def setUp(self) -> None:
        self.arrivals = Arrivals(self)
        self.requests: list[list[str]] = []
        self.on_send: Callable[[Deadline], object] = lambda _: None
        self.queue = Gatherer(self.send, capacity=10)

    def send(self, items: list[str], deadline: Deadline) -> list[str]:
        self.requests.append(items)
        self.on_send(deadline)
        return [item.upper() for item in items]

    def call(self, item: str, deadline: Deadline | None = None) -> Turn[str]:
        with self.queue.join(item, len(item), deadline or Deadline(None)) as turn:
            return turn

    def in_flight(self) -> Any:
        return self.queue.join("lone", 1, Deadline(None))

    def waiting(self, item: str, deadline: Deadline | None = None) -> Future[Any]:
        count = len(self.queue._waiting)
        future = start(self.call, item, deadline)
        self.arrivals.expect(self.queue, count + 1)
        return future

    def test_a_call_that_finds_nothing_in_flight_goes_at_once_and_alone(self) -> None:
        self.assertEqual([self.call("a"), self.call("b")], [ALONE, ALONE])
        self.assertEqual(self.requests, [])

    def test_the_calls_that_wait_share_a_request_when_the_one_in_flight_ends(self) -> None:
        with self.in_flight():
            calls = [self.waiting(item) for item in "abc"]
            self.assertEqual(self.requests, [])

        self.assertEqual([ending(call) for call in calls], [Turn(result, True) for result in "ABC"])
        self.assertEqual(self.requests, [["a", "b", "c"]])
        self.assertEqual(self.call("d"), ALONE)

    def test_a_request_that_does_not_end_delays_a_call_only_briefly(self) -> None:
        with mock.patch.object(gathering, "_DELAY", 0.01), self.in_flight():
            self.assertEqual(ending(start(self.call, "a")), ALONE)

    def test_a_full_group_goes_at_once_and_none_exceeds_the_capacity(self) -> None:
        with self.in_flight():
            first = self.waiting("aaaaa")
            self.assertEqual((self.call("bbbbb").result, ending(first).result), ("BBBBB", "AAAAA"))

            calls = [self.waiting("cccc"), self.waiting("dddd"), start(self.call, "eee")]
            self.assertEqual([ending(call).result for call in calls], ["CCCC", "DDDD", None])
        self.assertEqual(self.requests, [["aaaaa", "bbbbb"], ["cccc", "dddd"]])

    def wave(self, items: str) -> list[str | None]:
        """Lets the next item arrive during each pause of the first. Returns the results of those that have arrived."""
        self.queue = Gatherer(self.send, capacity=10, expects_wave=lambda: True)
        coming = list(items[1:])
        others: list[Future[Any]] = []
        wait = gathering._Call.wait

        def pause(call: Any, seconds: float) -> None:
            if seconds != gathering._WAVE_GAP:
                wait(call, seconds)
            elif coming:
                others.append(self.waiting(coming.pop(0)))
                clock.monotonic.return_value += 0.3 * gathering._LONGEST_WAVE

        with mock.patch("posnet.deadline.time") as clock, mock.patch.object(gathering._Call, "wait", pause):
            clock.monotonic.return_value = 0.0
            return [self.call(items[0]).result, *(ending(call).result for call in others)]

    def test_the_calls_of_a_wave_share_one_request(self) -> None:
        self.assertEqual((self.wave("abc"), self.requests), (list("ABC"), [list("abc")]))

    def test_a_group_does_not_wait_for_the_end_of_a_long_wave(self) -> None:
        self.assertEqual((self.wave("abcdefgh"), self.requests), (list("ABCDE"), [list("abcde")]))

    def test_the_end_of_a_request_does_not_split_a_wave(self) -> None:
        self.queue = Gatherer(self.send, capacity=10, expects_wave=mock.Mock(side_effect=[False, True, True]))
        earlier = contextlib.ExitStack()
        earlier.enter_context(self.in_flight())
        others: list[Future[Any]] = []
        wait = gathering._Call.wait

        def pause(call: Any, seconds: float) -> None:
            if seconds != gathering._WAVE_GAP:
                wait(call, seconds)
            elif not others:
                earlier.close()
                others.append(self.waiting("b"))

        times = mock.patch.multiple(gathering, _DELAY=0, _LONGEST_WAVE=PATIENCE)
        with times, mock.patch.object(gathering._Call, "wait", pause):
            self.assertEqual((self.call("a").result, ending(others[0]).result), ("A", "B"))
        self.assertEqual(self.requests, [["a", "b"]])

    def test_a_call_goes_alone_if_the_wave_does_not_come(self) -> None:
        self.assertEqual((self.wave("a"), self.requests), ([None], []))

    def test_a_call_never_joins_a_request_that_was_sent(self) -> None:
        late: list[Future[Any]] = []
        self.on_send = lambda _: late.append(self.waiting("c"))
        with self.in_flight():
            calls = [self.waiting("a"), self.waiting("b")]

        self.assertEqual([ending(call).result for call in calls], ["A", "B"])
        self.assertEqual((ending(late[0]), self.requests), (ALONE, [["a", "b"]]))

    def test_the_item_of_a_call_whose_time_ends_before_the_request_is_not_sent(self) -> None:
        overdue = Deadline(PATIENCE)
        with self.in_flight():
            calls = [self.waiting("a"), self.waiting("b")]
            self.assertEqual(self.call("c", Deadline(0.001)), ALONE)
            self.waiting("d", overdue)
            overdue.__init__(0)  # its thread has not noticed yet

        self.assertEqual(([ending(call).result for call in calls], self.requests), (["A", "B"], [["a", "b"]]))

    def test_the_request_has_the_latest_deadline_and_a_call_can_leave_it(self) -> None:
        latest = Deadline(2 * PATIENCE)
        sent, left = threading.Event(), threading.Event()
        deadlines: list[Deadline] = []
        self.on_send = lambda deadline: (deadlines.append(deadline), sent.set(), left.wait(PATIENCE))

        def leave_once_sent(call: Any, _seconds: float) -> None:
            (sent if call.item == "bbbbb" else call.ready).wait(PATIENCE)

        with self.in_flight():
            leader = self.waiting("aaaaa", latest)
            with mock.patch.object(gathering._Call, "wait", leave_once_sent):
                self.assertEqual(self.call("bbbbb", Deadline(PATIENCE)), UNANSWERED)
        left.set()

        self.assertEqual((ending(leader).result, deadlines), ("AAAAA", [latest]))

    def test_an_interrupted_leader_strands_no_call(self) -> None:
        self.on_send = mock.Mock(side_effect=KeyboardInterrupt)
        with self.in_flight():
            follower, leader = self.waiting("a", Deadline(5 * PATIENCE)), self.waiting("b")

        self.assertIsInstance(ending(leader), KeyboardInterrupt)
        self.assertEqual((ending(follower), self.call("c")), (UNANSWERED, ALONE))

    def test_the_others_go_without_an_oldest_call_that_is_interrupted(self) -> None:
        others: list[Future[Any]] = []
        wait = gathering._Call.wait

        def interrupt(call: Any, seconds: float) -> None:
            if call.item != "oldest":
                return wait(call, seconds)
            others.extend(self.waiting(item) for item in "ab")
            raise KeyboardInterrupt

        with self.in_flight(), mock.patch.object(gathering._Call, "wait", interrupt):
            self.assertRaises(KeyboardInterrupt, self.call, "oldest")
            self.assertEqual([ending(call).result for call in others], ["A", "B"])

    def test_each_of_many_calls_gets_its_own_result_or_none(self) -> None:
        def repeat(thread: int) -> list[tuple[str, Turn[str]]]:
            return [(item, self.call(item)) for item in (f"{thread}x{i}" for i in range(20))]

        turns = [pair for calls in [start(repeat, thread) for thread in range(10)] for pair in ending(calls)]

        sent = [item for request in self.requests for item in request]
        self.assertCountEqual(sent, [item for item, turn in turns if turn.was_shared])
        for item, turn in turns:
            self.assertIn(turn, [ALONE, Turn(item.upper(), True)])
        self.assertEqual((self.queue._waiting, self.queue._size, self.queue._in_flight), ([], 0, {}))
