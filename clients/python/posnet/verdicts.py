"""What the records of a name mean for an order.

The tables are in "The steps of a payment" and "What began without the field" of docs/client-rules.md.
"""

from __future__ import annotations

from dataclasses import replace

from .conflicts import other_payment
from .deadline import Deadline
from .deals import Intent
from .errors import Cancelled, OutcomeUnknown, Refused, unknown_outcome
from .name_field import field_of, single_content
from .name_reads import NameRecords, transaction_of
from .nodes import Nodes
from .parts import same_payments
from .tickets import NAMES_VERSION, UsedBy, protocol_of

NAMELESS_RUN = (
    "it is the name of a run that a release up to 0.11.0 has begun: "
    "repeat the command of that run with --dry-run to see which rows are paid"
)


def judge(nodes: Nodes, order: Intent, records: NameRecords, deadline: Deadline) -> UsedBy | None:
    """Returns the record that fulfils an order, or None if it is open. Raises Refused, Cancelled or OutcomeUnknown."""
    if order.cancels:
        return _judge_cancellation(order, records)

    own = records.own.used_by
    if own and _fulfils(own, order):
        return own
    if own and own.is_unreadable:
        raise _unreadable(order, own)
    if own and (own.unpaid or not own.cancels):
        raise _other_payment(nodes, order, own, deadline)

    # A nameless cancellation takes one ticket, and leaves a run of the name free to pay.
    first = records.nameless_first_deal
    if records.has_nameless_run and not (own and own.tag):
        if first is None:
            raise unknown_outcome(order.name, "a nameless transaction is pending as the first deal of its run")
        raise Refused(f"{order.name!r} is in use, by {first}: {NAMELESS_RUN}", code="other_payment")
    if own:
        raise _cancelled(order, own)

    _check_run(order, records)
    if first and not records.own.pending:
        raise _cancelled(order, first)
    if records.own.hidden_by and not order.want.name:
        raise Refused(f"{records.own.hidden_by} has used the ticket of {order.name!r}", code="other_payment")
    return None


def check_unpaid(order: Intent, records: NameRecords) -> None:
    """Raises Refused if it is too late for a cancellation, and OutcomeUnknown if no node can tell."""
    own = records.own.used_by
    used = [own] if own and own.tag else [ticket.used_by for ticket in records.tickets if ticket.used_by]
    for record in used:
        if record.cancels and record.unpaid:
            fact = f"{order.name!r} is a run that is partly paid. The rest is cancelled, by {record}"
            raise Refused(fact, code="already_paid")
        if record.cancels or record.is_unreadable:
            continue

        fact = f"it is too late to cancel: {order.name!r} is paid, by {record}"
        if record is records.first_deal.used_by or record.unpaid:
            fact += ". It may be a run with unpaid rows, which 'posnet tx cancel' stops"
        raise Refused(fact, code="already_paid")

    for record in used:
        if record.is_unreadable:
            raise _unreadable(order, record)


def cancellations_for(order: Intent, records: NameRecords) -> list[Intent]:
    """Returns the cancellations that a name still needs, in the order in which to send them. See `check_unpaid`."""
    own = records.own.used_by
    if own and own.is_open_run:
        return [order]

    check_unpaid(order, records)
    if own and own.tag:
        return []
    if not own and not records.nameless_first_deal and protocol_of(records.account) >= NAMES_VERSION:
        return [order]

    assert order.chain_name is not None
    tickets = [(order.chain_name, records.own), (order.chain_name.first_deal(), records.first_deal)]
    tickets.sort(key=lambda each: each[1].pending is None)
    return [
        replace(order, chain_name=name, want=replace(order.want, nonce=name.ticket, name=b""))
        for name, ticket in tickets
        if not ticket.used_by and not ticket.hidden_by
    ]


def _judge_cancellation(order: Intent, records: NameRecords) -> UsedBy | None:
    own = records.own.used_by
    if order.want.name and own and own.is_open_run:
        return None

    check_unpaid(order, records)
    if not order.want.name:
        return own or records.own.hidden_by
    if not own and records.nameless_first_deal:  # the chain refuses the field from then on
        raise _cancelled(order, records.nameless_first_deal)
    return own


def _fulfils(record: UsedBy, order: Intent) -> bool:
    if record.tag:
        return record.content == (field_of(order.want).content or single_content(order.want))
    return record.tx is not None and same_payments(record.tx, order.want)


def _check_run(order: Intent, records: NameRecords) -> None:
    """Raises if the name of a run stops one of its deals. Only the record of the same run lets it pass."""
    record = records.run.used_by
    if record is None:
        if records.run.pending and not order.want.name:
            raise unknown_outcome(order.name, f"transaction {records.run.pending.id} is pending under its run's name")
    elif record.cancels:
        raise _cancelled(order, record)
    elif not record.content or record.content != field_of(order.want).content:
        raise Refused(f"{order.name!r} is a deal of a run whose name {record} has used", code="other_payment")


def _other_payment(nodes: Nodes, order: Intent, record: UsedBy, deadline: Deadline) -> Refused:
    want = order.want
    by = transaction_of(nodes, want.sender, want.nonce, record, deadline)
    if by and not record.cancels and not same_payments(by, want):
        return other_payment(nodes, order.name, by, want, deadline)

    other = "a run that is partly paid" if record.unpaid else "another payment or run"
    return Refused(f"{order.name!r} was given to {other}, by {record}", code="other_payment")


def _cancelled(order: Intent, record: UsedBy) -> Cancelled:
    return Cancelled(f"payment {order.name!r} was cancelled by {record}")


def _unreadable(order: Intent, record: UsedBy) -> OutcomeUnknown:
    return unknown_outcome(order.name, f"{record} has used its ticket, and no node that was asked shows what it paid")
