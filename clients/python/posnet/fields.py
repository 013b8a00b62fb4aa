"""Strict reading of JSON that comes from a node or an outbox."""

from __future__ import annotations

from typing import Any

# What reading a document of the wrong shape raises.
MALFORMED = (ValueError, LookupError, TypeError, AttributeError, RecursionError)


def number(value: object) -> int:
    """Returns an unsigned 64-bit integer, which JSON has as a number or as a string of digits."""
    if isinstance(value, str) and value.isascii() and value.isdigit():
        value = int(value)
    if isinstance(value, bool) or not isinstance(value, int) or not 0 <= value < 1 << 64:
        raise ValueError(f"{value!r} is not a whole number from 0")
    return value


def signed(value: object) -> int:
    """Returns an amount that may be negative, which JSON has as a string."""
    if isinstance(value, str) and value.startswith("-"):
        return -number(value[1:])
    return number(value)


def text(value: object) -> str:
    """Returns a string that is not empty."""
    if not isinstance(value, str) or not value:
        raise ValueError(f"{value!r} is empty or not a string")
    return value


def hears_quorum(status: Any) -> bool:
    """Reports whether a status shows more than two thirds of the stake, including validators that are behind."""
    heard = number(status["onlineStake"]) + number(status.get("trailingStake", 0))
    return 3 * heard > 2 * number(status["totalStake"])
