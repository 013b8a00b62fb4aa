"""Addresses: public keys in bech32m (BIP 350) with the prefix "pos"."""

from __future__ import annotations

import functools
import operator
from collections.abc import Iterable, Sized

LETTERS = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
_PREFIX = (3, 3, 3, 0, 16, 15, 19)  # "pos", expanded for the checksum
_GENERATORS = (0x3B6A57B2, 0x26508E6D, 0x1EA119FA, 0x3D4233DD, 0x2A1462B3)
_BECH32M = 0x2BC830A3

# For each value of five bits, the sum of the generators that it selects.
_TERMS = [
    functools.reduce(operator.xor, (generator for bit, generator in enumerate(_GENERATORS) if top >> bit & 1), 0)
    for top in range(32)
]


def checksum(values: Iterable[int]) -> int:
    """Returns the checksum polynomial of the prefix and the 5-bit values."""
    total = 1
    for value in (*_PREFIX, *values):
        total = (total & 0x1FFFFFF) << 5 ^ value ^ _TERMS[total >> 25 & 31]
    return total


def format_address(public_key: bytes) -> str:
    """Returns the address of a public key of 32 bytes. Raises ValueError."""
    if isinstance(public_key, str) or not isinstance(public_key, Sized) or len(public_key) != 32:
        raise ValueError("public_key must have 32 bytes")
    return _format(int.from_bytes(public_key, "big"))


@functools.lru_cache(maxsize=1024)
def _format(public_key: int) -> str:
    values = _split(public_key << 4, 52)  # 52 letters have 4 bits more than 32 bytes
    values += _split(checksum(values + [0] * 6) ^ _BECH32M, 6)
    return "pos1" + "".join(LETTERS[value] for value in values)


@functools.lru_cache(maxsize=1024)
def parse_address(address: str) -> bytes:
    """Returns the public key of an address. Raises ValueError if the text is not an address."""
    if not isinstance(address, str):
        raise ValueError(f"{address!r} is not an address: give a str")

    values = [LETTERS.find(letter) for letter in address[4:]]
    has_form = address.startswith("pos1") and len(values) == 58 and -1 not in values
    if not has_form or checksum(values) != _BECH32M or values[51] & 15:
        raise ValueError(f"{address!r} is not an address: copy it again")

    bits = 0
    for value in values[:52]:
        bits = bits << 5 | value
    return (bits >> 4).to_bytes(32, "big")


def _split(bits: int, count: int) -> list[int]:
    return [bits >> 5 * i & 31 for i in reversed(range(count))]
