"""Proposes, shows, approves, merges and sends approval files. Durations are in seconds."""

from __future__ import annotations

import contextlib
import datetime
import time
from collections.abc import Iterator, Sequence
from dataclasses import replace

from . import arguments, keys, reads
from .agreement import Missing, counts, read_agreement, read_assets, still_missing
from .approval_file import MAX_APPROVALS, MAX_NAME_BYTES, ApprovalFile, lacks_name
from .assets import read_asset
from .cancellations import is_ticket_cancellation, without_pos
from .deadline import Deadline
from .deals import Intent, Part
from .errors import InvalidPayment, OutcomeUnknown, Refused
from .invoices import check_invoices
from .known_chain import Terms
from .name_field import ChainName, field_of
from .name_reads import NameRecords, read_name
from .names import check_new_name
from .nodes import Nodes
from .parts import payments_of, weight_of
from .payer import Payer
from .records import Receipt
from .sharing import Sharing
from .ticket_call import TicketCall
from .tickets import require_protocol
from .transactions import FIRST_TIME, Approval, Signed, Transaction
from .verdicts import cancellations_for, check_unpaid, judge

_HOUR = 3600
_USUAL_VALIDITY = 7 * 24 * _HOUR
_EXCHANGE_VALIDITY = _HOUR
_LONGEST_VALIDITY = 1 << 40
_LONGEST_OPTION = 2 * _HOUR  # for which an account lets another one decide whether it gives, unless it accepts more


def propose(sharing: Sharing, order: Intent, valid_for: float | None, deadline: Deadline) -> ApprovalFile:
    if valid_for is None:
        valid_for = _EXCHANGE_VALIDITY if order.others_give() else _USUAL_VALIDITY
    try:
        valid_for = arguments.seconds("valid_for", valid_for)
    except ValueError as error:
        raise InvalidPayment(str(error)) from None
    if not 0 < valid_for < _LONGEST_VALIDITY:
        raise InvalidPayment("valid_for must be a number of seconds above 0 and below 2^40")

    nodes = sharing.nodes
    order = order.on_chain(reads.genesis_hash(nodes, deadline))
    records = read_name(sharing, order, deadline)
    _require_open(nodes, order, records, deadline)
    check_new_name(order.name)
    require_protocol(records.account, order.want)

    for asset in order.assets:
        read_asset(nodes, asset, deadline)
    check_invoices(nodes, order.name, order.want, deadline)
    return _new_file(nodes, order, records, valid_for, deadline)


def propose_cancellations(sharing: Sharing, order: Intent, deadline: Deadline) -> list[ApprovalFile]:
    nodes = sharing.nodes
    order = order.on_chain(reads.genesis_hash(nodes, deadline))
    records = read_name(sharing, order, deadline)
    if not records.is_taken:
        check_new_name(order.name)
    with _refusing_if_unknown(order):
        needed = cancellations_for(order, records)

    for each in needed:
        require_protocol(records.account, each.want)
    return [_new_file(nodes, each, records, _USUAL_VALIDITY, deadline) for each in needed]


def _new_file(nodes: Nodes, order: Intent, records: NameRecords, valid_for: float, deadline: Deadline) -> ApprovalFile:
    name, account = order.chain_name, records.account
    assert name is not None
    if order.want.name and len(name.text.encode(errors="replace")) > MAX_NAME_BYTES:
        raise InvalidPayment(f"the name of an approval file has at most {arguments.format_size(MAX_NAME_BYTES)}")

    needed = sum(quorum.more for quorum in read_agreement(nodes, order.want, deadline))
    rate = order.fee_rate(account.min_fee, records.own.pending, records.first_deal.pending)
    fee = rate * weight_of(order.want, min(needed, MAX_APPROVALS))

    now = max(Terms.of(account).block_time, time.time())
    tx = replace(order.want, fee=fee, valid_until=int(1000 * (now + valid_for)))
    if order.cancels and account.balance == fee:
        tx = without_pos(tx, reads.first_validator(nodes, deadline))
    return ApprovalFile(name.genesis_hash, tx, name=name.text)


