"""Remembers the assets that a node has confirmed, so that not every payment reads them."""

from __future__ import annotations

import threading

from .assets import read_asset
from .deadline import Deadline
from .losses import LossMark
from .nodes import Nodes

_MAX_ASSETS = 1024

# After a restore of the chain a number can mean another asset, and a transaction has only the number.
_MAX_AGE = 10.0  # seconds

_LONGEST_WAIT = 3.0  # seconds for which a call waits for the read of another


class ConfirmedAssets:
    """The assets of one connection. Thread-safe."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._lock = threading.Lock()
        self._expiries: dict[tuple[str, LossMark], Deadline] = {}  # by name and known losses, oldest first
        self._reading: dict[str, threading.Event] = {}

    def confirm(self, asset: str, deadline: Deadline) -> None:
        """Raises what `read_asset` raises. Concurrent calls share a read, and each repeats it if it fails."""
        if self._is_confirmed(asset):
            return

        own = threading.Event()
        try:
            first = self._reading.setdefault(asset, own)
            if first is not own:
                first.wait(min(_LONGEST_WAIT, deadline.remaining() / 2))
            if not self._is_confirmed(asset):
                self._read(asset, deadline)
        finally:
            if self._reading.get(asset) is own:
                del self._reading[asset]
            own.set()

    def _is_confirmed(self, asset: str) -> bool:
        expiry = self._expiries.get((asset, self._nodes.loss_mark))
        return expiry is not None and not expiry.passed()

    def _read(self, asset: str, deadline: Deadline) -> None:
        expiry = Deadline(_MAX_AGE)
        key = (asset, self._nodes.loss_mark)
        read_asset(self._nodes, asset, deadline)

        with self._lock:
            self._expiries.pop(key, None)
            self._expiries[key] = expiry
            if len(self._expiries) > _MAX_ASSETS:
                del self._expiries[next(iter(self._expiries))]
