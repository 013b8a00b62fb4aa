"""Remembers the assets that a node has confirmed, so that not every payment reads them."""

from __future__ import annotations

import threading

from .assets import read_asset
from .deadline import Deadline
from .first_calls import FirstCalls
from .losses import LossMark
from .nodes import Nodes

_MAX_ASSETS = 1024

# After a restore of the chain a number can mean another asset, and a transaction has only the number.
_MAX_AGE = 10.0  # seconds


class ConfirmedAssets:
    """The assets of one connection. Thread-safe."""

    def __init__(self, nodes: Nodes) -> None:
        self._nodes = nodes
        self._lock = threading.Lock()
        self._expiries: dict[tuple[str, LossMark], Deadline] = {}  # by name and known losses, oldest first
        self._first_calls = FirstCalls()

    def confirm(self, asset: str, deadline: Deadline) -> None:
        """Raises what `read_asset` raises. Concurrent calls share a read, and each repeats it if it fails."""
        if self._is_confirmed(asset):
            return

        with self._first_calls.join(asset, deadline):
            if not self._is_confirmed(asset):
                self._read(asset, deadline)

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
