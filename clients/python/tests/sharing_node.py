"""A scripted node that has the routes which calls share."""

from __future__ import annotations

import json
import unittest
from collections.abc import Callable
from typing import Any

from posnet import Transaction, cbor

from .fixtures import SENDER
from .kept_server import Exchange, KeptServer
from .ticket_node import TicketNode

ASSET = "EURB.812.3"
_RECORD = {
    "issuer": SENDER,
    "decimals": 2,
    "limit": "0",
    "control": "none",
    "about": "",
    "outstanding": "9",
    "height": 6,
}

Behaviour = Callable[[Exchange], object]


def error(status: int, code: str) -> Behaviour:
    return lambda exchange: exchange.answer(status, {"error": {"code": code}})


def page(status: int) -> Behaviour:
    return lambda exchange: exchange.answer(status, b"<html></html>")


def reset(_: Exchange) -> None:
    """Closes the connection without an answer."""


def kind_of(method: str, path: str) -> str:
    route = path.partition("?")[0]
    if method == "PUT":
        return "shared put" if route.endswith("/transactions") else "put"
    if route.endswith("/tickets"):
        return "shared read"
    return "ticket" if "/tickets/" in route else route.split("/")[3]


class SharingNode(TicketNode):
    """`behaviours` replace its answers to a kind of request. Shared submissions also pass through `on_put`."""

    def __init__(self, test: unittest.TestCase) -> None:
        super().__init__(test)
        self.behaviours: dict[str, Behaviour] = {}
        self.edit: Callable[[Any], object] = lambda _: None  # changes each shared answer
        self.headers: dict[str, str] = {}
        self.server = KeptServer(test, self._respond)
        self.url = self.server.url

    def paths(self, kind: str) -> list[str]:
        return [path for method, path in self.server.exchanges if kind_of(method, path) == kind]

    def serve(self, exchange: Exchange) -> None:
        kind = kind_of(exchange.command, exchange.path)
        status = 200
        if exchange.command == "POST":
            document = self.post(json.loads(exchange.body))
        elif kind == "shared put":
            document = {
                "height": 6,
                "outcomes": [self._outcome(tx) for tx in json.loads(exchange.body)["transactions"]],
            }
        elif kind == "put":
            status, document = self.on_put(Transaction.from_json(json.loads(exchange.body)["tx"]))
        elif kind == "assets":
            asked = exchange.path.partition("?")[0].split("/")[4]
            document = {**_RECORD, "asset": ASSET if asked.isdigit() else asked}
        else:
            document = self.read(exchange.path)

        if kind.startswith("shared"):
            self.edit(document)
        exchange.answer(status, document, self.headers)

    def _respond(self, exchange: Exchange) -> None:
        self.behaviours.get(kind_of(exchange.command, exchange.path), self.serve)(exchange)

    def _outcome(self, encoding: str) -> Any:
        tx = Transaction.decode(cbor.encode(cbor.decode(bytes.fromhex(encoding))[0]))
        status, alone = self.on_put(tx)
        if status != 200 or alone["status"] == "replaced":
            return {"id": tx.id, "status": "refused", **alone.get("error", {"code": "bad_nonce"})}
        return {"id": tx.id, "status": alone["status"], **({"height": 6} if alone["status"] == "final" else {})}
