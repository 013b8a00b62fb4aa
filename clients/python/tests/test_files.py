"""Approval files, with and without the field."""

from __future__ import annotations

import json
from dataclasses import replace

from posnet import ApprovalFile, Part, Transaction, cbor
from posnet.name_field import ChainName, NameField, field_of

from .fixtures import GENESIS, KEY, OTHER, RECIPIENT, SENDER, VECTORS, key_of
from .scene import CANCELLATION, DIFFERENT, PARTS, PAYMENT, Scene, file_of
from .ticket_node import named, nameless

CONTENT = b"c" * 16


def with_field(tx: Transaction, field: NameField) -> Transaction:
    return replace(tx, name=cbor.encode(list(field)))


def deal_of_run(name: str) -> Transaction:
    """Returns a deal of the run "wages", which has two."""
    return with_field(nameless(name, PAYMENT), NameField(ChainName.of(GENESIS, "wages").tag, CONTENT, deals=2))


class Files(Scene):
    def old_file(self, name: str) -> ApprovalFile:
        return file_of(name, nameless(name, PAYMENT))

    def test_names_are_read_and_written_as_in_the_vectors(self) -> None:
        for v in VECTORS["namedApprovalFiles"]:
            for text in (v["text"], v["version1"], json.dumps(json.loads(v["text"]), sort_keys=True)):
                file = ApprovalFile.parse(text)
                self.assertEqual((file.name, json.loads(str(file))), (v["name"], json.loads(v["text"])))

    def test_a_file_with_the_name_of_another_ticket_is_damaged(self) -> None:
        stored = json.loads(str(self.old_file("a")))
        self.assertRaisesRegex(ValueError, "name 'b'", ApprovalFile.parse, json.dumps({**stored, "name": "b"}))

        del stored["name"]
        self.assertIsNone(ApprovalFile.parse(json.dumps(stored)).name)

    def test_a_nameless_payment_needs_its_name_until_its_ticket_is_used(self) -> None:
        unnamed = replace(self.old_file("a"), name=None)
        for file in (unnamed, replace(unnamed, name="b")):
            self.assert_code("no_name", self.net.approve, KEY, file)
            self.assert_code("no_name", self.net.send, file)
        self.assertEqual(self.node.sent, [])

        paid = self.net.send(self.net.approve(KEY, replace(unnamed, name="a")))
        self.assertEqual(self.net.send(unnamed), paid)

    def test_another_payer_approves_and_sends_a_nameless_exchange(self) -> None:
        file = self.net.propose(RECIPIENT, "a", [Part(OTHER, 5, "POS", sender=SENDER)])
        self.net.send(self.net.approve(KEY, replace(file, name=None, tx=replace(file.tx, name=b""))))

    def test_white_space_that_is_not_the_name_is_no_name_and_no_error(self) -> None:
        file = self.old_file("a")
        plain = json.dumps(json.loads(str(replace(file, name=None))))
        for bits in ["", "\t", " " * 8, "\t" * 8, " \t\t   \t "]:
            parsed = ApprovalFile.parse("{" + bits + plain[1:])
            self.assertEqual((parsed.name, parsed, hash(parsed)), (None, file, hash(file)))
        self.assertIsNone(replace(file, tx=nameless("b", PAYMENT), approvals=()).name)

    def test_a_new_file_has_a_name_of_at_most_1024_bytes(self) -> None:
        self.assertEqual(ApprovalFile.parse(str(self.net.propose(SENDER, "ü" * 512, PARTS))).name, "ü" * 512)
        for name in ("x" * 1025, "caf\udce9"):
            self.assert_code("invalid_payment", self.net.propose, SENDER, name, PARTS)

    def test_a_field_that_hides_something_from_the_approver_is_refused(self) -> None:
        tx = named("a", PAYMENT)
        field = field_of(tx)
        for why, (name, bad) in {
            "no name": (None, tx),
            "another invoice": ("a", with_field(tx, field._replace(reference=CONTENT))),
            "another content": ("a", with_field(tx, field._replace(content=CONTENT))),
            "another ticket in also": ("a", with_field(tx, field._replace(also=field.also + 1))),
            "again beyond the payments": ("a", with_field(tx, field._replace(again=b"\1"))),
            "again twice": ("a", with_field(tx, field._replace(again=b"\0\0"))),
            "a payment as a cancellation": ("a", replace(tx, name=named("a", CANCELLATION).name)),
            "a cancellation as a payment": ("a", ChainName.of(GENESIS, "a").single(CANCELLATION, b"")),
            "a deal beyond the run": ("wages#3", deal_of_run("wages#3")),
            "a deal of another run": ("rent#1", deal_of_run("rent#1")),
            "no CBOR": ("a", replace(tx, name=b"\xff")),
        }.items():
            with self.subTest(why), self.assertRaises(ValueError):
                ApprovalFile(GENESIS, bad, name=name)

    def test_a_file_whose_name_is_taken_is_neither_proposed_nor_approved(self) -> None:
        for form in (named, nameless):
            for code, by in {"already_paid": PAYMENT, "cancelled": CANCELLATION, "other_payment": DIFFERENT}.items():
                self.node.use(form(code, by))
                self.assert_code(code, self.net.propose, SENDER, code, PARTS)
                self.assert_code(code, self.net.approve, KEY, file_of(code, named(code, PAYMENT)))
                self.assert_code(code, self.net.approve, KEY, self.old_file(code))

        self.node.hold(nameless("a#1", PAYMENT))
        self.assert_code("name_in_use", self.net.propose, SENDER, "a", PARTS)
        self.assert_code("name_in_use", self.net.approve, KEY, self.old_file("a"))

        self.node.hold(named("b", PAYMENT))
        self.net.approve(KEY, self.net.propose(SENDER, "b", PARTS))  # the chain accepts only one of the two

    def test_a_nameless_file_is_approved_and_sent_on_version_3_without_a_new_parameter(self) -> None:
        self.node.protocol = 3
        file = self.net.approve(KEY, ApprovalFile(GENESIS, nameless("a", PAYMENT), name="a"))
        self.assertEqual(self.net.send(file).id, file.tx.id)
        self.assertEqual([path for _, path in self.node.requests if "name=" in path or "/invoices" in path], [])

    def test_an_expired_file_is_refused(self) -> None:
        self.script("expired")
        self.assert_code("expired", self.net.send, file_of("a", named("a", PAYMENT)))

    def test_any_transaction_under_the_name_of_its_run_stops_a_nameless_first_deal(self) -> None:
        for code, take, tx in [
            ("other_payment", self.node.use, nameless("a", PAYMENT)),
            ("other_payment", self.node.use, named("a", PAYMENT)),
            ("cancelled", self.node.use, named("a", CANCELLATION)),
            ("not_known", self.node.hold, named("a", PAYMENT)),
        ]:
            take(tx)
            self.assert_code(code, self.net.send, self.old_file("a#1"))
        self.assert_sent()

    def test_a_deal_of_a_run_is_paid_by_its_own_ticket_and_stopped_by_the_record_of_the_name(self) -> None:
        file = file_of("wages#2", deal_of_run("wages#2"))
        for code, content in {"other_payment": b"o" * 16, "cancelled": b""}.items():
            self.node.use_for_run("wages", content, unpaid=1)
            self.assert_code(code, self.net.send, file)

        self.node.use_for_run("wages", CONTENT, unpaid=1)
        self.assertFalse(self.net.send(file).earlier)
        self.node.use_for_run("wages", b"", unpaid=1)
        self.assertTrue(self.net.send(file).earlier)

    def test_a_deal_that_is_paid_during_the_read_is_not_called_cancelled(self) -> None:
        file = file_of("wages#2", deal_of_run("wages#2"))
        self.node.use_for_run("wages", b"", unpaid=1)
        self.node.tickets[ChainName.of(GENESIS, "wages").ticket]["usedBy"]["height"] = 7

        def pay_deal() -> None:
            self.node.use(file.tx)
            self.node.tickets[file.tx.nonce]["height"] = 7

        self.node.after_name_read = pay_deal
        self.assertEqual(self.net.send(file).id, file.tx.id)

    def test_merging_adds_the_name_and_only_the_missing_approvals(self) -> None:
        self.node.keys = {"pay": 2, "admin": 2, "keys": [SENDER, RECIPIENT, OTHER]}
        file = ApprovalFile(GENESIS, nameless("a", PAYMENT), name="a")
        copies = [self.net.approve(key_of(v["seedOf"]), file, account=SENDER) for v in VECTORS["testKeys"]]

        merged = self.net.merge(replace(copies[0], name=None), *copies)
        self.assertEqual((merged.name, {a.key for a in merged.approvals}), ("a", {SENDER, RECIPIENT}))
        self.assert_code("other_transaction", self.net.merge, file, self.old_file("b"))
