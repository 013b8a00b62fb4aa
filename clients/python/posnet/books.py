"""Lists and follows entries, and lists balances, page by page. Any node can continue where another one stopped."""

from __future__ import annotations

import datetime
import functools
import urllib.parse
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import TypeVar

from . import arguments
from .book_pages import BalancePage, EntryPage
from .deadline import Deadline
from .failover import read
from .nodes import WAIT, Nodes, Request
from .survey import Survey

T = TypeVar("T")


def selection(accounts: str | Iterable[str], assets: str | Iterable[str], limit: int | None) -> dict[str, object]:
    """Returns the parameters that entries and balances share."""
    addresses = _names("accounts", accounts)
    if addresses != ["*"]:
        for address in addresses:
            arguments.address("accounts", address)
    return {"accounts": ",".join(addresses), "asset": ",".join(_names("assets", assets)), "limit": limit}


def format_time(argument: str, time: datetime.datetime | None) -> str | None:
    """Returns a time in RFC 3339."""
    if time is None:
        return None
    return arguments.moment(argument, time).astimezone(datetime.timezone.utc).isoformat()


def cursor_at(genesis_hash: str, height: int) -> str:
    """Returns the position at the start of a block."""
    height = arguments.integer("from_height", height)
    if height < 0:
        raise ValueError(f"from_height is {height}: give the height of a block")
    return f"{height}.0.{genesis_hash[:8]}"


def entries(
    nodes: Nodes,
    query: Mapping[str, object],
    cursor: str | None,
    block_hash: str | None,
    deadline: Callable[[], Deadline],
) -> Iterator[EntryPage]:
    """Yields the pages of a list of entries. Each has its own deadline."""
    ascending = query["order"] != "desc"
    parse = functools.partial(EntryPage.from_json, ascending=ascending)
    while True:
        path = _path("/entries", query, cursor, block_hash)
        page = _read(nodes, Request(path, parse), deadline())
        yield page
        if not page.more:
            return

        cursor = page.next
        if ascending:
            block_hash = page.block_hash


def follow(
    nodes: Nodes,
    query: Mapping[str, object],
    cursor: str | None,
    block_hash: str | None,
    deadline: Callable[[], Deadline],
) -> Iterator[EntryPage]:
    """Yields pages of entries without end."""
    wait = 0.0  # the first answer comes at once, so that the caller has a position
    survey = Survey()  # its answers must not stand in for those that a payment needs
    while True:
        # With minHeight, a restored chain would look like a lagging node until it has passed the cursor.
        path = _path("/entries", query, cursor, block_hash)
        request = Request(path, EntryPage.from_json, wait=wait, allow_past=cursor != "now")
        answer = read(nodes, request, deadline(), unanimous=True)
        page = answer.value

        # A stuck node may report that it is synced, as a validator that has missed a recovery does. Only the other
        # nodes can tell that from a quiet chain.
        if wait and page.next == cursor:
            survey.wait(nodes.ask_all, min(WAIT, deadline().remaining()))
            if nodes.has_seen_beyond(page.height):
                nodes.pass_over(answer.node)
        yield page

        cursor = page.next
        block_hash = page.block_hash
        wait = WAIT


def balances(nodes: Nodes, query: Mapping[str, object], deadline: Callable[[], Deadline]) -> Iterator[BalancePage]:
    """Yields the pages of a list of balances. Each has its own deadline."""
    cursor = None
    while True:
        request = Request(_path("/balances", query, cursor), BalancePage.from_json, height=lambda page: page.height)
        page = _read(nodes, request, deadline())
        yield page
        if not page.next:
            return
        cursor = page.next


def _names(argument: str, given: str | Iterable[str]) -> list[str]:
    names = arguments.texts(argument, given)
    if not names or not all(names):  # the API would take an empty list for its default
        advice = 'give at least one account and one asset, such as "POS", or "*" for all'
        raise ValueError(f"{argument} lacks a name: {advice}")
    return names


def _path(route: str, query: Mapping[str, object], cursor: str | None, block_hash: str | None = None) -> str:
    arguments.check_cursor(cursor)
    parameters = {**query, "cursor": cursor, "blockHash": block_hash}
    given = {name: value for name, value in parameters.items() if value is not None}
    return f"{route}?{urllib.parse.urlencode(given)}"


def _read(nodes: Nodes, request: Request[T], deadline: Deadline) -> T:
    return read(nodes, request, deadline, unanimous=True).value
