"""Why a node's answer cannot be used, and when to stop asking."""

from __future__ import annotations

import enum
from collections.abc import Sequence

from .errors import InvoicePaid, LossError, Refused
from .fields import MALFORMED, number
from .transport import Response, node_address

# The codes with which a node refuses a transaction.
_REFUSALS = {
    "already_registered",
    "bad_key",
    "bad_nonce",
    "bad_params",
    "bad_proof",
    "expired",
    "fee_too_low",
    "frozen",
    "insufficient_balance",
    "invoice_paid",
    "key_in_use",
    "last_validator",
    "malformed",
    "no_asset",
    "no_entry",
    "nonce_gap",
    "not_a_validator",
    "not_agreed",
    "not_entitled",
    "pool_full",
    "supply",
    "too_large",
    "unknown_kind",
    "wrong_signature",
}

# The codes with which a node rejects a request before it looks at the transaction.
_REJECTIONS = {"unauthorized", "read_only", "rate_limited", "too_many_waiters", "awaiting_genesis"}

# The statuses with which a node or a proxy says that it does not take requests of this route or size.
_BARRING_STATUSES = {400, 404, 405, 413, 414, 431, 501}

# For how many consecutive rounds the nodes are asked if their answers are not conclusive.
_DOUBTFUL_ROUNDS = 5


class Kind(enum.Enum):
    TEMPORARY = enum.auto()  # the node may answer the next request
    DOUBTFUL = enum.auto()  # a lasting fault, but a load balancer may pass the next request to another node
    DEFINITE = enum.auto()  # the node has said no


class Failure(Exception):
    """The failure of one request. `may_have_accepted` is false only with proof that the node did not accept it.

    A `stray` one may mean a wrong URL or authority: a certificate error, or a page that does not report an outage.
    """

    def __init__(
        self,
        kind: Kind,
        code: str,
        message: str,
        *,
        may_have_accepted: bool = True,
        response: Response | None = None,
        stray: bool = False,
    ) -> None:
        super().__init__(f"{code}: {message}")
        self.kind = kind
        self.code = code
        self.may_have_accepted = may_have_accepted
        self.response = response
        self.stray = stray
        self.is_busy = response is not None and response.status in (429, 503)  # or the client has held it back

    @classmethod
    def of(cls, url: str, response: Response) -> Failure:
        """Classifies an error response."""
        if response.redirect:
            message = (
                f"{url} answered with a redirect to {response.redirect}, which loses the request: use that address"
            )
            return cls(Kind.DEFINITE, "redirected", message, response=response)
        if response.blocks_request:
            message = f"{url} answered 413: raise the proxy's limit for request bodies"
            return cls(Kind.DEFINITE, "body_too_large", message, response=response)

        code, message, _ = response.error()
        temporary = response.reports_outage or code == "no_genesis"
        # A node that is too old may accept a transaction, and still refuse it after a wait.
        is_refused = code in _REFUSALS and response.loss_mark is not None
        proof = is_refused or code in _REJECTIONS or code == "http_401" or is_behind(response)

        kind = Kind.TEMPORARY if temporary else Kind.DEFINITE
        was_redirected = response.url and not response.url.startswith(f"{url}/api/v1")
        place = f"{url}, redirected to {node_address(response.url)}" if was_redirected else url
        message = f"{message} ({place})"
        return cls(kind, code, message, may_have_accepted=not proof, response=response, stray=response.stray)

    @classmethod
    def held_back(cls, url: str, reason: Response | None) -> Failure:
        """The failure of a request that was not sent: because of an earlier response, or else for lack of a slot."""
        no_slot = f"{url} has not answered this client's earlier requests"
        failure = cls.of(url, reason) if reason else cls(Kind.TEMPORARY, "unreachable", no_slot)
        failure.may_have_accepted = False
        failure.is_busy = True
        return failure

    @classmethod
    def stale(cls, url: str, *, may_have_accepted: bool = True) -> Failure:
        """The failure of a node that lacks a loss which another has shown."""
        message = f"{url} lacks a recovery, and may still have blocks that it has undone"
        return cls(Kind.TEMPORARY, "missed_loss", message, may_have_accepted=may_have_accepted)

    @classmethod
    def of_proxy(cls, url: str, response: Response) -> Failure:
        """The failure of a refusal that names no chain, and so does not count."""
        message = f"{url} answered {response.status}: is it a posnet node? ({response.error()[1]})"
        return cls(Kind.TEMPORARY, "unreachable", message, response=response, stray=response.stray)

    @classmethod
    def too_old(cls, url: str) -> Failure:
        """The failure of a successful answer that does not say which chain and losses it is about."""
        fact = f"{url} answers without the header X-Losses or X-Genesis-Hash"
        advice = "the node is too old, or a proxy removes headers; update the node, or let the proxy pass them"
        return cls(Kind.DOUBTFUL, "node_too_old", f"{fact}: {advice}", stray=True)

    @property
    def is_stale(self) -> bool:
        return self.code == "missed_loss"

    @property
    def is_refusal(self) -> bool:
        """Whether the node has refused the transaction itself."""
        return self.code in _REFUSALS

    @property
    def is_denial(self) -> bool:
        """Whether the node or a proxy has refused the credentials."""
        return self.response is not None and self.response.status == 401

    @property
    def lacks_route(self) -> bool:
        """Whether the node's release lacks the path. That says nothing about other nodes."""
        return self.code == "not_found"

    @property
    def is_unknown_request(self) -> bool:
        """Whether a node itself has said that it lacks the path or the method, and so has not read the body."""
        is_from_node = self.response is not None and not self.response.stray
        return is_from_node and self.code in ("not_found", "method_not_allowed")

    @property
    def bars_route(self) -> bool:
        """Whether a node or a proxy is likely to reject other requests of this route too."""
        if self.response is None or self.is_denial:
            return False
        return self.response.status in _BARRING_STATUSES or self.response.stray

    @property
    def retry_after(self) -> int:
        return self.response.retry_after if self.response else 0

    def refused(self) -> Refused:
        error = self.loss() or self.paid_invoice() or Refused(str(self), code=self.code)
        error.__cause__ = self
        return error

    def paid_invoice(self) -> InvoicePaid | None:
        """Returns the refusal of a paid invoice. A nameless transaction gets it with another code."""
        is_refusal = self.code in ("invoice_paid", "not_entitled") and not self.may_have_accepted
        details = self.response.error()[2] if self.response and is_refusal else {}
        try:
            return InvoicePaid(str(self), part=number(details.get("part", 0)), height=number(details["paidAt"]))
        except MALFORMED:
            return None

    def loss(self) -> LossError | None:
        """Returns the loss in which the cursor of the request lies. That holds for every node."""
        details = self.response.error()[2] if self.response and self.code == "cursor_ahead" else {}
        height = details.get("firstLostHeight")
        if not isinstance(height, int):
            return None

        message = f"blocks from height {height} on are lost: {self}"
        return LossError(message, first_lost_height=height, resume=str(details.get("resume", "")))


