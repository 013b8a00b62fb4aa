"""What lets a connection sign a payment without reading anything first."""

from __future__ import annotations

from typing import NamedTuple

from .deadline import Deadline
from .losses import LossMark
from .records import Account, parse_time
from .tickets import NAMES_VERSION, protocol_of

_MAX_AGE = 600.0  # seconds


class Terms(NamedTuple):
    """What the fee and the expiry of a new transaction depend on."""

    min_fee: int
    block_time: float  # in seconds since 1970

    @classmethod
    def of(cls, account: Account) -> Terms:
        return cls(account.min_fee, parse_time(account.json["blockTime"]).timestamp())


class KnownChain:
    """The terms in the last account that was read, if its chain has names. Thread-safe."""

    def __init__(self) -> None:
        self._last: tuple[Terms, LossMark, Deadline] | None = None

    def note(self, account: Account, loss_mark: LossMark) -> None:
        has_names = protocol_of(account) >= NAMES_VERSION
        self._last = (Terms.of(account), loss_mark, Deadline(_MAX_AGE)) if has_names else None

    def terms(self, loss_mark: LossMark) -> Terms | None:
        """Returns None if they are old, or from before a loss, which may have undone even the switch of the version."""
        last = self._last
        return last[0] if last and last[1] == loss_mark and not last[2].passed() else None
