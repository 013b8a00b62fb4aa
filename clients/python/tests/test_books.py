"""The arguments and the fields of entries. hack/conformance tests them on real nodes."""

import datetime
import unittest
import urllib.parse

import posnet

from .fixtures import GENESIS, RECIPIENT, SENDER, ScriptedNode

FEE = {
    "id": "6-0-2-2ae84dd0",
    "position": "6.0.2ae84dd0",
    "height": 6,
    "time": "2026-03-01T12:00:00.250Z",
    "transaction": "ab" * 32,
    "account": SENDER,
    "asset": "POS",
    "amount": "-1000",
    "kind": "fee",
    "memo": "",
    "memoHex": "00ff",
    "approvedBy": [SENDER],
}
PAGE = {"entries": [FEE], "next": "7.0.2ae84dd0", "more": False, "firstHeight": 1, "height": 6, "blockHash": "cd" * 32}


class Entries(unittest.TestCase):
    def setUp(self) -> None:
        node = ScriptedNode(self)
        self.net = posnet.connect(node.url)
        self.query = {}
        node.read = self.answer

    def answer(self, path):
        self.query = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(path).query))
        return PAGE

    def test_an_entry_has_a_signed_amount_and_its_memo_as_bytes(self) -> None:
        (page,) = self.net.entries([SENDER, RECIPIENT])
        (fee,) = page.entries
        self.assertEqual((fee.amount, fee.memo, fee.counterparty), (-1000, b"\x00\xff", None))
        self.assertEqual(fee.approved_by, (SENDER,))

    def test_entries_begin_at_the_cursor_else_at_a_height_else_at_a_time(self) -> None:
        next(self.net.entries(cursor="9.2.2ae84dd0", from_height=7))
        self.assertEqual(self.query["cursor"], "9.2.2ae84dd0")

        next(self.net.follow_entries(assets="POS", from_height=7))
        self.assertEqual(self.query["cursor"], f"7.0.{GENESIS[:8]}")

        berlin = datetime.timezone(datetime.timedelta(hours=1))
        next(self.net.entries(since=datetime.datetime(2026, 3, 1, tzinfo=berlin)))
        self.assertEqual(self.query["since"], "2026-02-28T23:00:00+00:00")
        self.assertNotIn("cursor", self.query)

    def test_ambiguous_arguments_are_refused(self) -> None:
        self.assertRaisesRegex(ValueError, "at least one account", self.net.entries, [])
        self.assertRaisesRegex(ValueError, "at least one account", self.net.balances, assets="")
        self.assertRaisesRegex(ValueError, "no time zone", self.net.entries, until=datetime.datetime(2026, 3, 1))
        self.assertRaisesRegex(ValueError, "cursor is empty", next, self.net.follow_entries(assets="POS", cursor=""))
