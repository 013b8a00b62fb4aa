"""Names that are not text.

A name's ticket is that of `str(name)`, and an outbox gets the value itself. So b"invoice-17" and 17.0 are other
payments than their *plain texts*, "invoice-17" and "17". Converting them would repeat their earlier payments.
"""

from __future__ import annotations

import contextlib
import enum
import numbers
import re
import uuid
from typing import Union, cast

from . import arguments
from .errors import InvalidPayment

Name = Union[str, int, uuid.UUID]  # the types that have one obvious text

_MISSING = ("None", "nan", "NaN", "NaT", "<NA>")  # how empty cells of tables print
_MEMORY_ADDRESS = re.compile("<.* at 0x[0-9a-fA-F]+")


def as_given(name: Name) -> str:
    """Changes only the static type. An outbox must get the value itself, under which it has earlier payments."""
    return cast(str, name)


def check_name(name: object) -> None:
    """Raises InvalidPayment for a name that would make unrelated payments one, or one payment several."""
    is_text = isinstance(name, (str, bytes, bytearray))
    is_missing = not is_text and str(name) in _MISSING
    if is_missing or not plain_text(name).strip():
        raise InvalidPayment("the payment's name is empty: give each payment its own, such as order-4711")

    is_unordered = isinstance(name, (set, frozenset)) and len(name) > 1
    if is_unordered or (not is_text and _MEMORY_ADDRESS.search(str(name))):
        raise InvalidPayment(f"the name {name} has no stable text, so a retry would pay again: give a str")


def plain_text(name: object) -> str:
    """Returns the text under which another part of the program is likely to know the same payment."""
    if isinstance(name, enum.Enum) and isinstance(name, (str, int)):
        return str(name.value)
    if isinstance(name, (bytes, bytearray)):
        return name.decode(errors="surrogateescape")
    if isinstance(name, numbers.Number):
        with contextlib.suppress(ValueError):
            return str(arguments.integer("name", name))
    return str(name)


def type_warning(name: object) -> str:
    fact = f"the name {name!r} is of type {type(name).__name__}, and is the payment {str(name)!r}"
    if plain_text(name) != str(name):
        fact += f", not {plain_text(name)!r}"
    return f"{fact}. Give new payments a str, but repeat earlier ones with the same value, or they are paid again"


def is_plain(name: object) -> bool:
    """Reports whether a name has one obvious text, and its ticket is that of this text."""
    has_one_text = isinstance(name, (str, numbers.Integral, uuid.UUID)) and not isinstance(name, bool)
    return has_one_text and plain_text(name) == str(name)
