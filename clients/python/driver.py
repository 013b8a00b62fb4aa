#!/usr/bin/env python3
"""The driver through which hack/conformance tests this client. It calls only the public API, and is not installed."""

from __future__ import annotations

import dataclasses
import json
import os
import pathlib
import sys
import threading
import time
import urllib.request
from typing import Any

import posnet
import posnet.liveness
import posnet.nodes

_SENDING = ("pay", "deal", "cancel", "send")


class Driver:
    def __init__(self, config: dict[str, Any]) -> None:
        self._config = config
        self._timeout = config["timeoutMs"] / 1000
        directory = config.get("outbox")
        self._outbox = posnet.SQLiteOutbox(pathlib.Path(directory, "posnet.db")) if directory else None
        self._network: posnet.Network | None = None
        self._connecting = threading.Lock()
        self._printing = threading.Lock()

    def serve(self, request: dict[str, Any]) -> None:
        end = time.monotonic() + (request.get("timeoutMs", 0) / 1000 or self._timeout)
        operation = {
            **dict.fromkeys(_SENDING, self._outcome),
            "propose": self._propose,
            "proposeCancellations": self._propose_cancellations,
            "approve": self._approve,
            "merge": self._merge,
            "lookup": self._lookup,
            "asset": self._asset,
            "balance": self._balance,
            "entries": self._entries,
            "followEntries": self._entries,
            "balances": self._balances,
        }[request["op"]]
        try:
            answer = operation(self._connect(end), request, end)
        except (posnet.PosnetError, ValueError) as error:
            answer = _failure("unknown" if request["op"] in _SENDING else "error", error)

        with self._printing:
            print(json.dumps({"id": request["id"], **answer}), flush=True)

    def _connect(self, end: float) -> posnet.Network:
        with self._connecting:
            if self._network is None:
                self._network = posnet.connect(
                    self._config["nodes"],
                    token=self._config.get("token") or None,
                    genesis_hash=self._config.get("genesisHash") or None,
                    timeout=end - time.monotonic(),
                )
            return self._network

    def _outcome(self, net: posnet.Network, request: dict[str, Any], end: float) -> dict[str, Any]:
        try:
            receipt = self._send(net, request, end - time.monotonic())
        except posnet.Cancelled as error:
            return _failure("cancelled", error)
        except (posnet.Refused, ValueError) as error:
            return _failure("refused", error)
        if receipt is None:
            return {"result": "cancelled"}
        return {"result": "paid", "txId": receipt.id, "height": receipt.height, "earlier": receipt.earlier}

    def _send(self, net: posnet.Network, request: dict[str, Any], timeout: float) -> posnet.Receipt | None:
        if request["op"] == "send":
            return net.send(_given_file(request), timeout=timeout)

        name = request.get("name", "")
        options: dict[str, Any] = {"outbox": self._outbox, "account": request.get("for") or None, "timeout": timeout}
        if request["op"] == "cancel":
            net.cancel(self._key(), name, **options)
            return None

        options["memo"] = request.get("memo", "")
        if request["op"] == "deal":
            return net.pay_deal(self._key(), name, map(_part, request.get("parts", [])), **options)

        part = _part(request)
        return net.pay(self._key(), name, to=part.to, amount=part.amount, asset=part.asset, again=part.again, **options)

    def _propose(self, net: posnet.Network, request: dict[str, Any], end: float) -> dict[str, Any]:
        file = net.propose(
            request.get("for") or self._config["address"],
            request.get("name", ""),
            map(_part, request.get("parts", [])),
            memo=request.get("memo", ""),
            timeout=end - time.monotonic(),
        )
        return {"result": "ok", "file": str(file)}

    def _propose_cancellations(self, net: posnet.Network, request: dict[str, Any], end: float) -> dict[str, Any]:
        account = request.get("for") or self._config["address"]
        files = net.propose_cancellations(account, request.get("name", ""), timeout=end - time.monotonic())
        return {"result": "ok", "files": [str(file) for file in files]}

    def _approve(self, net: posnet.Network, request: dict[str, Any], end: float) -> dict[str, Any]:
        file = _given_file(request)
        file = net.approve(self._key(), file, account=request.get("for") or None, timeout=end - time.monotonic())
        return _file(net, file, end)

    def _merge(self, net: posnet.Network, request: dict[str, Any], end: float) -> dict[str, Any]:
        file, *copies = map(posnet.ApprovalFile.parse, request.get("files", []))
        return _file(net, net.merge(file, *copies, timeout=end - time.monotonic()), end)

    def _lookup(self, net: posnet.Network, request: dict[str, Any], end: float) -> dict[str, Any]:
        account = request.get("for") or self._config["address"]
        found = net.lookup(account, request.get("name", ""), timeout=end - time.monotonic())
        answer = {"status": found.status, "reason": found.reason, "stopped": found.stopped}
        return {"result": "ok", **answer, "txId": found.id or "", "height": found.height or 0}

    def _asset(self, net: posnet.Network, request: dict[str, Any], end: float) -> dict[str, Any]:
        record = net.asset(request["asset"], timeout=end - time.monotonic())
        return {"result": "ok", "address": record.issuer, "decimals": record.decimals}

    def _key(self) -> posnet.Key:
        if self._config.get("signerURL"):
            return posnet.Signer(self._config["address"], self._sign)
        return posnet.load_key(self._config["keyFile"])

    def _sign(self, message: bytes) -> bytes:
        with urllib.request.urlopen(self._config["signerURL"], message) as response:
            if response.status != 200:
                raise OSError(f"status {response.status}")
            return bytes(response.read())

    def _balance(self, net: posnet.Network, request: dict[str, Any], end: float) -> dict[str, Any]:
        account = net.account(request["address"], timeout=end - time.monotonic())
        return {"result": "ok", "balance": str(account.balance), "height": account.height}

    def _entries(self, net: posnet.Network, request: dict[str, Any], end: float) -> dict[str, Any]:
        options = {**_selection(request, end), "cursor": request.get("cursor"), "block_hash": request.get("blockHash")}
        follows = request["op"] == "followEntries"
        options.setdefault("assets", "")
        pages = net.follow_entries(**options) if follows else net.entries(order=request.get("order", "asc"), **options)

        rows: list[dict[str, str]] = []
        for page in pages:
            rows += [{"id": entry.id, "kind": entry.kind, **_row(entry)} for entry in page.entries]
            if follows and len(rows) >= request.get("count", 0):
                break
            if time.monotonic() > end:
                return {"result": "error", "code": "timeout", "message": "too few entries in time"}
        return {"result": "ok", "rows": rows, "cursor": page.next, "blockHash": page.block_hash}

    def _balances(self, net: posnet.Network, request: dict[str, Any], end: float) -> dict[str, Any]:
        pages = net.balances(**_selection(request, end))
        return {"result": "ok", "rows": [_row(balance) for page in pages for balance in page.balances]}


