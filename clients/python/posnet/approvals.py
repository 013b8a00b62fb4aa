"""Proposes, shows, approves, merges and sends approval files. Durations are in seconds."""

from __future__ import annotations

import datetime
import time
from collections.abc import Sequence
from dataclasses import replace

from . import arguments, keys, reads
from .agreement import Missing, counts, read_agreement, read_assets, still_missing
from .approval_file import MAX_APPROVALS, MAX_NAME_BYTES, ApprovalFile, lacks_name
from .assets import read_asset
from .cancellations import without_pos
from .conflicts import other_payment
from .deadline import Deadline
from .deals import Intent, Part
from .errors import Cancelled, InvalidPayment, Refused
from .lookups import NamedTicket, first_taken, read_tickets, transaction_of
from .names import aliases_of, check_new_name, file_aliases_of, visible_alias
from .nodes import Nodes
from .parts import payments_of, same_payments, weight_of
from .payer import Payer
from .records import Account, Receipt, parse_time
from .ticket_call import Held, TicketCall
from .tickets import cancels_ticket, has_tickets, no_tickets, ticket_for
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
    own = NamedTicket(name, want, reads.ticket(nodes, want, deadline))
    taken = _taken(nodes, own, aliases_of(name), deadline)
    visible = visible_alias(name)
    if taken and taken.ticket.pending and (order.cancels or taken is own):
        own = taken  # the file competes for the ticket of that transaction
    elif taken and not (taken is own and own.leaves_open()):
        raise _refusal(nodes, name, taken, deadline)
    elif not order.cancels:
        check_new_name(name)
    elif visible and not taken:  # its ticket stops both spellings
        own = NamedTicket(visible, replace(want, nonce=ticket_for(genesis_hash, visible)), own.ticket)

    if not order.cancels and len(name.encode(errors="replace")) > MAX_NAME_BYTES:
        raise InvalidPayment(f"the name of an approval file has at most {arguments.format_size(MAX_NAME_BYTES)}")
    return _new_file(nodes, order, own, account, valid_for, deadline)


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
    account = reads.sender(nodes, want.sender, deadline)
    if not has_tickets(account):
        raise no_tickets(account)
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
        raise _not_asked(agreement, account, signer)

    own = NamedTicket(file.name or file.tx.id, file.tx, reads.ticket(nodes, file.tx, deadline))
    taken = _taken(nodes, own, file_aliases_of(file.name) if file.name else [], deadline)
    competes = taken is own and own.ticket.pending  # the chain itself keeps the file from paying a second time
    if taken and not competes and not taken.leaves_open():
        raise _refusal(nodes, own.name, taken, deadline)
    if account == file.tx.sender and lacks_name(file):
        _refuse_nameless()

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
    reads.find_stale_nodes(payer.nodes, deadline)
    held = Held(Signed.approved(file.tx, file.approvals), may_happen=False)
    order = Intent(file.name or file.tx.id, file.tx)
    aliases = file_aliases_of(file.name) if file.name else []
    call = TicketCall(payer.nodes, payer.in_flight, payer.sharing, order, deadline, held=held, aliases=aliases)
    if lacks_name(file) and not order.others_give():  # another payer cannot know the sender's name
        call.check_unused = _refuse_nameless
    return payer.settle(call)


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


def _not_asked(agreement: Sequence[Missing], account: str, signer: str) -> Refused:
    accounts = dict.fromkeys(quorum.account for quorum in agreement if signer in quorum.keys)
    if accounts:
        remedy = f"give account= with the account for which it signs, {' or '.join(accounts)}"
    else:
        remedy = f"use a key of {' or '.join(dict.fromkeys(quorum.account for quorum in agreement))}, with account="
    return Refused(f"the file needs no approval of the key {signer} for {account}: {remedy}", code="not_asked")


def _refuse_nameless() -> None:
    fact = "the file lacks the name of its payment, which may have been made in another way"
    remedy = "ask its author for the exact name, and add it with dataclasses.replace(file, name=...)"
    raise Refused(f"{fact}: {remedy}", code="no_name")


def _taken(nodes: Nodes, own: NamedTicket, aliases: list[str], deadline: Deadline) -> NamedTicket | None:
    """Returns the own ticket if it is used or pending, and otherwise the alias that is."""
    return own if own.ticket.used_by or own.ticket.pending else first_taken(nodes, own.want, aliases, deadline)


def _refusal(nodes: Nodes, name: str, taken: NamedTicket, deadline: Deadline) -> Refused:
    """Says why a file must not collect approvals. Beside the transaction of an alias, the chain would accept it."""
    used_by = taken.ticket.used_by
    if used_by is None:
        return Refused(f"{name!r} is in use: another transaction is pending under that name", code="name_in_use")

    fact = f"transaction {used_by.id} in block {used_by.height}"
    by = taken.want if taken.want.id == used_by.id else transaction_of(nodes, taken.want, used_by, deadline)
    if by is None:
        return Refused(f"{name!r} is in use: {fact} has used its ticket", code="name_in_use")
    if cancels_ticket(by):
        return Cancelled(f"{name!r} was cancelled by {fact}")
    if same_payments(taken.want, by) or cancels_ticket(taken.want):
        return Refused(f"{name!r} is already {'paid' if payments_of(by) else 'final'}, by {fact}", code="already_paid")
    return other_payment(nodes, name, by, taken.want, deadline)


def _check_type(file: object) -> None:
    if not isinstance(file, ApprovalFile):
        raise arguments.wrong_type("the file", file, "the result of propose or of ApprovalFile.parse")


def _check_chain(nodes: Nodes, file: ApprovalFile) -> None:
    _check_type(file)
    if file.genesis_hash != nodes.genesis_hash:
        message = f"the file is for the chain {file.genesis_hash}, and the nodes belong to {nodes.genesis_hash}"
        raise Refused(message, code="other_chain")
