"""Settings from files that may change while the program runs, such as those of a mounted Secret."""

from __future__ import annotations

import codecs
import contextlib
import os
import threading
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from time import monotonic

from .arguments import format_size

_MAX_AGE = 5.0  # seconds after which a file is read again


@dataclass(frozen=True)
class SettingFile:
    """A file with one setting."""

    path: Path  # absolute, because the program may change its directory
    max_bytes: int
    parse: Callable[[str], str]  # returns "" if the text has no value, and raises ValueError if it is not valid

    def read_text(self) -> str:
        """Reads a file or a pipe, without its byte order mark and surrounding white space."""
        with self.path.open("rb") as file:
            data = file.read(self.max_bytes + 1)
        if len(data) > self.max_bytes:
            raise ValueError(f"{self.path} is larger than {format_size(self.max_bytes)}")

        encoding = "utf-16" if data.startswith(codecs.BOM_UTF16_LE) else "utf-8-sig"  # PowerShell writes UTF-16
        return data.decode(encoding, errors="replace").strip()


class Setting:
    """A value that is fixed, or that follows a file. Thread-safe."""

    def __init__(self, value: str, file: SettingFile | None = None) -> None:
        """`value` is what the file has now. A pipe is not read again."""
        is_special = file is not None and file.path.exists() and not file.path.is_file()
        self._file = None if is_special else file
        self._value = value
        self._text = ""
        self._read_at = monotonic()
        self._lock = threading.Lock()

    @property
    def may_change(self) -> bool:
        return self._file is not None

    def current(self) -> str:
        """Returns the value, which is at most five seconds old."""
        return self._value if monotonic() - self._read_at < _MAX_AGE else self.reread()

    def reread(self) -> str:
        """Returns the value that the file has now. While it is missing, empty or not valid, the last value stays."""
        with self._lock:
            with contextlib.suppress(OSError, ValueError):
                if self._file and self._file.path.is_file():
                    self._load(self._file)
            self._read_at = monotonic()
            return self._value

    def _load(self, file: SettingFile) -> None:
        text = file.read_text()
        if text != self._text:
            self._value = file.parse(text) or self._value
            self._text = text


def variable(name: str) -> str:
    """Returns an environment variable without a byte order mark and surrounding white space, or ""."""
    return os.environ.get(name, "").removeprefix("\ufeff").strip()


@contextlib.contextmanager
def reading(source: object) -> Iterator[None]:
    """Turns an error into a ValueError whose message begins with the source of the setting."""
    try:
        yield
    except (OSError, ValueError) as error:
        raise ValueError(f"{source}: {error}") from error
