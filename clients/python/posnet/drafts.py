"""The fee and the expiry of a new transaction."""

from __future__ import annotations

import secrets
import time

EXPIRY = 3_600_000  # milliseconds for which a transaction is valid


def valid_until(block_time: float) -> int:
    """Returns the expiry of a new transaction. A random part gives equal payments different IDs."""
    now = max(block_time, time.time())
    return int(1000 * now) + EXPIRY + secrets.randbelow(1 << 20)


def raised_fee(fee: int, min_fee: int) -> int:
    """Returns a fee that the chain accepts, and with which a pool replaces the transaction that pays `fee`."""
    return max(min_fee, fee + (fee + 9) // 10)
