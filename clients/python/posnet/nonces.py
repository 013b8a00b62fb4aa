"""Gives the concurrent payments of one process different nonces."""

from __future__ import annotations

import threading
from dataclasses import dataclass, field

from .deadline import Deadline
from .errors import Refused
from .records import Account
from .transactions import Transaction


@dataclass
class Sequence:
    """What the running payments of one account share."""

    turn: threading.Lock = field(default_factory=threading.Lock)
    pending: dict[Claim, Transaction] = field(default_factory=dict)  # accepted by a node, but maybe not yet by all


class Claim:
    """The part of one call in a Sequence.

    The call has the turn from before it reads the account until a node has answered. It holds a nonce only while its
    transaction is pending, so a refused or abandoned transaction leaves no gap.
    """

    def __init__(self, sequence: Sequence) -> None:
        self._sequence = sequence
        self._has_turn = False

    def take_turn(self, deadline: Deadline) -> None:
        self._has_turn = deadline.acquire(self._sequence.turn)
        if not self._has_turn:
            raise Refused("other payments of the account took all the time", code="timeout")

    def end_turn(self) -> None:
        if self._has_turn:
            self._has_turn = False
            self._sequence.turn.release()

    def hold(self, tx: Transaction) -> None:
        self._sequence.pending[self] = tx
        self.end_turn()

    def release(self) -> None:
        self._sequence.pending.pop(self, None)
        self.end_turn()

    def next_nonce(self, account: Account) -> int:
        taken = self._costs(account)
        nonce = max(account.next_nonce, account.nonce + 1)
        while nonce in taken:
            nonce += 1
        return nonce

    def spendable(self, account: Account) -> int:
        """Returns the balance that the pending payments leave."""
        return account.balance - sum(self._costs(account).values())

    def _costs(self, account: Account) -> dict[int, int]:
        pending = self._sequence.pending.copy().values()
        return {tx.nonce: tx.amount + tx.fee for tx in pending if tx.nonce > account.nonce}
