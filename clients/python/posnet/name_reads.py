"""Reads what the chain has under a name: "Read a name" in docs/client-rules.md."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from . import reads
from .deadline import Deadline
from .deals import Intent
from .errors import PosnetError, Unreachable
from .name_field import field_of
from .nodes import Nodes
from .records import Account
from .sharing import Sharing
from .tickets import TICKETS_VERSION, Shown, Ticket, UsedBy, protocol_of
from .transactions import Transaction

_UNUSED = Ticket(height=0)


@dataclass(frozen=True)
class NameRecords:
    """One read of the tickets that can decide an order. One that does not apply to it is unused."""

    account: Account  # read before the tickets, so what has expired by its time and has no record never gets one
    own: Ticket = _UNUSED  # the nonce of the order
    first_deal: Ticket = _UNUSED  # NAME#1
    run: Ticket = _UNUSED  # NAME, if the order is a deal of that run

    @property
    def tickets(self) -> tuple[Ticket, Ticket, Ticket]:
        return self.own, self.first_deal, self.run

    @property
    def is_taken(self) -> bool:
        return any(ticket.is_taken for ticket in self.tickets)

    @property
    def nameless_first_deal(self) -> UsedBy | None:
        record = self.first_deal.used_by
        return record if record and not record.tag else None

    @property
    def has_nameless_run(self) -> bool:
        """Whether a nameless transaction has NAME#1, and is not known to be a final cancellation."""
        if record := self.nameless_first_deal:
            return not record.cancels
        return self.first_deal.pending is not None and not self.first_deal.pending.name


def read_name(sharing: Sharing, order: Intent, deadline: Deadline, known: Sequence[Transaction] = ()) -> NameRecords:
    """Takes one request as a rule, which concurrent calls share. Raises Unreachable or Refused.

    A nameless record that lacks its transaction gets it from `known`, or from any node that has it.
    """
    nodes, sender = sharing.nodes, order.want.sender
    tags = _tickets_of(order)
    with sharing.read(sender, [ticket for ticket, _ in tags.values()], deadline) as shown:
        account = shown.account if shown else reads.sender(nodes, sender, deadline)
        if protocol_of(account) < TICKETS_VERSION:
            return NameRecords(account)
        reader = _Reader(nodes, sender, deadline, known)
        found = {role: reader.read(ticket, tag, shown) for role, (ticket, tag) in tags.items()}

    # The tickets are not read at one height. The order may have been paid just before another ticket was used.
    newest = max((ticket.used_by.height for ticket in found.values() if ticket.used_by), default=0)
    if not found["own"].used_by and found["own"].height < newest:
        found["own"] = reader.read(*tags["own"], None)
        if found["own"].height < newest:
            raise Unreachable(f"no node shows its ticket at height {newest}")
    return NameRecords(account, **found)


def transaction_of(nodes: Nodes, sender: str, ticket: int, record: UsedBy, deadline: Deadline) -> Transaction | None:
    """Returns the transaction that has written a ticket's record, or None if no node shows it."""
    if record.tx:
        return record.tx

    def shown(found: Ticket) -> Transaction | None:
        return found.used_by.tx if found.used_by and found.used_by.id == record.id else None

    try:
        return shown(reads.ticket(nodes, sender, ticket, deadline, enough=lambda found: shown(found) is not None))
    except PosnetError:
        return None


def _tickets_of(order: Intent) -> dict[str, tuple[int, bytes]]:
    """Returns the tickets to read, each with the tag for which it counts, by their fields in NameRecords."""
    name = order.chain_name
    if name is None:
        return {"own": (order.want.nonce, b"")}

    deal = name.as_deal()
    if deal and field_of(order.want).is_of_run:
        run = deal[0]
        return {"own": (name.ticket, run.tag), "run": (run.ticket, run.tag)}

    tickets = {"own": (name.ticket, name.tag), "first_deal": (name.first_deal().ticket, name.tag)}
    if deal and deal[1] == 1 and not order.want.name:  # the chain does not know that this may begin a run
        tickets["run"] = (deal[0].ticket, deal[0].tag)
    return tickets


@dataclass
class _Reader:
    nodes: Nodes
    sender: str
    deadline: Deadline
    known: Sequence[Transaction]

    def read(self, ticket: int, tag: bytes, shown: Shown | None) -> Ticket:
        found = (shown and shown.ticket(ticket)) or reads.ticket(self.nodes, self.sender, ticket, self.deadline)
        if found.shows_other_name(tag):
            behind = reads.ticket(self.nodes, self.sender, ticket, self.deadline, tag=tag)
            found = replace(behind, hidden_by=found.used_by)

        record = found.used_by
        if record is None or not record.is_unreadable:
            return found
        by = next((tx for tx in self.known if tx.id == record.id), None)
        by = by or transaction_of(self.nodes, self.sender, ticket, record, self.deadline)
        return replace(found, used_by=replace(record, tx=by))
