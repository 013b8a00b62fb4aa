"""What the chain knows about a name, from its own ticket and those of its aliases."""

from __future__ import annotations

import itertools
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field, replace
from typing import Literal

from . import reads
from .deadline import Deadline
from .deals import Intent
from .errors import PosnetError
from .in_flight import InFlight
from .names import FIRST_DEAL, aliases_of, visible_name
from .nodes import Nodes
from .parts import MAX_PARTS, payments_of
from .records import Account
from .tickets import Shown, Ticket, UsedBy, cancels_ticket, has_tickets, no_tickets, ticket_for
from .transactions import Transaction

# The chain allows several tickets of one name to be used. A cancellation of one says nothing about the others.
_PRECEDENCE = ("paid", "unknown", "pending", "cancelled", "unused")


@dataclass(frozen=True)
class PaymentStatus:
    """What has become of a name on the chain."""

    status: Literal["unused", "pending", "partly paid", "paid", "cancelled", "unknown"]
    name: str  # under which it was paid or is pending: the given one, its clean spelling, or the first deal of a run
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
        """Reports whether this ticket is only cancelled, which is no reason to refuse the file of another cancellation.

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
            raise no_tickets(sender)

        states = []
        for each in [name, *aliases_of(name)]:
            state, is_full = _status(nodes, in_flight, sender, want, each, deadline)
            if is_full and each in (str(name) + FIRST_DEAL, visible_name(name) + FIRST_DEAL):
                return _status_of_run(nodes, in_flight, sender, want, state, deadline)
            states.append(state)
            if state.status == "paid":
                break
    except PosnetError as error:
        return PaymentStatus("unknown", name, reason=str(error))

    best = min(states, key=lambda state: _PRECEDENCE.index(state.status))
    return replace(best, name=name) if best.status == "cancelled" else best


def _status_of_run(
    nodes: Nodes, in_flight: InFlight, sender: Account, want: Transaction, first: PaymentStatus, deadline: Deadline
) -> PaymentStatus:
    """Reads the deals after a full first one. The chain shows that a run has ended only by a deal that is not full."""
    run = first.name.removesuffix(FIRST_DEAL)
    numbers = itertools.count(2)
    last, is_full = first, True
    while is_full:
        last, is_full = _status(nodes, in_flight, sender, want, f"{run}#{next(numbers)}", deadline)

    if last.status == "unknown":
        return last
    return first if last.status == "paid" else replace(first, status="partly paid")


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


def _status(
    nodes: Nodes, in_flight: InFlight, sender: Account, want: Transaction, name: str, deadline: Deadline
) -> tuple[PaymentStatus, bool]:
    """Returns the status of one name's own ticket, and whether that has paid a deal with the most parts."""
    ticket = ticket_for(reads.genesis_hash(nodes, deadline), name)
    open_before = in_flight.open_id(sender, ticket)  # another call may conclude it during the read
    (named,) = read_tickets(nodes, want, [name], deadline)

    if named.ticket.pending:
        return PaymentStatus("pending", name, named.ticket.pending.id), False
    used_by = named.ticket.used_by
    if used_by is None:
        # A gateway or another node may hold a transaction that this node has not seen.
        open_id = in_flight.open_id(sender, ticket) or open_before
        return PaymentStatus("pending" if open_id else "unused", name, open_id), False

    by = transaction_of(nodes, named.want, used_by, deadline)
    if by is None:
        reason = "no node that was asked shows what the transaction paid"
        return PaymentStatus("unknown", name, used_by.id, used_by.height, reason), False
    state = PaymentStatus("cancelled" if cancels_ticket(by) else "paid", name, used_by.id, used_by.height)
    return state, len(payments_of(by)) == MAX_PARTS
