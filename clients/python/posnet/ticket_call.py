"""One call that pays, sends or cancels with a ticket: "Pay once with a ticket" in docs/api.md.

All its transactions have the same ticket, so signing again is always safe. What needs care is the report.
"""

from __future__ import annotations

import contextlib
import itertools
from dataclasses import dataclass, replace

from . import keys, reads
from .assets import read_asset
from .deadline import Deadline
from .deals import Intent
from .delivery import Delivery, RaiseFee
from .drafts import raised_fee, valid_until
from .errors import Cancelled, OtherNonce, OutcomeUnknown, PosnetError, Refused, Unreachable, unknown_outcome
from .failover import pause
from .fields import MALFORMED
from .in_flight import InFlight, has_expired
from .nodes import Nodes
from .nonces import Claim, Sequence
from .outbox import Outbox
from .parts import same_payments, weight_of
from .payment import require_balance
from .records import Account, Receipt
from .tickets import Ticket, UsedBy, cancels_ticket, has_tickets, is_ticket, no_tickets
from .transactions import Signed, Transaction


@dataclass
class Held:
    """The transaction to send, and what the call knows about it."""

    signed: Signed
    may_happen: bool  # a node may have accepted it, or a version with a lower fee, and it has not expired
    expired: bool = False
    refusal: Refused | None = None  # of its last delivery


