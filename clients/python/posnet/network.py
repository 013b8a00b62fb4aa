"""The entry point: a connection to the nodes of one chain."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, Literal

from . import drafts, events, reads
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

    def _deadline(self, timeout: float | None) -> Deadline:
        return Deadline(self._timeout if timeout is None else timeout)
