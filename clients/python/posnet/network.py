"""The entry point: a connection to the nodes of one chain."""

from __future__ import annotations

import datetime
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, Literal

from . import books, drafts, events, reads
from .book_pages import BalancePage, EntryPage
from .deadline import Deadline
from .keys import Key, address_of
from .nodes import Nodes
from .nonces import Claim, Sequence
from .outbox import Outbox
from .payment import Payment
from .records import Account, Event, History, Receipt

DEFAULT_TIMEOUT = 60.0


def connect(
    urls: str | Iterable[str],
    *,
    token: str | None = None,
    genesis_hash: str | None = None,
    timeout: float | None = DEFAULT_TIMEOUT,
) -> Network:
    """Waits until a node answers, and returns the network. Raises Unreachable, Refused or ValueError.

    `token` defaults to POSNET_API_TOKEN, else to a token of the file POSNET_API_TOKEN_FILE.
    Only nodes with `genesis_hash` count; the default is the chain of the first listed node that answers.
    `timeout` is the limit in seconds of this call and of each later one; None is no limit.
    """
    nodes = Nodes(urls, token, genesis_hash)
    reads.greet(nodes, Deadline(timeout))
    return Network(nodes, timeout)


class Network:
    """The nodes of one chain, as `connect` returns them. Threads can share it.

    A read never shows an older state than an earlier result of the same object. A method's `timeout` replaces that of
    `connect` for one call; `math.inf` is no limit.
    """

    def __init__(
        self,
        nodes: Nodes,
        timeout: float | None,
        valid_until: Callable[[Mapping[str, Any]], int] = drafts.valid_until,
    ) -> None:
        self._nodes = nodes
        self._timeout = timeout
        self._valid_until = valid_until
        self._sequences: dict[str, Sequence] = {}

    @property
    def genesis_hash(self) -> str:
        """The chain whose answers count."""
        return reads.genesis_hash(self._nodes, self._deadline(None))

    def pay(
        self,
        key: Key,
        name: str,
        *,
        to: str,
        amount: int,
        memo: str | bytes = "",
        outbox: Outbox,
        timeout: float | None = None,
    ) -> Receipt:
        """Pays `amount` base units once for this name, and returns when the payment is final.

        Raises Refused if no node may have accepted the payment, Cancelled if it was cancelled, and OutcomeUnknown in
        every other case. It is always safe to call it again with the same name and outbox.
        """
        order = drafts.Order.checked(name, address_of(key), to, amount, memo)
        claim = Claim(self._sequences.setdefault(order.sender, Sequence()))
        return Payment(self._nodes, outbox, key, order, claim, self._deadline(timeout), self._valid_until).run()

    def account(self, address: str, *, timeout: float | None = None) -> Account:
        """Reads an account. Raises Unreachable or Refused."""
        return reads.account(self._nodes, address, self._deadline(timeout))

    def history(
        self,
        address: str,
        *,
        direction: Literal["in", "out"] | None = None,
        order: Literal["asc", "desc"] = "desc",
        cursor: str | None = None,
        limit: int | None = None,
        timeout: float | None = None,
    ) -> History:
        """Reads a page of an account's final transactions. Raises Unreachable or Refused."""
        query = {"direction": direction, "order": order, "cursor": cursor, "limit": limit}
        return reads.history(self._nodes, address, query, self._deadline(timeout))

    def follow(
        self,
        accounts: str | Iterable[str],
        cursor: str | None = None,
        *,
        timeout: float | None = None,
    ) -> Iterator[Event]:
        """Yields the final transactions from and to the accounts, after `cursor` or else from now on.

        An event without an entry reports only the cursor. One follows each batch of transactions, and one comes every
        few seconds on a quiet chain. Without `cursor`, it is the first event.

        Raises Refused if every node says that it cannot continue, with the code pruned, cursor_ahead or other_chain.
        Raises Unreachable if no node answers for `timeout` seconds. Unlike in other methods, the default is no limit.
        """
        addresses = [accounts] if isinstance(accounts, str) else list(accounts)
        wait = False
        while True:
            page = events.poll(self._nodes, addresses, cursor, Deadline(timeout), wait)
            yield from page.events
            yield Event(page.next)
            cursor = page.next
            wait = True

    def entries(
        self,
        accounts: str | Iterable[str] = "*",
        *,
        assets: str | Iterable[str] = "POS",
        since: datetime.datetime | None = None,
        until: datetime.datetime | None = None,
        order: Literal["asc", "desc"] = "asc",
        from_height: int | None = None,
        cursor: str | None = None,
        block_hash: str | None = None,
        limit: int | None = None,
        timeout: float | None = None,
    ) -> Iterator[EntryPage]:
        """Yields pages of the changes of balances that are final now, fees and stake included. "*" stands for all.

        `cursor` and `block_hash` are the `next` and `block_hash` of an earlier page; "desc" takes no hash. Without a
        cursor, an ascending list begins at `from_height`, else at `since`, else at block 1. Times need a time zone.

        Raises Refused with the code pruned if no node has the first block, and with cursor_ahead if the chain has
        another block at the cursor. Raises Unreachable if a page takes longer than `timeout`.
        """
        query = books.selection(accounts, assets, limit)
        query.update(since=books.format_time(since), until=books.format_time(until), order=order)

        if from_height is None and order == "asc" and since is None:
            from_height = 1  # a node that has pruned would begin at its own first block
        if cursor is None and from_height is not None:
            cursor = books.cursor_at(self.genesis_hash, from_height)
        return books.entries(self._nodes, query, cursor, block_hash, lambda: self._deadline(timeout))

    def follow_entries(
        self,
        accounts: str | Iterable[str] = "*",
        *,
        assets: str | Iterable[str] = "POS",
        from_height: int | None = None,
        cursor: str | None = None,
        block_hash: str | None = None,
        limit: int | None = None,
        timeout: float | None = None,
    ) -> Iterator[EntryPage]:
        """Yields pages of entries as they become final: after `cursor`, else from `from_height`, else from now on.

        The first page comes at once, and an empty one only advances the cursor. It raises what `entries` raises, but
        the default of `timeout` is no limit.
        """
        if cursor is None:
            cursor = "now" if from_height is None else books.cursor_at(self.genesis_hash, from_height)
        query = books.selection(accounts, assets, limit)
        return books.follow(self._nodes, query, cursor, block_hash, lambda: Deadline(timeout))

    def balances(
        self,
        accounts: str | Iterable[str] = "*",
        *,
        assets: str | Iterable[str] = "POS",
        limit: int | None = None,
        timeout: float | None = None,
    ) -> Iterator[BalancePage]:
        """Yields pages of balances, each at its own height. Raises Unreachable or Refused."""
        return books.balances(self._nodes, books.selection(accounts, assets, limit), lambda: self._deadline(timeout))

    def _deadline(self, timeout: float | None) -> Deadline:
        return Deadline(self._timeout if timeout is None else timeout)