def parts(nodes: Nodes, file: ApprovalFile, deadline: Deadline) -> list[Part]:
    _check_chain(nodes, file)
    payments = payments_of(file.tx)
    if not payments:  # an empty list would pass a check of each part, and the file could replace the account's keys
        raise ValueError(f"the file is of kind {file.tx.kind}: read it with 'posnet tx show'")

    assets = read_assets(nodes, file.tx, deadline)
    again = field_of(file.tx).again
    return [
        Part(p.to, p.amount, assets[p.asset].asset if p.asset else "POS", p.memo, p.sender, index in again)
        for index, p in enumerate(payments)
    ]


def missing(nodes: Nodes, file: ApprovalFile, deadline: Deadline) -> list[Missing]:
    _check_chain(nodes, file)
    return still_missing(read_agreement(nodes, file.tx, deadline), file.approvals)


def approve(
    sharing: Sharing,
    key: keys.Key,
    file: ApprovalFile,
    account: str,
    accepted: datetime.datetime | None,
    deadline: Deadline,
) -> ApprovalFile:
    nodes = sharing.nodes
    _check_chain(nodes, file)
    arguments.address("account", account)
    check_expiry(file.tx, account, accepted)

    signer = keys.address_of(key)
    agreement = read_agreement(nodes, file.tx, deadline)
    if not counts(agreement, account, signer):
        raise _not_asked(agreement, account, signer)

    order = _order_of(file)
    records = read_name(sharing, order, deadline, [file.tx])
    _require_open(nodes, order, records, deadline)
    if account == file.tx.sender and lacks_name(file):
        raise _no_name()
    require_protocol(records.account, file.tx)
    check_invoices(nodes, order.name, file.tx, deadline)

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
    order = _order_of(file)
    call = TicketCall(payer.sharing, payer.in_flight, order, deadline, file=Signed.approved(file.tx, file.approvals))
    if lacks_name(file) and not order.others_give():  # another payer cannot know the sender's name
        call.objection = _no_name()

    receipt = call.run()
    if order.cancels and file.tx.name:  # it may have stopped a run that had paid some deals
        check_unpaid(order, payer.read(order, deadline))
    return receipt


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


def _no_name() -> Refused:
    fact = "the file lacks the name of its payment, which may have been made in another way"
    remedy = "ask its author for the exact name, and add it with dataclasses.replace(file, name=...)"
    return Refused(f"{fact}: {remedy}", code="no_name")


def _order_of(file: ApprovalFile) -> Intent:
    name = ChainName.of(file.genesis_hash, file.name) if file.name else None
    cancels = field_of(file.tx).cancels or is_ticket_cancellation(file.tx)
    return Intent(file.name or file.tx.id, file.tx, cancels=cancels, chain_name=name)


def _require_open(nodes: Nodes, order: Intent, records: NameRecords, deadline: Deadline) -> None:
    """Raises Refused if a file must not collect approvals. The chain keeps it from paying beside a pending one."""
    with _refusing_if_unknown(order):
        record = judge(nodes, order, records, deadline)
    if record and not order.cancels:
        state = "paid" if payments_of(order.want) else "final"
        raise Refused(f"{order.name!r} is already {state}, by {record}", code="already_paid")


@contextlib.contextmanager
def _refusing_if_unknown(order: Intent) -> Iterator[None]:
    """A call that sends nothing has no outcome that could be unknown."""
    try:
        yield
    except OutcomeUnknown as error:
        raise Refused(f"{order.name!r} is in use: {error.reason}", code="name_in_use") from error


def _check_type(file: object) -> None:
    if not isinstance(file, ApprovalFile):
        raise arguments.wrong_type("the file", file, "the result of propose or of ApprovalFile.parse")


def _check_chain(nodes: Nodes, file: ApprovalFile) -> None:
    _check_type(file)
    if file.genesis_hash != nodes.genesis_hash:
        message = f"the file is for the chain {file.genesis_hash}, and the nodes belong to {nodes.genesis_hash}"
        raise Refused(message, code="other_chain")
