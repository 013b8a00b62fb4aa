"""The authorities that may sign the certificates of nodes: those of ca.crt, and those of the system."""

from __future__ import annotations

import re
import ssl
import threading

from .settings import Setting

_PARTIAL_CHAIN = 0x80000  # ssl.VERIFY_X509_PARTIAL_CHAIN, which Python 3.9 lacks


class Trust:
    """Keeps one SSLContext, because loading the system's authorities takes about 100 ms. Thread-safe."""

    def __init__(self, authorities: Setting) -> None:
        self.authorities = authorities
        self._lock = threading.Lock()
        self._kept: tuple[str, ssl.SSLContext] | None = None

    def context(self, authorities: str) -> ssl.SSLContext:
        """Returns the context for a value of `self.authorities`."""
        with self._lock:
            if self._kept is None or self._kept[0] != authorities:
                self._kept = (authorities, _new_context(authorities))
            return self._kept[1]

    def reread(self) -> str:
        """Returns the authorities that ca.crt has now. Those of the system are loaded again for the next request."""
        with self._lock:
            self._kept = None
        return self.authorities.reread()


def _new_context(authorities: str) -> ssl.SSLContext:
    if not authorities:
        return ssl._create_default_https_context()  # urlopen's default, which a program may replace (PEP 476)

    context = ssl.create_default_context()
    context.load_verify_locations(cadata=authorities)

    # Any certificate of the file is an anchor, also an intermediate authority or the node's own. Python 3.13 also
    # demands a subject and key identifiers, which certificates of cert-manager may lack.
    context.verify_flags |= _PARTIAL_CHAIN
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    return context


def certificates_in(text: str) -> str:
    """Returns the certificates in a PEM file, or "" for an empty one. Raises ValueError if it is not valid."""
    if not text:
        return ""

    certificates = "\n".join(re.findall(r"-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----", text))
    if not certificates:
        raise ValueError("the file has no certificate in the PEM format")
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=certificates)
    except (ssl.SSLError, TypeError) as error:  # TypeError: it is not ASCII
        raise ValueError("the file has a damaged certificate") from error
    return certificates
