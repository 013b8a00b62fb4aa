"""Checks of the values that programs pass. Each error is a ValueError that names its argument."""

from __future__ import annotations

import datetime
import decimal
import logging
import math
import numbers
import os
import re
from collections.abc import Iterable

from .addresses import parse_address

_EXACT_FLOATS = 1 << 53  # from here on, a float may be a rounded integer


def warn(text: str) -> None:
    """The prefix is for programs that have not configured logging, which print only the message."""
    logging.getLogger("posnet").warning("warning: %s", text)


def wrong_type(argument: str, value: object, expected: str) -> ValueError:
    """The error does not show the value, which may be a secret."""
    found = "None" if value is None else f"of type {type(value).__name__}"
    return ValueError(f"{argument} is {found}: give {expected}")


def format_size(size: int) -> str:
    """Returns a number of bytes for a message. It never rounds."""
    return f"{size >> 10} KiB" if size > 1024 and size % 1024 == 0 else f"{size} bytes"


def address(argument: str, value: str) -> bytes:
    """Returns the public key of an address."""
    try:
        return parse_address(value)
    except (TypeError, ValueError):
        raise ValueError(f"{argument}: {value!r} is not an address: copy it again") from None


def text(argument: str, value: object) -> str:
    if not isinstance(value, str):
        raise wrong_type(argument, value, "a str")
    return value


def texts(argument: str, value: object) -> list[str]:
    """Returns one text or several as a list."""
    if isinstance(value, (str, bytes)) or not isinstance(value, Iterable):
        return [text(argument, value)]
    return [text(f"an item of {argument}", item) for item in value]


def memo(value: str | bytes) -> bytes:
    try:
        return value.encode() if isinstance(value, str) else bytes(memoryview(value))
    except (TypeError, UnicodeError):
        raise ValueError(f"memo is {value!r}: give valid text or bytes") from None


def path(argument: str, value: str | os.PathLike[str]) -> str:
    try:
        return os.fsdecode(value)
    except TypeError:
        raise wrong_type(argument, value, "a path") from None


def integer(argument: str, value: object) -> int:
    """Accepts each exact form of a whole number, as a database or the environment returns it."""
    if isinstance(value, numbers.Integral) and not isinstance(value, bool):
        return int(value)
    if isinstance(value, str) and re.fullmatch("-?[0-9]+", value):
        return int(value)
    if isinstance(value, decimal.Decimal) and value.is_finite() and value == value.to_integral_value():
        return int(value)
    if isinstance(value, float) and value.is_integer() and abs(value) < _EXACT_FLOATS:
        return int(value)
    raise ValueError(f"{argument} is {value!r}: give a whole number")


def seconds(argument: str, value: object) -> float:
    """A duration that is over is no error: it may be what is left of the caller's own deadline."""
    if not isinstance(value, (numbers.Real, decimal.Decimal)) or math.isnan(value):
        raise ValueError(f"{argument} is {value!r}: give a number of seconds")
    if isinstance(value, bool) or float(value) <= 0:
        warn(f"{argument} is {value!r}: give a number of seconds above 0")
    return float(value)


def moment(argument: str, value: object) -> datetime.datetime:
    """A time without a zone is refused, because it would depend on the machine."""
    if not isinstance(value, datetime.datetime):
        raise wrong_type(argument, value, "a datetime with a time zone")
    if value.utcoffset() is None:
        raise ValueError(f"{argument}: {value} has no time zone: give one, such as tzinfo=datetime.timezone.utc")
    return value


def check_cursor(cursor: object) -> None:
    """The nodes would take an empty cursor for none, and skip what has happened since. They check all others."""
    if cursor is not None and not cursor:
        raise ValueError(f"the cursor is empty: give the `next` of a page, or None instead of {cursor!r}")
