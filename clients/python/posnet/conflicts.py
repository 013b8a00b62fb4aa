"""Says how the payment that has a name differs from the one that a caller asks for."""

from __future__ import annotations

import collections

from .amounts import with_decimals
from .assets import read_asset
from .deadline import Deadline
from .errors import PosnetError, Refused
from .memos import escape
from .nodes import Nodes
from .parts import EncodedPart, payments_of
from .transactions import Transaction

_ASSET_TIMEOUT = 2  # seconds to wait for the records of assets, without which the message has base units


def other_payment(nodes: Nodes, name: str, had: Transaction, want: Transaction, deadline: Deadline) -> Refused:
    """Returns the refusal of `want`, whose name belongs to `had`."""
    differences = _differences(nodes, had, want, Deadline(min(_ASSET_TIMEOUT, deadline.remaining())))
    message = f"{name!r} was given to another payment, transaction {had.id}: {differences}"
    return Refused(f"{message}. To repeat that payment, give its values", code="other_payment")


def _differences(nodes: Nodes, had: Transaction, want: Transaction, deadline: Deadline) -> str:
    old, new = payments_of(had), payments_of(want)
    if had.sender != want.sender:
        return f"its account is {had.sender}, not {want.sender}"
    if not old or not new:
        return f"its kind is {had.kind}, not {want.kind}" if had.kind != want.kind else "its contents differ"
    if len(old) != len(new):
        return f"its number of parts is {len(old)}, not {len(new)}"

    # The order of parts does not matter, so compare the first of each that the other lacks.
    first = next(iter(collections.Counter(old) - collections.Counter(new)))
    second = next(iter(collections.Counter(new) - collections.Counter(old)))
    was, asked = describe(nodes, first, deadline), describe(nodes, second, deadline)
    differing = [field for field, a, b in zip(was, first, second) if a != b]

    text = "; ".join(f"its {field} is {was[field]}, not {asked[field]}" for field in differing)
    return text if len(old) == 1 else f"in part {old.index(first) + 1}, {text}"


def describe(nodes: Nodes, part: EncodedPart, deadline: Deadline) -> dict[str, str]:
    """Returns the fields of a part as people write them, in the order of EncodedPart."""
    asset, amount = "POS", f"{with_decimals(part.amount)} POS"
    if part.asset:
        try:
            record = read_asset(nodes, part.asset, deadline)
            asset, amount = record.asset, f"{with_decimals(part.amount, record.decimals)} {record.asset}"
        except PosnetError:
            asset, amount = f"number {part.asset}", f"{part.amount} base units"
    return {"payer": part.sender, "payee": part.to, "asset": asset, "amount": amount, "memo": f'"{escape(part.memo)}"'}