def _given_file(request: dict[str, Any]) -> posnet.ApprovalFile:
    file = posnet.ApprovalFile.parse(request["file"])
    return dataclasses.replace(file, name=file.name or request.get("name"))


def _file(net: posnet.Network, file: posnet.ApprovalFile, end: float) -> dict[str, Any]:
    missing = net.missing(file, timeout=end - time.monotonic())
    return {"result": "ok", "file": str(file), "missing": sum(quorum.more for quorum in missing)}


def _part(row: dict[str, Any]) -> posnet.Part:
    amount, asset, sender = int(row.get("amount", 0)), row.get("asset", ""), row.get("from") or None
    return posnet.Part(row["to"], amount, asset, row.get("memo", ""), sender, row.get("again", False))


def _selection(request: dict[str, Any], end: float) -> dict[str, Any]:
    given: dict[str, Any] = {name: request[name] for name in ("accounts", "assets", "limit") if name in request}
    return {**given, "timeout": end - time.monotonic()}


def _row(item: posnet.BookEntry | posnet.Balance) -> dict[str, str]:
    return {"account": item.account, "asset": item.asset, "amount": str(item.amount)}


def _failure(result: str, error: Exception) -> dict[str, Any]:
    return {"result": result, "code": getattr(error, "code", ""), "message": str(error)}


def _set_first_timeout() -> None:
    """Changes how long the client waits for a node, which is no part of the public API."""
    millis = os.environ.get("POSNET_TEST_FIRST_TIMEOUT_MS")
    if millis:
        posnet.nodes._FIRST_LIMIT = int(millis) / 1000
        posnet.nodes._SPARE_WAIT = posnet.liveness._OVERDUE = posnet.nodes._FIRST_LIMIT
        posnet.nodes._LAST_LIMIT = max(posnet.nodes._LAST_LIMIT, posnet.nodes._FIRST_LIMIT)


def main() -> None:
    _set_first_timeout()
    driver = Driver(json.loads(sys.argv[1]))
    for line in sys.stdin:
        if line.strip():
            threading.Thread(target=driver.serve, args=[json.loads(line)]).start()


if __name__ == "__main__":
    main()
