"""The errors of this package. Their type says what is known about a payment, and `code` says why."""

from __future__ import annotations

import datetime


class PosnetError(Exception):
    """The base of all errors. `code` is an error code of the API, or one of those in README.md."""

    code = "error"

    def __init__(self, *args: object, code: str | None = None) -> None:
        super().__init__(*args)
        if code:
            self.code = code


class Refused(PosnetError):
    """A request was refused. For a payment: the connection and the outbox know of no node that may have it."""

    code = "refused"


class InvalidPayment(Refused, ValueError):
    """The name, recipient, amount or memo of a payment is not valid."""

    code = "invalid_payment"


class Cancelled(Refused):
    """A cancellation has ended the payment. The name never pays again."""

    code = "cancelled"


class InvoicePaid(Refused):
    """Another name has paid the invoice of the payment with the index `part`, from 0, in the block at `height`.

    `id`, `time` and `amount`, in base units, are those of that earlier payment, or None if no node has its block.
    """

    code = "invoice_paid"

    def __init__(self, *args: object, part: int = 0, height: int = 0) -> None:
        super().__init__(*args)
        self.part = part
        self.height = height
        self.id: str | None = None
        self.time: datetime.datetime | None = None
        self.amount: int | None = None


class LossError(Refused):
    """A reader of entries has a position in blocks that a recovery has undone.

    It must undo what it has read from `first_lost_height` on, and continue at the cursor `resume`, without a hash.
    """

    code = "cursor_ahead"

    def __init__(self, *args: object, first_lost_height: int = 0, resume: str = "") -> None:
        super().__init__(*args)
        self.first_lost_height = first_lost_height
        self.resume = resume


class OutcomeUnknown(PosnetError):
    """The payment may be final, or may become final. Repeat the call with the same name."""

    code = "not_known"
    reason = ""  # the part of the message that says why


class Unreachable(PosnetError):
    """No node gave a usable answer before the deadline. A payment never ends with this error."""

    code = "unreachable"


def unknown_outcome(name: str, reason: str) -> OutcomeUnknown:
    error = OutcomeUnknown(f"the outcome of payment {name!r} is not known: {reason}. Repeat it with the same name")
    error.reason = reason
    return error
