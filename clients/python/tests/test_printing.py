"""What is printed or sent: memos cannot forge output, and credentials stay private."""

import itertools
import traceback
import unittest

import posnet

from .fixtures import ScriptedNode


class Memos(unittest.TestCase):
    def test_ordinary_text_is_unchanged(self) -> None:
        for memo in ["", "order 4711", 'a "b" c', r"C:\users\new", "café 注文 שלום", "👩\u200d👧"]:
            self.assertEqual(posnet.escape(memo.encode()), memo)

    def test_unsafe_characters_and_bytes_are_escaped(self) -> None:
        for character in "\0\t\n\r\x1b\x7f\x85\x9b\u2028\u2029\u061c\u200f\u202e\u2066":
            self.assertEqual(posnet.escape(f"a{character}b".encode()), f"a\\u{ord(character):04x}b")
        self.assertEqual(posnet.escape(b"a\xff\x85"), r"a\xff\x85")

    def test_different_memos_are_printed_differently(self) -> None:
        parts = [b"\\", b"u000a", b"u005c", b"xff", b"\n", b"\xff"]
        memos = [b"".join(memo) for length in range(5) for memo in itertools.product(parts, repeat=length)]
        self.assertEqual(len({posnet.escape(memo) for memo in memos}), len(memos))


class Credentials(unittest.TestCase):
    def test_a_redirect_gets_no_credentials(self) -> None:
        proxy = ScriptedNode(self)
        target = ScriptedNode(self)
        proxy.redirect = target.url

        posnet.connect(proxy.url, token="token", timeout=None)
        posnet.connect(proxy.url.replace("//", "//shop:p%40ss@"), token="token", timeout=None)

        self.assertEqual(set(proxy.authorizations), {"Bearer token", "Basic c2hvcDpwQHNz"})
        self.assertEqual(set(target.authorizations), {None})

    def test_the_error_for_a_bad_url_or_token_has_no_credentials(self) -> None:
        for url, token in [
            ("shop:secret@127.0.0.1", ""),
            ("http://shop:secret/x@127.0.0.1", ""),
            ("http://127.0.0.1:1/secret@127.0.0.1", ""),
            ("http://127.0.0.1:1#secret@127.0.0.1", ""),
            ("http://shop:secret@[", ""),
            ("http://127.0.0.1:1", "secret\nsecret"),
        ]:
            with self.subTest(url):
                with self.assertRaises(ValueError) as caught:
                    posnet.connect(url, token=token, timeout=1)
                self.assertNotIn("secret", "".join(traceback.format_exception(ValueError, caught.exception, None)))
