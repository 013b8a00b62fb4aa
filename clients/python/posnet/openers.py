"""What the program has changed about the requests of urllib.

`install_opener` and the first plain `urlopen` set the same variable, so only an opener's contents tell them apart.
"""

from __future__ import annotations

import ssl
import urllib.request
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

DEFAULT_HEADERS = urllib.request.OpenerDirector().addheaders

_DEFAULT_HANDLERS = {
    urllib.request.DataHandler,
    urllib.request.FileHandler,
    urllib.request.FTPHandler,
    urllib.request.HTTPDefaultErrorHandler,
    urllib.request.HTTPErrorProcessor,
    urllib.request.HTTPHandler,
    urllib.request.HTTPRedirectHandler,
    urllib.request.HTTPSHandler,
    urllib.request.UnknownHandler,
}


@dataclass(frozen=True)
class Opener:
    """The opener of the program, as far as it matters for a request to a node."""

    is_custom: bool = False  # requests must pass through it
    context: ssl.SSLContext | None = None  # of one that is not custom. From Python 3.12, even the default has one


def current_opener(proxies: Mapping[str, str]) -> Opener:
    """Examines the opener that `urlopen` would use. `proxies` are those of the environment."""
    opener: Any = getattr(urllib.request, "_opener", None)
    if opener is None:
        return Opener()
    if type(opener) is not urllib.request.OpenerDirector or opener.addheaders != DEFAULT_HEADERS:
        return Opener(is_custom=True)

    all_handlers = vars(opener)["handlers"]
    handlers = {type(handler): handler for handler in all_handlers}
    has_repeats = len(handlers) != len(all_handlers)
    own_proxies = getattr(handlers.pop(urllib.request.ProxyHandler, None), "proxies", {})
    if has_repeats or set(handlers) != _DEFAULT_HANDLERS or own_proxies != proxies:
        return Opener(is_custom=True)

    if any(map(_has_options, handlers.values())):
        return Opener(is_custom=True)
    return Opener(context=getattr(handlers[urllib.request.HTTPSHandler], "_context", None))


def _has_options(handler: object) -> bool:
    return bool(getattr(handler, "_debuglevel", 0)) or getattr(handler, "_check_hostname", None) is not None
