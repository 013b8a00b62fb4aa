"""Assets: their IDs, their numbers, and their records."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from .amounts import POS_DECIMALS
from .deadline import Deadline
from .failover import read
from .fields import number, text
from .nodes import Nodes, Request

_ASSET_ID = re.compile(r"([A-Za-z0-9]{1,12})\.([1-9][0-9]{0,14})\.(0|[1-9][0-9]{0,4})")


@dataclass(frozen=True)
class Asset:
    """The record of an asset at `height`. Amounts are in its base units."""

    asset: str  # the ID, such as EURB.812.3
    issuer: str  # "" for POS
    decimals: int
    limit: int
    control: str  # none, freeze or allowlist
    about: bytes  # the memo of its issue, which is untrusted
    outstanding: int
    height: int
    json: Mapping[str, Any] = field(repr=False, compare=False)

    @classmethod
    def from_json(cls, row: Mapping[str, Any]) -> Asset:
        return cls(
            asset=text(row["asset"]),
            issuer=text(row["issuer"]),
            decimals=number(row["decimals"]),
            limit=number(row["limit"]),
            control=text(row["control"]),
            about=bytes.fromhex(row.get("aboutHex", "")) or str.encode(row["about"]),
            outstanding=number(row["outstanding"]),
            height=number(row["height"]),
            json=row,
        )


def asset_number(asset: str) -> int:
    """Returns the number of an asset, or 0 for POS. Only a node can confirm that the asset has this ID."""
    if asset == "POS":
        return 0

    match = _ASSET_ID.fullmatch(asset) if isinstance(asset, str) else None
    if not match or match[1].upper() == "POS" or int(match[2]) >= 1 << 48 or int(match[3]) >= 1 << 16:
        raise ValueError(f"{asset!r} is not an asset: write POS, or an ID such as EURB.812.3")
    return int(match[2]) << 16 | int(match[3])


def read_asset(nodes: Nodes, asset: str | int, deadline: Deadline) -> Asset:
    """Reads an asset by its ID or its number."""
    if asset == "POS":
        return read(nodes, Request("/params", _pos, height=lambda record: record.height), deadline).value
    if not isinstance(asset, int):
        asset_number(asset)

    def parse(json: Any) -> Asset:
        record = Asset.from_json(json)
        if asset not in (record.asset, asset_number(record.asset)):
            raise ValueError("it is about another asset")
        return record

    return read(nodes, Request(f"/assets/{asset}", parse, height=lambda record: record.height), deadline).value


def _pos(rules: Any) -> Asset:
    """POS has no record on the chain."""
    return Asset(
        "POS", "", POS_DECIMALS, 0, "none", b"", number(rules.get("supply", 0)), number(rules["height"]), rules
    )
