"""Keeps a secret that was given in place of its file out of errors. clients/vectors.json has examples."""

from __future__ import annotations

import errno
import os
import re

_MIN_SECRET = 16  # the length of the shortest token
_MIN_CAPITALS = 4  # of a text in base64


def check_file_name(path: str | os.PathLike[str]) -> None:
    """Raises FileNotFoundError, without repeating the name, if no file has it and it may be a secret."""
    if _may_be_secret(os.fsdecode(path).strip()):
        message = "a file name was expected; the value is not shown, as it may be the secret itself"
        raise FileNotFoundError(errno.ENOENT, message)


def _may_be_secret(name: str) -> bool:
    if os.path.lexists(name):
        return False
    if re.search(r"-----BEGIN |://|:\S*@|\n|(?i:password *=)", name):
        return True

    unquoted = name.strip("\"'")
    word = unquoted.partition(" ")[0]  # a token may be followed by its name
    if len(word) < _MIN_SECRET or re.search(r"\.[A-Za-z][A-Za-z0-9]{0,5}$", word):
        return False
    if re.search(r"(?i)\.(csv|tsv|xlsx?|ods|txt|json|ya?ml|pem)$", unquoted) and _is_written(word):
        return False
    if not re.search(r"[/\\]", word):
        return True

    is_like_base64 = re.match(r"[\w+/=-]+$", word) is not None and len(re.findall("[A-Z]", word)) >= _MIN_CAPITALS
    is_path = word.startswith("/") and _is_written(word)  # a password may have slashes between its words
    return is_like_base64 and not is_path and not os.path.lexists(re.findall("^/*[^/]*", word)[0])


def _is_written(text: str) -> bool:
    """Reports whether a text has only words and numbers, such as POSNET_KEY. A generated one mixes cases and digits."""
    parts = re.findall("[A-Za-z0-9+=]+", text)
    return all(re.fullmatch("([a-z]*([A-Z][a-z]{2,})*|[A-Z]*)[0-9]{0,8}", part) for part in parts)
