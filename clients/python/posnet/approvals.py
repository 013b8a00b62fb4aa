"""Proposes, shows, approves, merges and sends approval files. Durations are in seconds."""

from __future__ import annotations

import datetime
import time
from collections.abc import Sequence
from dataclasses import replace

from . import arguments, keys, reads
from .agreement import Missing, counts, read_agreement, read_assets, still_missing
from .approval_file import MAX_APPROVALS, ApprovalFile
from .assets import read_asset
from .cancellations import without_pos
from .deadline import Deadline
from .deals import Intent, Part
from .errors import Cancelled, InvalidPayment, Refused
from .lookups import NamedTicket, first_taken, read_tickets, transaction_of
from .names import aliases_of, visible_alias
from .nodes import Nodes
from .notices import warn_if_nameless
from .parts import payments_of, same_payments, weight_of
from .payer import Payer
from .records import Account, Receipt, parse_time
from .ticket_call import Held, TicketCall
from .tickets import Ticket, cancels_ticket, has_tickets, no_tickets, ticket_for
from .transactions import FIRST_TIME, Approval, Signed, Transaction

_HOUR = 3600
_USUAL_VALIDITY = 7 * 24 * _HOUR
_EXCHANGE_VALIDITY = _HOUR
_LONGEST_VALIDITY = 1 << 40
_LONGEST_OPTION = 2 * _HOUR  # for which an account lets another one decide whether it gives, unless it accepts more


def propose(nodes: Nodes, order: Intent, valid_for: float | None, deadline: Deadline) -> ApprovalFile:
    if valid_for is None:
        valid_for = _EXCHANGE_VALIDITY if order.others_give() else _USUAL_VALIDITY
    try:
        valid_for = arguments.seconds("valid_for", valid_for)
    except ValueError as error:
        raise InvalidPayment(str(error)) from None
    if not 0 < valid_for < _LONGEST_VALIDITY:
        raise InvalidPayment("valid_for must be a number of seconds above 0 and below 2^40")

    genesis_hash = reads.genesis_hash(nodes, deadline)
    want = order.on_chain(genesis_hash).want
    account = _sender(nodes, want, deadline)
    for asset in order.assets:
        read_asset(nodes, asset, deadline)

    name = str(order.name)
    ticket = reads.ticket(nodes, want, deadline)
    alias = _taken_alias(nodes, name, want, ticket, deadline)
    visible = visible_alias(name)
    if alias and alias.ticket.pending and order.cancels:
        name, want, ticket = alias.name, alias.want, alias.ticket  # that is the payment to cancel
    elif alias:
        raise _refusal(nodes, name, alias, deadline)
    elif visible and order.cancels and not (ticket.used_by or ticket.pending):
        name = visible  # its ticket stops both spellings
        want = replace(want, nonce=ticket_for(genesis_hash, name))
    return _new_file(nodes, order, NamedTicket(name, want, ticket), account, valid_for, deadline)


def propose_every_ticket(nodes: Nodes, order: Intent, deadline: Deadline) -> list[ApprovalFile]:
    """Returns a file for each ticket of a cancellation that is not used. That of a pending payment comes first."""
    want = order.on_chain(reads.genesis_hash(nodes, deadline)).want
    account = _sender(nodes, want, deadline)

    name = str(order.name)
    every = read_tickets(nodes, want, [name, *aliases_of(name)], deadline)
    tickets = [each for each in every if not each.leaves_open()]
    for each in tickets:
        if each.ticket.used_by:
            raise _refusal(nodes, name, each, deadline)

    tickets.sort(key=lambda each: each.ticket.pending is None)
    return [_new_file(nodes, order, each, account, _USUAL_VALIDITY, deadline) for each in tickets]


def _sender(nodes: Nodes, want: Transaction, deadline: Deadline) -> Account:
    account = reads.account(nodes, want.sender, deadline)
    if not has_tickets(account):
        raise no_tickets()
    return account


def _new_file(
    nodes: Nodes, order: Intent, named: NamedTicket, account: Account, valid_for: float, deadline: Deadline
) -> ApprovalFile:
    needed = sum(quorum.more for quorum in read_agreement(nodes, named.want, deadline))
    fee = order.fee_rate(account.min_fee, named.ticket.pending) * weight_of(named.want, min(needed, MAX_APPROVALS))

    now = max(parse_time(account.json["blockTime"]).timestamp(), time.time())
    tx = replace(named.want, fee=fee, valid_until=int(1000 * (now + valid_for)))
    if order.cancels and account.balance == fee:
        tx = without_pos(tx, reads.first_validator(nodes, deadline))
    return ApprovalFile(reads.genesis_hash(nodes, deadline), tx, name=named.name)


def parts(nodes: Nodes, file: ApprovalFile, deadline: Deadline) -> list[Part]:
    _check_chain(nodes, file)
    payments = payments_of(file.tx)
    if not payments:  # an empty list would pass a check of each part, and the file could replace the account's keys
        raise ValueError(f"the file is of kind {file.tx.kind}: read it with 'posnet tx show'")

    assets = read_assets(nodes, file.tx, deadline)
    return [Part(p.to, p.amount, assets[p.asset].asset if p.asset else "POS", p.memo, p.sender) for p in payments]


def missing(nodes: Nodes, file: ApprovalFile, deadline: Deadline) -> list[Missing]:
    _check_chain(nodes, file)
    return still_missing(read_agreement(nodes, file.tx, deadline), file.approvals)


