"""Errors say what differs, and name the account and the argument."""

from __future__ import annotations

import posnet
from posnet import Part

from . import test_sharing
from .fixtures import KEY, OTHER, RECIPIENT, SENDER
from .sharing_node import ASSET


class Messages(test_sharing.Scene):
    def assert_says(self, text: str, call, *args, **options) -> None:
        with self.assertRaises(posnet.Refused) as caught:
            call(*args, **options)
        self.assertIn(text, str(caught.exception))

    def test_a_conflict_has_both_values_of_each_field_that_differs(self) -> None:
        self.payment("a", asset=ASSET, amount=1200)()
        for change, text in [
            ({"memo": "x\n"}, r'its memo is "", not "x\u000a"'),
            ({"to": OTHER}, f"its payee is {RECIPIENT}, not {OTHER}"),
            ({"amount": 5}, f"its amount is 12.00 {ASSET}, not 0.05 {ASSET}"),
            ({"asset": "POS"}, f"its asset is {ASSET}, not POS"),
            ({"to": OTHER, "memo": "x"}, f'its payee is {RECIPIENT}, not {OTHER}; its memo is "", not "x"'),
        ]:
            self.assert_says(f": {text}. ", self.payment("a", **{"asset": ASSET, "amount": 1200, **change}))

    def test_a_conflict_of_deals_names_the_part(self) -> None:
        one, two, three = (Part(RECIPIENT, amount * 1_000_000, "POS") for amount in (1, 2, 3))
        self.net.pay_deal(KEY, "a", [one, two])
        self.assert_says("in part 2, its amount is 2.000000 POS, not 3.0", self.net.pay_deal, KEY, "a", [three, one])
        self.assert_says("its number of parts is 2, not 1", self.net.pay_deal, KEY, "a", [one])

    def test_a_cancellation_of_a_paid_name_says_that_it_is_paid(self) -> None:
        paid = self.payment("a")()
        self.assert_says(f"'a' is paid, by transaction {paid.id}", self.net.cancel, KEY, "a")

    def test_a_key_of_another_account_is_told_of_the_argument(self) -> None:
        self.node.keys = {"pay": 2, "admin": 2, "keys": [SENDER, RECIPIENT]}
        file = self.net.propose(OTHER, "a", [Part(RECIPIENT, 5, "POS")])
        self.assert_says(f"give account= with the account for which it signs, {OTHER}", self.net.approve, KEY, file)

        self.node.account = {"balance": "0"}
        self.assert_says(f"{SENDER} has 0.000000 POS and needs 0.001005 POS", self.payment("b"))
        self.assert_says("account=", self.payment("b"))
