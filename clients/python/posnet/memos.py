"""Memos, which are untrusted bytes: their JSON form, and a form that is safe to print."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from . import arguments

MAX_MEMO_BYTES = 128

_UNSAFE = re.compile(
    r"[\x00-\x1f\x7f-\x9f]"  # C0 and C1 controls
    r"|[\u2028\u2029]"  # line and paragraph separators
    r"|[\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]"  # controls of the direction of text
    r"|[\ud800-\udfff]"  # surrogates, which stand for bytes that are not UTF-8
    r"|\\(?=u[0-9a-fA-F]{4}|x[0-9a-fA-F]{2})"  # a backslash that would read as an escape
)


def memo_of(tx: Mapping[str, Any]) -> bytes:
    """Returns the memo of a transaction in the API's JSON form."""
    if not hasattr(tx, "get"):
        raise arguments.wrong_type("tx", tx, "a transaction in the API's JSON form")
    if "memoHex" in tx:
        return bytes.fromhex(tx["memoHex"])
    return str.encode(tx.get("memo", ""))


def memo_fields(memo: bytes) -> dict[str, str]:
    """Returns a memo in the API's JSON form."""
    try:
        return {"memo": memo.decode()}
    except UnicodeDecodeError:
        return {"memoHex": memo.hex()}


def escape(memo: str | bytes) -> str:
    r"""Returns one line that cannot control a terminal. Different memos give different lines.

    Ordinary text is unchanged. An unsafe character becomes \uXXXX, and a byte that is not UTF-8 becomes \xXX.
    """
    if not isinstance(memo, str):
        memo = arguments.memo(memo).decode(errors="surrogateescape")
    return _UNSAFE.sub(_escape_character, memo)


def _escape_character(match: re.Match[str]) -> str:
    code = ord(match[0])
    if 0xDC80 <= code <= 0xDCFF:
        return f"\\x{code - 0xDC00:02x}"
    return f"\\u{code:04x}"
