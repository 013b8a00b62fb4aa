"""Lets asyncio await and cancel the calls of this package.

    net = await aio.call(posnet.connect, ["http://127.0.0.1:8050"])
    receipt = await aio.call(net.pay, key, "order-4711", to=shop, asset="POS", amount=1_500_000, memo="order-4711")
    async for page in aio.iterate(net.follow_entries(shop, assets=["POS"])):
        ...

Each call has its own thread, so concurrent payments share their requests. No thread keeps the process from exiting.
"""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextvars
import threading
from collections.abc import AsyncIterator, Callable, Iterator
from typing import TYPE_CHECKING, TypeVar

from .deadline import cancellation

if TYPE_CHECKING:
    from typing_extensions import ParamSpec

    P = ParamSpec("P")

T = TypeVar("T")

__all__ = ["call", "iterate"]


async def call(function: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> T:
    """Returns the result of `connect` or of a method of a Network, without blocking the event loop.

    If the task is cancelled, this raises CancelledError at once, and the call ends as at its deadline. The outcome of
    a payment is then unknown: repeat it with the same name.
    """
    cancelled = threading.Event()
    result: concurrent.futures.Future[T] = concurrent.futures.Future()

    def work() -> None:
        cancellation.set(cancelled)
        if not result.set_running_or_notify_cancel():
            return
        try:
            result.set_result(function(*args, **kwargs))
        except BaseException as error:
            result.set_exception(error)

    threading.Thread(target=contextvars.copy_context().run, args=[work], name="posnet", daemon=True).start()
    try:
        return await asyncio.wrap_future(result)
    except asyncio.CancelledError:
        cancelled.set()
        raise


async def iterate(items: Iterator[T]) -> AsyncIterator[T]:
    """Yields the items of `entries`, `follow_entries` or `balances`. A cancellation ends the iterator."""
    while (item := await call(next, items, None)) is not None:
        yield item
