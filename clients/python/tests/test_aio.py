from __future__ import annotations

import asyncio
import threading
import unittest
from typing import Any

import posnet
from posnet import aio

from .fixtures import KEY, RECIPIENT
from .kept_server import Exchange
from .sharing_node import SharingNode
from .threads import PATIENCE


class Tasks(unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        asyncio.get_running_loop().slow_callback_duration = PATIENCE
        self.node = SharingNode(self)
        self.net = await aio.call(posnet.connect, self.node.url, timeout=None)

    def pay(self, name: str, amount: int = 5) -> Any:
        return aio.call(self.net.pay, KEY, name, to=RECIPIENT, amount=amount, asset="POS")

    async def cancel_at(self, kind: str, work: Any) -> None:
        """Cancels a task while the node holds its request, and requires that its thread ends without another one."""
        arrived, released = threading.Event(), threading.Event()
        self.addCleanup(released.set)

        def hold(exchange: Exchange) -> None:
            arrived.set()
            released.wait(PATIENCE)
            exchange.answer(500, {"error": {"code": "internal"}})

        self.node.behaviours[kind] = hold
        others = set(threading.enumerate())
        task = asyncio.ensure_future(work)
        self.assertTrue(await asyncio.to_thread(arrived.wait, PATIENCE))
        threads = [thread for thread in set(threading.enumerate()) - others if thread.name == "posnet"]

        task.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await task
        requests = len(self.node.server.exchanges)
        with self.assertLogs("posnet"):
            released.set()
            for thread in threads:
                thread.join(PATIENCE)

        self.assertEqual([(thread.is_alive(), thread.daemon) for thread in threads], [(False, True)] * len(threads))
        self.assertEqual(len(self.node.server.exchanges), requests)
        self.node.behaviours.clear()

    async def test_calls_return_their_results_and_raise_their_errors(self) -> None:
        results = await asyncio.gather(self.pay("a"), self.pay("dear", 10**9), return_exceptions=True)
        self.assertEqual([type(result) for result in results], [posnet.Receipt, posnet.Refused])

    async def test_a_cancelled_payment_stops_and_can_be_repeated(self) -> None:
        await self.cancel_at("put", self.pay("a"))
        self.assertIsInstance(await self.pay("a"), posnet.Receipt)

    async def test_a_cancelled_follower_stops(self) -> None:
        async def follow() -> None:
            async for _ in aio.iterate(self.net.follow_entries(assets="POS")):
                pass

        await self.cancel_at("entries", follow())

    async def test_async_with_closes_the_connections(self) -> None:
        async with self.net as net:
            sock = net._nodes.in_order()[0]._connections.get()._idle[0].sock
        self.assertEqual(sock.fileno(), -1)

    async def test_an_iteration_has_all_items(self) -> None:
        self.assertEqual([item async for item in aio.iterate(iter("ab"))], ["a", "b"])
