"""Follows a transaction that an outbox holds with an ordinary nonce: the table "Outcomes" of docs/client-rules.md.

Releases up to 0.10.0 stored such transactions. The chain does not know their names, so a name must not get its ticket
while that transaction can become final.
"""

from __future__ import annotations

import contextlib
import enum
import itertools
from dataclasses import dataclass

from . import reads
from .deadline import Deadline
from .delays import Delay
from .delivery import Delivery
from .errors import Cancelled, InvoicePaid, OutcomeUnknown, PosnetError, Refused, unknown_outcome
from .failover import outdates, pause, survey_again
from .failures import Failure
from .in_flight import has_expired
from .nodes import Nodes
from .outbox import Outbox
from .outcomes import Outcome
from .parts import share_payment
from .records import Receipt
from .transactions import Signed, Transaction


class Verdict(enum.Enum):
    PAID = enum.auto()
    CANCELLED = enum.auto()
    FAILED = enum.auto()  # the transaction can never become final
    AMBIGUOUS = enum.auto()  # an equal payment may have been sent in place of this one


@dataclass
class StoredNonce:
    """One call's view of the transaction, which it never signs again."""

    nodes: Nodes
    outbox: Outbox
    name: str
    stored: Signed
    deadline: Deadline

    def require_unpaid(self) -> None:
        """Raises unless the transaction has ended without paying. No cancellation of a ticket could stop it."""
        if self._is_open():  # to follow it would send it
            fact = f"the outbox holds payment {self.name!r} without a ticket, as {self.stored.tx.id}"
            remedy = "use 'posnet tx cancel' with that ID, or cancel it after it expires"
            raise Refused(f"{fact}: {remedy}", code="no_ticket")

        with contextlib.suppress(Cancelled):
            if paid := self.follow():
                fact = f"{self.name!r} is paid, by transaction {paid.id} in block {paid.height}"
                raise Refused(f"it is too late to cancel: {fact}", code="already_paid")

    def require_ended(self) -> None:
        """Raises OutcomeUnknown if `follow` could still make the payment of a name whose ticket is cancelled."""
        if self._is_open():
            fact = f"its ticket is cancelled, but transaction {self.stored.tx.id} of the outbox has none"
            raise unknown_outcome(self.name, f"{fact}, and can become final until it expires")

    def _is_open(self) -> bool:
        """Reports whether `follow` could still make the payment. Raises OutcomeUnknown."""
        tx = self.stored.tx
        try:
            account = reads.account(self.nodes, tx.sender, self.deadline)
        except PosnetError as error:
            raise unknown_outcome(self.name, str(error)) from error
        return account.nonce < tx.nonce and not (tx.valid_until and has_expired(account, tx.valid_until))

    def follow(self) -> Receipt | None:
        """Sends the transaction until it ends. Returns None if it has failed. Raises Cancelled or OutcomeUnknown."""
        delay = Delay()
        with delay.explaining():
            outcome, earlier = self._outcome(delay)

        by = outcome.by
        verdict = judge(self.stored.tx, outcome)
        if by is None or verdict is Verdict.FAILED:
            return None
        if verdict is Verdict.PAID:
            return Receipt(by.id, by.height, earlier)
        if verdict is Verdict.CANCELLED:
            raise Cancelled(f"payment {self.name!r} was cancelled by transaction {by.id}")

        if self._is_of_other_name(by.id):
            return None
        fact = f"the equal transaction {by.id} used its nonce, and may have been sent in its place"
        raise OutcomeUnknown(f"the outcome of payment {self.name!r} is not known: {fact}. Ask the payee what it paid")

    def _outcome(self, delay: Delay) -> tuple[Outcome, bool]:
        """Returns the outcome, and whether it was settled before this call."""
        tx = self.stored.tx
        earlier = True
        for round_number in itertools.count():
            seen = self.nodes.loss_mark
            delivery = Delivery(self.nodes, self.stored, self.deadline, may_have_accepted=True, delay=delay)
            try:
                outcome = delivery.run()
                # An equal payment may have taken the nonce just after the expiry. The next answer then names it.
                expired = outcome.status == "expired"
                is_overtaken = expired and reads.account(self.nodes, tx.sender, self.deadline).nonce >= tx.nonce
            except InvoicePaid:  # it can never become final, like one that has expired
                outcome, is_overtaken = Outcome("expired"), False
            except PosnetError as error:
                reason = str(error)
                if isinstance(error.__cause__, Failure) and error.__cause__.is_refusal:
                    reason += f". Its transaction {tx.id} has no ticket, so it is signed again only after it expires"
                raise unknown_outcome(self.name, reason) from error

            # A loss can revive a failed transaction beside its ticket, so an earlier survey does not suffice.
            if judge(tx, outcome) is not Verdict.PAID:
                survey_again(self.nodes, self.deadline)

            earlier = earlier and not delivery.was_open
            if not is_overtaken and not outdates(self.nodes, seen, self.deadline):
                break
            pause(round_number, [], self.deadline)
        return outcome, earlier

    def _is_of_other_name(self, tx_id: str) -> bool:
        """An outbox that was used with ordinary nonces has `name_of`. Without its answer, the outcome stays unknown."""
        with contextlib.suppress(Exception):
            return self.outbox.name_of(tx_id) not in (None, self.name, str(self.name))  # type: ignore[attr-defined]
        return False


def judge(tx: Transaction, outcome: Outcome) -> Verdict:
    """Applies the first matching row of the table to an outcome that a Delivery returns."""
    if outcome.status == "final":
        return Verdict.PAID
    if outcome.status == "expired":
        return Verdict.FAILED

    assert outcome.by is not None
    by = outcome.by.tx
    same_expiry = tx.valid_until != 0 and by.valid_until == tx.valid_until
    if _equal(tx, by) and same_expiry:
        return Verdict.PAID
    if _is_cancellation(by) and same_expiry:
        return Verdict.CANCELLED

    in_deal = by.kind == "deal" and share_payment(tx, by)
    return Verdict.FAILED if not _equal(tx, by) and not in_deal else Verdict.AMBIGUOUS


def _equal(a: Transaction, b: Transaction) -> bool:
    """Reports whether two transactions are the same payment for the recipient."""
    return (a.kind, a.to, a.amount, a.memo, a.payload) == (b.kind, b.to, b.amount, b.memo, b.payload)


def _is_cancellation(tx: Transaction) -> bool:
    return tx.kind == "transfer" and tx.to == tx.sender and tx.amount == 1 and not tx.memo