def is_behind(response: Response) -> bool:
    """Reports whether an error response says that the node has not reached the minHeight of the request."""
    code, _, details = response.error()
    return code == "unavailable" and "minHeight" in details


def most_relevant(failures: Sequence[Failure]) -> Failure:
    """Returns the failure to report: the most definite one, from a synced node if possible."""

    def relevance(failure: Failure) -> tuple[int, bool, bool, bool, bool]:
        synced = failure.response is not None and failure.response.synced
        return failure.kind.value, failure.loss() is not None, failure.is_refusal, not failure.lacks_route, synced

    return max(failures, key=relevance)


class Patience:
    """Decides when to stop asking. If `unanimous`, it waits for every node that fails only temporarily."""

    def __init__(self, unanimous: bool = False) -> None:
        self._unanimous = unanimous
        self._doubtful_rounds = 0

    def reset(self) -> None:
        self._doubtful_rounds = 0

    def exhausted_by(self, failures: Sequence[Failure]) -> bool:
        """Counts a round in which every node has failed, and reports whether it was the last."""
        # A node that has missed a loss may catch up, but is waited for only if there is no other.
        failures = [failure for failure in failures if not failure.is_stale] or failures
        kinds = {failure.kind for failure in failures}
        if kinds == {Kind.DEFINITE} or any(failure.loss() for failure in failures):
            return True

        speaks_for_all = any(failure.kind is Kind.DEFINITE and not failure.lacks_route for failure in failures)
        worth_waiting = Kind.TEMPORARY in kinds and (self._unanimous or not speaks_for_all)
        self._doubtful_rounds = 0 if worth_waiting else self._doubtful_rounds + 1
        return self._doubtful_rounds >= _DOUBTFUL_ROUNDS
