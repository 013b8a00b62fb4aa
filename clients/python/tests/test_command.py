"""posnet-pay."""

from __future__ import annotations

import io
import sys
from typing import Any
from unittest import mock

from cryptography.hazmat.primitives import serialization

from posnet import cli

from .fixtures import KEY, OTHER, RECIPIENT, directory
from .scene import Scene


class Command(Scene):
    def setUp(self) -> None:
        super().setUp()
        self.directory = directory(self)

    def run_pay(self, *flags: str, name: str = "a") -> tuple[Any, str, str]:
        key_file = self.directory / "key.pem"
        form = serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        key_file.write_bytes(KEY.private_bytes(*form))
        common = ["--node", self.node.url, "--database", str(self.directory / "posnet.db"), "--timeout", "1m"]
        payment = ["pay", name, "--key", str(key_file), "--to", RECIPIENT, "--amount", "1.5"]

        code, out, err = 0, io.StringIO(), io.StringIO()
        with mock.patch.multiple(sys, argv=["posnet-pay", *common, *payment, *flags], stdout=out, stderr=err):
            try:
                cli.main()
            except SystemExit as ended:
                code = ended.code
        return code, out.getvalue(), err.getvalue()

    def test_an_earlier_payment_is_pointed_out_beside_the_same_output(self) -> None:
        first, again = self.run_pay(), self.run_pay()
        self.assertEqual(first, (0, self.node.sent[0].id + "\n", ""))
        note = "'a' was already paid on 2026-01-02 03:04:05 UTC in block 6; this run paid nothing\n"
        self.assertEqual(again, (0, first[1], note))

    def test_a_second_recipient_or_amount_is_wrong_usage(self) -> None:
        self.assertEqual([self.run_pay("--to", OTHER)[0], self.run_pay("--amount", "2")[0]], [2, 2])
        self.assertEqual(self.node.sent, [])

    def test_other_repeated_flags_warn(self) -> None:
        code, _, err = self.run_pay("--amount", "1.50", "--timeout", "2m", "--memo", "x", "--memo", "y")
        self.assertEqual((code, self.node.sent[0].memo), (0, b"y"))
        for warning in ("--amount is repeated", "--timeout is repeated", "--memo is repeated"):
            self.assertIn(warning, err)

    def test_a_new_name_with_a_line_end_is_refused(self) -> None:
        code, _, err = self.run_pay(name="a\r")
        self.assertEqual((code, self.node.sent), (1, []))
        self.assertIn("write 'a'", err)

    def test_a_paid_invoice_needs_the_flag_again_and_nothing_is_stored(self) -> None:
        self.assertEqual(self.run_pay("--memo", "rent", name="january")[0], 0)
        code, _, err = self.run_pay("--memo", "rent", name="february")
        self.assertEqual((code, err.partition(":")[0]), (1, "invoice_paid"))
        self.assertEqual(self.run_pay("--memo", "rent", "--again", name="february")[0], 0)
        self.assertEqual([path.name for path in self.directory.iterdir()], ["key.pem"])
