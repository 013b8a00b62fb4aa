"""Amounts: integers of base units, and their text in POS. No conversion uses a float."""

import re

UNITS_PER_POS = 1_000_000
MAX_SUPPLY = 1 << 60


def parse_amount(pos: str) -> int:
    """Returns the base units of an amount in POS, such as "1.5". Raises ValueError for any other text."""
    if not re.fullmatch(r"[0-9]+(\.[0-9]{1,6})?", pos):
        raise ValueError(f"{pos!r} is not an amount: write POS with at most 6 decimals, such as 25 or 0.5")

    whole, _, fraction = pos.partition(".")
    units = int(whole + fraction.ljust(6, "0"))
    if units > MAX_SUPPLY:
        raise ValueError(f"{pos} POS is more than there can be")
    return units


def format_amount(units: int) -> str:
    """Returns base units as POS, without trailing zeros."""
    whole, fraction = divmod(abs(units), UNITS_PER_POS)
    sign = "-" if units < 0 else ""
    return f"{sign}{whole}.{fraction:06}".rstrip("0").rstrip(".")
