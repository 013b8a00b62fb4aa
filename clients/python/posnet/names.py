"""Which names mean the same payment. The rules are those of node/settlement/names.go."""

from __future__ import annotations

import re

from .errors import InvalidPayment

FIRST_DEAL = "#1"  # follows the name of a run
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

    run = _run_of(name)
    if run and visible_name(run) == run:
        fact = f"the name {name!r} is reserved for the first deal of the run {run!r}"
        waiting = "If a request or an approval file has it already, approve or cancel that"
        raise InvalidPayment(f"{fact}. {waiting}. For a new payment, end it otherwise, such as in -1")


def aliases_of(name: str) -> list[str]:
    """Returns the other names whose tickets can have paid a name, in the order in which to read them."""
    visible = visible_alias(name)
    return [str(name) + FIRST_DEAL, *([visible, visible + FIRST_DEAL] if visible else [])]


def file_aliases_of(name: str) -> list[str]:
    """`aliases_of` for a transaction that is signed already. If it can be the first deal of a run, that run counts."""
    name = str(name)
    run = _run_of(name)
    is_ordinary = visible_name(name) == name and visible_name(run) != run  # such as "Order #1"
    of_run = [run, *aliases_of(run)] if run and not is_ordinary else []
    return [alias for alias in dict.fromkeys([*aliases_of(name), *of_run]) if alias != name]


def visible_alias(name: str) -> str | None:
    """Returns the visible form of a name, if that is another name."""
    visible = visible_name(name)
    return None if visible in ("", str(name)) else visible


def _run_of(name: str) -> str:
    """Returns the run whose first deal would have the name, or ""."""
    return name.removesuffix(FIRST_DEAL) if name.endswith(FIRST_DEAL) else ""
