"""What the chain knows about a name, from its own ticket and those of its aliases."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field, replace
from typing import Literal

from . import reads
from .deadline import Deadline
from .deals import Intent
from .errors import PosnetError
from .in_flight import InFlight
from .names import aliases_of
from .nodes import Nodes
from .notices import warn_of_uncancelled_ticket
from .tickets import Shown, Ticket, UsedBy, cancels_ticket, has_tickets, no_tickets, ticket_for
from .transactions import Transaction

# Earlier releases can use several tickets of one name. A cancellation of one then says nothing about the others.
_PRECEDENCE = ("paid", "unknown", "pending", "cancelled", "unused")


@dataclass(frozen=True)
class PaymentStatus:
    """What has become of a name on the chain, which knows only payments with a ticket."""

    status: Literal["unused", "pending", "paid", "cancelled", "unknown"]
    name: str  # whose ticket decides: the name itself, or an alias such as the first deal of a payroll
    id: str | None = None  # of the transaction that has the ticket
    height: int | None = None  # of its block, once it is final
    reason: str = field(default="", compare=False)  # why the status is unknown


@dataclass(frozen=True)
class NamedTicket:
    """The ticket of a name. `want` is the caller's order with that ticket."""

    name: str
    want: Transaction
    ticket: Ticket

    def leaves_open(self) -> bool:
        """Reports whether this alias is only cancelled, which is no reason to refuse the file of another cancellation.

        The chain would still accept a payment with that file's ticket.
        """
        by = self.ticket.used_by.tx if self.ticket.used_by else None
        return cancels_ticket(self.want) and by is not None and cancels_ticket(by)


def lookup(nodes: Nodes, in_flight: InFlight, account: str, name: str, deadline: Deadline) -> PaymentStatus:
    """Raises InvalidPayment for a blank name or an invalid address."""
    want = Intent.cancellation(name, account).want  # only its sender matters
    try:
        sender = reads.account(nodes, account, deadline)
        if not has_tickets(sender):
            raise no_tickets()

        states = []
        for each in [name, *aliases_of(name)]:
            ticket = ticket_for(reads.genesis_hash(nodes, deadline), each)
            open_before = in_flight.open_id(sender, ticket)  # another call may conclude it during the read
            (named,) = read_tickets(nodes, want, [each], deadline)
            state = _status(nodes, named, deadline)

            # A gateway or another node may hold a transaction that this node has not seen.
            open_id = in_flight.open_id(sender, ticket) or open_before
            if state.status == "unused" and open_id:
                state = PaymentStatus("pending", each, open_id)
            states.append(state)
            if state.status == "paid":
                break
    except PosnetError as error:
        return PaymentStatus("unknown", name, reason=str(error))

    best = min(states, key=lambda state: _PRECEDENCE.index(state.status))
    if best.status == "cancelled":
        _warn_of_uncancelled(name, states)
    return best


def warn_if_partly_cancelled(
    nodes: Nodes, order: Intent, others: list[str], deadline: Deadline, shown: Shown | None
) -> None:
    """Reads the tickets of the `others` among the names of an order, of which one is cancelled."""
    try:
        states = [_status(nodes, named, deadline) for named in read_tickets(nodes, order.want, others, deadline, shown)]
    except PosnetError:
        states = [PaymentStatus("unknown", name) for name in others]
    _warn_of_uncancelled(order.name, states)


def _warn_of_uncancelled(name: str, states: Iterable[PaymentStatus]) -> None:
    for state in states:
        if state.status != "cancelled":
            warn_of_uncancelled_ticket(name, state.name, state.status)


def first_taken(
    nodes: Nodes, want: Transaction, names: Iterable[str], deadline: Deadline, shown: Shown | None = None
) -> NamedTicket | None:
    """Returns the first ticket that is used, else the first that is pending. Raises Unreachable or Refused."""
    pending = None
    for named in read_tickets(nodes, want, names, deadline, shown):
        if named.ticket.used_by:
            return named
        if named.ticket.pending and pending is None:
            pending = named
    return pending


def transaction_of(nodes: Nodes, want: Transaction, used_by: UsedBy, deadline: Deadline) -> Transaction | None:
    """Returns the transaction that has used the ticket of `want`, or None if no node shows it."""
    if used_by.tx:
        return used_by.tx

    def shown(ticket: Ticket) -> Transaction | None:
        return ticket.used_by.tx if ticket.used_by and ticket.used_by.id == used_by.id else None

    try:
        return shown(reads.ticket(nodes, want, deadline, lambda ticket: shown(ticket) is not None))
    except PosnetError:
        return None


def read_ticket(nodes: Nodes, want: Transaction, deadline: Deadline, shown: Shown | None) -> Ticket:
    """Reads the ticket of a transaction, unless a shared read has shown it."""
    return (shown and shown.ticket_of(want)) or reads.ticket(nodes, want, deadline)


def read_tickets(
    nodes: Nodes, want: Transaction, names: Iterable[str], deadline: Deadline, shown: Shown | None = None
) -> Iterator[NamedTicket]:
    for name in names:
        with_ticket = replace(want, nonce=ticket_for(reads.genesis_hash(nodes, deadline), name))
        yield NamedTicket(name, with_ticket, read_ticket(nodes, with_ticket, deadline, shown))


def _status(nodes: Nodes, named: NamedTicket, deadline: Deadline) -> PaymentStatus:
    if named.ticket.pending:
        return PaymentStatus("pending", named.name, named.ticket.pending.id)
    used_by = named.ticket.used_by
    if used_by is None:
        return PaymentStatus("unused", named.name)

    by = transaction_of(nodes, named.want, used_by, deadline)
    if by is None:
        reason = "no node that was asked shows what the transaction paid"
        return PaymentStatus("unknown", named.name, used_by.id, used_by.height, reason)
    return PaymentStatus("cancelled" if cancels_ticket(by) else "paid", named.name, used_by.id, used_by.height)
