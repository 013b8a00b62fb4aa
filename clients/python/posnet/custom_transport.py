"""A program's own way to make HTTP requests. "Your own transport" in README.md says what it must promise."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field


@dataclass(frozen=True)
class HTTPRequest:
    """A request to a node."""

    method: str  # GET, PUT, or POST for a read of invoices
    url: str  # without credentials
    headers: dict[str, str] = field(repr=False)  # with the credentials
    body: bytes | None
    timeout: float  # seconds after which the client no longer waits for the response


@dataclass(frozen=True)
class HTTPResponse:
    """A complete response, with any status."""

    status: int
    headers: Mapping[str, str]  # the case of their names does not matter
    body: bytes


Transport = Callable[[HTTPRequest], HTTPResponse]
