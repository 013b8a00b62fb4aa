"""Amounts: integers of base units, and their text in POS or another asset. No conversion rounds."""

from __future__ import annotations

import re
from decimal import Decimal

from . import arguments

UNITS_PER_POS = 1_000_000
POS_DECIMALS = 6
MAX_SUPPLY = 1 << 60
_MAX_DECIMALS = 12
_MAX_EXPONENT = 1000  # of a Decimal that is written out in digits
_THOUSANDS = re.compile(r"[1-9][0-9]{0,2}\.[0-9]{3}")


def parse_amount(pos: str | Decimal) -> int:
    """Returns the base units of an amount in POS, such as "1.5". Raises ValueError."""
    return parse_units(pos, POS_DECIMALS)


def format_amount(units: int) -> str:
    """Returns signed base units as POS, without trailing zeros. Raises ValueError."""
    return format_units(units, POS_DECIMALS)


def parse_units(text: str | Decimal, decimals: int) -> int:
    """Returns the base units of an amount of an asset: "1.5" with 2 decimals is 150. Raises ValueError.

    Surplus zeros are ignored, as in "12.5000", unless the point of a str could separate thousands, as in "12.500".
    """
    decimals = _checked_decimals(decimals)
    digits = _digits(text)
    whole, _, fraction = digits.partition(".")
    significant = fraction.rstrip("0")
    if not re.fullmatch(r"[0-9]+(\.[0-9]+)?", digits) or len(significant) > decimals:
        raise ValueError(f"{text!r} is not an amount: write a number such as 25, with at most {decimals} decimals")
    if len(fraction) > decimals and isinstance(text, str) and _THOUSANDS.fullmatch(text):
        remedy = f"write {whole}{fraction} for thousands, or else at most {decimals} decimals"
        raise ValueError(f"{text!r} is not an amount: {remedy}")

    units = int(whole + significant.ljust(decimals, "0"))
    if units > MAX_SUPPLY:
        raise ValueError(f"{text} is not an amount: it has more than 2^60 base units")
    return units


def format_units(units: int, decimals: int) -> str:
    """Returns signed base units of an asset as a decimal number, without trailing zeros. Raises ValueError."""
    decimals = _checked_decimals(decimals)
    units = arguments.integer("the amount in base units", units)

    whole, fraction = divmod(abs(units), 10**decimals)
    sign = "-" if units < 0 else ""
    return f"{sign}{whole}.{str(fraction).zfill(decimals)}".rstrip("0").rstrip(".")


def with_decimals(units: int, decimals: int = POS_DECIMALS) -> str:
    """Returns an amount for a message. Without its trailing zeros, a round one would look like base units."""
    return f"{Decimal(f'{units}e-{decimals}'):f}"


def _digits(amount: object) -> str:
    """A float may be rounded, and an int may be in base units already."""
    if isinstance(amount, Decimal):
        return format(amount, "f" if abs(amount.adjusted()) <= _MAX_EXPONENT else "e")
    if not isinstance(amount, str):
        raise ValueError(f'{amount!r} is not an amount: give a str such as "12.50", or a Decimal')
    return amount


def _checked_decimals(decimals: int) -> int:
    decimals = arguments.integer("decimals", decimals)
    if not 0 <= decimals <= _MAX_DECIMALS:
        raise ValueError(f"an asset has 0 to {_MAX_DECIMALS} decimals, not {decimals}")
    return decimals
