"""A secret in place of the name of its file."""

import os
import unittest
from unittest import mock

import posnet

from .fixtures import VECTORS

NODE = "http://127.0.0.1:1"


def as_token_file(name):
    with mock.patch.dict(os.environ, {"POSNET_API_TOKEN_FILE": name}):
        posnet.connect(NODE)


def as_directory(name):
    posnet.connect(NODE, connection_dir=name)


class FileNames(unittest.TestCase):
    def test_an_error_repeats_only_a_name_that_is_no_secret(self):
        for read in (posnet.load_key, as_token_file, as_directory):
            for v in VECTORS["fileNames"]:
                with self.subTest(read.__name__, name=v["name"]):
                    with self.assertRaises((OSError, ValueError)) as caught:
                        read(v["name"])
                    text = f"{caught.exception} {caught.exception.__context__}"
                    self.assertEqual("xyzzy" in text, not v["isSecret"])
                    self.assertEqual("a file name was expected" in text, v["isSecret"])
