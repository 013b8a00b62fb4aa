"""Finds and explains a payment whose invoice is paid: "Paid invoices" in docs/client-rules.md."""

from __future__ import annotations

import contextlib
import hashlib
import json
from typing import Any

from .addresses import parse_address
from .conflicts import describe
from .deadline import Deadline
from .errors import InvoicePaid, PosnetError
from .failover import outdates, read
from .fields import number, text
from .memos import escape
from .name_field import field_of, reference_of
from .nodes import Nodes, Request
from .parts import EncodedPart, payments_of
from .records import parse_time
from .transactions import Transaction

_LOOKUP_TIMEOUT = 3  # seconds to look for the earlier payment, which only improves the error
_WAYS_ON = "If this is another payment, add its period or instalment to the memo, or give again=True"


def invoice_of(payment: EncodedPart, name_reference: bytes) -> str | None:
    """Returns the hash of the invoice that a payment settles, in hexadecimal, or None if it names none."""
    reference = reference_of(payment.memo) or name_reference
    if not reference or payment.sender == payment.to:
        return None

    parties = parse_address(payment.sender) + parse_address(payment.to)
    return hashlib.sha256(parties + payment.asset.to_bytes(8, "big") + reference).hexdigest()


def check_invoices(nodes: Nodes, name: str, tx: Transaction, deadline: Deadline) -> None:
    """Raises InvoicePaid if the chain refuses a transaction with the field for an invoice. Raises Unreachable too."""
    field = field_of(tx)
    invoices = enumerate(invoice_of(payment, field.reference) for payment in payments_of(tx))
    claims = {part: invoice for part, invoice in invoices if invoice and part not in field.again}
    if not field.tag or not claims:
        return

    def parse(answer: Any) -> tuple[int, list[int]]:
        """Returns the height of the read, and for each claim that of another owner's payment, or 0."""
        rows = answer["invoices"]
        if [row["invoice"] for row in rows] != list(claims.values()):
            raise ValueError("it is about other invoices")
        return number(answer["height"]), [0 if row["owned"] else number(row["paidAt"]) for row in rows]

    body = json.dumps({"invoices": list(claims.values()), "from": tx.sender, "name": field.tag.hex()})
    request = Request("/invoices/read", parse, body.encode(), method="POST", height=lambda found: found[0])

    seen = nodes.loss_mark
    _, heights = read(nodes, request, deadline).value
    if any(heights) and outdates(nodes, seen, deadline):
        _, heights = read(nodes, request, deadline).value

    for part, height in zip(claims, heights):
        if height:
            raise explain(nodes, name, tx, InvoicePaid(part=part, height=height), deadline)


def explain(nodes: Nodes, name: str, tx: Transaction, paid: InvoicePaid, deadline: Deadline) -> InvoicePaid:
    """Returns a refusal of `tx` with its message, and with the earlier payment if a node has that block."""
    payments = payments_of(tx)
    if paid.part >= len(payments):
        return paid

    payment = payments[paid.part]
    error = InvoicePaid(part=paid.part, height=paid.height)
    limit = Deadline(min(_LOOKUP_TIMEOUT, deadline.remaining()))
    if invoice := invoice_of(payment, field_of(tx).reference):
        _add_earlier(nodes, invoice, error, limit)

    when = f"in block {paid.height}"
    if error.time and error.amount:
        amount = describe(nodes, payment._replace(amount=error.amount), limit)["amount"]
        when = f"on {error.time:%Y-%m-%d}, with {amount}, by transaction {error.id} {when}"

    memo = escape(payment.memo) if reference_of(payment.memo) else escape(str(name))
    place = f"in part {paid.part + 1} of {name!r}" if len(payments) > 1 else f"in payment {name!r}"
    error.args = (f'invoice_paid: {place}, the invoice "{memo}" of {payment.to} was already paid {when}. {_WAYS_ON}',)
    return error


def _add_earlier(nodes: Nodes, invoice: str, error: InvoicePaid, deadline: Deadline) -> None:
    request = Request(
        f"/invoices/{invoice}/payment",
        lambda found: (number(found["height"]), text(found["id"]), parse_time(found["time"]), number(found["amount"])),
    )
    with contextlib.suppress(PosnetError):
        height, tx_id, time, amount = read(nodes, request, deadline).value
        if height == error.height:
            error.id, error.time, error.amount = tx_id, time, amount
