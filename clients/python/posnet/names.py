"""Which names mean the same payment. The rules are those of node/settlement/names.go."""

from __future__ import annotations

import re

_FIRST_DEAL = "#1"  # follows the name of a payroll
_INVISIBLE = re.compile(r"[\x00-\x1f\x7f-\x9f\ufeff]")  # control characters and the byte order mark
_NOT_UTF8 = re.compile(r"[\ud800-\udfff]")

# Unicode's white space, without the control characters. What `str.strip` removes by default is another set.
_SPACES = " \xa0\u1680\u2028\u2029\u202f\u205f\u3000" + "".join(map(chr, range(0x2000, 0x200B)))


def visible_name(name: str) -> str:
    """Returns a name as a person reads it. The ticket of a name never depends on this."""
    valid = _NOT_UTF8.sub("\ufffd", str(name))
    return _INVISIBLE.sub("", valid).strip(_SPACES)


def aliases_of(name: str) -> list[str]:
    """Returns the other names of a payment, in the order in which to read their tickets."""
    name = str(name)
    spellings = [name, name.removesuffix(_FIRST_DEAL)]
    spellings += [visible_name(spelling) for spelling in (*spellings, visible_name(name).removesuffix(_FIRST_DEAL))]

    names = [alias for spelling in spellings if spelling for alias in (spelling, spelling + _FIRST_DEAL)]
    return [alias for alias in dict.fromkeys(names) if alias != name]


def visible_alias(name: str) -> str | None:
    """Returns the visible form of a name, if that is another name."""
    visible = visible_name(name)
    return None if visible in ("", str(name)) else visible
