"""Polls the events of accounts across nodes, without gaps or duplicates."""

from __future__ import annotations

import urllib.parse
from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from . import arguments
from .deadline import Deadline
from .failover import read
from .failures import Failure, Kind
from .fields import MALFORMED, hears_quorum, number, text
from .nodes import WAIT, Answer, Nodes, Request
from .records import Entry, Event


@dataclass(frozen=True)
class Page:
    """Transaction events, and the cursor after them."""

    events: list[Event]
    next: str


def poll(nodes: Nodes, accounts: Sequence[str], cursor: str | None, deadline: Deadline, wait: bool) -> Page:
    """Returns the events after a cursor, or only the current position if there is no cursor.

    Raises Refused if every node says that it cannot continue at the cursor.
    """
    arguments.check_cursor(cursor)
    if not accounts:
        raise ValueError("accounts is empty: give at least one account")
    for account in accounts:
        if account != "*":
            arguments.address("accounts", account)

    query = {"accounts": ",".join(accounts)}
    if cursor:
        query["cursor"] = cursor

    # With minHeight, a restored chain would look like a lagging node until it has passed the cursor.
    request = Request(
        "/events?" + urllib.parse.urlencode(query),
        _parse_page,
        wait=WAIT if cursor and wait else 0,
        height=None if cursor else lambda page: _height_before(page.next),
        allow_past=cursor is not None,
    )

    def check(answer: Answer[Page], round_number: int) -> None:
        if cursor and not answer.has_headers and not answer.value.events:
            _require_cursor(answer.node.url, nodes.status(answer.node, round_number, deadline), cursor)

    answer = read(nodes, request, deadline, check=check, unanimous=True)
    for event in answer.value.events:
        nodes.saw(event.entry.height if event.entry else 0, answer)
    if not answer.has_headers and not answer.value.events:
        nodes.pass_over(answer.node)  # it would not say that it is cut off
    return answer.value


def _parse_page(json: Any) -> Page:
    events = [Event(text(e["id"]), Entry.from_json(e["data"])) for e in json["events"] if e["event"] == "tx"]
    return Page(events, text(json["next"]))


def _height_before(cursor: str) -> int:
    """Returns the height that a chain must have for a cursor, which begins with the height of the next event."""
    return number(cursor.partition(".")[0]) - 1


def _require_cursor(url: str, status: Any, cursor: str) -> None:
    """Raises Failure if a node is behind a cursor. Nodes of earlier releases report only that there are no events."""
    try:
        behind = number(status["height"]) < _height_before(cursor)
        synced = not status["catchingUp"] and hears_quorum(status)
    except MALFORMED:
        raise Failure(Kind.TEMPORARY, "bad_answer", f"{url} sent a malformed status") from None

    if behind and synced:
        raise Failure(Kind.DOUBTFUL, "cursor_ahead", f"the chain of {url} has not reached {cursor}: was it restored?")
    if behind:
        raise Failure(Kind.TEMPORARY, "unavailable", f"{url} is behind the cursor")
