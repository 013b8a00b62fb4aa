"""Amounts: integers of base units, and their text in POS or another asset. No conversion uses a float."""

import re

UNITS_PER_POS = 1_000_000
MAX_SUPPLY = 1 << 60
_MAX_DECIMALS = 12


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
    return format_units(units, decimals=6)


def parse_units(text: str, decimals: int) -> int:
    """Returns the base units of an amount of an asset: "1.5" with 2 decimals is 150. Raises ValueError."""
    _check_decimals(decimals)
    whole, _, fraction = text.partition(".")
    if not re.fullmatch(r"[0-9]+(\.[0-9]+)?", text) or len(fraction) > decimals:
        raise ValueError(f"{text!r} is not an amount: write a number such as 25, with at most {decimals} decimals")

    units = int(whole + fraction.ljust(decimals, "0"))
    if units > MAX_SUPPLY:
        raise ValueError(f"{text} is not an amount: it has more than 2^60 base units")
    return units


def format_units(units: int, decimals: int) -> str:
    """Returns signed base units of an asset as a decimal number, without trailing zeros."""
    _check_decimals(decimals)
    whole, fraction = divmod(abs(units), 10**decimals)
    sign = "-" if units < 0 else ""
    return f"{sign}{whole}.{str(fraction).zfill(decimals)}".rstrip("0").rstrip(".")


def _check_decimals(decimals: int) -> None:
    if not 0 <= decimals <= _MAX_DECIMALS:
        raise ValueError(f"an asset has 0 to {_MAX_DECIMALS} decimals, not {decimals}")
