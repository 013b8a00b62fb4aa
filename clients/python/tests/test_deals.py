"""Tickets, deals and approval files, without a real node."""

import datetime
import unittest
from dataclasses import replace

import posnet
from posnet import ApprovalFile, Part, Transaction, cbor, keys
from posnet.approvals import check_expiry
from posnet.assets import asset_number
from posnet.cancellations import cancels_ticket, without_pos
from posnet.deadline import Deadline
from posnet.deals import Intent
from posnet.nonces import Verdict, judge
from posnet.outcomes import Holder, Outcome
from posnet.parts import same_payments, weight_of
from posnet.tickets import parse_used_by
from posnet.transactions import Signed

from .fixtures import CLIENT, GENESIS, KEY, OTHER, RECIPIENT, SENDER, VECTORS, key_of, row
from .ticket_node import TicketNode, ticket_of

APPROVED = VECTORS["approvedTransactions"]
KEYS = {v["address"]: key_of(v["seedOf"]) for v in VECTORS["testKeys"]}
WAGE = Part(RECIPIENT, 5, "POS")
EUROS = Part(RECIPIENT, 10_000, "EURB.812.3")
BOLTS = Part(SENDER, 5, "BOLT.815.0", "bolts", RECIPIENT)


def deal(*parts: Part) -> Transaction:
    """Returns a nameless deal."""
    return replace(Intent.deal("an exchange", SENDER, parts, "trade-1").want, nonce=ticket_of("an exchange"))


