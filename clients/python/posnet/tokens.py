"""The API token of the environment."""

from __future__ import annotations

import codecs
import itertools
import os

_MAX_FILE_BYTES = 64 << 10


def token_from_environment() -> str:
    """Returns POSNET_API_TOKEN, else a token of the file that POSNET_API_TOKEN_FILE names, else ""."""
    token = os.environ.get("POSNET_API_TOKEN", "").strip()
    path = os.environ.get("POSNET_API_TOKEN_FILE", "").strip()
    if token or not path:
        return token

    try:
        with open(path, "rb") as file:
            data = file.read(_MAX_FILE_BYTES + 1)
    except OSError as error:
        raise ValueError(f"POSNET_API_TOKEN_FILE: {error}") from error
    if len(data) > _MAX_FILE_BYTES:
        raise ValueError(f"POSNET_API_TOKEN_FILE: {path} is larger than {_MAX_FILE_BYTES >> 10} KiB")

    encoding = "utf-16" if data.startswith(codecs.BOM_UTF16_LE) else "utf-8-sig"  # PowerShell writes UTF-16
    token = _first_token(data.decode(encoding, errors="replace"))
    if not token:
        raise ValueError(f"POSNET_API_TOKEN_FILE: {path} has no token")
    return token


def _first_token(text: str) -> str:
    """Of lines `TOKEN [NAME [read-only]]`, returns the first token that may submit, else the first, else ""."""
    entries = [words for words in map(_words, text.splitlines()) if words]
    submitting = [words for words in entries if words[-1] != "read-only"]
    return (submitting or entries)[0][0] if entries else ""


def _words(line: str) -> list[str]:
    """Returns the words of a line, without its comment."""
    return list(itertools.takewhile(lambda word: not word.startswith("#"), line.split()))
