"""A scripted node that knows tickets, names and invoices."""

from __future__ import annotations

import unittest
import urllib.parse
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from posnet import Transaction
from posnet.invoices import invoice_of
from posnet.name_field import ChainName, field_of
from posnet.parts import payments_of

from .fixtures import GENESIS, OTHER, ScriptedNode, final, row

BLOCK_TIME = "2026-01-02T03:04:05Z"


def ticket_of(name: str) -> int:
    return ChainName.of(GENESIS, name).ticket


def nameless(name: str, tx: Transaction) -> Transaction:
    """Returns a transaction as releases up to 0.11.0 signed it: with the ticket, and without the field."""
    return replace(tx, nonce=ticket_of(name))


def named(name: str, tx: Transaction, again: bytes = b"") -> Transaction:
    chain_name = ChainName.of(GENESIS, name)
    return chain_name.cancellation(tx) if tx.to == tx.sender else chain_name.single(tx, again)


def query(path: str) -> dict[str, str]:
    return dict(urllib.parse.parse_qsl(path.partition("?")[2]))


class TicketNode(ScriptedNode):
    """Every transaction that the chain allows becomes final at once. All accounts share its tickets."""

    def __init__(self, test: unittest.TestCase) -> None:
        super().__init__(test)
        self.protocol = 4
        self.account: dict[str, Any] = {}  # replaces fields of every account
        self.max_idle = 10_000
        self.keys: dict[str, Any] | None = None
        self.tickets: dict[int, dict[str, Any]] = {}
        self.collided: dict[int, dict[str, Any]] = {}  # the records that only the parameter `name` shows
        self.invoices: dict[str, Transaction] = {}  # their first payments
        self.is_pruned = False  # it lacks the blocks of the invoices
        self.after_name_read: Callable[[], object] = lambda: None
        self.on_put = self.finalize

    def use(self, tx: Transaction, *, pruned: bool = False) -> Transaction:
        field = field_of(tx)
        record = {"id": tx.id, "height": 6, "tag": field.tag.hex(), "content": field.content.hex()}
        if unpaid := self._record(tx.nonce).get("unpaid"):
            record["unpaid"] = unpaid
        shown = {} if pruned else {"transaction": row(tx)}
        self.tickets[tx.nonce] = {"status": "used", "usedBy": {**record, **shown}}
        for invoice in self._claims(tx).values():
            self.invoices.setdefault(invoice, tx)
        return tx

    def use_for_run(self, name: str, content: bytes = b"c" * 16, unpaid: int = 0) -> None:
        """Writes the record of a run's name, which shows no transaction. Without content, the run is cancelled."""
        tag = ChainName.of(GENESIS, name).tag
        record = {"id": "ab" * 32, "height": 6, "tag": tag.hex(), "content": content.hex(), "unpaid": unpaid}
        self.tickets[ticket_of(name)] = {"status": "used", "usedBy": record}

    def hold(self, tx: Transaction) -> Transaction:
        self.tickets[tx.nonce] = {"status": "pending", "pending": row(tx)}
        return tx

    def garble(self, name: str) -> None:
        self.tickets[ticket_of(name)] = {"status": "garbled"}

    def finalize(self, tx: Transaction) -> tuple[int, Any]:
        rival = self._rival(tx)
        if rival and rival["id"] != tx.id:
            return 200, {"id": tx.id, "status": "replaced", "height": 6, "usedBy": rival}
        if rival:
            return final(tx)

        field = field_of(tx)
        if field.also and self._state(field.also).get("pending") and not field.cancels:
            return 422, {"error": {"code": "pool_full"}}
        for part, invoice in self._claims(tx).items():
            if invoice in self.invoices and part not in field.again and not self._owns(field.tag, invoice):
                code = "invoice_paid" if tx.name else "not_entitled"
                return 422, {"error": {"code": code, "details": {"part": part, "paidAt": 6}}}

        cost = tx.fee + (tx.amount if tx.kind == "transfer" else 0)
        if cost > int(self.read(f"/accounts/{tx.sender}")["balance"]):
            return 422, {"error": {"code": "insufficient_balance"}}
        return final(self.use(tx))

    def post(self, body: Any) -> Any:
        tag = bytes.fromhex(body["name"])
        rows = [
            {"invoice": each, "paidAt": 6 * (each in self.invoices), "owned": self._owns(tag, each)}
            for each in body["invoices"]
        ]
        return {"height": 6, "invoices": rows}

    def read(self, path: str) -> Any:
        route = path.partition("?")[0]
        if "/params" in route:
            return {"height": 6, "supply": "70", "params": {"maxIdleMs": self.max_idle}}
        if "/genesis" in route:
            return {"validators": [{"address": OTHER}]}
        if "/invoices/" in route:
            tx = self.invoices[route.split("/")[-2]]
            height = 0 if self.is_pruned else 6
            return {"id": tx.id, "height": height, "time": BLOCK_TIME, "amount": str(payments_of(tx)[0].amount)}
        if "/accounts/" not in route:
            return super().read(path)

        address, _, ticket = route.partition("/accounts/")[2].partition("/tickets")
        if ticket:
            return self._ticket(address, int(ticket[1:]), "name" in query(path))

        keys = {"keys": self.keys} if self.keys else {}
        versioned = {"address": address, "protocol": self.protocol, "blockTime": BLOCK_TIME}
        account = {**super().read(path), **keys, **versioned, **self.account}
        if not route.endswith("/tickets"):
            return account

        asked = [int(ticket) for ticket in query(path)["tickets"].split(",")]
        unused = [str(ticket) for ticket in asked if ticket not in self.tickets]
        records = [self._ticket(address, ticket, False) for ticket in asked if ticket in self.tickets]
        self.after_name_read()
        return {"account": account, "unused": unused, "records": records}

    def _ticket(self, address: str, ticket: int, for_name: bool) -> Any:
        state = self.collided.get(ticket, {"status": "unused"}) if for_name else self._state(ticket)
        return {"account": address, "ticket": str(ticket), "height": 6, **state}

    def _state(self, ticket: int) -> dict[str, Any]:
        return self.tickets.get(ticket, {"status": "unused"})

    def _record(self, ticket: int) -> dict[str, Any]:
        return self._state(ticket).get("usedBy", {})

    def _rival(self, tx: Transaction) -> dict[str, Any] | None:
        field, own = field_of(tx), self._record(tx.nonce)
        is_of_other_name = field.tag and own.get("tag") not in (None, "", field.tag.hex())
        is_open_run = own.get("content") and own.get("unpaid")
        if own and not is_of_other_name and not (field.cancels and is_open_run):
            return own
        first = self._record(field.also)
        if first and not first["tag"]:
            return {"id": first["id"], "height": 6}  # its transaction has another nonce
        return None

    def _claims(self, tx: Transaction) -> dict[int, str]:
        invoices = enumerate(invoice_of(payment, field_of(tx).reference) for payment in payments_of(tx))
        return {part: invoice for part, invoice in invoices if invoice}

    def _owns(self, tag: bytes, invoice: str) -> bool:
        return invoice in self.invoices and field_of(self.invoices[invoice]).tag == tag
