"""The heights that recoveries have undone, and the mark by which each response names them."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Any

from .fields import number, text


@dataclass(frozen=True)
class Loss:
    """A recovery that has undone final blocks."""

    recovery: str  # its fingerprint
    first_height: int  # the first lost height
    empty_until: int  # the last of the empty blocks that stand in place of the lost ones


@dataclass(frozen=True)
class LossMark:
    """Identifies a list of losses. The default is that of a chain that has lost nothing."""

    count: int = 0
    newest: str = ""  # the fingerprint of the last recovery


def parse_losses(status: Any) -> list[Loss]:
    """Reads the losses in /status. Raises one of `fields.MALFORMED`."""
    number(status["height"])  # other JSON must not pass for a status without losses
    rows = status.get("losses") or []
    return [Loss(text(row["recovery"]), number(row["firstHeight"]), number(row["emptyUntil"])) for row in rows]


def parse_loss_mark(header: str) -> LossMark | None:
    """Returns None unless the value of X-Losses is well-formed."""
    if header == "0":
        return LossMark()
    match = re.fullmatch("([1-9][0-9]{0,4}):([0-9a-f]{64})", header)
    return LossMark(int(match[1]), match[2]) if match else None