def approve(
    nodes: Nodes,
    key: keys.Key,
    file: ApprovalFile,
    account: str,
    accepted: datetime.datetime | None,
    deadline: Deadline,
) -> ApprovalFile:
    _check_chain(nodes, file)
    arguments.address("account", account)
    check_expiry(file.tx, account, accepted)

    signer = keys.address_of(key)
    agreement = read_agreement(nodes, file.tx, deadline)
    if not counts(agreement, account, signer):
        raise Refused(f"{account} need not agree, or {signer} is not one of its keys", code="not_asked")

    if file.name:
        alias = _taken_alias(nodes, file.name, file.tx, reads.ticket(nodes, file.tx, deadline), deadline)
        if alias and not alias.leaves_open():
            raise _refusal(nodes, file.name, alias, deadline)
    if account == file.tx.sender:
        warn_if_nameless(file)

    # A spare approval would raise the transaction's weight above its fee.
    approvals = _counting(agreement, file)
    if counts(still_missing(agreement, approvals), account, signer):
        approvals.append(keys.approve(key, account, file.tx, file.genesis_hash, deadline))
    return replace(file, approvals=tuple(sorted(approvals, key=Approval.rank)))


def merge(nodes: Nodes, file: ApprovalFile, copies: Sequence[ApprovalFile], deadline: Deadline) -> ApprovalFile:
    _check_chain(nodes, file)
    for copy in copies:
        _check_type(copy)
        if (copy.genesis_hash, copy.tx) != (file.genesis_hash, file.tx):
            message = f"the files are not copies of one: they hold the transactions {file.tx.id} and {copy.tx.id}"
            raise Refused(message, code="other_transaction")

    agreement = read_agreement(nodes, file.tx, deadline)
    approvals = _counting(agreement, file)
    for copy in copies:
        for approval in copy.approvals:
            if counts(still_missing(agreement, approvals), approval.account, approval.key):
                approvals.append(approval)

    name = next((each.name for each in (file, *copies) if each.name), None)
    return replace(file, approvals=tuple(sorted(approvals, key=Approval.rank)), name=name)


def send(payer: Payer, file: ApprovalFile, deadline: Deadline) -> Receipt:
    _check_chain(payer.nodes, file)
    warn_if_nameless(file)
    reads.find_stale_nodes(payer.nodes, deadline)
    held = Held(Signed.approved(file.tx, file.approvals), may_happen=False)
    order = Intent(file.name or file.tx.id, file.tx)
    aliases = aliases_of(file.name) if file.name else []
    call = TicketCall(payer.nodes, payer.in_flight, payer.sharing, order, deadline, held=held, aliases=aliases)
    return payer.settle(call, asked_for_ticket=True)


def check_expiry(tx: Transaction, account: str, accepted: datetime.datetime | None) -> None:
    """Only the sender can cancel a transaction, and any holder of the complete file can send it until it expires."""
    if accepted:
        arguments.moment("valid_until", accepted)
    gives = any(part.sender == account for part in payments_of(tx))
    if account == tx.sender or not gives:
        return

    latest = max(time.time() + _LONGEST_OPTION, accepted.timestamp() if accepted else 0)
    if not FIRST_TIME <= tx.valid_until <= round(1000 * latest):  # the time of a future height is unknown
        fact = "the file may be valid for more than two hours, and only its sender can cancel it"
        raise Refused(f"{fact}: ask for a shorter validity, or accept it with valid_until", code="long_expiry")


def _counting(agreement: Sequence[Missing], file: ApprovalFile) -> list[Approval]:
    return [approval for approval in file.approvals if counts(agreement, approval.account, approval.key)]


def _taken_alias(nodes: Nodes, name: str, tx: Transaction, own: Ticket, deadline: Deadline) -> NamedTicket | None:
    if own.used_by or own.pending:
        return None  # the chain itself keeps the file from paying a second time
    return first_taken(nodes, tx, aliases_of(name), deadline)


def _refusal(nodes: Nodes, name: str, alias: NamedTicket, deadline: Deadline) -> Refused:
    """Says why a file must not collect approvals: the chain would accept it beside the transaction of the alias."""
    fact = f"{name!r} is the same payment as {alias.name!r}"
    used_by = alias.ticket.used_by
    if used_by is None:
        return Refused(f"{fact}, which is pending", code="name_in_use")

    by = transaction_of(nodes, alias.want, used_by, deadline)
    if by is None:
        return Refused(f"{fact}, whose ticket transaction {used_by.id} has used", code="name_in_use")
    if cancels_ticket(by):
        remedy = "Its own ticket is still open: cancel this name too"
        return Cancelled(f"{fact}, which was cancelled by transaction {used_by.id}. {remedy}")
    if same_payments(alias.want, by) or cancels_ticket(alias.want):
        return Refused(f"{fact}, which was paid by transaction {used_by.id}", code="already_paid")
    return Refused(f"{fact}, which was given to another payment, {used_by.id}", code="other_payment")


def _check_type(file: object) -> None:
    if not isinstance(file, ApprovalFile):
        raise arguments.wrong_type("the file", file, "the result of propose or of ApprovalFile.parse")


def _check_chain(nodes: Nodes, file: ApprovalFile) -> None:
    _check_type(file)
    if file.genesis_hash != nodes.genesis_hash:
        message = f"the file is for the chain {file.genesis_hash}, and the nodes belong to {nodes.genesis_hash}"
        raise Refused(message, code="other_chain")
