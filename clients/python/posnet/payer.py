"""Chooses between an ordinary nonce and a ticket for what one key signs alone."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Any

from . import reads
from .deadline import Deadline
from .deals import Intent
from .drafts import Order
from .errors import Cancelled, InvalidPayment, OtherNonce, PosnetError, Refused, unknown_outcome
from .in_flight import InFlight
from .keys import Key
from .nodes import Nodes
from .nonces import Claim, Sequence
from .outbox import Outbox
from .payment import Payment
from .records import Receipt
from .ticket_call import TicketCall


@dataclass
class Payer:
    """What the payments of one connection share."""

    nodes: Nodes
    valid_until: Callable[[Mapping[str, Any]], int]  # of a payment with an ordinary nonce
    sequences: dict[str, Sequence] = field(default_factory=dict)
    in_flight: InFlight = field(default_factory=InFlight)

    def pay(self, key: Key, order: Intent, outbox: Outbox | None, deadline: Deadline, *, ticket: bool) -> Receipt:
        """Pays with the kind of nonce that is asked for, unless the outbox holds the name with the other kind."""

        def run(with_ticket: bool) -> Receipt:
            begin = self._with_ticket if with_ticket else self._with_nonce
            return begin(key, order, outbox, deadline).run()

        try:
            return run(ticket)
        except OtherNonce:
            return run(not ticket)

    def cancel(self, key: Key, order: Intent, outbox: Outbox | None, deadline: Deadline) -> None:
        try:
            self._with_ticket(key, order, outbox, deadline).load()
        except OtherNonce as error:
            raise Refused(f"{error}: use 'posnet tx cancel' with that ID", code="no_ticket") from None

        try:
            self._with_ticket(key, order, None, deadline).run()
        except Cancelled:
            return  # by an earlier cancellation
        except Refused as error:
            if error.code != "other_payment":
                raise
            raise Refused(f"it is too late to cancel: {error}", code="already_paid") from error

    def _with_ticket(self, key: Key, order: Intent, outbox: Outbox | None, deadline: Deadline) -> TicketCall:
        try:
            genesis_hash = reads.genesis_hash(self.nodes, deadline)
        except PosnetError as error:
            raise unknown_outcome(order.name, str(error)) from error
        return TicketCall(self.nodes, self.in_flight, order.on_chain(genesis_hash), deadline, key, outbox)

    def _with_nonce(self, key: Key, order: Intent, outbox: Outbox | None, deadline: Deadline) -> Payment:
        want = order.want
        if outbox is None:
            raise InvalidPayment("a payment needs an outbox, or ticket=True")
        if want.kind != "transfer":
            raise Refused(f"{order.name} was given to another payment, a transfer of POS", code="other_payment")

        transfer = Order(order.name, want.sender, want.to, want.amount, want.memo)
        claim = Claim(self.sequences.setdefault(want.sender, Sequence()))
        return Payment(self.nodes, outbox, key, transfer, claim, deadline, self.valid_until)
