"""The table "Outcomes" of docs/client-rules.md, row by row."""

import unittest
from dataclasses import replace

from posnet import Transaction
from posnet.drafts import raised_fee
from posnet.fields import MALFORMED
from posnet.nonces import Verdict, judge
from posnet.outcomes import Holder, Outcome, parse_outcome

from .fixtures import OTHER, RECIPIENT, SENDER, row

TX = Transaction("transfer", SENDER, 7, RECIPIENT, amount=5, fee=1000, valid_until=99, memo=b"order")
EQUAL = replace(TX, valid_until=100)
CANCELLATION = replace(TX, to=SENDER, amount=1, memo=b"", fee=1100)


def replaced_by(by: Transaction) -> Outcome:
    return Outcome("replaced", by=Holder(by.id, by))


class Outcomes(unittest.TestCase):
    def test_the_status_decides_unless_another_transaction_used_the_nonce(self) -> None:
        self.assertIs(judge(TX, Outcome("final")), Verdict.PAID)
        self.assertIs(judge(TX, Outcome("expired")), Verdict.FAILED)

    def test_the_transaction_that_used_the_nonce_decides(self) -> None:
        for name, by, verdict in [
            ("only the fee differs", replace(TX, fee=2000), Verdict.PAID),
            ("a cancellation", CANCELLATION, Verdict.CANCELLED),
            ("the cancellation of another payment", replace(CANCELLATION, valid_until=100), Verdict.FAILED),
            ("a transfer to itself with a memo", replace(CANCELLATION, memo=b"x"), Verdict.FAILED),
            ("a larger transfer to itself", replace(CANCELLATION, amount=2), Verdict.FAILED),
            ("a stake on itself", replace(CANCELLATION, kind="stake"), Verdict.FAILED),
            ("an equal payment", EQUAL, Verdict.AMBIGUOUS),
            ("another kind", replace(TX, kind="stake"), Verdict.FAILED),
            ("another recipient", replace(TX, to=OTHER), Verdict.FAILED),
            ("another amount", replace(TX, amount=6), Verdict.FAILED),
            ("another memo", replace(TX, memo=b""), Verdict.FAILED),
            ("another payload", replace(TX, payload=b"x"), Verdict.FAILED),
        ]:
            with self.subTest(name):
                self.assertIs(judge(TX, replaced_by(by)), verdict)

    def test_no_expiry_is_never_the_same_expiry(self) -> None:
        tx = replace(TX, valid_until=0)
        self.assertIs(judge(tx, replaced_by(replace(tx, fee=2000))), Verdict.AMBIGUOUS)
        self.assertIs(judge(tx, replaced_by(replace(CANCELLATION, valid_until=0))), Verdict.FAILED)

    def test_only_a_well_formed_answer_counts(self) -> None:
        good = {"id": TX.id, "status": "replaced", "height": 6, "by": row(EQUAL)}
        self.assertEqual(parse_outcome(TX, good), Outcome("replaced", 6, Holder(EQUAL.id, EQUAL, 6)))

        for name, change in {
            "another ID": {"id": EQUAL.id},
            "an unknown status": {"status": "lost"},
            "another sender": {"by": row(replace(EQUAL, sender=OTHER))},
            "another nonce": {"by": row(replace(EQUAL, nonce=8))},
            "replaced by itself": {"by": row(TX)},
            "contents that do not match the ID": {"by": {**row(replace(EQUAL, memo=b"")), "id": EQUAL.id}},
            "final without a transaction": {"status": "final"},
            "final with another transaction": {"status": "final", "transaction": row(EQUAL)},
        }.items():
            with self.subTest(name), self.assertRaises(MALFORMED):
                parse_outcome(TX, {**good, **change})

    def test_a_fee_rises_by_at_least_a_tenth(self) -> None:
        self.assertEqual(raised_fee(1001, min_fee=1002), 1102)
        self.assertEqual(raised_fee(1000, min_fee=5000), 5000)
