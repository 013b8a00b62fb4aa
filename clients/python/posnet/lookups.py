"""What has become of a name: "Lookups and cancellations" in docs/client-rules.md."""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Literal

from . import reads
from .deadline import Deadline
from .deals import Intent
from .errors import PosnetError
from .in_flight import InFlight, has_expired
from .name_field import field_of
from .name_reads import NameRecords, read_name
from .names import check_new_name
from .sharing import Sharing
from .tickets import UsedBy, require_protocol
from .transactions import Transaction
from .verdicts import NAMELESS_RUN


@dataclass(frozen=True)
class PaymentStatus:
    """What has become of a name on the chain."""

    status: Literal["unused", "pending", "partly paid", "paid", "cancelled", "unknown"]
    name: str
    id: str | None = None  # of the transaction that shows the status. For a run, it is the last one
    height: int | None = None  # of its block, once it is final
    reason: str = field(default="", compare=False)  # why the status is unknown
    stopped: bool = False  # the run is partly paid, and its other deals are cancelled


def lookup(sharing: Sharing, in_flight: InFlight, order: Intent, deadline: Deadline) -> PaymentStatus:
    """Reads the name of a cancellation. Raises InvalidPayment for an unused name that no payment can get."""
    try:
        order = order.on_chain(reads.genesis_hash(sharing.nodes, deadline))
        sent = _sent_under(in_flight, order.want)  # another call may conclude one during the read
        records = read_name(sharing, order, deadline, sent)
        require_protocol(records.account, replace(order.want, name=b""))
    except PosnetError as error:
        return PaymentStatus("unknown", order.name, reason=str(error))

    sent += _sent_under(in_flight, order.want)
    found = _status(order, records, [tx for tx in sent if not has_expired(records.account, tx.valid_until)])
    if found.status == "unused":
        check_new_name(order.name)
    return found


def _sent_under(in_flight: InFlight, cancellation: Transaction) -> list[Transaction]:
    first_deal = replace(cancellation, nonce=field_of(cancellation).also)
    return [tx for each in (first_deal, cancellation) for known in in_flight.known(each) for tx in known]


def _status(order: Intent, records: NameRecords, sent: list[Transaction]) -> PaymentStatus:
    """`sent` has the transactions that a gateway or another node may hold, although this node has not seen them."""
    name = order.name
    own, first = records.own.used_by, records.nameless_first_deal
    if own and (own.tag or not own.cancels):
        return _status_of_record(name, own)
    if records.has_nameless_run:
        deal = first or records.first_deal.pending
        assert deal is not None
        return PaymentStatus("unknown", name, deal.id, first.height if first else None, NAMELESS_RUN)
    if own:
        return _status_of_record(name, own)

    if first:  # a cancellation, which stops only transactions with the field
        sent = [tx for tx in sent if not tx.name and tx.nonce == order.want.nonce]
    pending = records.own.pending or records.first_deal.pending or (sent[-1] if sent else None)
    if pending:
        return PaymentStatus("pending", name, pending.id)
    return _status_of_record(name, first) if first else PaymentStatus("unused", name)


def _status_of_record(name: str, record: UsedBy) -> PaymentStatus:
    if record.is_unreadable:
        reason = f"{record} has used its ticket, and no node that was asked shows what it paid"
        return PaymentStatus("unknown", name, record.id, record.height, reason)
    if record.unpaid:
        return PaymentStatus("partly paid", name, record.id, record.height, stopped=record.cancels)
    return PaymentStatus("cancelled" if record.cancels else "paid", name, record.id, record.height)
