"""Which names a new payment can have: "New names" in docs/client-rules.md."""

from __future__ import annotations

import re

from .errors import InvalidPayment

_INVISIBLE = re.compile(r"[\x00-\x1f\x7f-\x9f\ufeff]")  # control characters and the byte order mark
_NOT_UTF8 = re.compile(r"[\ud800-\udfff]")

# Unicode's white space, without the control characters. What `str.strip` removes by default is another set.
_SPACES = " \xa0\u1680\u2028\u2029\u202f\u205f\u3000" + "".join(map(chr, range(0x2000, 0x200B)))


def visible_name(name: str) -> str:
    """Returns a name as a person reads it. The ticket of a name never depends on this."""
    valid = _NOT_UTF8.sub("\ufffd", str(name))
    return _INVISIBLE.sub("", valid).strip(_SPACES)


def check_new_name(name: str) -> None:
    """Raises InvalidPayment for a name that people would take for another. A payment that has it already keeps it."""
    name = str(name)
    if visible_name(name) != name:
        fault = "outer white space, a control character, a byte order mark or invalid UTF-8"
        raise InvalidPayment(f"the name {name!r} has {fault}: write {visible_name(name)!r}")