class Deals(unittest.TestCase):
    def test_tickets_and_the_numbers_of_assets_are_those_of_the_vectors(self) -> None:
        for v in VECTORS["tickets"]:
            self.assertEqual(ticket_of(v["name"]), int(v["ticket"]))
        for v in VECTORS["assets"]:
            self.assertEqual(asset_number(v["asset"]), int(v["number"]))
        for v in VECTORS["badAssets"]:
            with self.subTest(v["why"]), self.assertRaises(ValueError):
                asset_number(v["text"])

    def test_approval_files_are_read_signed_and_written_as_in_the_vectors(self) -> None:
        for v in APPROVED:
            with self.subTest(v["name"]):
                file = ApprovalFile.parse(v["file"])
                self.assertEqual((file.tx, file.tx.id, str(file)), (Transaction.from_json(v["tx"]), v["id"], v["file"]))
                self.assertEqual(weight_of(file.tx, len(file.approvals)), v["weight"])
                for a in file.approvals:
                    self.assertEqual(keys.approve(KEYS[a.key], a.account, file.tx, GENESIS, Deadline(None)), a)
        self.assertEqual(deal(EUROS, BOLTS), replace(Transaction.from_json(APPROVED[1]["tx"]), fee=0, valid_until=0))

    def test_a_damaged_or_ambiguous_approval_file_is_refused(self) -> None:
        repeated = {"text": APPROVED[2]["file"].replace("{", '{"tx": "00",'), "why": "a repeated field"}
        for v in [*VECTORS["badApprovalFiles"], repeated]:
            with self.subTest(v["why"]), self.assertRaises(ValueError):
                ApprovalFile.parse(v["text"])
        for encoding in ["", "9b" + "ff" * 8, "5b" + "ff" * 8, "818181818100", "20", "1c" + "ff" * 16]:
            with self.subTest(encoding), self.assertRaises(ValueError):
                cbor.decode(bytes.fromhex(encoding))

    def test_a_stored_deal_keeps_its_format_and_is_verified(self) -> None:
        stored = Signed.parse((CLIENT / "tests/stored_deal.json").read_text(encoding="utf-8").strip())
        self.assertEqual(stored.tx.id, APPROVED[0]["id"])
        self.assertEqual(keys.sign(KEY, stored.tx, GENESIS, Deadline(None)), stored)
        self.assertTrue(keys.is_signed(stored, GENESIS))
        self.assertFalse(keys.is_signed(Signed.parse(stored.text.replace("invoice-17", "invoice-18")), GENESIS))

    def test_an_invalid_deal_is_refused_before_it_is_signed(self) -> None:
        for change in [{"to": SENDER}, {"amount": 1 << 60}, {"amount": 1.5}, {"memo": "ü" * 21}, {"asset": ""}]:
            with self.subTest(change), self.assertRaises(posnet.InvalidPayment):
                deal(WAGE, replace(WAGE, **change))
        for count in (0, 101):
            with self.subTest(count), self.assertRaises(posnet.InvalidPayment):
                deal(*[WAGE] * count)

    def test_only_an_adjust_that_changes_no_stake_is_a_cancellation(self) -> None:
        usual = Intent.cancellation("a", SENDER).on_chain(GENESIS).want
        free = without_pos(usual, OTHER)
        self.assertTrue(cancels_ticket(free) and same_payments(usual, free))
        for other in (replace(free, amount=1), replace(free, payload=cbor.encode(0)), replace(free, nonce=1)):
            self.assertFalse(cancels_ticket(other), other)

    def test_a_cancellation_outbids_a_payment_without_a_fee(self) -> None:
        self.assertEqual(Intent.cancellation("a", SENDER).fee_rate(0, replace(deal(WAGE), fee=0)), 1)

    def test_payments_are_the_same_in_any_order_but_not_in_another_number_or_asset(self) -> None:
        self.assertEqual(deal(WAGE).kind, "transfer")
        self.assertTrue(same_payments(deal(WAGE, EUROS), deal(replace(EUROS, memo="trade-1"), WAGE)))
        self.assertFalse(same_payments(deal(WAGE), deal(WAGE, WAGE)))
        self.assertFalse(same_payments(deal(EUROS), deal(replace(EUROS, asset="EURB.812.4"))))

    def test_a_transfer_is_not_paid_again_if_the_deal_that_used_its_nonce_contains_it(self) -> None:
        for by, verdict in [(deal(EUROS, WAGE), Verdict.AMBIGUOUS), (deal(replace(EUROS, amount=5)), Verdict.FAILED)]:
            by = replace(by, nonce=7)
            self.assertIs(judge(replace(deal(WAGE), nonce=7), Outcome("replaced", by=Holder(by.id, by))), verdict)

    def test_the_transaction_of_a_ticket_counts_only_if_it_matches_the_record(self) -> None:
        tx = deal(EUROS)
        record = {"id": tx.id, "height": 6}
        self.assertEqual(parse_used_by(SENDER, tx.nonce, {**record, "transaction": row(tx)}).tx, tx)
        self.assertIsNone(parse_used_by(SENDER, tx.nonce, {**record, "transaction": row(replace(tx, memo=b""))}).tx)

    def test_a_change_of_keys_needs_the_old_and_the_new_keys_and_has_no_parts(self) -> None:
        net = posnet.connect(TicketNode(self).url)
        payload = cbor.encode([1, [1, 1, sorted(map(posnet.parse_address, (RECIPIENT, OTHER)))]])
        tx = replace(deal(EUROS), kind="keys", to=SENDER, valid_until=9, payload=payload)
        file = net.approve(KEY, ApprovalFile(GENESIS, tx))
        self.assertEqual([(m.new, m.more) for m in net.missing(file)], [(True, 1)])
        self.assertRaises(ValueError, net.parts, file)

        file = net.approve(KEYS[OTHER], file, account=SENDER)
        self.assertEqual(net.missing(file), [])
        self.assertEqual(net.approve(KEYS[RECIPIENT], file, account=SENDER), file)

    def test_an_account_gives_under_a_long_expiry_only_if_it_accepts_that(self) -> None:
        tomorrow = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=1)
        tx = replace(deal(EUROS, BOLTS), valid_until=int(1000 * tomorrow.timestamp()))
        check_expiry(tx, SENDER, None)
        check_expiry(tx, RECIPIENT, tomorrow)
        self.assertRaises(posnet.Refused, check_expiry, tx, RECIPIENT, None)
        self.assertRaises(posnet.Refused, check_expiry, replace(tx, valid_until=900), RECIPIENT, tomorrow)

    def test_amounts_of_assets_are_converted_without_rounding(self) -> None:
        self.assertEqual([posnet.parse_units("70.5", decimals=2), posnet.parse_units("10", decimals=0)], [7050, 10])
        self.assertEqual([posnet.format_units(-5, decimals=2), posnet.format_units(10, decimals=0)], ["-0.05", "10"])
        for text in ["1.234", "1,5", "-1", "", "1."]:
            self.assertRaises(ValueError, posnet.parse_units, text, decimals=2)
