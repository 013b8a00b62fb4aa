"""What a caller wants to happen under the ticket of a name: a deal, a transfer or a cancellation."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, fields, replace

from . import arguments
from .assets import asset_number
from .drafts import Order, raised_fee
from .errors import InvalidPayment
from .name_values import check_name
from .parts import EncodedPart, check_form, encode_parts, payments_of
from .tickets import cancels_ticket, ticket_for
from .transactions import NO_ADDRESS, Transaction


@dataclass(frozen=True)
class Part:
    """One payment of a deal."""

    to: str
    amount: int  # in the asset's base units
    asset: str  # "POS", or a full name, such as EURB.812.3
    memo: str | bytes = b""  # at most 40 bytes; empty: the deal's memo
    sender: str | None = None  # the account that gives; None: the deal's sender


@dataclass(frozen=True)
class Intent:
    """An order of any kind. `want` has no fee and no expiry, and gets its ticket from `on_chain`."""

    name: str
    want: Transaction
    assets: tuple[str, ...] = ()  # the full names other than POS, which only a node can confirm
    cancels: bool = False

    @classmethod
    def transfer(cls, order: Order) -> Intent:
        return cls(order.name, Transaction("transfer", order.sender, 0, order.to, order.amount, fee=0, memo=order.memo))

    @classmethod
    def cancellation(cls, name: str, sender: str) -> Intent:
        return replace(cls.transfer(Order.checked(name, sender, sender, 1, b"")), cancels=True)

    @classmethod
    def deal(cls, name: str, sender: str, parts: Iterable[Part], memo: str | bytes) -> Intent:
        """Raises InvalidPayment. A single payment of POS by the sender is a transfer, which every program can read."""
        check_name(name)
        parts = _listed(parts)
        try:
            arguments.address("account", sender)
            memo = arguments.memo(memo)
            payload = encode_parts(_encoded(name, sender, part) for part in parts)
            want = Transaction("deal", sender, nonce=0, to=NO_ADDRESS, amount=0, fee=0, memo=memo, payload=payload)
            check_form(want)
        except (ValueError, TypeError) as error:
            raise InvalidPayment(str(error)) from None

        first = payments_of(want)[0]
        if len(parts) == 1 and first.asset == 0 and first.sender == sender:
            return cls.transfer(Order(name, sender, first.to, first.amount, first.memo))
        return cls(name, want, tuple(sorted({part.asset for part in parts} - {"POS"})))

    def on_chain(self, genesis_hash: str) -> Intent:
        return replace(self, want=replace(self.want, nonce=ticket_for(genesis_hash, self.name)))

    def others_give(self) -> bool:
        return any(part.sender != self.want.sender for part in payments_of(self.want))

    def spends(self) -> int:
        """Returns how much POS the order takes from its sender, without the fee."""
        return sum(part.amount for part in payments_of(self.want) if (part.sender, part.asset) == (self.want.sender, 0))

    def fee_rate(self, min_fee: int, pending: Transaction | None) -> int:
        """Returns the fee per weight. A cancellation outbids the payment that waits with its ticket."""
        if self.cancels and pending and not cancels_ticket(pending):
            return max(1, raised_fee(pending.fee, min_fee))  # a fee of 0 displaces nothing
        return min_fee


def _listed(parts: Iterable[Part]) -> list[Part]:
    """Any object with the fields of a Part will do."""
    listed = list(parts) if isinstance(parts, Iterable) else None
    if listed is None or not all(hasattr(part, field.name) for field in fields(Part) for part in listed):
        raise InvalidPayment("parts must be a list of posnet.Part")
    return listed


def _encoded(name: str, sender: str, part: Part) -> EncodedPart:
    if part.sender is not None:
        arguments.address("sender", part.sender)
    checked = Order.checked(name, sender if part.sender is None else part.sender, part.to, part.amount, part.memo)
    return EncodedPart(checked.sender, checked.to, asset_number(part.asset), checked.amount, checked.memo)
