"""Each argument gets each kind of value. One that is not valid there must give an error or a warning that names it."""

from __future__ import annotations

import functools
import logging
import math
import os
import unittest
import uuid
from decimal import Decimal
from unittest import mock

import posnet
from posnet import Part

from .fixtures import KEY, RECIPIENT, SENDER, directory, start_devnet
from .ticket_node import TicketNode

VALUES = {
    "none": None,
    "empty": "",
    "bytes": b"abc",
    "decimal": Decimal("120.50"),
    "float": 120.5,
    "uuid": uuid.UUID(int=17),
    "negative": -1,
    "column": "12.5000",
    "nan": math.nan,
    "bool": False,
}


class Arguments(unittest.TestCase):
    def check(self, rows) -> None:
        """A row has the argument's name as a pattern, the kinds of values that are valid, and a call with a value."""
        for place, (pattern, valid, call) in enumerate(rows, 1):
            for kind, value in VALUES.items():
                with self.subTest(pattern, row=place, value=value):
                    if kind in valid.split():
                        self.assertEqual(complaints(call, value), "")
                    else:
                        self.assertRegex(complaints(call, value), rf"\b({pattern})\b")

    def test_payments(self) -> None:
        node = TicketNode(self)

        def net():
            node.tickets.clear()
            node.invoices.clear()
            return posnet.connect(node.url)

        def pay(key=KEY, name="a", **options):
            net().pay(key, name, **{"to": RECIPIENT, "amount": 5, "asset": "POS", **options})

        def deal(**fields):
            net().pay_deal(KEY, "a", [Part(**{"to": RECIPIENT, "amount": 5, "asset": "POS", **fields})])

        parts = [Part(RECIPIENT, 5, "POS")]
        file = net().propose(SENDER, "a", parts)
        rows = [
            ("key", "", pay),
            ("address", "", lambda v: pay(posnet.Signer(v, KEY.sign))),
            ("signer", "", lambda v: pay(posnet.Signer(SENDER, v))),
            ("name", "uuid negative column", lambda v: pay(name=v)),
            ("to", "", lambda v: pay(to=v)),
            ("amount", "", lambda v: pay(amount=v)),
            ("asset", "", lambda v: pay(asset=v)),
            ("memo", "empty bytes column", lambda v: pay(memo=v)),
            ("again", "bool", lambda v: pay(again=v)),
            ("again", "bool", lambda v: deal(again=v)),
            ("outbox", "none", lambda v: pay(outbox=v)),
            ("account", "none", lambda v: pay(account=v)),
            ("timeout", "none decimal float", lambda v: pay(timeout=v)),
            ("to", "", lambda v: deal(to=v)),
            ("amount", "", lambda v: deal(amount=v)),
            ("asset", "", lambda v: deal(asset=v)),
            ("memo", "empty bytes column", lambda v: deal(memo=v)),
            ("sender", "none", lambda v: deal(sender=v)),
            ("parts", "", lambda v: net().pay_deal(KEY, "a", v)),
            ("memo", "empty bytes column", lambda v: net().pay_deal(KEY, "a", parts, memo=v)),
            ("key", "", lambda v: net().cancel(v, "a", account=SENDER)),
            ("name", "uuid negative column", lambda v: net().cancel(KEY, v)),
            ("outbox", "none", lambda v: net().cancel(KEY, "a", outbox=v)),
            ("account", "", lambda v: net().lookup(v, "a")),
            ("name", "uuid negative column", lambda v: net().lookup(SENDER, v)),
            ("account", "", lambda v: net().propose(v, "a", parts)),
            ("name", "uuid negative column", lambda v: net().propose(SENDER, v, parts)),
            ("name", "uuid negative column", lambda v: net().propose_cancellations(SENDER, v)),
            ("valid_for", "none decimal float", lambda v: net().propose(SENDER, "a", parts, valid_for=v)),
            ("key", "", lambda v: net().approve(v, file)),
            ("account", "none", lambda v: net().approve(KEY, file, account=v)),
            ("valid_until", "none empty bool", lambda v: net().approve(KEY, file, valid_until=v)),
            ("file", "", lambda v: net().approve(KEY, v)),
            ("file", "", lambda v: net().merge(file, v)),
            *(("file", "", call) for call in (net().parts, net().missing, net().send, posnet.ApprovalFile.parse)),
        ]
        self.check(rows)

    @mock.patch.dict(os.environ, POSNET_NODE="", POSNET_CONNECTION_DIR="")
    def test_connections_files_and_conversions(self) -> None:
        url = TicketNode(self).url
        empty = directory(self)
        self.addCleanup(os.chdir, os.getcwd())
        os.chdir(empty)

        rows = [
            ("urls|URL", "", posnet.connect),
            ("urls|URL", "", lambda v: posnet.connect([v])),
            ("token", "none empty column", lambda v: posnet.connect(url, token=v)),
            ("genesis hash", "none", lambda v: posnet.connect(url, genesis_hash=v)),
            ("timeout", "none decimal float", lambda v: posnet.connect(url, timeout=v)),
            ("connection_dir", "none empty bool", lambda v: posnet.connect(url, connection_dir=v)),
            ("path|file", "", posnet.load_key),
            ("database", "bytes column", lambda v: posnet.open_database(v).close()),
            ("database", "empty bytes column", posnet.SQLiteOutbox),
            ("amount", "decimal column", posnet.parse_amount),
            ("amount", "decimal column", lambda v: posnet.parse_units(v, 2)),
            ("decimals", "", lambda v: posnet.parse_units("1", v)),
            ("amount", "negative", posnet.format_amount),
            ("decimals", "", lambda v: posnet.format_units(1, v)),
            ("address", "", posnet.parse_address),
            ("public_key", "", posnet.format_address),
            ("memo", "empty bytes column", posnet.escape),
            ("tx", "", posnet.memo_of),
        ]
        self.check(rows)

    def test_reads(self) -> None:
        """A node checks most of these."""
        net = posnet.connect(start_devnet(self)[0])
        follow_entries = functools.partial(net.follow_entries, assets="POS")
        rows = [
            ("asset", "", net.asset),
            ("address", "", net.account),
            ("since", "none", lambda v: next(net.entries(since=v))),
            ("until", "none", lambda v: next(net.entries(until=v))),
            ("order", "none empty bool", lambda v: next(net.entries(order=v))),
        ]
        for pages in (net.entries, follow_entries, net.balances):
            rows += [
                ("accounts", "", lambda v, pages=pages: next(pages(v))),
                ("assets?", "", lambda v, pages=pages: next(pages(assets=v))),
                ("assets?", "", lambda v, pages=pages: next(pages(assets=[v]))),
                ("limit", "none", lambda v, pages=pages: next(pages(limit=v))),
            ]
        for pages in (net.entries, follow_entries):
            rows += [
                ("from_height", "none", lambda v, pages=pages: next(pages(from_height=v))),
                ("cursor", "none", lambda v, pages=pages: next(pages(cursor=v))),
                ("blockHash", "none empty", lambda v, pages=pages: next(pages(from_height=1, block_hash=v))),
            ]
        self.check(rows)


def complaints(call, *args, **options) -> str:
    """Returns the warnings and the error of a call, one a line. An error of an undocumented type fails the test."""
    said = []

    def record(text, *values):
        if text.startswith("warning:"):  # the logger also reports the failures of nodes
            said.append(text % values)

    with mock.patch.object(logging.getLogger("posnet"), "warning", record):
        try:
            call(*args, **options)
        except (posnet.PosnetError, ValueError, OSError) as error:
            said.append(str(error))
    return "\n".join(said)
