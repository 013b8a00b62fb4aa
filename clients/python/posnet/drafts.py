"""What a caller wants to pay, and the fee and expiry of its transaction."""

from __future__ import annotations

import secrets
import time
from dataclasses import dataclass

from . import arguments
from .amounts import MAX_SUPPLY
from .errors import InvalidPayment
from .name_values import check_name
from .parts import check_memo

EXPIRY = 3_600_000  # milliseconds for which a transaction is valid


@dataclass(frozen=True)
class Order:
    """A payment as the caller has asked for it."""

    name: str
    sender: str
    to: str
    amount: int
    memo: bytes

    @classmethod
    def checked(cls, name: str, sender: str, to: str, amount: int, memo: str | bytes) -> Order:
        """Raises InvalidPayment for what no node would accept, and for a name that cannot identify a payment."""
        check_name(name)
        try:
            arguments.address("account", sender)
            recipient = arguments.address("to", to)
            memo = arguments.memo(memo)
            check_memo(memo)
        except ValueError as error:
            raise InvalidPayment(str(error)) from None

        if not any(recipient):
            raise InvalidPayment("the recipient is the zero address")
        if isinstance(amount, bool) or not isinstance(amount, int) or not 0 < amount <= MAX_SUPPLY:
            remedy = "give an integer of base units from 1 to 2^60, as parse_units(amount, decimals) returns"
            raise InvalidPayment(f"{amount!r} is not an amount: {remedy}")
        return cls(name, sender, to, amount, memo)


def valid_until(block_time: float) -> int:
    """Returns the expiry of a new transaction. A random part gives equal payments different IDs."""
    now = max(block_time, time.time())
    return int(1000 * now) + EXPIRY + secrets.randbelow(1 << 20)


def raised_fee(fee: int, min_fee: int) -> int:
    """Returns a fee that the chain accepts, and with which a pool replaces the transaction that pays `fee`."""
    return max(min_fee, fee + (fee + 9) // 10)
