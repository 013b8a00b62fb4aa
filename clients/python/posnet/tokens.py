"""API tokens in the environment and in files."""

from __future__ import annotations

import itertools
from pathlib import Path

from .file_names import check_file_name
from .settings import SettingFile, reading, variable

_MAX_FILE_BYTES = 64 << 10


def token_file(path: Path) -> SettingFile:
    return SettingFile(path.absolute(), _MAX_FILE_BYTES, _first_token)


def token_file_of_environment() -> SettingFile | None:
    """Returns the file that POSNET_API_TOKEN_FILE names, unless POSNET_API_TOKEN overrides it."""
    path = variable("POSNET_API_TOKEN_FILE")
    return token_file(Path(path)) if path and not variable("POSNET_API_TOKEN") else None


def token_from_environment() -> str:
    """Returns a token of POSNET_API_TOKEN, else of the file that POSNET_API_TOKEN_FILE names, else ""."""
    file = token_file_of_environment()
    if file:
        with reading("POSNET_API_TOKEN_FILE"):
            check_file_name(variable("POSNET_API_TOKEN_FILE"))
            return _require_token(file.read_text(), file.path)

    value = variable("POSNET_API_TOKEN")
    with reading("POSNET_API_TOKEN"):
        return _require_token(value, "its value") if len(value.split()) > 1 else check_token(value)


def check_token(token: str) -> str:
    """Returns a token that a header can carry, or raises a ValueError that does not show it."""
    if not (token.isascii() and token.isprintable()):
        raise ValueError("the API token must be one line of ASCII characters")
    return token


def _require_token(text: str, source: object) -> str:
    token = _first_token(text)
    if not token:
        raise ValueError(f"{source} has no token")
    return token


def _first_token(text: str) -> str:
    """Of lines `TOKEN [NAME [read-only]]`, returns the first token that may submit, else the first, else ""."""
    entries = [words for words in map(_words, text.splitlines()) if words]
    submitting = [words for words in entries if words[-1] != "read-only"]
    return check_token((submitting or entries)[0][0]) if entries else ""


def _words(line: str) -> list[str]:
    """Returns the words of a line, without its comment."""
    return list(itertools.takewhile(lambda word: not word.startswith("#"), line.split()))
