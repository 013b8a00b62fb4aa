"""Keeps a secret that was given in place of its file out of errors."""

from __future__ import annotations

import os
from pathlib import Path


def check_file_name(path: str | os.PathLike[str]) -> None:
    """Raises OSError if no file has the name, which may then be the secret. The error has only the part that exists."""
    try:
        os.lstat(path)
    except OSError as error:
        code, reason = error.errno, error.strerror
    else:
        return

    # The error is raised outside of the handler, because its context would have the whole name.
    whole = Path(os.path.abspath(os.fsdecode(path)))
    known = next((parent for parent in whole.parents if os.path.lexists(parent)), Path())
    raise OSError(code, f"{reason} (the rest of the name is not shown: it may be the secret itself)", str(known / "…"))
