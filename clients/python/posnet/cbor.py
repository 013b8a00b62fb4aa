"""The canonical CBOR of transactions: unsigned integers, byte strings and lists."""

from __future__ import annotations

import io
from typing import Union

from .addresses import format_address

Item = Union[int, bytes, list["Item"]]

_INTEGER = 0
_BYTES = 2
_ARRAY = 4
_DEEPEST = 4
_UNEXPECTED = "the encoding has a field of the wrong type or length"


def head(kind: int, number: int) -> bytes:
    """Returns the shortest CBOR head of a major type and its argument."""
    if number < 24:
        return bytes([kind << 5 | number])
    size = ((number.bit_length() - 1) // 8).bit_length()  # the argument has 2^size bytes
    if size > 3:
        raise ValueError(f"{number} has more than 64 bits")
    return bytes([kind << 5 | 24 + size]) + number.to_bytes(1 << size, "big")


def encode(item: Item) -> bytes:
    if isinstance(item, int):
        return head(_INTEGER, item)
    if isinstance(item, list):
        return head(_ARRAY, len(item)) + b"".join(map(encode, item))
    return head(_BYTES, len(item)) + item


def decode(data: bytes) -> Item:
    """Decodes exactly one item. Raises ValueError unless `encode` gives the same bytes."""
    stream = io.BytesIO(data)

    def take(count: int) -> bytes:
        if count > len(data) - stream.tell():
            raise ValueError("the encoding ends too early")
        return stream.read(count)

    def read(depth: int) -> Item:
        kind, short = divmod(take(1)[0], 32)
        if kind not in (_INTEGER, _BYTES, _ARRAY) or short > 27 or depth > _DEEPEST:
            raise ValueError(_UNEXPECTED)

        number = short if short < 24 else int.from_bytes(take(1 << short - 24), "big")
        if kind == _ARRAY:
            return [read(depth + 1) for _ in range(number)]
        return take(number) if kind == _BYTES else number

    item = read(0)
    if encode(item) != data:
        raise ValueError("the encoding is not in its shortest form, or has bytes after its end")
    return item


def as_list(item: Item, length: int | None = None) -> list[Item]:
    if not isinstance(item, list) or length not in (None, len(item)):
        raise ValueError(_UNEXPECTED)
    return item


def as_bytes(item: Item, length: int | None = None) -> bytes:
    if not isinstance(item, bytes) or length not in (None, len(item)):
        raise ValueError(_UNEXPECTED)
    return item


def as_int(item: Item) -> int:
    if not isinstance(item, int):
        raise ValueError(_UNEXPECTED)
    return item


def as_address(item: Item) -> str:
    return format_address(as_bytes(item, 32))
