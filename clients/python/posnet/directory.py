"""The connection directory, which is normally a mounted Secret. docs/applications.md describes it."""

from __future__ import annotations

import re
from pathlib import Path

from .settings import Setting, SettingFile, reading
from .tokens import token_file
from .trust import certificates_in


class Directory:
    """The files url, token, genesis-hash and ca.crt."""

    def __init__(self, path: Path) -> None:
        """Raises ValueError unless the directory has one of the files."""
        path = path.absolute()
        files = [
            SettingFile(path / "url", 64 << 10, str),
            token_file(path / "token"),
            SettingFile(path / "genesis-hash", 1 << 10, _genesis_hash_in),
            SettingFile(path / "ca.crt", 4 << 20, certificates_in),
        ]
        self._files = {file.path.name: file for file in files}

        if not path.is_dir():
            raise ValueError(f"{path} is not a directory: mount the client's Secret there")
        if not any(file.path.exists() for file in files):
            raise ValueError(f"{path} has none of the files {', '.join(self._files)}: mount the client's Secret there")

    def read(self, name: str) -> str:
        """Returns the value of a file, or "" if the file is missing or empty. Raises ValueError."""
        file = self._files[name]
        with reading(file.path):
            return file.parse(file.read_text()) if file.path.exists() else ""

    def follow(self, name: str) -> Setting:
        """`read` for a file that is read again later."""
        return Setting(self.read(name), self._files[name])


def parse_genesis_hash(value: str) -> str:
    if not isinstance(value, str) or not re.fullmatch("[0-9a-fA-F]{64}", value):
        raise ValueError(f"{value!r} is not a genesis hash: it has 64 hexadecimal digits")
    return value.lower()


def _genesis_hash_in(text: str) -> str:
    """The error does not show the text, which may be a token that was saved under the wrong name."""
    try:
        return text and parse_genesis_hash(text)
    except ValueError:
        raise ValueError("it is not a genesis hash, which has 64 hexadecimal digits") from None
