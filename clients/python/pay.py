#!/usr/bin/env python3
"""The functions of earlier releases, as a layer over the package `posnet`, which new programs should use.

Run as a program, this is the command posnet-pay. Calls have no deadline: they retry until a node answers.
Wherever a function takes a key, it also takes a Signer.
"""

from __future__ import annotations

import argparse
import json
import os
import re
import sqlite3
import urllib.parse
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any, NamedTuple, TypeVar

import posnet
from posnet import drafts, failover, keys, reads
from posnet.addresses import LETTERS, checksum, format_address, parse_address
from posnet.amounts import parse_amount
from posnet.cli import main, parse_duration
from posnet.deadline import Deadline
from posnet.deals import Intent
from posnet.drafts import EXPIRY, EXPIRY_BLOCKS
from posnet.errors import Cancelled, InvalidPayment, OutcomeUnknown, PosnetError, Refused
from posnet.failures import Failure
from posnet.fields import number
from posnet.keys import Key, Signer, address_of, load_key
from posnet.nodes import Nodes, Request
from posnet.outbox import check_no_alias
from posnet.payer import ticket_is_taken
from posnet.tickets import is_ticket
from posnet.transactions import KINDS, Signed, Transaction, head

__all__ = [
    "EXPIRY",
    "EXPIRY_BLOCKS",
    "KINDS",
    "LETTERS",
    "Cancelled",
    "OutcomeUnknown",
    "Refused",
    "Signer",
    "address_of",
    "ask",
    "checksum",
    "encode",
    "follow",
    "format_address",
    "head",
    "kept",
    "load_key",
    "main",
    "message",
    "open_database",
    "parse_address",
    "parse_amount",
    "pay",
    "sign",
    "transaction_id",
    "valid_until",
]

_T = TypeVar("_T")
_NO_DEADLINE = Deadline(None)
_DEFAULT_WAIT = 20  # seconds for which a node delays its answer to wait=final


def encode(tx: Mapping[str, Any]) -> bytes:
    """Returns the canonical encoding of a transaction that has the fields of the API."""
    return Transaction.from_json(tx).encode()


def transaction_id(tx: Mapping[str, Any]) -> str:
    return Transaction.from_json(tx).id


def message(genesis_hash: str, tx: Mapping[str, Any]) -> bytes:
    """Returns what the sender signs."""
    return Transaction.from_json(tx).message(genesis_hash)


def valid_until(account: Mapping[str, Any]) -> int:
    """Returns the expiry of a new transaction of an account."""
    return drafts.valid_until(account, EXPIRY, EXPIRY_BLOCKS)


def open_database(path: str | os.PathLike[str]) -> sqlite3.Connection:
    """Opens or creates a database. An empty file is a new database, because programs pass temporary files."""
    return posnet.open_database(path, allow_empty=True)


def kept(db: sqlite3.Connection, name: str) -> str | None:
    """Returns the signed transaction of a name, or None. Raises OutcomeUnknown if its row is empty or unreadable."""
    try:
        signed = posnet.SQLiteOutbox(db).get(name)
    except sqlite3.Error as error:
        raise OutcomeUnknown(f"the outbox cannot be read: {error}") from error

    if signed == "":
        raise OutcomeUnknown(f"the row of {name!r} in the outbox is damaged")
    return signed


def ask(nodes: Iterable[str], path: str, body: bytes | None = None) -> Any:
    """Returns the JSON of a GET, or of a PUT if there is a body, from the first node whose answer counts.

    Raises Refused with the node's response as its text, or OutcomeUnknown if another node may have accepted the body.
    """
    url = urllib.parse.urlsplit(path)
    shows_state = re.match(r"/(accounts/|status)", url.path)
    request: Request[Any] = Request(
        path,
        lambda document: document,
        body=body,
        wait=_requested_wait(url.query),
        height=(lambda document: number(document["height"])) if shows_state else None,
        about_chain=not re.match(r"/(node|peers|ping)\b", url.path),
    )
    failures: list[Failure] = []

    def read(connection: _Connection) -> Any:
        note = failures.append if body else lambda _: None
        try:
            answer = failover.read(connection.nodes, request, _NO_DEADLINE, on_failure=note)
        except Refused as error:
            if any(failure.may_have_accepted and not _is_bad_request(failure) for failure in failures):
                raise OutcomeUnknown(f"a node may have accepted the request: {error}") from error
            raise

        if body and isinstance(answer.value, dict) and isinstance(answer.value.get("height"), int):
            connection.nodes.saw(answer.value["height"], answer)
        return answer.value

    return _call(nodes, read)


def sign(
    nodes: Iterable[str],
    db: sqlite3.Connection,
    key: Key,
    name: str,
    payment: Mapping[str, Any],
    dead: str | None,
) -> None:
    """Signs a payment, and stores it if the name still has `dead`: a transaction that has failed, or None.

    Raises OutcomeUnknown if the payment exists with a ticket or under an alias: `pay` continues it.
    """
    order = Intent.cancellation(name, address_of(key))  # any order of the name has its tickets
    _check_fields(payment, address_of(key))
    check_no_alias(posnet.SQLiteOutbox(db), name)

    def draft_and_sign(connection: _Connection) -> Signed:
        connection.network._payer.review(order, posnet.SQLiteOutbox(db), _NO_DEADLINE)
        account = connection.network.account(address_of(key))
        nonce = account.next_nonce
        if dead and Signed.parse(dead).tx.nonce > account.nonce:  # it has expired, and its nonce is free
            nonce = min(nonce, Signed.parse(dead).tx.nonce)

        defaults = {
            "kind": "transfer",
            "from": account.address,
            "nonce": nonce,
            "validUntil": valid_until(account.json),
            "fee": account.min_fee,
        }
        tx = Transaction.from_json({**defaults, **payment})
        if not is_ticket(tx.nonce) and ticket_is_taken(connection.nodes, account, name, tx, _NO_DEADLINE):
            raise OutcomeUnknown(f"payment {name!r} exists on the chain with a ticket: continue it with pay.pay")
        return keys.sign(key, tx, reads.genesis_hash(connection.nodes, _NO_DEADLINE), _NO_DEADLINE)

    posnet.SQLiteOutbox(db).put(name, _call(nodes, draft_and_sign).text, dead)


