"""Key files."""

from __future__ import annotations

import tempfile
import unittest
from pathlib import Path

from posnet.keys import load_key


class KeyFileTest(unittest.TestCase):
    def test_a_file_above_the_limit_is_refused(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            path = Path(directory, "key.pem")
            path.write_bytes(b"#" * 20_000)
            with self.assertRaisesRegex(ValueError, "more than 16 KiB"):
                load_key(path)
