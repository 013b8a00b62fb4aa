"""Remembers that a node neither answers nor refuses, as when its machine is off."""

from __future__ import annotations

import threading

from .arguments import warn
from .deadline import Deadline

_MEMORY = 10  # seconds for which surveys skip the node: few, because one that was down may return with a recovery


class Silence:
    """Of one node. It has no lock: at worst, two threads give the same warning or probe."""

    def __init__(self, url: str) -> None:
        self._url = url
        self.lasts = False  # the node has not answered since its silence was noted
        self.probe: threading.Thread | None = None  # the last request that asked whether it has returned
        self.answers = 0  # how many the node has given
        self._remembered = Deadline(0)
        self._confirmed: Deadline | None = None  # as _remembered, for more than being late in a survey
        self._warned = False  # a warning has named the node since its last answer

    def note(self) -> None:
        self.lasts = True
        self._remembered = Deadline(_MEMORY)

    def confirm(self) -> None:
        self.note()
        self._confirmed = Deadline(_MEMORY)

    def is_certain(self, against_unsynced: bool = False) -> bool:
        """Reports whether a round may do without the node.

        The answer of a node that is not synced may be of an abandoned branch, so it needs recent evidence.
        """
        confirmed = self._confirmed
        return confirmed is not None and not (against_unsynced and confirmed.passed())

    def end(self) -> None:
        self._confirmed = None
        self.answers += 1
        self.lasts = False
        self._remembered = Deadline(0)
        self._warned = False

    def is_recent(self) -> bool:
        return not self._remembered.passed()

    def warn_once(self) -> None:
        if self.is_recent() and not self._warned:
            self._warned = True
            warn(f"{self._url} has not answered in time; continuing without it")