def pay(
    nodes: Iterable[str],
    db: sqlite3.Connection,
    key: Key,
    name: str,
    to: str,
    amount: int | str,
    memo: str = "",
) -> str:
    """Pays base units once for this name, however often it is called, and returns the transaction's ID.

    Raises Refused if no node may have accepted the payment, and otherwise OutcomeUnknown, which is not a Refused.
    """
    try:
        units = number(str(amount))
    except ValueError as error:
        raise InvalidPayment(f"the amount is not in base units: {error}") from None

    outbox = _OutboxByText(db)
    paid = _call(nodes, lambda c: c.network.pay(key, name, to=to, amount=units, asset="POS", memo=memo, outbox=outbox))
    return paid.id


def follow(nodes: Iterable[str], db: sqlite3.Connection, account: str) -> Iterator[dict[str, Any]]:
    """Yields what the account is paid. Each payment is stored once, together with the position after it."""
    urls = tuple(nodes)
    try:
        for entry in posnet.receive(_connection(urls).network, db, account):
            yield entry.json
    except Refused as error:
        if _has_other_chain(error):
            _connections.pop(_identity(urls), None)
        raise _with_response_text(error) from None


class _OutboxByText(posnet.SQLiteOutbox):
    """Unlike `Network.pay`, `pay` stores every name as its text."""

    def _key(self, db: sqlite3.Connection, name: object) -> object:
        return str(name)


class _Connection(NamedTuple):
    nodes: Nodes
    network: posnet.Network


# Calls with the same nodes share their chain, nonces and highest height, so that they read their own writes.
_connections: dict[tuple[str, ...], _Connection] = {}


def _identity(urls: tuple[str, ...]) -> tuple[str, ...]:
    variables = ["POSNET_API_TOKEN", "POSNET_API_TOKEN_FILE", "POSNET_CONNECTION_DIR", "POSNET_NODE"]
    return (*(os.environ.get(name, "") for name in variables), *urls)


def _connection(urls: tuple[str, ...]) -> _Connection:
    known = _connections.get(_identity(urls))
    if known:
        return known

    nodes = Nodes(urls)
    return _connections.setdefault(_identity(urls), _Connection(nodes, posnet.Network(nodes, None, valid_until)))


def _call(nodes: Iterable[str], action: Callable[[_Connection], _T]) -> _T:
    """Runs an action. If all nodes now belong to another chain, as after a devnet reset, it connects to that one."""
    urls = tuple(nodes)
    try:
        try:
            return action(_connection(urls))
        except PosnetError as error:
            if not _has_other_chain(error):
                raise
        _connections.pop(_identity(urls), None)
        return action(_connection(urls))
    except Refused as error:
        raise _with_response_text(error) from None


def _check_fields(payment: Mapping[str, Any], signer: str) -> None:
    """Refuses the options of `Network` that a transfer has no field for, and without which it is another payment."""
    if payment.get("kind", "transfer") != "transfer":
        return

    def is_other_account(value: object) -> bool:
        return isinstance(value, str) and value.startswith("pos1") and value != payment.get("from", signer)

    misplaced = {
        "asset": payment.get("asset") not in (None, "", "POS"),
        "parts": bool(payment.get("parts")),
        "ticket": payment.get("ticket") is True,
        "account": is_other_account(payment.get("account")),
        "for": is_other_account(payment.get("for")),
    }
    for field, is_misplaced in misplaced.items():
        if is_misplaced:
            raise InvalidPayment(f"sign cannot apply the field {field!r}: use Network.pay or Network.pay_deal")


def _requested_wait(query: str) -> float:
    parameters = dict(urllib.parse.parse_qsl(query))
    if "wait" not in parameters:
        return 0
    try:
        return parse_duration(parameters["timeout"])
    except (KeyError, argparse.ArgumentTypeError):
        return _DEFAULT_WAIT


def _has_other_chain(error: PosnetError) -> bool:
    cause = error.__cause__ if isinstance(error, OutcomeUnknown) else error
    return isinstance(cause, Refused) and cause.code == "other_chain"


def _is_bad_request(failure: Failure) -> bool:
    return failure.code in ("bad_request", "bad_parameter", "body_too_large", "not_found", "method_not_allowed")


def _with_response_text(error: Refused) -> Refused:
    """Gives a refusal the text that programs parse: the JSON of the API's error."""
    failure = error.__cause__
    if isinstance(failure, Refused):  # a payment with a ticket wraps the node's refusal
        failure = failure.__cause__
    if isinstance(failure, Failure) and failure.response:
        error.args = (failure.response.body.decode(errors="replace"),)
    elif error.code == "insufficient_balance":
        error.args = (json.dumps({"error": {"code": error.code, "message": str(error)}}),)
    return error


if __name__ == "__main__":
    main()