@dataclass
class TicketCall:
    """One call. Without a key, `held` is the transaction of an approval file, which cannot be signed again."""

    nodes: Nodes
    in_flight: InFlight
    order: Intent
    deadline: Deadline
    key: keys.Key | None = None
    outbox: Outbox | None = None
    held: Held | None = None

    def __post_init__(self) -> None:
        self._has_signed = False

    def run(self) -> Receipt:
        """Raises Refused, Cancelled or OutcomeUnknown.

        Each round reads the ticket first, so that no refusal is reported for a payment that another machine has made.
        """
        rounds = itertools.count()
        while True:
            self.load()
            account, ticket = self._read()
            used_by = ticket.used_by or self._deliver(self._prepare(account, ticket.pending))
            if used_by:
                return self._conclude(used_by)
            pause(next(rounds), [], self.deadline)

    def load(self) -> None:
        """Holds the transaction that the outbox has for the name, if there is one."""
        if self.outbox is None:
            return
        try:
            stored = self.outbox.get(self.order.name)
        except Exception as error:
            raise self._unknown(f"the outbox cannot be read: {error}") from error

        if stored == self._held_text():
            return
        if stored is None:
            raise self._unknown("its transaction has disappeared from the outbox")

        signed = self._verified(stored)
        if not is_ticket(signed.tx.nonce):
            raise OtherNonce(f"the outbox holds payment {self.order.name!r} without a ticket, as {signed.tx.id}")
        if signed.tx.nonce != self.order.want.nonce:
            raise self._unknown("the outbox has the ticket of another name")
        self.held = Held(signed, may_happen=True)

    def _verified(self, stored: str) -> Signed:
        with contextlib.suppress(*MALFORMED):
            signed = Signed.parse(stored)
            if keys.is_signed(signed, reads.genesis_hash(self.nodes, self.deadline)):
                return signed
        raise self._unknown("its transaction in the outbox is damaged, or was signed for another chain")

    def _read(self) -> tuple[Account, Ticket]:
        """Reads the account, and then the ticket: a balance that is too low may be the result of this very payment."""

        def enough(account: Account) -> bool:
            return self.held is not None or account.balance >= self.order.spends() + self._least_fee(account, None)

        want = self.order.want
        try:
            account = reads.account(self.nodes, want.sender, self.deadline, enough)
            if not has_tickets(account):
                return account, Ticket(account.height)
            ticket = reads.ticket(self.nodes, want, self.deadline)
        except PosnetError as error:
            raise self._unknown(str(error)) from error

        self.in_flight.drop(want, lambda until: has_expired(account, until))
        if ticket.pending:
            self.in_flight.add(ticket.pending)
        return account, ticket

    def _prepare(self, account: Account, pending: Transaction | None) -> Held:
        """Returns a transaction that is worth sending while the ticket is unused."""
        if not has_tickets(account):
            raise self._failure(no_tickets())
        is_pending = pending is not None and same_payments(pending, self.order.want)
        self._check_held(is_pending)

        try:
            tx = self._next(account, pending)
            if tx:
                self._sign_and_store(tx)
        except PosnetError as error:
            self.load()  # another call may send what the outbox holds now
            raise self._failure(error) from error

        self.load()  # another call may have stored its transaction first
        self._check_held(is_pending)
        assert self.held is not None

        # A pool holds one transaction for a ticket. If another machine's makes the same payments, the call waits.
        if self.held.refusal and not is_pending:
            raise self._failure(self.held.refusal) from self.held.refusal
        return self.held

    def _check_held(self, is_pending: bool) -> None:
        """Refuses a name that the outbox holds for another payment."""
        if self.held is None or same_payments(self.held.signed.tx, self.order.want):
            return
        if is_pending:
            raise self._unknown("it is pending, but the outbox holds its name for another payment")
        raise self._other_payment("use a new name only for a new payment")

    def _next(self, account: Account, pending: Transaction | None) -> Transaction | None:
        """Returns the transaction to sign, or None if signing would not help."""
        if self.key is None:
            if self.held and self.held.expired:
                raise Refused("the file has expired: propose it again under the same name", code="expired")
            return None

        fee = self._least_fee(account, pending)
        if self.held and not self.held.expired:
            return self._improved(self.held, account, fee)

        for asset in self.order.assets:
            read_asset(self.nodes, asset, self.deadline)
        require_balance(account.balance, self.order.spends() + fee)
        return replace(self.order.want, fee=fee, valid_until=valid_until(account.json))

    def _improved(self, held: Held, account: Account, least_fee: int) -> Transaction | None:
        """Returns the held transaction for a new signature, if its fee is too low, or another key's was refused."""
        assert self.key is not None
        tx = held.signed.tx
        approvals = held.signed.approvals
        signer = approvals[0].key if approvals else tx.sender

        below_minimum = tx.fee < account.min_fee * weight_of(tx, len(approvals))
        outbid = self.order.cancels and tx.fee < least_fee
        of_other_key = held.refusal is not None and not self._has_signed and signer != keys.address_of(self.key)
        if not (below_minimum or outbid or of_other_key):
            return None

        fee = raised_fee(tx.fee, least_fee)
        return replace(tx, fee=fee) if account.balance >= self.order.spends() + fee else None

    def _sign_and_store(self, tx: Transaction) -> None:
        """A crash here leaves the old or the new transaction in the outbox. Both have the same ticket."""
        assert self.key is not None
        self._has_signed = True
        signed = keys.sign(self.key, tx, reads.genesis_hash(self.nodes, self.deadline), self.deadline)

        if self.outbox is not None:
            try:
                self.outbox.put(self.order.name, signed.text, self._held_text())
            except Exception as error:
                raise Refused(f"the outbox cannot store the payment: {error}", code="outbox_failed") from error
        self.held = Held(signed, may_happen=self._held_may_happen())

    def _deliver(self, held: Held) -> UsedBy | None:
        """Sends a transaction until an answer decides, and returns the ticket's record if it is used."""
        tx = held.signed.tx
        delivery = Delivery(
            self.nodes,
            held.signed,
            Claim(Sequence()),  # a ticket takes no part in the account's nonces
            self.deadline,
            of_other_name=lambda _: False,
            may_have_accepted=held.may_happen,
            chose_nonce=False,
        )
        try:
            result = delivery.run()
        except Refused as error:
            held.refusal = error
            return None
        except Unreachable as error:
            raise self._unknown(str(error)) from error
        finally:
            held.may_happen = delivery.may_have_accepted
            if held.may_happen:
                self.in_flight.add(tx)

        if isinstance(result, RaiseFee):
            held.refusal = Refused("fee_too_low: the network has raised its minimum fee", code="fee_too_low")
            return None

        outcome = result.outcome
        if outcome.status == "expired":
            self.held = Held(held.signed, may_happen=False, expired=True)
            self.in_flight.drop(tx, lambda until: until == tx.valid_until)
            return None
        return outcome.used_by

    def _conclude(self, used_by: UsedBy) -> Receipt:
        """Reports the result of a used ticket."""
        self.in_flight.drop(self.order.want, lambda _: True)

        fact = f"transaction {used_by.id} in block {used_by.height} has used its ticket"
        by = used_by.tx or self._find(used_by.id)
        if by is None:
            raise self._unknown(f"{fact}, and no node that was asked shows what it paid")

        if same_payments(self.order.want, by):
            return Receipt(used_by.id, used_by.height)
        if cancels_ticket(by):
            raise Cancelled(f"payment {self.order.name!r} was cancelled by transaction {used_by.id}")
        raise self._other_payment(fact)

    def _find(self, tx_id: str) -> Transaction | None:
        """Looks for the transaction that has used the ticket, after one node did not show it."""
        if self.held and self.held.signed.tx.id == tx_id:
            return self.held.signed.tx

        def shown(ticket: Ticket) -> Transaction | None:
            return ticket.used_by.tx if ticket.used_by and ticket.used_by.id == tx_id else None

        try:
            return shown(reads.ticket(self.nodes, self.order.want, self.deadline, lambda t: shown(t) is not None))
        except PosnetError:
            return None

    def _failure(self, cause: PosnetError) -> PosnetError:
        """An error is a refusal only if no transaction with the ticket is known that may still become final."""
        if self._held_may_happen() or self.in_flight.has(self.order.want):
            return self._unknown(str(cause))
        return Refused(str(cause), code=cause.code)

    def _held_may_happen(self) -> bool:
        return self.held is not None and self.held.may_happen

    def _held_text(self) -> str | None:
        return self.held.signed.text if self.held else None

    def _least_fee(self, account: Account, pending: Transaction | None) -> int:
        """Returns the fee of a transaction that this call signs now."""
        assert self.key is not None
        return self.order.fee_rate(account.min_fee, pending) * keys.weight_for(self.key, self.order.want)

    def _other_payment(self, detail: str) -> Refused:
        return Refused(f"{self.order.name} was given to another payment: {detail}", code="other_payment")

    def _unknown(self, reason: str) -> OutcomeUnknown:
        return unknown_outcome(self.order.name, reason)
