"""A secret in place of the name of its file."""

import os
import tempfile
import unittest
from unittest import mock

import posnet

NODE = "http://127.0.0.1:1"
SECRETS = [
    "xyzzy",
    "7f3a9c1d5e7b2a4cxyzzy.prod",
    "xyzzy/payments/xyzzy",
    "/Qx+xyzzy//In/xyzzy==",
    "xyzzy" * 1000,
    "-----BEGIN EXAMPLE-----\nxyzzy\n-----END EXAMPLE-----",
]


def as_variable(variable):
    def read(name):
        with mock.patch.dict(os.environ, {variable: name}):
            posnet.connect(NODE)

    return read


# What an error calls each setting. The caller of load_key knows its own.
SETTINGS = {
    "": posnet.load_key,
    "POSNET_API_TOKEN_FILE": as_variable("POSNET_API_TOKEN_FILE"),
    "POSNET_CONNECTION_DIR": as_variable("POSNET_CONNECTION_DIR"),
    "connection_dir": lambda name: posnet.connect(NODE, connection_dir=name),
}


class FileNames(unittest.TestCase):
    def errors(self, read, name):
        """Returns the messages of an error and of all that led to it."""
        with self.assertRaises((OSError, ValueError)) as caught:
            read(name)
        error, messages = caught.exception, []
        while error:
            messages.append(str(error))
            error = error.__context__
        return " ".join(messages)

    def test_no_error_repeats_a_secret(self):
        for setting, read in SETTINGS.items():
            for secret in SECRETS:
                with self.subTest(setting, secret=secret[:30]):
                    self.assertNotIn("xyzzy", self.errors(read, secret))

    def test_an_error_has_the_setting_and_the_part_of_the_path_that_exists(self):
        with tempfile.TemporaryDirectory() as directory:
            for setting, read in SETTINGS.items():
                with self.subTest(setting):
                    text = self.errors(read, os.path.join(directory, "mistyped", "name"))
                    self.assertIn(setting, text)
                    self.assertIn(repr(os.path.join(directory, "…")), text)
