"""The API token of the environment."""

import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from posnet.tokens import token_from_environment


class TokenFile(unittest.TestCase):
    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        self.file = Path(directory.name, "tokens")

    def token(self, variable: str = "") -> str:
        with mock.patch.dict(os.environ, POSNET_API_TOKEN=variable, POSNET_API_TOKEN_FILE=str(self.file)):
            return token_from_environment()

    def test_the_first_token_that_may_submit_is_sent(self) -> None:
        mixed = "#old\r\nother ann read-only # May\r\n right shop\r\nnext"
        for text in ["right", mixed, "right read-only\nother read-only"]:
            for encoding in ["utf-8", "utf-8-sig", "utf-16"]:
                self.file.write_bytes(text.encode(encoding))
                self.assertEqual(self.token(), "right", (text, encoding))

    def test_a_file_without_a_token_is_an_error_unless_the_variable_has_one(self) -> None:
        self.assertRaisesRegex(ValueError, "POSNET_API_TOKEN_FILE", self.token)
        self.file.write_text("# none\n")
        self.assertRaisesRegex(ValueError, "has no token", self.token)
        self.assertEqual(self.token("right"), "right")

    def test_a_file_that_is_too_large_is_an_error(self) -> None:
        self.file.write_text("token\n" * 20_000)
        self.assertRaisesRegex(ValueError, "larger than 64 KiB", self.token)
