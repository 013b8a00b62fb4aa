"""What a caller wants to happen under the ticket of a name: a deal, a transfer or a cancellation."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace

from . import arguments
from .amounts import MAX_SUPPLY
from .assets import asset_number
from .cancellations import cancels_ticket
from .drafts import raised_fee
from .errors import InvalidPayment
from .name_field import ChainName
from .name_values import check_name
from .parts import EncodedPart, check_form, check_memo, encode_parts, payments_of
from .transactions import NO_ADDRESS, Transaction

_PART_FIELDS = ("to", "amount", "asset", "memo", "sender")


@dataclass(frozen=True)
class Part:
    """One payment of a deal."""

    to: str
    amount: int  # in the asset's base units
    asset: str  # "POS", or an ID, such as EURB.812.3
    memo: str | bytes = b""  # at most 40 bytes; empty: the deal's memo
    sender: str | None = None  # the account that gives; None: the deal's sender
    again: bool = False  # pay it even if its invoice is paid


@dataclass(frozen=True)
class Intent:
    """An order of any kind. `want` gets its ticket and the field from `on_chain`. Its fee and expiry do not count."""

    name: str  # as the caller gave it, for the outbox and for messages
    want: Transaction
    assets: tuple[str, ...] = ()  # the IDs other than POS, which only a node can confirm
    cancels: bool = False
    again: bytes = b""  # the indices of the payments that are made even if their invoice is paid
    chain_name: ChainName | None = None  # whose ticket `want` has. Only a file can lack it after `on_chain`

    @classmethod
    def transfer(cls, name: str, sender: str, to: str, amount: int, memo: str | bytes, again: bool = False) -> Intent:
        """Raises InvalidPayment."""
        check_name(name)
        memo = _check_payment(sender, to, amount, memo)
        return cls(name, Transaction("transfer", sender, 0, to, amount, fee=0, memo=memo), again=_indices([again]))

    @classmethod
    def cancellation(cls, name: str, sender: str) -> Intent:
        return replace(cls.transfer(name, sender, sender, 1, b""), cancels=True)

    @classmethod
    def deal(cls, name: str, sender: str, parts: Iterable[Part], memo: str | bytes) -> Intent:
        """Raises InvalidPayment. A single payment of POS by the sender is a transfer, which every program can read."""
        check_name(name)
        parts = _listed(parts)
        try:
            arguments.address("account", sender)
            memo = arguments.memo(memo)
            payload = encode_parts(_encoded(sender, part) for part in parts)
            want = Transaction("deal", sender, nonce=0, to=NO_ADDRESS, amount=0, fee=0, memo=memo, payload=payload)
            check_form(want)
        except (ValueError, TypeError) as error:
            raise InvalidPayment(str(error)) from None

        again = _indices([getattr(part, "again", False) for part in parts])
        first = payments_of(want)[0]
        if len(parts) == 1 and first.asset == 0 and first.sender == sender:
            return cls.transfer(name, sender, first.to, first.amount, first.memo, bool(again))
        return cls(name, want, tuple(sorted({part.asset for part in parts} - {"POS"})), again=again)

    def on_chain(self, genesis_hash: str) -> Intent:
        name = ChainName.of(genesis_hash, self.name)
        want = name.cancellation(self.want) if self.cancels else name.single(self.want, self.again)
        return Intent(self.name, want, self.assets, self.cancels, self.again, name)

    def others_give(self) -> bool:
        return any(part.sender != self.want.sender for part in payments_of(self.want))

    def spends(self) -> int:
        """Returns how much POS the order takes from its sender, without the fee."""
        return sum(part.amount for part in payments_of(self.want) if (part.sender, part.asset) == (self.want.sender, 0))

    def fee_rate(self, min_fee: int, *pending: Transaction | None) -> int:
        """Returns the fee per weight. A cancellation outbids the payments that wait under its name."""
        if not self.cancels:
            return min_fee
        outbidding = [max(1, raised_fee(tx.fee, min_fee)) for tx in pending if tx and not cancels_ticket(tx)]
        return max(outbidding, default=min_fee)  # a fee of 0 displaces nothing


def _indices(again: list[bool]) -> bytes:
    """A value such as "no" must not pay an invoice twice."""
    for value in again:
        if not isinstance(value, bool):
            raise InvalidPayment(f"again is {value!r}: give True or False")
    return bytes(index for index, value in enumerate(again) if value)


def _listed(parts: Iterable[Part]) -> list[Part]:
    """Any object with the fields of a Part will do, and it may lack `again`."""
    listed = list(parts) if isinstance(parts, Iterable) else None
    if listed is None or not all(hasattr(part, field) for field in _PART_FIELDS for part in listed):
        raise InvalidPayment("parts must be a list of posnet.Part")
    return listed


def _encoded(sender: str, part: Part) -> EncodedPart:
    if part.sender is not None:
        arguments.address("sender", part.sender)
        sender = part.sender
    memo = _check_payment(sender, part.to, part.amount, part.memo)
    return EncodedPart(sender, part.to, asset_number(part.asset), part.amount, memo)


def _check_payment(sender: str, to: str, amount: int, memo: str | bytes) -> bytes:
    """Returns the memo as bytes. Raises InvalidPayment for what no node would accept."""
    try:
        arguments.address("account", sender)
        recipient = arguments.address("to", to)
        memo = arguments.memo(memo)
        check_memo(memo)
    except ValueError as error:
        raise InvalidPayment(str(error)) from None

    if not any(recipient):
        raise InvalidPayment("the recipient is the zero address")
    if isinstance(amount, bool) or not isinstance(amount, int) or not 0 < amount <= MAX_SUPPLY:
        remedy = "give an integer of base units from 1 to 2^60, as parse_units(amount, decimals) returns"
        raise InvalidPayment(f"{amount!r} is not an amount: {remedy}")
    return memo
