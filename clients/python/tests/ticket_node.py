"""A scripted node that knows tickets."""

from __future__ import annotations

import unittest
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from posnet import Transaction
from posnet.tickets import ticket_for

from .fixtures import GENESIS, ScriptedNode, final, row

BLOCK_TIME = "2026-01-02T03:04:05Z"


def named(name: str, tx: Transaction) -> Transaction:
    return replace(tx, nonce=ticket_for(GENESIS, name))


class TicketNode(ScriptedNode):
    """Every transaction that it is sent becomes final at once. All accounts share its tickets."""

    def __init__(self, test: unittest.TestCase) -> None:
        super().__init__(test)
        self.protocol = 3
        self.account: dict[str, Any] = {}  # replaces fields of every account
        self.max_idle = 10_000
        self.keys: dict[str, Any] | None = None
        self.tickets: dict[int, dict[str, Any]] = {}
        self.ticket_reads: list[int] = []
        self.after_ticket_read: Callable[[], None] = lambda: None
        self.on_put = self.finalize

    def use(self, tx: Transaction, *, pruned: bool = False) -> Transaction:
        shown = {} if pruned else {"transaction": row(tx)}
        self.tickets[tx.nonce] = {"status": "used", "usedBy": {"id": tx.id, "height": 6, **shown}}
        return tx

    def hold(self, tx: Transaction) -> Transaction:
        self.tickets[tx.nonce] = {"status": "pending", "pending": row(tx)}
        return tx

    def garble(self, name: str) -> None:
        self.tickets[ticket_for(GENESIS, name)] = {"status": "garbled"}

    def finalize(self, tx: Transaction) -> tuple[int, Any]:
        self.use(tx)
        return final(tx)

    def read(self, path: str) -> Any:
        if "/params" in path:
            return {"height": 6, "supply": "70", "params": {"maxIdleMs": self.max_idle}}
        if "/accounts/" not in path:
            return super().read(path)

        account, _, ticket = path.partition("?")[0].partition("/accounts/")[2].partition("/tickets/")
        if not ticket:
            keys = {"keys": self.keys} if self.keys else {}
            return {
                **super().read(path),
                **keys,
                "address": account,
                "protocol": self.protocol,
                "blockTime": BLOCK_TIME,
                **self.account,
            }

        state = self.tickets.get(int(ticket), {"status": "unused"})
        self.ticket_reads.append(int(ticket))
        self.after_ticket_read()
        return {"account": account, "ticket": ticket, "height": 6, **state}
